package advice

import (
	"cmp"
	"math"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// WhatIfHorizon is how soon after a change a forecast loss makes a group unsafe. It is check's default.
const WhatIfHorizon = model.Millis(24 * 3_600_000)

// ActiveLimits returns the limits that delete records under some settings. Any other is unlimited.
func ActiveLimits(s model.Settings) topicconfig.Limits {
	return topicconfig.Limits{
		Age:  model.MaybeOf(s.TimeLimit()).Or(topicconfig.Unlimited),
		Size: model.MaybeOf(s.SizeLimit()).Or(topicconfig.Unlimited),
	}
}

// Times returns a multiple of a limit or lag, rounded up.
func Times[T ~int64](factor float64, n T) T { return model.Saturate[T](math.Ceil(factor * float64(n))) }

// AddSeconds returns model.Forever from model.UnlimitedAge on.
func AddSeconds(now model.Instant, seconds float64) model.Instant {
	d := model.Saturate[model.Millis](seconds * 1000)
	if d >= model.UnlimitedAge {
		return model.Forever
	}
	return now.Add(d)
}

// RecordsBeyond names the records that exceed a retention.ms and a retention.bytes; a negative one is no limit.
func RecordsBeyond(age model.Millis, size model.Bytes) string {
	var parts []string
	if age >= 0 {
		parts = append(parts, "the records older than "+human.Duration(age))
	}
	if size >= 0 {
		parts = append(parts, "the records beyond the newest "+human.Bytes(size)+" of each partition")
	}
	return cmp.Or(strings.Join(parts, " and "), "no records")
}
