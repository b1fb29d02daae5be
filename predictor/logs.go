package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Log is the estimated layout of a partition on its leader. model.Decide can apply other settings to it.
type Log struct {
	Key      model.PartitionKey
	Leader   model.Maybe[model.BrokerID]
	Settings model.Settings
	Marks    model.Marks
	Segments []model.Segment // the active one last; with Settings.Nominal, the ranges between known timestamps
	Sized    bool            // segment sizes are known; otherwise they are 0
	// Goes holds the retention check expected to delete each segment, or model.Forever. It is nil if unknown.
	Goes     []model.Instant
	Laid     bool                 // all segment bases are estimated; otherwise the last segment stands for several
	Check    model.Millis         // retention check interval
	NextPass model.Instant        // the next retention check
	ByteRate model.Maybe[float64] // bytes per second in the long run
	Arriving float64              // bytes per second at present
	Gap      model.Millis         // between two records at present; 0 if none arrive
	Readers  []Reader             // sorted by group
	// ActiveSince is the first timestamp of the active segment; unknown while no records arrive.
	ActiveSince model.Maybe[model.Instant]
}

// Reader is a group that can lose records on a partition. One that never committed there is at the log start.
type Reader struct {
	Group    string
	Position model.Offset
	Before   model.Bytes // in the log before the next unread record
	// Lag is the age of the largest timestamp up to the next unread record; unknown if nothing is unread.
	Lag model.Maybe[model.Millis]
	Progress
}

// Progress is the part of a pair's forecast that also holds under other retention settings. The zero
// value is a group whose consumption rate is unknown.
type Progress struct {
	Status Status
	// Rate is the consumption rate in offsets per second. As in check, it is 0 for a group that is behind
	// and was not seen to read.
	Rate model.Maybe[float64]
	// KeepsUp is set if the lag is no more than a healthy consumer has between two commits.
	KeepsUp bool
	// FallsBehind is set if the group reads, but clearly slower than records arrive.
	FallsBehind bool
}

// Logs returns the partitions of a topic in order, without those whose offsets or settings are unknown.
func (p *Predictor) Logs(topic string, now model.Instant) []Log {
	entries := p.entries(map[string]Reason{})
	var readers []Reader // reused, so that each log gets a slice of the exact size
	return p.logs(topic, now, func(part *partition, fc *forecaster, log *Log) {
		readers = readers[:0]
		for i := p.index.first[part.rank]; i >= 0; i = entries[i].next {
			if r, ok := fc.reader(&entries[i], log.Segments[0].Base); ok {
				readers = append(readers, r)
			}
		}
		log.Readers = append(log.Readers, readers...)
	})
}

// LogsWithoutReaders is Logs at a cost that does not grow with the groups.
func (p *Predictor) LogsWithoutReaders(topic string, now model.Instant) []Log {
	return p.logs(topic, now, func(*partition, *forecaster, *Log) {})
}

func (p *Predictor) logs(topic string, now model.Instant, complete func(*partition, *forecaster, *Log)) (out []Log) {
	for _, part := range p.partitions.Topic(topic) {
		if l := part.state.Log(); !l.HasSettings() || !l.HasOffsets() {
			continue
		}
		fc := p.forecaster.reset(part, now)
		log := describeLog(part.key, fc.part, now)
		log.Goes = deletionTimes(fc.estimator.Schedule(), &log, now)
		complete(part, fc, &log)
		out = append(out, log)
	}
	return out
}

func describeLog(key model.PartitionKey, p *logstate.Partition, now model.Instant) Log {
	l, bases := p.Log(), p.Bases().All()
	_, sized := l.Bytes().Total()
	out := Log{
		Key: key, Leader: p.Leader().ID, Settings: *l.Settings(), Marks: model.Marks{Start: l.Start(), HighWatermark: l.End(), End: l.End()},
		Sized: sized && (l.Start() >= l.End() || l.Bytes().PerOffset() > 0), Laid: p.Bases().Complete(l),
		Check: p.Checks().Interval, NextPass: p.Checks().Next(now),
		ByteRate: perSecond(history.LongRunByteRate(l)), Arriving: perSecond(l.Volume().Rate(currentRatePolls * l.Poll())).Or(0),
	}
	if rate, ok := l.Ends().Rate(currentRatePolls * l.Poll()); ok && rate > 0 {
		out.Gap = model.Millis(1 / rate)
	}
	switch {
	case l.Settings().Nominal:
		bases = datedOffsets(l)
	case len(bases) == 0:
		bases = []model.Offset{l.Start()}
	case !history.Idle(l, now):
		out.ActiveSince = model.MaybeOf(p.Bases().FirstTimestamp(l.Times(), bases[len(bases)-1]))
	}
	newest, _ := history.Newest(l, now)
	for i, end := range append(slices.Clone(bases[1:]), l.End()) {
		seg := model.Segment{Base: bases[i], Size: bytesBetween(l, bases[i], end)}
		if p.AwaitsLookups(end-1, now) { // the segment counts as expired only if a lookup shows it
			seg.ModTime = history.TimestampAtMost(l, end-1, now)
		} else if end > l.Start() {
			seg.Largest, seg.Stamped = l.Times().Estimate(end-1, l.End(), newest)
		}
		out.Segments = append(out.Segments, seg)
	}
	return out
}

// datedOffsets returns the log start and the later offsets whose timestamps were looked up. Lookups cluster at
// committed offsets and what-if cutoffs, so the ranges between them are short where that matters.
func datedOffsets(l *history.Log) []model.Offset {
	offsets := []model.Offset{l.Start()}
	for r, ok := l.Times().FirstPoint(); ok && r.Offset < l.End() && r.Stamp < model.Forever; r, ok = l.Times().FirstSince(r.Stamp + 1) {
		if r.Offset > l.Start() {
			offsets = append(offsets, r.Offset)
		}
	}
	return offsets
}

func bytesBetween(l *history.Log, from, to model.Offset) model.Bytes {
	a, _ := l.Bytes().At(from)
	b, _ := l.Bytes().At(to)
	return max(0, b-a)
}

// deletionTimes never decrease: a check stops at the first segment that it keeps (UnifiedLog.deleteOldSegments).
func deletionTimes(s *deadline.Schedule, l *Log, at model.Instant) (out []model.Instant) {
	for _, seg := range l.Segments {
		d, ok := s.Due(max(l.Marks.Start, seg.Base))
		if !ok {
			return nil
		}
		at = max(at, s.CheckAfter(d.At))
		out = append(out, at)
	}
	return out
}

func (fc *forecaster) reader(e *entry, firstBase model.Offset) (r Reader, ok bool) {
	l, g, q := fc.log, e.group, e.pair
	r = Reader{Group: g.Name, Position: l.Start(), Progress: fc.progress(e)}
	ok = r.Status == StatusNeverCommitted && commitsOffsets(g) && !e.readBySibling
	if q != nil && !q.Assumed() && !q.Offset().Removed && !q.Offset().Recreated {
		r.Position, ok = q.Remainder().FirstRecord(q.Slowest(l)), q.Offset().Known
	}
	from := min(max(r.Position, l.Start()), l.End())
	timestamp, _ := l.Times().Newest(from)
	age, dated := model.RecordAge(timestamp.Or(0), fc.now)
	r.Before = bytesBetween(l, min(firstBase, l.Start()), from)
	r.Lag = model.MaybeOf(max(0, age), from < l.End() && timestamp.IsKnown() && dated)
	return r, ok
}

func (fc *forecaster) progress(e *entry) Progress {
	var f Forecast
	fc.forecast(&f, e)
	g, q := e.group, e.pair
	out := Progress{Status: f.Status}
	switch state := f.State.Or(0); {
	case f.Status == StatusStopped, f.Status.Retired(), f.Unconsumed.Deadline.Or(model.Forever) != model.Forever:
		out.Rate = model.Known(0.0)
	case state == CaughtUp:
		out.KeepsUp = true
	case state == Progressing:
		if trend, ok := q.Consumer().Fit(fc.now, fc.log.Poll()); ok {
			rate := f.Inputs.Pace.Or(trend.PerMs * 1000) // a forecast has none while retention is unlimited
			out.Rate, out.FallsBehind = model.Known(rate), rate < fallsBehindRatio*f.Inputs.ProduceRate.Or(0)
		}
	case state == Batch, q == nil, q.Assumed():
	case !f.barelyBehind(fc.now):
		out.Rate = model.Known(0.0)
	default:
		out.KeepsUp = g.HasMembers() && !history.Idle(fc.log, fc.now) && f.NextStamp.IsKnown()
	}
	return out
}
