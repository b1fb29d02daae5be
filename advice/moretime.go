package advice

import (
	"fmt"
	"math"
	"strings"

	"kafka-retention-exporter/internal/threshold"
	"kafka-retention-exporter/model"
)

// sinceEpoch is a record age that only timestamps near 0 explain: 50 years. MoreTime then switches
// retention.ms off instead of covering it.
const sinceEpoch = model.Millis(50 * 365 * 24 * 3_600_000)

// Room is a config change that raises a topic's retention limits.
type Room struct {
	Command string                    // the command that applies it
	Age     model.Maybe[model.Millis] // the new retention.ms; unknown if unchanged
	Size    model.Maybe[model.Bytes]  // the new retention.bytes; unknown if unchanged
}

// MoreTime suggests higher retention limits to postpone a loss, disk space permitting. ok is false
// if the topic has no limit.
//
// It doubles both limits, since one left unchanged would delete the records instead. If used, the
// ratio of lag to limit, exceeds 1 (as after lowering a limit), it multiplies them by 1+used. No
// suggestion is lower than keeps.
func MoreTime(topic string, age model.Maybe[model.Millis], size model.Maybe[model.Bytes], used model.Maybe[float64], keeps Keeps) (r Room, ok bool) {
	usedRatio, _ := used.Get()
	var settings []string
	if limit, on := age.Get(); on {
		more := longest(max(threshold.MinSuggestedMs, raiseLimit(limit, usedRatio)), keeps.Age)
		if usedRatio*float64(limit) > float64(sinceEpoch) {
			more, usedRatio = -1, 1 // the used ratio says nothing about retention.bytes
		}
		r.Age = model.Known(more)
		settings = append(settings, fmt.Sprintf("retention.ms=%d", more))
	}
	if limit, on := size.Get(); on {
		more := longest(max(threshold.MinSuggestedBytes, raiseLimit(limit, usedRatio)), keeps.Size)
		r.Size = model.Known(more)
		settings = append(settings, fmt.Sprintf("retention.bytes=%d", more))
	}
	if len(settings) == 0 {
		return Room{}, false
	}
	r.Command = keeps.command(topic, strings.Join(settings, ","))
	return r, true
}

// raiseLimit returns limit * (1 + max(usedRatio, 1)), saturating at 2^63-1, which is a legal
// retention.ms.
func raiseLimit[T ~int64](limit T, usedRatio float64) T {
	if usedRatio > 1 {
		return model.Saturate[T](math.Ceil(float64(limit) * (1 + usedRatio)))
	}
	return model.Sum(limit, limit)
}
