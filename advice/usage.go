package advice

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Usage is how a topic was written and read in the last weeks. The zero value knows nothing.
type Usage struct {
	// Watched is the time that the exporter has polled, without its gaps.
	Watched model.Millis
	// Habits is sorted by group. A group that has always kept up has none.
	Habits []Habit
	// Delay is how old the timestamps of the newest records were on arrival. Every reader has at least that lag.
	Delay model.Millis
	// Hourly has the bytes that the busiest partition got in each hour. It is kept only under retention.bytes.
	Hourly []model.Bytes
}

// Habit is how far a group falls behind on the worst partition of a topic.
type Habit struct {
	Group string
	// Period is the time between the runs of a batch job, or 0.
	Period model.Millis
	Time   Peaks[model.Millis]
	Bytes  Peaks[model.Bytes]
}

// Peaks sums up the occasions on which a lag has risen.
type Peaks[T ~int64] struct {
	// Usual is the lag that was reached on at least two occasions.
	Usual T
	// Largest was seen at At.
	Largest T
	At      model.Instant
}

// HabitOf returns the habit of any group that reads the topic. Its usual lag is at least its period and the delay.
func (u Usage) HabitOf(group string) Habit {
	h := Habit{Group: group}
	if i, found := slices.BinarySearchFunc(u.Habits, group, func(h Habit, name string) int { return cmp.Compare(h.Group, name) }); found {
		h = u.Habits[i]
	}
	h.Time.Usual = max(h.Time.Usual, h.Period+u.Delay)
	// Runs count as regular if their gaps differ by up to a quarter, so such a lag is no exception.
	if h.Time.Largest <= h.Time.Usual+h.Time.Usual/4 {
		h.Time.Usual = max(h.Time.Usual, h.Time.Largest)
	}
	if h.Period > 0 && h.Time.Largest > 0 { // A job's backlog recurs, even if only one whole period was seen.
		share := min(1, float64(h.Time.Usual)/float64(h.Time.Largest))
		h.Bytes.Usual = max(h.Bytes.Usual, times(share, h.Bytes.Largest))
	}
	return h
}

// withPollError adds a twentieth, because a lag goes on growing after the last poll that sees it.
func withPollError[T ~int64](lag T) T { return model.Sum(lag, lag/20) }

// Exceeds says how the group's usual lag exceeds a limit, as in "runs every 10m". It returns "" if the lag fits both limits.
// A negative limit is unlimited.
func (h Habit) Exceeds(age model.Millis, size model.Bytes) string {
	var lag string
	switch {
	case age >= 0 && withPollError(h.Time.Usual) > age:
		lag = human.Duration(h.Time.Usual)
	case size >= 0 && withPollError(h.Bytes.Usual) > size:
		lag = human.Bytes(h.Bytes.Usual)
	default:
		return ""
	}
	if h.Period > 0 {
		return "runs every " + human.Duration(h.Period) + " and is then " + lag + " behind"
	}
	return "has repeatedly been " + lag + " behind"
}

// onceExceeded names the group's largest lag if that exceeds a limit, and otherwise returns "".
func (h Habit) onceExceeded(age model.Millis, size model.Bytes) string {
	switch {
	case age >= 0 && h.Time.Largest > age:
		return fmt.Sprintf("was %s behind on %s", human.Duration(h.Time.Largest), dayOf(h.Time.At))
	case size >= 0 && h.Bytes.Largest > size:
		return fmt.Sprintf("was %s behind on %s", human.Bytes(h.Bytes.Largest), dayOf(h.Bytes.At))
	}
	return ""
}

func dayOf(at model.Instant) string { return time.UnixMilli(int64(at)).UTC().Format(time.DateOnly) }

// activeLimits returns the limits that delete records under some settings. Any other is unlimited.
func activeLimits(s model.Settings) topicconfig.Limits {
	return topicconfig.Limits{
		Age:  model.MaybeOf(s.TimeLimit()).Or(topicconfig.Unlimited),
		Size: model.MaybeOf(s.SizeLimit()).Or(topicconfig.Unlimited),
	}
}

const (
	anHour = model.Millis(3_600_000)
	aDay   = 24 * anHour
)

// mostWritten returns the most bytes that a partition gets in a period. Until a day has been watched, it goes by a rate in
// bytes per second.
func (u Usage) mostWritten(period model.Millis, rate float64) model.Bytes {
	known := len(u.Hourly)
	if model.Millis(known)*anHour < aDay {
		return model.Saturate[model.Bytes](rate * float64(period) / 1000)
	}
	// The traffic that was seen is assumed to repeat. A part of an hour goes by the busiest hour.
	hours := int(period / anHour)
	repeats := float64(hours/known) * float64(u.busiest(known))
	rest := float64(period%anHour) / float64(anHour) * float64(u.busiest(1))
	return model.Saturate[model.Bytes](repeats + float64(u.busiest(hours%known)) + rest)
}

// busiest returns the largest sum of so many consecutive hours.
func (u Usage) busiest(hours int) (most model.Bytes) {
	var sum model.Bytes
	for i, written := range u.Hourly {
		sum += written
		if i >= hours {
			sum -= u.Hourly[i-hours]
		}
		most = max(most, sum)
	}
	return most
}
