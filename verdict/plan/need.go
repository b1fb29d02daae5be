package plan

import (
	"cmp"
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// topicNeed sums up how much retention the groups that must read a topic need.
type topicNeed struct {
	// limits are the lowest retention.ms and retention.bytes that apply to any partition of the topic at present.
	limits topicconfig.Limits
	// ageUsed and sizeUsed are the largest shares of the two limits that a group's lag takes up. If a group is set to
	// warn at a lower share than the default, its shares are scaled up, so that the suggested retention ends its warning.
	ageUsed, sizeUsed float64
	// logAge and logSize are the largest shares of the two limits that a partition's whole log takes up.
	logAge, logSize float64
	// surgeGrowth is how fast a backlog grows at most in a surge, in bytes per second. It is 0 without a surge.
	surgeGrowth float64
	// byteRate is how fast a partition grows at most, in bytes per second.
	byteRate float64
}

// backlog is the age of the oldest record that a group has yet to read on a partition, and the size of all those.
type backlog struct {
	age  model.Millis
	size model.Bytes
}

func (b backlog) largest(other backlog) backlog {
	return backlog{max(b.age, other.age), max(b.size, other.size)}
}

// backlogOf returns what a group has to read from a planned offset on. skips are those to which it can be rewound. Each age follows
// from the deadline that it causes, so that a raise which covers the age also postpones that deadline.
func backlogOf(f *forecast.Pair, o PlannedOffset, skips losses.OfGroup, now model.Instant) (b backlog) {
	retention, hasAgeLimit := f.Log.RetentionMs.Get()
	addDeadline := func(byAge model.Maybe[model.Instant]) {
		if at := byAge.Or(model.Forever); hasAgeLimit && at != model.Forever {
			b.age = max(b.age, retention-at.Sub(now))
		}
	}
	if f.MayHaveLag() && f.IfStopped.Rule != model.Known(logs.BySize) {
		addDeadline(f.IfStopped.ByAge)
	}
	if o.Reason == NoCommitYet && !f.Log.RetentionBytes.IsKnown() {
		addDeadline(f.Unconsumed.Deadline)
	}
	b.size = f.BytesOfLimit().Or(0)
	if o.Rewind.IsKnown() || o.Reason.Moves() && !f.BytesOfLimit().IsKnown() {
		b.size = sizeOfLog(f).Or(0)
	}
	for _, skip := range skips {
		addDeadline(skip.ReadableByAge)
		if age, isValid := model.RecordAge(skip.ReadableFromTime, now); isValid && skip.ReadableFromTime != 0 {
			b.age = max(b.age, age)
		}
	}
	return b
}

// topicNeeds returns how much retention each topic in demand needs. A topic is missing if the report has none of its pairs.
func (p *Planner) topicNeeds(wanted Demands) map[string]topicNeed {
	needs := map[string]topicNeed{}
	var pairs []forecast.Pair
	for reader := range p.report.Readers() {
		demand, isWanted := wanted[reader.Key.Topic]
		if !isWanted {
			continue
		}
		pairs = p.report.AppendPairs(pairs[:0], reader.From, reader.To)
		need, seen := needs[reader.Key.Topic]
		if !seen {
			first := &pairs[0]
			need.limits = LimitsOf(first)
			need.ageUsed = float64(demand.backlog.age) / float64(max(1, need.limits.Age))
			need.sizeUsed = float64(demand.backlog.size) / float64(max(1, first.Log.RetentionBytes.Or(math.MaxInt64)))
		}
		requirement := p.in.Readers.Of(p.snapshot, reader.Key.Group, reader.Key.Topic)
		for i := range pairs {
			p.addNeed(&need, &pairs[i], requirement)
		}
		needs[reader.Key.Topic] = need
	}
	return needs
}

// addNeed makes the need of a topic cover one more pair.
func (p *Planner) addNeed(need *topicNeed, f *forecast.Pair, requirement unread.Requirement) {
	need.limits = need.limits.Shortest(LimitsOf(f))
	need.byteRate = max(need.byteRate, estimatedByteRate(f))
	logAge, logSize := sharesOfLog(f)
	need.logAge, need.logSize = max(need.logAge, logAge), max(need.logSize, logSize)
	if requirement.MustReadPair(f) {
		age, size := sharesUsed(f, p.now)
		scale := p.in.Headroom(f)
		need.ageUsed, need.sizeUsed = max(need.ageUsed, scale*age), max(need.sizeUsed, scale*size)
		need.surgeGrowth = max(need.surgeGrowth, p.surgeGrowth(f))
	}
}

// sharesUsed returns the shares of retention.ms and of retention.bytes that a pair's lag takes up.
func sharesUsed(f *forecast.Pair, now model.Instant) (age, size float64) {
	used := f.Backlog.Used.Or(0) // Used is the larger of both.
	retentionMs := float64(max(1, f.Log.RetentionMs.Or(math.MaxInt64)))
	size, sizeKnown := f.ShareOfSizeLimit(f.BytesOfLimit())
	if !sizeKnown {
		size = used
	}
	if timestamp, known := f.Backlog.NextTimestamp.Get(); known {
		return float64(now.Sub(timestamp)) / retentionMs, size
	}
	// The timestamp is not looked up while retention.bytes deletes long before retention.ms.
	if lifetime, known := f.Log.Lifetime.Get(); known {
		return used * float64(lifetime) / retentionMs, size
	}
	return used, size
}

// sharesOfLog returns the shares of retention.ms and of retention.bytes that a partition's log takes up once it is full.
func sharesOfLog(f *forecast.Pair) (age, size float64) {
	retentionMs := f.Log.RetentionMs.Or(math.MaxInt64)
	if lifetime := f.Log.Lifetime.Or(retentionMs); lifetime < retentionMs {
		return float64(lifetime) / float64(retentionMs), 1
	}
	if size, known := f.ShareOfSizeLimit(sizeOfLog(f)); known {
		return 1, min(1, size)
	}
	return 1, 1
}

// sizeOfLog returns how much of retention.bytes a partition's log takes up, if need be by its offsets.
func sizeOfLog(f *forecast.Pair) model.Maybe[model.Bytes] {
	bytes, isEstimate := f.Log.EstimatedBytes(float64(f.Log.End.Or(0) - f.Log.Start.Or(0))).Get()
	return cmp.Or(f.Log.Size, model.MaybeOf(model.Saturate[model.Bytes](bytes), isEstimate))
}

// estimatedByteRate returns how many bytes a partition gets each second under the basis "offsets", and otherwise 0.
func estimatedByteRate(f *forecast.Pair) float64 {
	return f.Log.EstimatedBytes(f.Log.ProduceRate.Or(0)).Or(0)
}

// surgeGrowth returns how many bytes a surge adds to a pair's backlog each second, or 0 without a surge.
func (p *Planner) surgeGrowth(f *forecast.Pair) float64 {
	outlook, _ := p.report.Outlook(f.Key.PartitionKey)
	surge, surges := outlook.Surge.Get()
	if !surges {
		return 0
	}
	read, written := f.RecentRates()
	if read >= written {
		return 0
	}
	return surge.ByteRate.Or(estimatedByteRate(f)) * (1 - read/written)
}

// withLogForSmallLag returns n, with the shares of the whole log in place of those of a small lag. Such a lag does not show
// which limit binds. After a skip, for example, there is none, and the oldest records are at risk.
func (n topicNeed) withLogForSmallLag() topicNeed {
	if max(n.ageUsed, n.sizeUsed) < smallLag {
		n.ageUsed, n.sizeUsed = n.logAge, n.logSize
	}
	return n
}

// shareOf returns the largest share of one limit that a group's lag takes up, or 0 if that limit is unlimited.
func (n topicNeed) shareOf(k topicconfig.Key) float64 {
	switch {
	case !n.limits.Has(k):
		return 0
	case k == topicconfig.RetentionMs:
		return n.ageUsed
	}
	return n.sizeUsed
}

// lagIn returns the largest lag in the unit of one limit.
func (n topicNeed) lagIn(k topicconfig.Key) float64 { return n.shareOf(k) * float64(n.limits.Get(k)) }

// limitFor returns the value of one limit that leaves some time to every group, even if it reads nothing.
func (n topicNeed) limitFor(k topicconfig.Key, time model.Millis) float64 {
	if k == topicconfig.RetentionMs {
		return n.lagIn(k) + float64(time)
	}
	return n.lagIn(k) + n.byteRate*time.Duration().Seconds()
}

// suffices reports whether the topic needs no further raise of one limit once that has some value.
func (n topicNeed) suffices(k topicconfig.Key, value int64) bool {
	return value == topicconfig.Unlimited || float64(value) >= max(n.limitFor(k, leastReserve), n.lagIn(k)/mostUsedAfterRaise)
}

// limitsBefore returns the values that the lowered limits had before. ok is false if none was lowered, or if one was unlimited. If
// mustSuffice is set, it is also false if the topic would then need a further raise.
func (n topicNeed) limitsBefore(lowered []Lowering, mustSuffice bool) (limits topicconfig.Limits, ok bool) {
	for _, l := range lowered {
		if l.From == topicconfig.Unlimited {
			return topicconfig.Limits{}, false
		}
		limits = limits.With(l.Key, l.From)
	}
	for _, k := range topicconfig.Keys() {
		if mustSuffice && !n.suffices(k, n.limits.After(limits).Get(k)) {
			return topicconfig.Limits{}, false
		}
	}
	return limits, len(lowered) > 0
}

// raisedLimits returns higher values for the limits that bind, and 0 for any other. A limit binds if the lag would reach
// it before the raised value of the other, or if it would need a raise of its own.
func (n topicNeed) raisedLimits() (raised topicconfig.Limits) {
	age, size := n.shareOf(topicconfig.RetentionMs), n.shareOf(topicconfig.RetentionBytes)
	ageBinds := topicconfig.LagFactor*age >= size || !n.suffices(topicconfig.RetentionMs, int64(n.limits.Age))
	if ageBinds {
		atLeast := topicconfig.RoundAge(model.Saturate[model.Millis](n.limitFor(topicconfig.RetentionMs, raiseReserve)))
		raised.Age = n.limits.Raised(age, topicconfig.Limits{Age: atLeast}).Age
	}
	sizeBinds := topicconfig.LagFactor*size >= age || n.surgeGrowth > 0 || !n.suffices(topicconfig.RetentionBytes, int64(n.limits.Size))
	if !sizeBinds || n.limits.Size < 0 {
		return raised
	}
	limit := float64(max(1, n.limits.Size))
	forSurge := 1 + (1+surgeMargin)*n.surgeBytes()/limit
	// A whole multiple of the present limit does not follow the size of the log.
	multiple := math.Ceil(max(topicconfig.LagFactor*max(1, size), forSurge, n.limitFor(topicconfig.RetentionBytes, raiseReserve)/limit))
	raised.Size = topicconfig.RoundSize(model.Saturate[model.Bytes](multiple * limit))
	return raised
}

// timeBought returns how much longer the topic keeps a record under the raise that it needs.
func (n topicNeed) timeBought() model.Millis {
	lifetime := func(l topicconfig.Limits) model.Millis {
		kept := model.UnlimitedAge
		if l.Has(topicconfig.RetentionMs) {
			kept = l.Age
		}
		if l.Has(topicconfig.RetentionBytes) && n.byteRate > 0 {
			kept = min(kept, model.Saturate[model.Millis](1000*float64(l.Size)/n.byteRate))
		}
		return kept
	}
	raised := n.limits.After(n.withLogForSmallLag().raisedLimits())
	return max(raiseReserve, lifetime(raised)-lifetime(n.limits))
}

// keepIfEnough returns the fresh suggestion, but with each previous limit that suffices and is not much lower. That keeps a suggestion
// from following a lag that rises and falls with each segment. A limit that is far from binding is not kept.
func (n topicNeed) keepIfEnough(previous, fresh topicconfig.Limits) topicconfig.Limits {
	kept := fresh
	largestShare := max(n.shareOf(topicconfig.RetentionMs), n.shareOf(topicconfig.RetentionBytes))
	for _, k := range topicconfig.Keys() {
		old, needed := previous.Get(k), fresh.Get(k)
		isEnough := needed != topicconfig.Unlimited && float64(old) >= keptShare*float64(needed) && n.suffices(k, old)
		mayBind := needed != 0 || topicconfig.LagFactor*n.shareOf(k) >= keptShare*largestShare
		if isEnough && mayBind {
			kept = kept.With(k, old)
		}
	}
	if n.surgeFitsInto(fresh) && !n.surgeFitsInto(kept) {
		return fresh
	}
	return kept
}

// surgeBytes returns by how much a backlog grows if the surge lasts for surgeReserve.
func (n topicNeed) surgeBytes() float64 { return n.surgeGrowth * surgeReserve.Duration().Seconds() }

// surgeFitsInto reports whether raised limits buy at least surgeReserve in the present surge.
func (n topicNeed) surgeFitsInto(raised topicconfig.Limits) bool {
	age := cmp.Or(raised.Age, n.limits.Age)
	oldestUnread := model.Saturate[model.Millis](n.ageUsed * float64(n.limits.Age))
	ageSuffices := age < 0 || age-oldestUnread >= surgeReserve
	return n.surgeGrowth > 0 && float64(raised.Size-n.limits.Size) >= n.surgeBytes() && ageSuffices
}
