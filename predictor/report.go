package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Report forecasts every group on each of its partitions as of now, and chooses what to read from Kafka before and
// during the next poll. All groups on a partition share one calculation of the segments' deletion times.
//
// Report also stores what later polls need from each forecast, such as its offset's expiry.
func (p *Predictor) Report(now model.Instant) *forecast.Report {
	r := &forecast.Report{At: now, Audit: p.score.summary(), UnknownGroups: map[string]forecast.Reason{}}
	if p.snapshot == nil {
		return r
	}
	p.stopped.narrowAll()
	entries := p.entries(r.UnknownGroups)
	p.describeTopics(entries)
	r.Losses, r.DroppedLosses = p.reportLosses(now), p.losses.ListDropped()
	w := reportWriter{
		index: &p.index, polled: p.snapshot.Started, now: now,
		out: p.index.startPacking(r), reads: p.newReadPlan(), awaitsRewind: p.awaitingRewind(r.Losses, now),
	}
	batch := make([]partitionInReport, 0, len(p.forecasters))
	for parts := range slices.Chunk(p.index.sorted, len(p.forecasters)) {
		batch = batch[:0]
		for i, part := range parts {
			fc := p.forecasters[i].reset(part, now)
			batch = append(batch, partitionInReport{part: part, forecaster: fc, nextEntry: p.index.firstEntry[part.rank]})
		}
		w.addPartitions(batch)
	}
	w.out.Finish()
	r.Replicas = p.replicaOutlooks(r, now)
	r.Groups = groupOutlooks(p.groups, &p.index)
	r.FormerTopics = p.groups.FormerTopics()
	r.Sample = w.samples.choose(entries)
	r.ReadSchedule = p.readSchedule(w.reads, entries, now)
	return r
}

// reportWriter forecasts pairs, and collects from each forecast what the report and the next poll need.
type reportWriter struct {
	index        *index
	polled, now  model.Instant // polled is when the last poll began.
	awaitsRewind map[model.PairKey]bool

	out      *forecast.Packer
	reads    readPlan
	samples  sampleCandidates
	forecast forecast.Pair // It is reused for each pair.
}

// partitionInReport is a partition whose pairs are being forecast.
type partitionInReport struct {
	part             *partition
	forecaster       *forecaster
	nextEntry        int32 // It is a position in index.entries, or -1 after the partition's last.
	unconsumedAtRisk bool
}

// addPartitions adds the pairs and outlooks of adjacent partitions. It takes one pair from each in turn, because the
// pairs of a group are adjacent in memory, and are read from the report in that order.
func (w *reportWriter) addPartitions(batch []partitionInReport) {
	hasPairsLeft := func(p partitionInReport) bool { return p.nextEntry >= 0 }
	for slices.ContainsFunc(batch, hasPairsLeft) {
		for i := range batch {
			if hasPairsLeft(batch[i]) {
				w.addNextPair(&batch[i])
			}
		}
	}
	for _, p := range batch {
		outlook := reviewDeferred(p.part, p.forecaster.outlook(), p.unconsumedAtRisk)
		w.reads.probes.add(p.part, outlook.NextDeletion, w.now)
		w.out.SetOutlook(p.part.rank, outlook)
	}
}

func (w *reportWriter) addNextPair(p *partitionInReport) {
	i, f := p.nextEntry, &w.forecast
	e := &w.index.entries[i]
	p.nextEntry = e.next
	*f = forecast.Pair{}
	p.forecaster.forecast(f, e)
	p.unconsumedAtRisk = p.unconsumedAtRisk || f.Unconsumed.AtRisk()
	if e.pair != nil {
		held := holdConclusions(f, e.pair, w.polled, w.now)
		e.pair.ObserveReport(p.forecaster.log, held)
		e.rememberExpiry(w.now)
		observeBacklog(f, e)
	}
	w.index.addTopicFields(e, f)
	w.samples.add(i, e, f, w.awaitsRewind[f.Key], w.now)
	w.reads.addPair(e, f, w.now)
	p.forecaster.settleStatus(f, e.required)
	w.out.SetPair(i, f)
}

// startPacking attaches packed storage for the index's entries to r, and returns the writer that fills in its rows.
func (x *index) startPacking(r *forecast.Report) *forecast.Packer {
	w := forecast.NewPacker(r, x.order(), len(x.groups), len(x.entries), &x.sizes)
	for i := range x.entries {
		w.AddPair(x.entries[i].group, x.entries[i].part.rank)
	}
	return w
}
