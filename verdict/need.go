package verdict

import (
	"cmp"
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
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
}

// topicNeeds returns how much retention each topic of the report needs.
func (e *evaluation) topicNeeds() map[string]topicNeed {
	needs := map[string]topicNeed{}
	for _, f := range e.report.All() {
		need, seen := needs[f.Key.Topic]
		if !seen {
			need.limits = limitsOf(f)
		}
		need.limits = need.limits.Shortest(limitsOf(f))
		logAge, logSize := sharesOfLog(f)
		need.logAge, need.logSize = max(need.logAge, logAge), max(need.logSize, logSize)
		if e.readers.Of(e.snapshot, f.Key.Group, f.Key.Topic).MustRead(StatusOf(f).Expected()) {
			age, size := sharesUsed(f, e.now)
			scale := e.headroomScale(f)
			need.ageUsed, need.sizeUsed = max(need.ageUsed, scale*age), max(need.sizeUsed, scale*size)
			need.surgeGrowth = max(need.surgeGrowth, e.surgeGrowth(f))
		}
		needs[f.Key.Topic] = need
	}
	return needs
}

// sharesUsed returns the shares of retention.ms and of retention.bytes that a pair's lag takes up.
func sharesUsed(f *forecast.Forecast, now model.Instant) (age, size float64) {
	used := f.Used.Or(0) // Used is the larger of both.
	retentionMs := float64(max(1, f.Inputs.RetentionMs.Or(math.MaxInt64)))
	size, sizeKnown := shareOfSizeLimit(f, f.Inputs.BytesUnread)
	if !sizeKnown {
		size = used
	}
	if timestamp, known := f.NextTimestamp.Get(); known {
		return float64(now.Sub(timestamp)) / retentionMs, size
	}
	// The timestamp is not looked up while retention.bytes deletes long before retention.ms.
	if lifetime, known := f.Inputs.Lifetime.Get(); known {
		return used * float64(lifetime) / retentionMs, size
	}
	return used, size
}

// sharesOfLog returns the shares of retention.ms and of retention.bytes that a partition's log takes up once it is full.
func sharesOfLog(f *forecast.Forecast) (age, size float64) {
	retentionMs := f.Inputs.RetentionMs.Or(math.MaxInt64)
	if lifetime := f.Inputs.Lifetime.Or(retentionMs); lifetime < retentionMs {
		return float64(lifetime) / float64(retentionMs), 1
	}
	if size, known := shareOfSizeLimit(f, f.Inputs.Size); known {
		return 1, min(1, size)
	}
	return 1, 1
}

// headroomScale returns how many times the usual raise it takes to end the warning of a group that is set to warn at a
// lower share of the retention than the default.
func (e *evaluation) headroomScale(f *forecast.Forecast) float64 {
	lowest := e.settings.LowestUsed()
	if mayWarnEarlier := lowest < threshold.WarnUsed && f.Used.Or(0) > usedMargin*lowest; !mayWarnEarlier {
		return 1
	}
	return max(1, threshold.WarnUsed/e.settings.For(f.Key.Group, f.Key.Topic).Used)
}

// surgeGrowth returns how many bytes a surge adds to a pair's backlog each second, or 0 without a surge.
func (e *evaluation) surgeGrowth(f *forecast.Forecast) float64 {
	outlook, _ := e.report.Outlook(f.Key.PartitionKey)
	surge, surges := outlook.Surge.Get()
	r, _ := ratesOf([]*forecast.Forecast{f})
	if !surges || r.Read >= r.Written {
		return 0
	}
	return surge.ByteRate * (1 - r.Read/r.Written)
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

// limitsBefore returns the values that the lowered limits had before. ok is false if none was lowered, if one was
// unlimited, or if a lag has nearly outgrown those values too.
func (n topicNeed) limitsBefore(lowered []Lowering) (limits topicconfig.Limits, ok bool) {
	for _, l := range lowered {
		lag := n.shareOf(l.Key) * float64(n.limits.Get(l.Key))
		pagesWithin := l.From / threshold.PageDivisor
		if l.Key == topicconfig.RetentionMs {
			pagesWithin = int64(threshold.PageLead(model.Millis(l.From)))
		}
		wouldStillPage := float64(l.From)-lag < float64(pagesWithin)
		if l.From == topicconfig.Unlimited || wouldStillPage {
			return topicconfig.Limits{}, false
		}
		limits = limits.With(l.Key, l.From)
	}
	return limits, len(lowered) > 0
}

// raisedLimits returns higher values for the limits that bind, and 0 for any other. A limit binds if the lag would reach
// it before the raised value of the other. room is how many bytes each replica can grow, which limits the raise in a surge.
func (n topicNeed) raisedLimits(room model.Maybe[model.Bytes]) (raised topicconfig.Limits) {
	age, size := n.shareOf(topicconfig.RetentionMs), n.shareOf(topicconfig.RetentionBytes)
	if topicconfig.LagFactor*age >= size {
		raised.Age = n.limits.Raised(age, topicconfig.Limits{}).Age
	}
	sizeBinds := topicconfig.LagFactor*size >= age || n.surgeGrowth > 0
	if !sizeBinds || n.limits.Size < 0 {
		return raised
	}
	// A whole multiple of the present limit does not follow the size of the log.
	multiple := math.Ceil(topicconfig.LagFactor * max(1, size))
	if n.surgeGrowth > 0 {
		limit := float64(max(1, n.limits.Size))
		// The margin lets the value stay while the measured rate varies.
		wanted := math.Ceil(1 + (1+rateTolerance)*n.surgeBytes()/limit)
		fits := math.Floor(1 + float64(room.Or(math.MaxInt64))/limit)
		multiple = max(multiple, min(wanted, fits))
	}
	raised.Size = topicconfig.RoundSize(model.Saturate[model.Bytes](multiple * float64(n.limits.Size)))
	return raised
}

// keepIfEnough returns the fresh suggestion, but with each previous limit that is not much lower. That keeps a suggestion
// from following a lag that rises and falls with each segment. A limit that is far from binding is not kept.
func (n topicNeed) keepIfEnough(previous, fresh topicconfig.Limits) topicconfig.Limits {
	kept := fresh
	largestShare := max(n.shareOf(topicconfig.RetentionMs), n.shareOf(topicconfig.RetentionBytes))
	for _, k := range topicconfig.Keys() {
		old, needed := previous.Get(k), fresh.Get(k)
		isEnough := needed != topicconfig.Unlimited && float64(old) >= keptShare*float64(needed)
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
