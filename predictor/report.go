package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Report forecasts every group on each of its partitions as of now, and chooses what to read from Kafka before and
// during the next poll. It works through one partition at a time, so that all groups on a partition share one
// calculation of the segments' deletion times.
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
	out := p.index.startPacking(r)
	reads := p.newReadPlan()
	r.Losses, r.DroppedLosses = p.reportLosses(now), p.losses.ListDropped()
	awaitsRewind := p.awaitingRewind(r.Losses, now)
	var samples sampleCandidates
	var f forecast.Forecast
	for _, part := range p.index.sorted {
		fc := p.forecaster.reset(part, now)
		unconsumedAtRisk := false
		for i := p.index.firstEntry[part.rank]; i >= 0; i = entries[i].next {
			e := &entries[i]
			f = forecast.Forecast{}
			fc.forecast(&f, e)
			unconsumedAtRisk = unconsumedAtRisk || f.Unconsumed.AtRisk()
			if e.pair != nil {
				held := holdConclusions(&f, e.pair, p.snapshot.Started, now)
				e.pair.ObserveReport(fc.log, held)
				e.rememberExpiry(now)
				observeBacklog(&f, e)
			}
			p.index.addTopicFields(e, &f)
			samples.add(i, e, &f, awaitsRewind[f.Key], now)
			reads.addPair(e, &f, now)
			out.SetPair(i, &f)
		}
		outlook := reviewDeferred(part, fc.outlook(), unconsumedAtRisk)
		reads.probes.add(part, outlook.NextDeletion, now)
		out.SetOutlook(part.rank, outlook)
	}
	out.Finish()
	r.Replicas = p.replicaOutlooks(r, now)
	r.Groups = groupOutlooks(p.groups, &p.index)
	r.Sample = samples.choose(entries)
	r.ReadSchedule = p.readSchedule(reads, entries, now)
	return r
}

// startPacking attaches packed storage for the index's entries to r, and returns the writer that fills in its rows.
func (x *index) startPacking(r *forecast.Report) *forecast.Packer {
	w := forecast.NewPacker(r, x.order(), len(x.groups), len(x.entries), &x.sizes)
	for i := range x.entries {
		w.AddPair(x.entries[i].group, x.entries[i].part.rank)
	}
	return w
}
