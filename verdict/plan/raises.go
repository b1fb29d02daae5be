package plan

import (
	"cmp"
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
	// SizeUnknown is set if DiskKnown is not, because the size of a log is unknown.
	SizeUnknown bool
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
	Key      topicconfig.Key
	From, To int64 // To is set only in the decision of an alert.
	At       model.Instant
}

// demand is what the plans of all groups ask of one topic.
type demand struct {
	need    RaiseNeed
	backlog backlog
}

// Demands has a demand for each topic that is to be raised.
type Demands map[string]demand

func (all Demands) add(t *topicSurvey, need RaiseNeed) {
	if need > LeftToProtect {
		d := all[t.Topic]
		all[t.Topic] = demand{max(d.need, need), d.backlog.largest(t.backlog)}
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

// Raises returns one raise for each topic in demand, so that the command for one group does not undo that for another. A topic is
// missing if it has no limit, or no raise fits. given has the raises that already take some of the disks. The values of previous, the
// raises of the last report, are repeated while they are close, so that the messages do not change.
func (p *Planner) Raises(wanted Demands, given, previous map[string]*Raise) map[string]*Raise {
	if len(wanted) == 0 {
		return nil
	}
	budget := disks.NewBudget(p.snapshot)
	var longestBought model.Millis
	var proposals []*proposal
	for topic, need := range p.topicNeeds(wanted) {
		added := &proposal{topic: topic, need: need, logs: p.logsOf(budget, topic, need.limits), previous: previous[topic]}
		if added.previous == nil || added.previous.From != need.limits {
			added.previous = &Raise{}
		}
		added.need.byteRate = max(need.byteRate, added.logs.HighestRate())
		added.logs.Reserve(topicconfig.Limits{})
		longestBought = max(longestBought, added.need.timeBought())
		proposals = append(proposals, added)
	}
	p.reserveForOthers(budget, wanted, given, longestBought)
	for _, each := range proposals {
		each.chooseLimits(wanted[each.topic].need, p.in.Changes.Lowered[each.topic])
	}
	// No topic waits for a share until all have chosen, so that each choice sees all the room.
	for _, each := range proposals {
		each.extra = each.logs.Extra(each.limits)
		each.logs.Request(each.limits)
	}
	// The cheapest raises come first, so that what they leave of their share goes to the others.
	slices.SortFunc(proposals, func(a, b *proposal) int {
		return cmp.Or(cmp.Compare(a.extra, b.extra), strings.Compare(a.topic, b.topic))
	})
	raises := map[string]*Raise{}
	for _, each := range proposals {
		limits := each.fittingLimits()
		each.logs.Grant(limits)
		if !limits.IsZero() {
			raises[each.topic] = each.raiseTo(limits, p.snapshot.Topics[each.topic])
			raises[each.topic].UndoneAt = p.in.Changes.EndedRaises[each.topic]
		}
	}
	return raises
}

func (p *Planner) logsOf(budget disks.Budget, topic string, limits topicconfig.Limits) *disks.Topic {
	return budget.Topic(p.snapshot, p.report, p.in.Traffic, topic, limits)
}

// reserveForOthers takes from the disks what the topics without a demand will grow by. A topic with a given raise, or one that a
// person or protect has raised, takes its whole growth. Any other takes that of the time that the new raises buy.
func (p *Planner) reserveForOthers(budget disks.Budget, wanted Demands, given map[string]*Raise, bought model.Millis) {
	for name, topic := range p.snapshot.Topics {
		limits, hasConfig := topicconfig.LongestOf(topic)
		_, isWanted := wanted[name]
		_, isExtended := p.in.Changes.Extensions[name]
		switch raise := given[name]; {
		case raise != nil:
			p.logsOf(budget, name, raise.From).Reserve(raise.Limits)
		case isWanted || !hasConfig:
		case isExtended || slices.Contains(p.in.Changes.Raised, name):
			p.logsOf(budget, name, limits).Reserve(topicconfig.Limits{})
		default:
			p.logsOf(budget, name, limits).ReserveFor(bought)
		}
	}
}

// chooseLimits sets the limits that are enough for the groups that must read the topic. They stay zero if there is none to raise.
func (p *proposal) chooseLimits(need RaiseNeed, lowered []Lowering) {
	// A limit may have been lowered to free a disk. If its earlier value does not fit, only a smaller raise is suggested.
	earlier, suffices := p.need.limitsBefore(lowered, need == NeedsRaise)
	switch {
	case suffices && p.logs.Fits(earlier):
		p.limits, p.undoes = earlier, true
	case need == NeedsRaise:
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
	raise.needed, raise.SizeUnknown = p.limits, p.logs.LacksSize()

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

// LimitsOf returns the retention.ms and retention.bytes of a pair. A limit that does not apply is unlimited.
func LimitsOf(f *forecast.Pair) topicconfig.Limits {
	return topicconfig.Limits{Age: f.Log.RetentionMs.Or(topicconfig.Unlimited), Size: f.Log.RetentionBytes.Or(topicconfig.Unlimited)}
}
