package predictor

import (
	"bytes"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/rows"
)

// packedReport holds forecasts and outlooks as rows of bytes, in a fifth of the memory of the structs. It is immutable.
type packedReport struct {
	at         model.Instant
	groups     []packedGroup
	partitions *partitionOrder

	pairs     []packedPair
	forecasts []byte

	outlookRows []uint32 // by rank
	outlooks    []byte
}

// packedGroup holds the fields of a Forecast that come from its group.
type packedGroup struct {
	name, state string
	kind        model.GroupKind
}

type packedPair struct {
	group, partition int32
	row              uint32 // where its forecast starts
}

func (p *packedReport) key(i int) model.PairKey {
	pair := p.pairs[i]
	return model.PairKey{Group: p.groups[pair.group].name, PartitionKey: p.partitions.keys[pair.partition]}
}

func (p *packedReport) load(i int, f *Forecast) {
	c := rows.Reader(p.forecasts[p.pairs[i].row:], p.at)
	f.code(&c)
	g := &p.groups[p.pairs[i].group]
	f.Key = p.key(i)
	f.Inputs.GroupState, f.Inputs.GroupKind = g.state, g.kind
}

func (p *packedReport) outlook(rank int32) (o Outlook) {
	c := rows.Reader(p.outlooks[p.outlookRows[rank]:], p.at)
	o.code(&c)
	return o
}

// forecastRows writes forecasts. That of a never-committed pair follows from its partition, so the groups on one
// share a row.
type forecastRows struct {
	coder          rows.Coder
	neverCommitted []span // the last such row, by rank
}

type span struct{ from, to uint32 }

func newForecastRows(at model.Instant, partitions, capacity int) *forecastRows {
	return &forecastRows{rows.Writer(capacity, at), make([]span, partitions)}
}

// add returns where the row of f starts.
func (w *forecastRows) add(rank int32, f *Forecast) uint32 {
	from := w.coder.Len()
	f.code(&w.coder)
	if f.Status != StatusNeverCommitted {
		return from
	}
	last, data := &w.neverCommitted[rank], w.coder.Bytes()
	if bytes.Equal(data[last.from:last.to], data[from:]) {
		w.coder.Truncate(from)
	} else {
		*last = span{from, w.coder.Len()}
	}
	return last.from
}

func (w *forecastRows) finish() []byte { return w.coder.Finish() }

// packer is the reportWriter of a packed report.
type packer struct {
	report    *packedReport
	index     *index
	forecasts *forecastRows
	outlooks  rows.Coder
}

func newPacker(r *Report, x *index) *packer {
	p := &packedReport{
		at: r.At, partitions: x.order(), groups: make([]packedGroup, 0, len(x.groups)),
		pairs: make([]packedPair, len(x.entries)), outlookRows: make([]uint32, len(x.sorted)),
	}
	for i, e := range x.entries {
		if i == 0 || e.group != x.entries[i-1].group {
			p.groups = append(p.groups, packedGroup{e.group.Name, e.group.State, e.group.Kind})
		}
		p.pairs[i] = packedPair{group: int32(len(p.groups) - 1), partition: int32(e.part.rank)}
	}
	r.packed = p
	return &packer{p, x, newForecastRows(r.At, len(x.sorted), withRoom(x.forecastBytes)), rows.Writer(withRoom(x.outlookBytes), r.At)}
}

// withRoom returns a capacity for rows that took size bytes in the last report.
func withRoom(size int) int { return size + size/16 }

func (w *packer) setPair(i int32, f *Forecast) {
	pair := &w.report.pairs[i]
	pair.row = w.forecasts.add(pair.partition, f)
}

func (w *packer) setOutlook(part *partition, o Outlook) {
	w.report.outlookRows[part.rank] = w.outlooks.Len()
	o.code(&w.outlooks)
}

func (w *packer) finish() {
	w.report.forecasts = w.forecasts.finish()
	w.report.outlooks = w.outlooks.Finish()
	w.index.forecastBytes, w.index.outlookBytes = len(w.report.forecasts), len(w.report.outlooks)
}

// code writes or reads all fields but those of packedGroup and the key. A test fails if one is missing.
func (f *Forecast) code(c *rows.Coder) {
	c.Flags(&f.Incomplete, &f.SeenReading, &f.OpenTransaction, &f.OffsetRenewed, &f.Unsubscribed, &f.Unconsumed.Deleted, &f.Unmoved, &f.Backdated)
	rows.Int(c, &f.Status)
	rows.Int(c, &f.MinUrgency)
	rows.Int(c, &f.Basis)
	rows.Int(c, &f.LostOffsets)
	rows.Int(c, &f.SkippedOffsets)
	rows.Maybe(c, &f.State)
	rows.Maybe(c, &f.Reason)
	rows.Maybe(c, &f.Rule)
	in := &f.Inputs
	rows.Maybe(c, &in.Leader)
	rows.Maybe(c, &f.Position, &f.Lag, &f.FailoverExposed, &f.ExpiredUnread, &f.ExpiredOffset, &f.Unconsumed.Offsets,
		&in.LogStart, &in.End, &in.SegmentBase, &in.SegmentEnd, &f.FirstUnread)
	rows.Maybe(c, &f.Closest, &f.StaleAge, &in.RetentionMs, &in.Lifetime, &in.UsualLifetime, &in.CheckInterval, &in.DeleteRetention, &in.RunPeriod)
	rows.Maybe(c, &in.Size, &in.BytesUnread, &in.RetentionBytes)
	c.Floats(&f.Used, &in.Pace, &in.ProduceRate, &in.ByteRate, &in.RecentRead, &in.RecentWritten)
	c.Instants(&f.NextStamp, &f.Loss, &f.Earliest, &f.Latest, &f.Stopped, &f.Floor, &f.Unconsumed.Deadline,
		&f.ExpiredDeadline, &f.OffsetExpires, &f.TombstonesExpire, &f.LastLost, &f.PositionAt, &f.InputsAt, &f.ProgressAt, &f.LossIfSurgeLasts)
}

func (o *Outlook) code(c *rows.Coder) {
	rows.Int(c, &o.Basis)
	rows.Maybe(c, &o.NextBytes, &o.Active)
	rows.Maybe(c, &o.FailoverLogStart, &o.Behind)
	rows.Maybe(c, &o.Lifetime)
	c.Floats(&o.ByteRate)
	c.Instants(&o.NextDeletion, &o.Overdue, &o.Newest, &o.Rose)
	blocker, blocked := o.Blocker.Get()
	c.Flags(&blocked, &blocker.Found)
	if blocked {
		rows.Int(c, &blocker.Offset)
		rows.Int(c, &blocker.Stamp)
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
