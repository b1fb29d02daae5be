package advice

import (
	"slices"
	"sort"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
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
	// Usual is the longest usual lag or period of a reader. Largest is the habit with the largest lag in time.
	Usual   model.Millis
	Largest Habit
	Needs   []Change
	// Disk is the size of all replicas, and DiskChange is what Needs would add to it.
	Disk, DiskChange model.Maybe[model.Bytes]
	Watched          model.Millis
	LastWritten      model.Maybe[model.Instant]
}

const (
	// watchBeforeSaving is long enough to see a weekly job.
	watchBeforeSaving = 8 * aDay
	// leastLag is assumed for a reader that keeps up, since it too commits only now and then.
	leastLag = anHour / 60
	// sizeHeadroom is the factor by which a named size allows for busier days than those seen.
	sizeHeadroom = 1.1
)

// sizing works out the TopicFit of one topic.
type sizing struct {
	OutageQuestion
	topic         *topic
	usage         Usage
	readers       topicReaders
	seesAllGroups bool

	present        topicconfig.Limits // These are the lowest that any leader applies, without an extension.
	usual, largest topicconfig.Limits // These are the readers' lags.
	rate           float64            // This is the highest of any partition, in bytes per second.
}

func (z *sizing) fit(s *model.Snapshot) TopicFit {
	disk, _ := z.topic.need(s, overrides{})
	out := TopicFit{Topic: z.topic.name, Readers: z.readers.groups, Disk: disk.Now, Watched: z.usage.Watched, LastWritten: z.topic.lastWritten()}
	out.Largest = z.readLags()
	out.Usual = z.usual.Age
	if out.Reason = z.readPartitions(); out.Reason != "" {
		out.Fit = FitUnknown
		return out
	}
	keeps, rule := z.keeps()
	out.Keeps, out.Rule = model.Known(keeps), rule
	if len(out.Readers) == 0 {
		out.Fit, out.Reason = Enough, "no reader is known"
		return out
	}
	out.Survives = out.Keeps
	if keeps < model.UnlimitedAge {
		out.Survives = model.Known(max(0, keeps-z.usual.Age))
	}
	out.Fit, out.Needs, out.Reason = z.choose()
	if len(out.Needs) > 0 {
		after, _ := z.topic.need(s, overrides{changes: out.Needs})
		change := after.OnDisk - disk.Now.Or(0)
		if out.Fit == TooShort {
			change = max(0, change)
		}
		out.DiskChange = model.MaybeOf(change, disk.Now.IsKnown() && !after.Incomplete)
	}
	if savesNothing := out.Fit == CanShorten && out.DiskChange.Or(0) >= 0; savesNothing {
		out.Fit, out.Needs, out.DiskChange = Enough, nil, model.Maybe[model.Bytes]{}
	}
	return out
}

// readLags sets usual and largest, and returns the habit with the largest lag. That may be of a group that has gone, since
// the offsets of a rare job expire between its runs.
func (z *sizing) readLags() (worst Habit) {
	for _, group := range z.readers.groups {
		h := z.usage.HabitOf(group)
		z.usual = z.usual.Longest(topicconfig.Limits{Age: h.Time.Usual, Size: h.Bytes.Usual})
	}
	for _, h := range z.usage.Habits {
		if h.Time.Largest > worst.Time.Largest {
			worst = h
		}
		z.largest = z.largest.Longest(topicconfig.Limits{Age: h.Time.Largest, Size: h.Bytes.Largest})
	}
	return worst
}

// readPartitions sets present and rate, or says why it cannot.
func (z *sizing) readPartitions() (unknown string) {
	if len(z.topic.partitions) == 0 {
		return "none of its partitions is watched"
	}
	z.present = topicconfig.Limits{Age: topicconfig.Unlimited, Size: topicconfig.Unlimited}
	for _, p := range z.topic.partitions {
		limits := activeLimits(applyChanges(p.settings, z.Restores[z.topic.name]))
		switch {
		case !p.configKnown:
			return "its config cannot be read"
		case limits.Size >= 0 && !p.ByteRate.IsKnown():
			return "it has retention.bytes, and its write rate is unknown"
		}
		z.present = z.present.Shortest(limits)
		z.rate = max(z.rate, p.ByteRate.Or(0))
	}
	return ""
}

// keeps returns the effective retention at the busiest time, and the rule that sets it.
func (z *sizing) keeps() (kept model.Millis, rule model.Rule) {
	kept = model.UnlimitedAge
	if z.present.Age >= 0 {
		kept, rule = z.present.Age, model.RuleTime
	}
	overflows := func(period model.Millis) bool { return z.usage.mostWritten(period, z.rate) > z.present.Size }
	if z.present.Size < 0 || !overflows(kept) {
		return kept, rule
	}
	const step = 10_000 // The steps up to model.UnlimitedAge fit into 32 bits.
	steps := sort.Search(int(kept/step), func(n int) bool { return overflows(model.Millis(n+1) * step) })
	return model.Millis(steps) * step, model.RuleSize
}

// needed returns the limits that cover the outage on top of Factor times the usual lag.
func (z *sizing) needed() topicconfig.Limits {
	age := model.Sum(z.Outage, times(z.Factor, max(leastLag, z.usual.Age)))
	ofBacklog := model.Sum(z.usage.mostWritten(z.Outage, z.rate), times(z.Factor, z.usual.Size))
	return topicconfig.Limits{Age: age, Size: max(ofBacklog, z.usage.mostWritten(age-z.usage.Delay, z.rate))}
}

// choose decides between a raise, a saving and neither.
func (z *sizing) choose() (_ Fit, needs []Change, reason string) {
	needed := z.needed()
	// A lag that was seen once asks for no raise, but WhatIf must accept every limit that is named.
	named := topicconfig.Limits{
		Age:  topicconfig.RoundAge(max(needed.Age, times(z.Factor, z.largest.Age))),
		Size: topicconfig.RoundSize(max(times(sizeHeadroom, needed.Size), times(z.Factor, z.largest.Size))),
	}
	onAnyBroker, _ := topicconfig.LongestOf(z.topic.Topic)
	for _, k := range topicconfig.Keys() {
		if k.KeepsLess(z.present.Get(k), needed.Get(k)) {
			needs = append(needs, LimitChange(string(k), named.Longest(onAnyBroker).Get(k)))
		}
	}
	// Beside retention.ms, retention.bytes guards the disk, and a lower value would save nothing more.
	k := topicconfig.RetentionMs
	if !z.present.Has(k) {
		k = topicconfig.RetentionBytes
	}
	switch {
	case len(needs) > 0:
		return TooShort, needs, ""
	case !z.present.Has(k):
		return Enough, nil, "it has no limit"
	case z.readers.unknown != "":
		return FitUnknown, nil, z.readers.unknown
	case !k.KeepsLess(named.Get(k), z.present.Get(k)):
		return Enough, nil, ""
	}
	if why := z.whyNoSaving(); why != "" {
		return Enough, nil, why
	}
	return CanShorten, []Change{LimitChange(string(k), named.Get(k))}, ""
}

func (z *sizing) whyNoSaving() string {
	settings, _ := z.topic.settings()
	_, extended := z.Restores[z.topic.name]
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
	case z.readers.hasExpired:
		return "a group's offsets have expired"
	case z.Unsettled[z.topic.name] != "":
		return z.Unsettled[z.topic.name]
	case z.usage.Watched < watchBeforeSaving:
		return "it must be watched for another " + human.Duration(topicconfig.RoundAge(watchBeforeSaving-z.usage.Watched))
	}
	return ""
}

// groupsThatExpire returns the readers whose committed offsets do not last for their period and the outage.
func (z *sizing) groupsThatExpire(report *predictor.Report) []string {
	return slices.DeleteFunc(slices.Clone(z.readers.groups), func(group string) bool {
		lasts := report.Groups[group].OffsetsRetention
		pause := z.usage.HabitOf(group).Time.Usual - z.usage.Delay
		return lasts <= 0 || pause+z.Outage <= lasts
	})
}

// lastWritten returns when a poll last saw a record arrive.
func (t *topic) lastWritten() (last model.Maybe[model.Instant]) {
	for _, p := range t.partitions {
		if p.Rose.Or(0) > last.Or(0) {
			last = p.Rose
		}
	}
	return last
}
