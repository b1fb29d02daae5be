package verdict

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Raise is a suggestion to keep a topic's records for longer.
type Raise struct {
	Change topicconfig.Change
	// Limits are the suggested limits, with 0 for one that stays. From are the topic's present limits.
	Limits, From topicconfig.Limits
	ExtraDisk    model.Bytes // ExtraDisk is what all replicas then need in addition, or 0 if that is unknown.
	// DiskKnown is set if all brokers with a replica report their free space. Shrunk is set if the limits are lower than the
	// topic needs, because no more fits there.
	DiskKnown, Shrunk bool
	// UndoesLowering is set if the limits are those from before they were lowered.
	UndoesLowering bool
	// UndoneAt is when a poll showed that the topic's last raise had been undone, or 0.
	UndoneAt model.Instant
	// BuysInSurge is how much time the limits buy at least if the present surge lasts, or 0 if that is little.
	BuysInSurge model.Millis

	needed topicconfig.Limits // needed are the limits before they were fitted onto the disks.
}

// Lowering says that a retention limit of a topic was lowered from some value, and when a poll first showed that.
type Lowering struct {
	Key  topicconfig.Key
	From int64
	At   model.Instant
}

// SuggestedLimits returns the retention limits that a decision suggests, with 0 for a limit that stays.
func (d *Decision) SuggestedLimits() topicconfig.Limits {
	switch {
	case d.Saved != nil:
		return d.Saved.Raise
	case d.Plan.Raise != nil:
		return d.Plan.Raise.Limits
	}
	return topicconfig.Limits{}
}

// SuggestedLimits returns, for each topic with an alert that a higher retention would postpone, the highest limits that
// the commands in its alerts set. A limit that no command sets is 0.
func SuggestedLimits(verdicts []Verdict) map[string]topicconfig.Limits {
	byTopic := map[string]topicconfig.Limits{}
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			a := &v.Alerts[j]
			limits := a.Decision.SuggestedLimits()
			if a.concernsRetention() || limits != (topicconfig.Limits{}) {
				byTopic[v.Topic] = limits.Longest(byTopic[v.Topic])
			}
		}
	}
	return byTopic
}

// demand is what the plans of all groups ask of one topic.
type demand struct {
	need    raiseNeed
	backlog backlog
}

// demands has a demand for each topic that is to be raised.
type demands map[string]demand

func (all demands) add(t *topicSurvey, need raiseNeed) {
	if need > leftToProtect {
		d := all[t.verdict.Topic]
		all[t.verdict.Topic] = demand{max(d.need, need), d.backlog.largest(t.backlog)}
	}
}

// proposal is the raise that a topic needs, before it has been fitted onto the disks.
type proposal struct {
	topic    string
	need     topicNeed
	logs     *disks.Topic
	previous *Raise // previous is the raise of the last report for the same present limits, or a zero one.

	limits topicconfig.Limits
	undoes bool
	extra  model.Bytes // extra is how much more the topic keeps under limits.
}

// raisesFor returns one raise for each topic in demand, so that the command for one group does not undo that for another. A topic is
// missing if it has no limit, or no raise fits. given has the raises that already take some of the disks. The values of previous, the
// raises of the last report, are repeated while they are close, so that the messages do not change.
func (e *evaluation) raisesFor(wanted demands, given, previous map[string]*Raise) map[string]*Raise {
	if len(wanted) == 0 {
		return nil
	}
	budget := disks.NewBudget(e.snapshot)
	e.reserveForEarlierRaises(budget, wanted, given)
	var proposals []*proposal
	for topic, need := range e.topicNeeds(wanted) {
		p := &proposal{topic: topic, need: need, logs: budget.Topic(e.snapshot, e.report, topic, need.limits), previous: previous[topic]}
		if p.previous == nil || p.previous.From != need.limits {
			p.previous = &Raise{}
		}
		p.need.byteRate = max(need.byteRate, p.logs.HighestRate())
		p.logs.Reserve(topicconfig.Limits{})
		proposals = append(proposals, p)
	}
	for _, p := range proposals {
		p.chooseLimits(wanted[p.topic].need, e.lowered[p.topic])
	}
	// No topic waits for a share until all have chosen, so that each choice sees all the room.
	for _, p := range proposals {
		p.extra = p.logs.Extra(p.limits)
		p.logs.Request(p.limits)
	}
	// The cheapest raises come first, so that what they leave of their share goes to the others.
	slices.SortFunc(proposals, func(a, b *proposal) int {
		return cmp.Or(cmp.Compare(a.extra, b.extra), strings.Compare(a.topic, b.topic))
	})
	raises := map[string]*Raise{}
	for _, p := range proposals {
		limits := p.fittingLimits()
		p.logs.Grant(limits)
		if !limits.IsZero() {
			raises[p.topic] = p.raiseTo(limits, e.snapshot.Topics[p.topic])
			raises[p.topic].UndoneAt = e.undone[p.topic]
		}
	}
	return raises
}

// reserveForEarlierRaises takes from the disks what other topics will grow by: those with a given raise, and those that a person or
// protect has raised already.
func (e *evaluation) reserveForEarlierRaises(budget disks.Budget, wanted demands, given map[string]*Raise) {
	for topic, raise := range given {
		budget.Topic(e.snapshot, e.report, topic, raise.From).Reserve(raise.Limits)
	}
	raised := slices.AppendSeq(slices.Clone(e.raised), maps.Keys(e.extensions))
	slices.Sort(raised)
	for _, topic := range slices.Compact(raised) {
		_, isWanted := wanted[topic]
		if limits, known := topicconfig.LongestOf(e.snapshot.Topics[topic]); known && !isWanted && given[topic] == nil {
			budget.Topic(e.snapshot, e.report, topic, limits).Reserve(topicconfig.Limits{})
		}
	}
}

// chooseLimits sets the limits that are enough for the groups that must read the topic. They stay zero if there is none to raise.
func (p *proposal) chooseLimits(need raiseNeed, lowered []Lowering) {
	// A limit may have been lowered to free a disk. If its earlier value does not fit, only a smaller raise is suggested.
	earlier, suffices := p.need.limitsBefore(lowered, need == needsRaise)
	switch {
	case suffices && p.logs.Fits(earlier):
		p.limits, p.undoes = earlier, true
	case need == needsRaise:
		p.need = p.need.withLogForSmallLag()
		p.limits = p.need.keepIfEnough(p.previous.needed, p.need.raisedLimits())
	}
}

// fittingLimits returns the limits of the proposal, or lower ones if they exceed its share of a disk.
func (p *proposal) fittingLimits() topicconfig.Limits {
	if p.logs.Fits(p.limits) {
		return p.limits
	}
	shrunk := p.logs.Shrink(p.limits)
	isClose := float64(p.logs.Extra(p.previous.Limits)) >= (1-diskTolerance)*float64(p.logs.Extra(shrunk))
	if p.previous.Shrunk && isClose && p.logs.Fits(p.previous.Limits) {
		return p.previous.Limits
	}
	return shrunk
}

// raiseTo returns the raise of the proposal's topic to limits that fit.
func (p *proposal) raiseTo(limits topicconfig.Limits, topic model.Topic) *Raise {
	isShrunk := limits != p.limits
	// Brokers may have different defaults. The suggestion must not be below the limits of any of them.
	longest, _ := topicconfig.LongestOf(topic)
	for _, k := range topicconfig.Keys() {
		if limits.Get(k) != 0 {
			limits = limits.With(k, topicconfig.Longest(limits.Get(k), longest.Get(k)))
		}
	}
	raise := NewRaise(p.topic, p.need.limits, limits, topicconfig.LocalRetentionBlocksChange(topic))
	raise.DiskKnown, raise.Shrunk, raise.UndoesLowering = p.logs.FreeSpaceIsKnown(), isShrunk, p.undoes && !isShrunk
	raise.needed = p.limits

	raise.ExtraDisk = p.logs.StatedExtra(limits)
	stated := p.previous.ExtraDisk
	if limits == p.previous.Limits && math.Abs(float64(raise.ExtraDisk-stated)) <= diskTolerance*float64(stated) {
		raise.ExtraDisk = stated
	}
	if p.need.surgeFitsInto(limits) {
		raise.BuysInSurge = surgeReserve
	}
	return &raise
}

// limitsOf returns the retention.ms and retention.bytes of a pair. A limit that does not apply is unlimited.
func limitsOf(f *forecast.Pair) topicconfig.Limits {
	return topicconfig.Limits{Age: f.Log.RetentionMs.Or(topicconfig.Unlimited), Size: f.Log.RetentionBytes.Or(topicconfig.Unlimited)}
}
