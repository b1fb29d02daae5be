package forecast

import (
	"bytes"
	"maps"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/rows"
)

// packedReport holds forecasts and outlooks as rows of bytes, in a fifth of the memory of the structs. It is immutable.
type packedReport struct {
	at         model.Instant
	groups     []packedGroup
	partitions PartitionOrder

	pairs     []packedPair
	forecasts []byte

	// outlookRows holds, for each partition in key order, the byte position in outlooks at which its encoded Outlook
	// starts, or noOutlook.
	outlookRows []uint32
	outlooks    []byte
}

// noOutlook marks a partition that has forecasts but no outlook.
const noOutlook = math.MaxUint32

// packedGroup holds the fields of a Forecast that come from its group.
type packedGroup struct {
	name, state string
	kind        model.GroupKind
}

// packedPair locates the parts of one forecast in a packedReport.
type packedPair struct {
	group, partition int32  // These are positions in packedReport.groups and packedReport.partitions.keys.
	row              uint32 // row is the byte position in packedReport.forecasts at which the encoded forecast starts.
}

// key returns the key of the i-th pair.
func (p *packedReport) key(i int) model.PairKey {
	pair := p.pairs[i]
	return model.PairKey{Group: p.groups[pair.group].name, PartitionKey: p.partitions.keys[pair.partition]}
}

// load unpacks the forecast of the i-th pair into f.
func (p *packedReport) load(i int, f *Pair) {
	pair := p.pairs[i]
	reader := rows.Reader(p.forecasts[pair.row:], p.at)
	*f = Pair{}
	f.code(&reader)
	group := &p.groups[pair.group]
	f.Key = p.key(i)
	f.Standing.GroupState = group.state
	f.Standing.GroupKind = group.kind
}

// outlookRank returns the position of a partition in p.partitions.keys. ok is false if it has no outlook.
func (p *packedReport) outlookRank(key model.PartitionKey) (rank int32, ok bool) {
	rank, ok = p.partitions.rank(key)
	return rank, ok && p.outlookRows[rank] != noOutlook
}

// outlook unpacks the outlook of the partition at a position in p.partitions.keys.
func (p *packedReport) outlook(rank int32) (o Outlook) {
	reader := rows.Reader(p.outlooks[p.outlookRows[rank]:], p.at)
	o.code(&reader)
	return o
}

// writeRate unpacks only the first field of that outlook.
func (p *packedReport) writeRate(rank int32) (rate model.Maybe[float64]) {
	reader := rows.Reader(p.outlooks[p.outlookRows[rank]:], p.at)
	reader.Floats(&rate)
	return rate
}

// forecastRows packs forecasts into rows of bytes. Groups that never committed on a partition usually have equal
// forecasts there, so they share one row.
type forecastRows struct {
	coder rows.Coder
	// neverCommitted holds, for each partition in key order, where the last forecast with StatusNeverCommitted was
	// encoded.
	neverCommitted []span
}

// span is the byte range [from, to) of one row.
type span struct{ from, to uint32 }

func newForecastRows(at model.Instant, partitions, capacity int) *forecastRows {
	return &forecastRows{rows.Writer(capacity, at), make([]span, partitions)}
}

// add encodes f as a row of bytes, and returns where the row starts. rank is the position of f's partition in key
// order. To save memory, a forecast with StatusNeverCommitted reuses the partition's last such row if the bytes are
// equal.
func (w *forecastRows) add(rank int32, f *Pair) uint32 {
	from := w.coder.Len()
	f.code(&w.coder)
	if f.Status != StatusNeverCommitted {
		return from
	}
	last := &w.neverCommitted[rank]
	data := w.coder.Bytes()
	if bytes.Equal(data[last.from:last.to], data[from:]) {
		w.coder.Truncate(from)
		return last.from
	}
	*last = span{from, w.coder.Len()}
	return from
}

func (w *forecastRows) finish() []byte { return w.coder.Finish() }

// pack encodes forecasts and outlooks that are complete already.
func pack(at model.Instant, pairs []Pair, outlooks map[model.PartitionKey]Outlook) packedReport {
	keys := slices.Collect(maps.Keys(outlooks))
	for i := range pairs {
		keys = append(keys, pairs[i].Key.PartitionKey)
	}
	slices.SortFunc(keys, model.PartitionKey.Compare)
	p := packedReport{at: at, partitions: PartitionOrder{keys: slices.Compact(keys)}}

	forecasts := newForecastRows(at, len(p.partitions.keys), 0)
	for i := range pairs {
		f := &pairs[i]
		group := packedGroup{f.Key.Group, f.Standing.GroupState, f.Standing.GroupKind}
		if i == 0 || group != p.groups[len(p.groups)-1] {
			p.groups = append(p.groups, group)
		}
		rank, _ := p.partitions.rank(f.Key.PartitionKey)
		p.pairs = append(p.pairs, packedPair{group: int32(len(p.groups) - 1), partition: rank, row: forecasts.add(rank, f)})
	}
	p.forecasts = forecasts.finish()

	coder := rows.Writer(0, at)
	for _, key := range p.partitions.keys {
		row := uint32(noOutlook)
		if o, ok := outlooks[key]; ok {
			row = coder.Len()
			o.code(&coder)
		}
		p.outlookRows = append(p.outlookRows, row)
	}
	p.outlooks = coder.Finish()
	return p
}

// PackedSizes are the bytes that the rows of a packed report take.
type PackedSizes struct{ forecasts, outlooks int }

// Packer writes the rows of a packed report.
type Packer struct {
	report    *packedReport
	sizes     *PackedSizes
	lastGroup *model.Group
	forecasts *forecastRows
	outlooks  rows.Coder
}

// NewPacker attaches packed storage for the given numbers of groups and pairs to r, and returns the writer that fills
// it. sizes holds those of the last report, and Finish updates it.
func NewPacker(r *Report, partitions *PartitionOrder, groups, pairs int, sizes *PackedSizes) *Packer {
	r.packed = packedReport{
		at:          r.At,
		partitions:  *partitions,
		groups:      make([]packedGroup, 0, groups),
		pairs:       make([]packedPair, 0, pairs),
		outlookRows: make([]uint32, len(partitions.keys)),
	}
	return &Packer{
		report:    &r.packed,
		sizes:     sizes,
		forecasts: newForecastRows(r.At, len(partitions.keys), rows.WithRoom(sizes.forecasts)),
		outlooks:  rows.Writer(rows.WithRoom(sizes.outlooks), r.At),
	}
}

// AddPair appends the pair of g on the partition with the given rank. Pairs must be added in the report's order.
func (w *Packer) AddPair(g *model.Group, rank int) {
	packed := w.report
	if g != w.lastGroup {
		packed.groups = append(packed.groups, packedGroup{g.Name, g.State, g.Kind})
		w.lastGroup = g
	}
	packed.pairs = append(packed.pairs, packedPair{group: int32(len(packed.groups) - 1), partition: int32(rank)})
}

// SetPair stores the forecast of the pair that was added at position i.
func (w *Packer) SetPair(i int32, f *Pair) {
	pair := &w.report.pairs[i]
	pair.row = w.forecasts.add(pair.partition, f)
}

// SetOutlook stores the outlook of the partition with the given rank.
func (w *Packer) SetOutlook(rank int, o Outlook) {
	w.report.outlookRows[rank] = w.outlooks.Len()
	o.code(&w.outlooks)
}

// Finish moves the rows into the report, and stores their sizes so that the next report can allocate its buffers once.
func (w *Packer) Finish() {
	w.report.forecasts = w.forecasts.finish()
	w.report.outlooks = w.outlooks.Finish()
	*w.sizes = PackedSizes{len(w.report.forecasts), len(w.report.outlooks)}
}

// code encodes the outlook into c, or decodes it from c if c is a reader. Blocker and Surge are copied to local
// variables and back, so that the same statements serve both directions.
func (o *Outlook) code(c *rows.Coder) {
	c.Floats(&o.WriteRate, &o.ByteRate) // writeRate relies on this place.
	rows.Int(c, &o.Basis)
	rows.Maybe(c, &o.NextBytes, &o.Active)
	rows.Maybe(c, &o.FailoverLogStart, &o.Behind)
	rows.Maybe(c, &o.Lifetime, &o.Delay)
	c.Instants(&o.NextDeletion, &o.Overdue, &o.Newest, &o.Rose)
	blocker, blocked := o.Blocker.Get()
	c.Flags(&blocked, &blocker.Found)
	if blocked {
		rows.Int(c, &blocker.Offset)
		rows.Int(c, &blocker.Timestamp)
	}
	o.Blocker = model.MaybeOf(blocker, blocked)
	surge, surges := o.Surge.Get()
	c.Flags(&surges)
	if surges {
		rate := model.Known(surge.ByteRate)
		rows.Int(c, &surge.Since)
		c.Floats(&rate)
		surge.ByteRate = rate.Or(0)
	}
	o.Surge = model.MaybeOf(surge, surges)
}

// code encodes the pair into c, or decodes it from c if c is a reader. It covers all fields but Key and the group's
// state and kind, which packedReport stores separately. A test fails if a field is missing here.
func (f *Pair) code(c *rows.Coder) {
	rows.Int(c, &f.Status)
	rows.Maybe(c, &f.State)
	f.Standing.code(c)
	f.Position.code(c)
	f.Backlog.code(c)
	f.Pace.code(c)
	f.IfStopped.code(c)
	f.AtItsRate.code(c)
	f.Expiry.code(c)
	f.Unconsumed.code(c)
	f.Losses.code(c)
	f.Quality.code(c)
	f.Log.code(c)
}

func (s *Standing) code(c *rows.Coder) {
	c.Flags(&s.SeenReading, &s.NeverJoined, &s.Unsubscribed)
	rows.Maybe(c, &s.UsedFor)
}

func (p *Position) code(c *rows.Coder) {
	c.Flags(&p.LooksUnused, &p.SeemsRetired, &p.Renewed, &p.DeletionLooksLikeExpiry, &p.ResetUnproven)
	rows.Int(c, &p.Kind)
	rows.Int(c, &p.Offset)
	rows.Maybe(c, &p.FirstUnread)
	c.Instants(&p.ReadAt)
}

func (b *Backlog) code(c *rows.Coder) {
	c.Flags(&b.OpenTransaction)
	rows.Maybe(c, &b.Offsets, &b.FailoverExposed)
	rows.Maybe(c, &b.Bytes)
	rows.Maybe(c, &b.Age, &b.Waited)
	rows.Int(c, &b.AgeMargin)
	c.Floats(&b.Used)
	c.Instants(&b.NextTimestamp, &b.TombstonesExpire)
}

func (p *Pace) code(c *rows.Coder) {
	c.Flags(&p.Unmoved, &p.Backdated, &p.Replaying, &p.CommitsElsewhere)
	c.Floats(&p.Rate)
	c.Rare(func() {
		c.Floats(&p.RecentRead, &p.RecentWritten)
		rows.Maybe(c, &p.RunPeriod)
		rows.Maybe(c, &p.RecoveredFrom)
		c.Instants(&p.ProgressAt, &p.RunDueBy)
	})
}

func (d *Deletion) code(c *rows.Coder) {
	c.Flags(&d.SegmentsKnown)
	rows.Maybe(c, &d.Rule)
	rows.Maybe(c, &d.SegmentBase, &d.SegmentEnd)
	c.Instants(&d.At, &d.Floor, &d.ByAge, &d.DueByAge, &d.ActiveSegmentExpires)
}

func (l *Loss) code(c *rows.Coder) {
	rows.Maybe(c, &l.Closest)
	c.Instants(&l.At, &l.Earliest, &l.Latest, &l.ByAge, &l.IfSurgeLasts)
}

func (e *Expiry) code(c *rows.Coder) {
	c.Flags(&e.Undated)
	c.Instants(&e.At, &e.Estimate)
}

func (u *Unconsumed) code(c *rows.Coder) {
	c.Flags(&u.Deleted, &u.Replaced, &u.SeenArriving)
	rows.Maybe(c, &u.Offsets)
	c.Instants(&u.Deadline)
}

func (l *LossCounts) code(c *rows.Coder) {
	rows.Int(c, &l.Lost)
	rows.Int(c, &l.Skipped)
	c.Instants(&l.Last)
}

func (q *Quality) code(c *rows.Coder) {
	c.Flags(&q.Incomplete, &q.WasNearLoss)
	rows.Maybe(c, &q.Reason)
	rows.Maybe(c, &q.StaleAge)
	c.Instants(&q.InputsAt)
}

func (l *Facts) code(c *rows.Coder) {
	rows.Int(c, &l.Basis)
	rows.Maybe(c, &l.Leader)
	rows.Maybe(c, &l.Start, &l.End)
	rows.Maybe(c, &l.Size, &l.RetentionBytes)
	rows.Maybe(c, &l.RetentionMs, &l.DeleteRetention, &l.CheckInterval, &l.Lifetime, &l.UsualLifetime)
	c.Floats(&l.ProduceRate, &l.ByteRate)
}
