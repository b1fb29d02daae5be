package capacity

import (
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
	// Reason says why the fit is unknown, or why no saving is named.
	Reason string
	// Keeps is how long Rule lets the busiest partition keep a record. Survives is that less the usual lag, and is unknown
	// without readers. Both are model.UnlimitedAge if no limit is ever reached.
	Keeps, Survives model.Maybe[model.Millis]
	Rule            model.Rule
	Readers         []string
	// Usual is the longest usual lag or period of a reader. Largest is the reader with the largest lag in time.
	Usual   model.Millis
	Largest readers.Behavior
	Needs   []advice.Change
	// Disk is the size of all replicas, and DiskChange is what Needs would add to it.
	Disk, DiskChange model.Maybe[model.Bytes]
	DiskAt           model.Maybe[model.Instant] // DiskAt is when the oldest part of Disk was read.
	Watched          model.Millis
	LastWritten      model.Maybe[model.Instant]
	// Limits has the values of Needs, by config name.
	Limits map[string]int64
	// ByReader is sorted by group.
	ByReader []ReaderFit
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
	pairs         topicPairs
	seesAllGroups bool

	present topicconfig.Limits // These are the lowest that any leader applies, without an extension.
	known   readers.Topic
	// usual is the lag of the readers that are expected to read on. The other two are those of all readers.
	usual, largest, backlog topicconfig.Limits
	judgement               readers.Judgement // This is of the present limits and the outage.
	losesTombstones         bool
}

func (z *sizing) fit(s *model.Snapshot, now model.Instant) TopicFit {
	disk := presentNeed(z.topic, s)
	out := TopicFit{Topic: z.topic.Name, Disk: disk.Now, DiskAt: disk.ReadAt, Watched: z.known.Watched, LastWritten: lastWritten(z.topic)}
	z.pairs = pairsOf(z.Poll, z.topic.Name)
	z.known = z.known.WithGroups(z.pairs.groups)
	z.readLags(&out)
	if out.Reason = z.readPartitions(); out.Reason != "" {
		out.Fit = FitUnknown
		return out
	}
	keeps, rule := z.known.Survives(z.present, topicconfig.Limits{})
	out.Keeps, out.Rule = model.Known(keeps), rule
	if len(out.Readers) > 0 {
		settings, _ := z.topic.Config()
		survives, _ := SurvivedOutage(z.known, z.present, settings, z.usual)
		tombstonesLast, hasTombstones := settings.TombstonesKept().Get()
		out.Survives, z.losesTombstones = model.Known(survives), hasTombstones && tombstonesLast-z.usual.Age < z.Outage
	}
	z.judgement = z.known.Judge(z.present, readers.Outage(z.Outage))
	var named topicconfig.Limits
	out.Fit, named, out.Reason = z.choose(keeps)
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

// readLags sums up the lags of the readers, in z and in their topic's row.
func (z *sizing) readLags(out *TopicFit) {
	for _, r := range z.known.Readers {
		if r.Standing.IsLeftOut() {
			continue
		}
		out.Readers = append(out.Readers, r.Group)
		if r.Standing.IsExpected() {
			z.usual = z.usual.Longest(r.Usual())
		}
		z.largest, z.backlog = z.largest.Longest(r.Largest()), z.backlog.Longest(r.Backlog)
		r.Time.Largest, r.Time.At = r.Peak()
		if r.Time.Largest > out.Largest.Time.Largest {
			out.Largest = r
		}
	}
	out.Usual = z.usual.Age
}

// readPartitions sets the present limits and the rate, or says why it cannot.
func (z *sizing) readPartitions() (unknown string) {
	if len(z.topic.Watched) == 0 {
		return "none of its partitions is watched"
	}
	z.present = topicconfig.Limits{Age: topicconfig.Unlimited, Size: topicconfig.Unlimited}
	z.known.Rate = 0
	for _, p := range z.topic.Watched {
		limits := advice.ActiveLimits(advice.ApplyChanges(p.Config, z.Restores[z.topic.Name]))
		switch {
		case !p.ConfigKnown:
			return "its config cannot be read"
		case limits.Size >= 0 && !p.ByteRate.IsKnown():
			return "it has retention.bytes, and its write rate is unknown"
		}
		z.present = z.present.Shortest(limits)
		z.known.Rate = max(z.known.Rate, p.ByteRate.Or(0))
	}
	return ""
}

// named returns limits that cover the outage on top of Factor times the usual lag, and are no lower than least. They also keep
// each backlog for long enough that WhatIf accepts them.
func (z *sizing) named(least topicconfig.Limits) topicconfig.Limits {
	withFactor := topicconfig.Limits{Age: advice.Times(z.Factor, max(leastLag, z.usual.Age)), Size: advice.Times(z.Factor, z.usual.Size)}
	needed := z.known.Needs(withFactor, z.Outage).Longest(least)
	if z.backlog.Age > 0 {
		needed = needed.Longest(z.known.Needs(z.backlog, advice.WhatIfHorizon))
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
func (z *sizing) choose(keeps model.Millis) (_ Fit, named topicconfig.Limits, reason string) {
	if len(z.judgement.With(readers.Loses)) > 0 {
		return TooShort, z.raise(), ""
	}
	if why := z.whyUnknown(keeps); why != "" {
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

func (z *sizing) hasExpectedReader() bool {
	return slices.ContainsFunc(z.known.Readers, func(r readers.Behavior) bool { return r.Standing.IsExpected() })
}

// whyUnknown says why a topic may not survive the outage although no habit rules that out, or returns "".
func (z *sizing) whyUnknown(keeps model.Millis) string {
	behind := z.judgement.With(readers.MayLose)
	switch {
	case !z.hasExpectedReader() && keeps < z.Outage:
		return "it keeps less than the outage, and no group is known to read it"
	case len(behind) > 0:
		return behind[0].String()
	case z.losesTombstones:
		return "its tombstones go first, so a reader may keep deleted keys. If it has any, raise delete.retention.ms"
	case z.present.Size >= 0 && z.known.Watched < readers.WatchForTraffic:
		return "it has retention.bytes, and a week of its traffic has yet to be seen"
	case keeps == model.UnlimitedAge:
		return ""
	}
	return z.pairs.unknown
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
	case !z.hasExpectedReader():
		return "no reader is known"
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
