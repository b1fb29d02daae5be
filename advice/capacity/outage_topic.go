package capacity

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Fit says how a topic's retention compares with what its readers need.
type Fit int

// These are the values of Fit, the most urgent first.
const (
	TooShort Fit = iota
	FitUnknown
	CanShorten
	Enough
)

// String returns the value of the JSON field.
func (f Fit) String() string { return [...]string{"too_short", "unknown", "can_shorten", "enough"}[f] }

// TopicFit is one topic of an OutagePlan.
type TopicFit struct {
	Topic string
	Fit   Fit
	// Reason says why the fit is unknown, or why no raise or no saving is named.
	Reason string
	// Keeps is how long Rule lets the busiest partition keep a record. It is model.UnlimitedAge if no limit is ever reached.
	Keeps model.Maybe[model.Millis]
	Rule  model.Rule
	// Readers has the groups that must read the topic, and Survives the least outage that one of them survives.
	Readers  []string
	Survives Survival
	MayRead  []Reader
	// Usual is the longest usual lag or period of Readers. Largest and RecordAge also cover MayRead.
	Usual, RecordAge model.Millis
	Largest          Reader
	Needs            []advice.Change
	// Disk is the size of all replicas, and DiskChange is what Needs would add to it.
	Disk, DiskChange model.Maybe[model.Bytes]
	DiskAt           model.Maybe[model.Instant] // DiskAt is when the oldest part of Disk was read.
	Watched          model.Millis
	LastWritten      model.Maybe[model.Instant]
	// Limits has the values of Needs, by config name.
	Limits map[string]int64
}

const (
	// leastLag is assumed for a reader that keeps up, since it too commits only now and then.
	leastLag = model.Millis(60_000)
	// sizeHeadroom is the factor by which a named size allows for busier days than those seen.
	sizeHeadroom = 1.1
)

// sizing works out the TopicFit of one topic.
type sizing struct {
	OutageQuestion
	topic         *advice.Topic
	seesAllGroups bool

	present topicconfig.Limits // These are the lowest that any leader applies, without an extension.
	known   readers.Topic
	readers []Reader
	// These cover the groups that must read.
	usual, largest, backlog topicconfig.Limits
	records, offsets        Survival
}

func (z *sizing) fit(s *model.Snapshot) TopicFit {
	disk, _ := topicNeed(z.topic, s, overrides{})
	out := TopicFit{Topic: z.topic.Name, Disk: disk.Now, DiskAt: disk.ReadAt, Watched: z.known.Watched, LastWritten: lastWritten(z.topic)}
	all, restores := ReadersOf(z.Poll, z.topic, z.known), z.Restores[z.topic.Name]
	z.known, z.readers = all.habits, all.Under(restores)
	z.sumUp(&out)
	z.present, out.Reason = all.limits(restores)
	if out.Reason == "" {
		keeps, rule := z.known.Survives(z.present, topicconfig.Limits{})
		out.Keeps, out.Rule = model.Known(keeps), rule
	}
	var named topicconfig.Limits
	out.Fit, named, out.Reason = z.choose(&out)
	out.Limits = map[string]int64{}
	for _, k := range topicconfig.Keys() {
		if value := named.Get(k); value != 0 {
			out.Needs = append(out.Needs, advice.LimitChange(string(k), value))
			out.Limits[string(k)] = value
		}
	}
	out.DiskChange = diskChange(z.topic, s, out, z.known.Rates)
	if savesNothing := out.Fit == CanShorten && out.DiskChange.Or(0) >= 0; savesNothing {
		out.Fit, out.Needs, out.Limits, out.DiskChange = Enough, nil, nil, model.Maybe[model.Bytes]{}
	}
	return out
}

// sumUp sums up the readers, in z and in their topic's row.
func (z *sizing) sumUp(out *TopicFit) {
	z.records, z.offsets = Unlimited(), Unlimited()
	for _, r := range z.readers {
		switch {
		case r.MustRead():
			out.Readers = append(out.Readers, r.Group)
			z.usual, z.largest, z.backlog = z.usual.Longest(r.Usual()), z.largest.Longest(r.Largest()), z.backlog.Longest(r.Backlog)
			z.records, z.offsets = z.records.Least(r.records), z.offsets.Least(r.offsets)
		case r.WhyItMayRead() != "":
			out.MayRead = append(out.MayRead, r)
		default:
			continue
		}
		if r.LargestLag > out.Largest.LargestLag {
			out.Largest = r
		}
		out.RecordAge = max(out.RecordAge, r.RecordAge)
	}
	out.Usual, out.Survives = z.usual.Age, z.records.Least(z.offsets)
}

// named returns limits that cover the outage on top of Factor times the usual lag, and are no lower than least. They also keep
// each backlog through the outage, and for long enough that WhatIf accepts them.
func (z *sizing) named(least topicconfig.Limits) topicconfig.Limits {
	withFactor := topicconfig.Limits{Age: advice.Times(z.Factor, max(leastLag, z.usual.Age)), Size: advice.Times(z.Factor, z.usual.Size)}
	needed := z.known.Needs(withFactor, z.Outage).Longest(least)
	if z.backlog.Age > 0 {
		needed = needed.Longest(z.known.Needs(z.backlog, max(z.Outage, advice.WhatIfHorizon)))
	}
	return topicconfig.Limits{Age: topicconfig.RoundAge(needed.Age), Size: topicconfig.RoundSize(advice.Times(sizeHeadroom, needed.Size))}
}

// raise returns new values for the limits that are too short, and 0 for the others.
func (z *sizing) raise() (raised topicconfig.Limits) {
	onAnyBroker, _ := topicconfig.LongestOf(z.topic.Topic)
	named := z.named(topicconfig.Limits{}).Longest(onAnyBroker)
	needed := z.known.Needs(z.usual.Longest(z.backlog), z.Outage)
	for _, k := range topicconfig.Keys() {
		if k.KeepsLess(z.present.Get(k), needed.Get(k)) {
			raised = raised.With(k, named.Get(k))
		}
	}
	return raised
}

// choose decides between a raise, a saving and neither. A limit that stays is 0.
func (z *sizing) choose(fit *TopicFit) (_ Fit, named topicconfig.Limits, reason string) {
	if z.records.AtMost < z.Outage {
		named = z.raise()
		return TooShort, named, z.whyNoRaise(named)
	}
	if why := cmp.Or(fit.Reason, z.whyUnknown(fit)); why != "" {
		return FitUnknown, named, why
	}
	// Beside retention.ms, retention.bytes guards the disk, and a lower value would save nothing more.
	k := topicconfig.RetentionMs
	if !z.present.Has(k) {
		k = topicconfig.RetentionBytes
	}
	// A lag that was seen once asks for no raise, but a saving must cover it.
	lower := z.named(z.known.Needs(z.known.AtBusiest(z.largest), z.Outage)).Get(k)
	switch {
	case !z.present.Has(k):
		return Enough, named, "it has no limit"
	case !k.KeepsLess(lower, z.present.Get(k)):
		return Enough, named, ""
	}
	if why := z.whyNoSaving(z.present.With(k, lower)); why != "" {
		return Enough, named, why
	}
	return CanShorten, named.With(k, lower), ""
}

// whyNoRaise says why some raised limits may not be enough, or returns "".
func (z *sizing) whyNoRaise(raised topicconfig.Limits) string {
	switch {
	case z.records.LimitedBy == byTombstones:
		return "its tombstones go first, so a reader may keep deleted keys. If it has any, raise delete.retention.ms"
	case raised == topicconfig.Limits{}:
		return "a group that is behind has lost records, or soon will. Its page says what to do"
	}
	return z.records.Least(z.offsets).Doubt
}

// whyUnknown says why a topic may not survive the outage although its readers seem to, or returns "".
func (z *sizing) whyUnknown(fit *TopicFit) string {
	switch {
	case len(fit.Readers) == 0 && fit.Keeps.Or(0) < z.Outage:
		return "it keeps less than the outage, and no group is known that must read it"
	case z.present.Size >= 0 && z.known.Watched < readers.WatchForTraffic:
		return "it has retention.bytes, and a week of its traffic has yet to be seen"
	}
	return fit.Survives.Doubt
}

func (z *sizing) whyNoSaving(lower topicconfig.Limits) string {
	mayLose := z.known.Judge(lower, readers.Cut()).With(readers.MayLose)
	if z.known.Watched < readers.WatchForHabits { // The topic's own time to be watched is then the better reason.
		mayLose = slices.DeleteFunc(mayLose, readers.Remark.IsUnwatched)
	}
	settings, _ := z.topic.Config()
	_, extended := z.Restores[z.topic.Name]
	switch {
	case settings.Policy.Compacts():
		return "it is compacted"
	case settings.Tiered:
		return "it is tiered"
	case z.topic.Internal:
		return "it is internal"
	case extended:
		return "protect has extended it"
	case !z.seesAllGroups:
		return "some groups or partitions are not watched"
	case len(mayLose) > 0:
		return "group " + mayLose[0].Group + " may lose records"
	case !slices.ContainsFunc(z.readers, func(r Reader) bool { return r.MustRead() }):
		return "no group is known that must read it"
	case z.Unsettled[z.topic.Name] != "":
		return z.Unsettled[z.topic.Name]
	case z.known.Watched < readers.WatchForHabits:
		return "it must be watched for another " + human.Duration(topicconfig.RoundAge(readers.WatchForHabits-z.known.Watched))
	}
	q := lowering.Question{Asker: lowering.WhatIf, Topic: z.topic.Name, Present: z.present, Lower: lower, Forecasts: z.Poll.AsItIs(z.topic.Name), Habits: z.known}
	if clauses := wording.Clauses(lowering.Judge(z.Poll, q).Foremost(), 1); len(clauses) > 0 {
		return clauses[0]
	}
	return ""
}

// lastWritten returns when a poll last saw a record arrive.
func lastWritten(t *advice.Topic) (last model.Maybe[model.Instant]) {
	for _, p := range t.Watched {
		if p.Rose.Or(0) > last.Or(0) {
			last = p.Rose
		}
	}
	return last
}
