package protect

import (
	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// need is a named group with a floor within its lead time.
type need struct {
	group string
	rule  *policy.Rule
	// pairs are those that have used half of the original retention, as indexes of the reports. A need of the whole log
	// has none.
	pairs []int
	lead  model.Millis
	floor model.Instant
	// unsure is set if floor is stale or only an estimate. It is reported, and causes no raise.
	unsure bool
	// loss is the estimate, or the floor if there is none.
	loss model.Instant
}

// newNeed has no rule unless the policy names the group.
func (t *topic) newNeed(group string) need {
	n := need{group: group, floor: model.Forever, loss: model.Forever}
	if t.in.Policy.Names(t.name) {
		n.rule = t.in.Policy.For(group, t.name)
	}
	return n
}

// addIfDue adds the first need whose floor is within its lead time.
func (t *topic) addIfDue(needs ...need) {
	for _, n := range needs {
		if n.floor <= t.in.Now.Add(n.lead) {
			t.needs = append(t.needs, n)
			return
		}
	}
}

// lead leaves half of max_duration for the time after the floor.
func (t *topic) lead(f *predictor.Forecast, rule *policy.Rule) model.Millis {
	return t.in.Lead(f, min(t.in.Lead(f, rule.Lead), rule.MaxDuration/2))
}

// addNeed takes a group's pairs under the original retention, and the index of the first.
func (t *topic) addNeed(from int, pairs []predictor.Forecast) {
	sure := t.newNeed(pairs[0].Key.Group)
	if sure.rule == nil {
		return
	}
	unsure, present := sure, t.under(t.present)
	unsure.unsure = true
	for i := range pairs {
		f, now, n := &pairs[i], &present.Pairs[from+i], &sure
		if !mayNeedRaise(f) {
			continue
		}
		floor, known := rollback.Floor(present, now).Get()
		lead := t.lead(now, n.rule)
		switch {
		case !known && now.State == model.Known(predictor.Lost):
			continue // the next deletion is unknown for a few polls after a start
		case !known && t.in.Starting && t.in.Fresh(f):
			continue
		case !known:
			floor, n = now.Stopped.Or(model.Forever), &unsure
		case !t.extended && t.awaitsStudy(now, floor):
			continue
		case !t.extended && floor <= t.in.Now.Add(lead) && t.canWait(from+i, lead, n.rule):
			continue
		case !t.in.Fresh(f):
			n = &unsure
		}
		n.pairs, n.floor, n.lead = append(n.pairs, from+i), min(n.floor, floor), max(n.lead, lead)
		n.loss = min(n.loss, lossTime(present, now).Or(floor))
	}
	t.addIfDue(sure, unsure)
}

// awaitsStudy reports whether the first raise waits for the estimate that canWait needs, which takes a new process a
// few polls. It does not wait if a deletion could come first.
func (t *topic) awaitsStudy(f *predictor.Forecast, floor model.Instant) bool {
	outlook, _ := t.under(t.present).Outlook(f.Key.PartitionKey)
	return t.in.Starting && !outlook.NextDeletion.IsKnown() && floor > t.in.Now.Add(t.in.ShortestLead())
}

// canWait reports whether an extension that began now would spend over a quarter of max_duration before the partition
// deletes anything. The floor by time is a record's own expiry, but Kafka deletes whole segments, up to segment.ms later.
// It does not wait past the floor by size, where a surge moves the deletion.
func (t *topic) canWait(pair int, lead model.Millis, rule *policy.Rule) bool {
	present := t.under(t.present)
	f := &present.Pairs[pair]
	outlook, _ := present.Outlook(f.Key.PartitionKey)
	if min(outlook.NextDeletion.Or(0), f.Earliest.Or(model.Forever), f.Stopped.Or(0)) <= t.in.Now.Add(max(lead, rule.MaxDuration/4)) {
		return false
	}
	bySize := t.under(t.present.With(topicconfig.RetentionMs, topicconfig.Unlimited))
	return bySize.Pairs[pair].Floor.Or(0) > t.in.Now.Add(lead)
}

// addNeedOfWholeLog goes on protecting a group of the record whose unread records have no forecast: it has skipped them,
// or its offsets are unknown.
func (t *topic) addNeedOfWholeLog(group string) {
	n := t.newNeed(group)
	if n.rule == nil {
		return
	}
	n.floor, n.unsure = t.floorUnder(t.present, &n), unread(&t.in.Poll, group)
	for key, outlook := range t.under(t.present).Partitions {
		_, fresh := t.in.Snapshot.Partitions[key].End.FreshSince(t.in.Snapshot.Started)
		n.unsure = n.unsure || !fresh
		n.lead = max(n.lead, t.lead(&predictor.Forecast{Inputs: predictor.Inputs{Lifetime: outlook.Lifetime}}, n.rule))
	}
	n.loss = n.floor
	t.addIfDue(n)
}

// floorUnder returns a need's floor under other limits.
func (t *topic) floorUnder(v topicconfig.Limits, n *need) model.Instant {
	report, floor := t.under(v), model.Forever
	for _, i := range n.pairs {
		f := &report.Pairs[i]
		floor = min(floor, rollback.Floor(report, f).Or(f.Stopped.Or(n.floor)))
	}
	if len(n.pairs) == 0 {
		for _, outlook := range report.Partitions {
			floor = min(floor, outlook.NextDeletion.Or(model.Forever))
		}
	}
	return floor
}

// lossTime returns the estimate of when a pair next loses records.
func lossTime(r *predictor.Report, f *predictor.Forecast) model.Maybe[model.Instant] {
	if a := f.Assess(r.At); !a.Deleted && !f.ExpiredUnread.IsKnown() {
		return a.Deadline
	}
	return rollback.Floor(r, f)
}
