package advice

import (
	"fmt"
	"math"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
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
// It raises both limits, since one left unchanged would delete the records instead. Each becomes a round
// value of at least three times the limit, or the lag if used, the ratio of lag to limit, exceeds 1. The
// lag is then a third of the retention at most, which raises no alert. No suggestion is lower than keeps.
func MoreTime(topic string, age model.Maybe[model.Millis], size model.Maybe[model.Bytes], used model.Maybe[float64], keeps Keeps) (r Room, ok bool) {
	usedRatio, _ := used.Get()
	var settings []string
	if limit, on := age.Get(); on {
		more := longest(roundAge(raiseLimit(limit, usedRatio)), keeps.Age)
		if usedRatio*float64(limit) > float64(sinceEpoch) {
			more, usedRatio = -1, 1 // the used ratio says nothing about retention.bytes
		}
		r.Age = model.Known(more)
		settings = append(settings, fmt.Sprintf("retention.ms=%d", more))
	}
	if limit, on := size.Get(); on {
		more := longest(roundSize(raiseLimit(limit, usedRatio)), keeps.Size)
		r.Size = model.Known(more)
		settings = append(settings, fmt.Sprintf("retention.bytes=%d", more))
	}
	if len(settings) == 0 {
		return Room{}, false
	}
	r.Command = keeps.command(topic, strings.Join(settings, ","))
	return r, true
}

// KeepTombstones returns the command that gives a group more time to read a compacted topic's tombstones.
func KeepTombstones(topic string, deleteRetention model.Millis) string {
	return setConfigCommand(topic, fmt.Sprintf("delete.retention.ms=%d", roundAge(raiseLimit(deleteRetention, 1))))
}

// raiseLimit saturates at 2^63-1, which is a legal retention.ms.
func raiseLimit[T ~int64](limit T, usedRatio float64) T {
	return model.Saturate[T](math.Ceil(float64(limit) * suggestedLagFactor * max(1, usedRatio)))
}

// roundAge rounds up to whole minutes, hours or days.
func roundAge(age model.Millis) model.Millis {
	return roundUp(age, threshold.MinSuggestedMs, 3_600_000, 86_400_000)
}

// roundSize rounds up to whole MiB or GiB.
func roundSize(size model.Bytes) model.Bytes {
	return roundUp(size, threshold.MinSuggestedBytes, 1<<30)
}

// roundUp returns at least one of the first unit. It uses the largest unit of which there are two or more, so it adds
// less than half.
func roundUp[T ~int64](n T, units ...T) T {
	unit := units[0]
	for _, larger := range units[1:] {
		if n >= 2*larger {
			unit = larger
		}
	}
	return max(unit, model.Sum(n, (unit-n%unit)%unit))
}
