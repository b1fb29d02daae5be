package advice

import (
	"fmt"
	"math"
	"strings"

	"kafka-retention-exporter/model"
)

// The least that MoreTime suggests, for limits that are so small that twice as much is no relief.
const (
	leastAge  = model.Millis(60_000)
	leastSize = model.Bytes(1 << 20)
)

// sinceEpoch is a record age that only timestamps near 0 explain: 50 years. MoreTime then switches
// retention.ms off instead of covering it.
const sinceEpoch = model.Millis(50 * 365 * 24 * 3_600_000)

// Room is a change that makes limits act later.
type Room struct {
	Command string                    // the command line that makes it
	Age     model.Maybe[model.Millis] // retention.ms afterwards; unknown where that is left alone
	Size    model.Maybe[model.Bytes]  // retention.bytes, likewise
}

// MoreTime doubles the limits in force on a topic; ok is false where none is. Where more of them is used than there is,
// as after they were lowered, they are raised to what is used and as much again as they are. Both are raised
// where both are on: the one that is left alone would act next. It saves what is still there, as
// far as the disks have room. keeps is the longest that any broker keeps records of the topic: no limit is set below it.
func MoreTime(topic string, age model.Maybe[model.Millis], size model.Maybe[model.Bytes], used model.Maybe[float64], keeps Keeps) (r Room, ok bool) {
	times, _ := used.Get()
	var settings []string
	if limit, on := age.Get(); on {
		more := longest(max(leastAge, covering(limit, times)), keeps.Age)
		if times*float64(limit) > float64(sinceEpoch) {
			more, times = -1, 1 // the used ratio says nothing about retention.bytes
		}
		r.Age = model.Known(more)
		settings = append(settings, fmt.Sprintf("retention.ms=%d", more))
	}
	if limit, on := size.Get(); on {
		more := longest(max(leastSize, covering(limit, times)), keeps.Size)
		r.Size = model.Known(more)
		settings = append(settings, fmt.Sprintf("retention.bytes=%d", more))
	}
	if len(settings) == 0 {
		return Room{}, false
	}
	r.Command = setTopic(topic, strings.Join(settings, ","))
	return r, true
}

// covering is a limit that holds so many times what it held, and as much again as it did: twice as much at least. It stops
// at the end of the range: retention.ms may legally be 2^63-1.
func covering[T ~int64](limit T, times float64) T {
	if more := float64(limit) * (1 + max(times, 1)); more >= math.MaxInt64 {
		return math.MaxInt64
	} else if times > 1 {
		return T(math.Ceil(more))
	}
	return 2 * limit
}
