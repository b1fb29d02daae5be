package forecast

import (
	"bytes"
	"maps"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/rows"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// packedReport holds forecasts and outlooks as rows of bytes, in a fifth of the memory of the structs. It is immutable.
type packedReport struct {
	at         model.Instant
	groups     []packedGroup
	partitions logs.Order

	pairs     []packedPair
	forecasts []byte
	// factRows holds, for each partition in key order, the byte position in forecasts of the Pair.Log that all its pairs share.
	// If it is nil, each forecast ends with its own.
	factRows []uint32
	// calm holds, for each reader in order, the sum of its calm forecasts, or nil.
	calm []*Calm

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
	group, partition int32  // These are positions in packedReport.groups and packedReport.partitions.Keys().
	reader           int32  // reader is the position in packedReport.calm.
	row              uint32 // row is the byte position in packedReport.forecasts at which the encoded forecast starts.
}

// key returns the key of the i-th pair.
func (p *packedReport) key(i int) model.PairKey {
	pair := p.pairs[i]
	return model.PairKey{Group: p.groups[pair.group].name, PartitionKey: p.partitions.Keys()[pair.partition]}
}

// load unpacks the forecast of the i-th pair into f.
func (p *packedReport) load(i int, f *Pair) {
	pair := p.pairs[i]
	reader := rows.Reader(p.forecasts[pair.row:], p.at)
	*f = Pair{}
	f.code(&reader)
	if p.factRows != nil {
		reader = rows.Reader(p.forecasts[p.factRows[pair.partition]:], p.at)
	}
	codeFacts(&reader, &f.Log)
	group := &p.groups[pair.group]
	f.Key = p.key(i)
	f.Standing.GroupState = group.state
	f.Standing.GroupKind = group.kind
}

// dropForecasts leaves only the outlooks.
func (p *packedReport) dropForecasts() {
	*p = packedReport{at: p.at, partitions: p.partitions, outlookRows: p.outlookRows, outlooks: p.outlooks}
}

// outlookRank returns the position of a partition in p.partitions.Keys(). ok is false if it has no outlook.
func (p *packedReport) outlookRank(key model.PartitionKey) (rank int32, ok bool) {
	rank, ok = p.partitions.Rank(key)
	return rank, ok && p.outlookRows[rank] != noOutlook
}

// outlook unpacks the outlook of the partition at a position in p.partitions.Keys().
func (p *packedReport) outlook(rank int32) (o logs.Outlook) {
	reader := rows.Reader(p.outlooks[p.outlookRows[rank]:], p.at)
	codeOutlook(&reader, &o)
	return o
}

// outlookHead has the fields of an outlook that the metrics need for every partition.
type outlookHead struct {
	writeRate model.Maybe[float64]
	basis     logs.Basis
}

// outlookHead unpacks only those fields. They are zero for a partition without an outlook.
func (p *packedReport) outlookHead(rank int32) (head outlookHead) {
	if p.outlookRows[rank] != noOutlook {
		reader := rows.Reader(p.outlooks[p.outlookRows[rank]:], p.at)
		codeOutlookHead(&reader, &head.writeRate, &head.basis)
	}
	return head
}

// forecastRows packs forecasts into rows of bytes. Groups that never committed on a partition usually have equal
// forecasts there, so they share one row.
type forecastRows struct {
	coder rows.Coder
	// neverCommitted holds, for each partition in key order, where the last forecast with StatusNeverCommitted was
	// encoded.
	neverCommitted []span
	sharesFacts    bool // sharesFacts leaves Pair.Log out of the rows.
}

// span is the byte range [from, to) of one row.
type span struct{ from, to uint32 }

func newForecastRows(at model.Instant, partitions, capacity int) *forecastRows {
	return &forecastRows{coder: rows.Writer(capacity, at), neverCommitted: make([]span, partitions)}
}

// add encodes f as a row of bytes, and returns where the row starts. rank is the position of f's partition in key
// order. To save memory, a forecast with StatusNeverCommitted reuses the partition's last such row if the bytes are
// equal.
func (w *forecastRows) add(rank int32, f *Pair) uint32 {
	from := w.coder.Len()
	f.code(&w.coder)
	if !w.sharesFacts {
		codeFacts(&w.coder, &f.Log)
	}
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
func pack(at model.Instant, pairs []Pair, outlooks map[model.PartitionKey]logs.Outlook) packedReport {
	keys := slices.Collect(maps.Keys(outlooks))
	for i := range pairs {
		keys = append(keys, pairs[i].Key.PartitionKey)
	}
	slices.SortFunc(keys, model.PartitionKey.Compare)
	p := packedReport{at: at, partitions: *logs.NewOrder(slices.Compact(keys))}

	p.packPairs(pairs)

	coder := rows.Writer(0, at)
	for _, key := range p.partitions.Keys() {
		row := uint32(noOutlook)
		if o, ok := outlooks[key]; ok {
			row = coder.Len()
			codeOutlook(&coder, &o)
		}
		p.outlookRows = append(p.outlookRows, row)
	}
	p.outlooks = coder.Finish()
	return p
}

// packPairs encodes the forecasts that are on p.partitions.
func (p *packedReport) packPairs(pairs []Pair) {
	forecasts := newForecastRows(p.at, len(p.partitions.Keys()), 0)
	for i := range pairs {
		f := &pairs[i]
		rank, isKnown := p.partitions.Rank(f.Key.PartitionKey)
		if !isKnown {
			continue
		}
		group := packedGroup{f.Key.Group, f.Standing.GroupState, f.Standing.GroupKind}
		if len(p.groups) == 0 || group != p.groups[len(p.groups)-1] {
			p.groups = append(p.groups, group)
		}
		p.pairs = append(p.pairs, packedPair{group: int32(len(p.groups) - 1), partition: rank, row: forecasts.add(rank, f)})
	}
	p.forecasts = forecasts.finish()
}

// packedSizes has the number of groups in a packed report, and the bytes that its rows take.
type packedSizes struct{ groups, forecasts, outlooks int }

// packer writes the rows of a packed report.
type packer struct {
	report    *packedReport
	forecasts *forecastRows
	outlooks  rows.Coder
	scratch   Pair // Each forecast is computed here before it is packed.
}

// newPacker gives r a place for each entry, and returns the writer that fills them. last are the sizes of the last report.
func newPacker(r *Report, partitions *logs.Order, entries []readers.Entry, last packedSizes) *packer {
	count := len(partitions.Keys())
	packed := packedReport{
		at: r.At, partitions: *partitions, pairs: make([]packedPair, len(entries)), factRows: make([]uint32, count), outlookRows: make([]uint32, count),
	}
	packed.groups = make([]packedGroup, 0, last.groups)
	reader := int32(-1)
	for i := range entries {
		e := &entries[i]
		startsGroup := i == 0 || e.Group != entries[i-1].Group
		if startsGroup {
			packed.groups = append(packed.groups, packedGroup{e.Group.Name, e.Group.State, e.Group.Kind})
		}
		if startsGroup || e.Part.Key.Topic != entries[i-1].Part.Key.Topic {
			reader++
		}
		packed.pairs[i] = packedPair{group: int32(len(packed.groups) - 1), partition: int32(e.Part.Rank), reader: reader}
	}
	packed.calm = make([]*Calm, reader+1)
	r.packed = packed
	forecasts := newForecastRows(r.At, count, rows.WithRoom(last.forecasts))
	forecasts.sharesFacts = true
	return &packer{report: &r.packed, forecasts: forecasts, outlooks: rows.Writer(rows.WithRoom(last.outlooks), r.At)}
}

// setFacts stores what holds for all groups on the partition with the given rank.
func (w *packer) setFacts(rank int, facts *logs.Facts) {
	w.report.factRows[rank] = w.forecasts.coder.Len()
	codeFacts(&w.forecasts.coder, facts)
}

// setPair stores the forecast of the entry at a position.
func (w *packer) setPair(position int32, f *Pair) {
	pair := &w.report.pairs[position]
	pair.row = w.forecasts.add(pair.partition, f)
	if f.isCalm() {
		calm := w.report.calm
		calm[pair.reader] = calm[pair.reader].add(position, f, w.report.at)
	}
}

// setOutlook stores the outlook of the partition with the given rank.
func (w *packer) setOutlook(rank int, o logs.Outlook) {
	w.report.outlookRows[rank] = w.outlooks.Len()
	codeOutlook(&w.outlooks, &o)
}

// finish moves the rows into the report, and returns their sizes.
func (w *packer) finish() packedSizes {
	w.report.forecasts = w.forecasts.finish()
	w.report.outlooks = w.outlooks.Finish()
	return packedSizes{len(w.report.groups), len(w.report.forecasts), len(w.report.outlooks)}
}
