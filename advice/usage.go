package advice

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Usage is how a topic was written and read in the last weeks. The zero value knows nothing.
type Usage struct {
	// Watched is the time that the exporter has polled, without its gaps.
	Watched model.Millis
	// Habits is sorted by group. It may leave out a group that has always kept up.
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
	// Replay has the largest lag that began with a rewind or with the group's first read.
	Replay Peaks[model.Millis]
	// Backlog has the time and the bytes that it is behind now.
	Backlog Lag
	// Standing is empty for a group that reads. Its other values, such as "expired", are not a stable API.
	Standing string
	// Pauses is set if the group is stopped, runs on a schedule, or is catching up after a stop that no poll saw.
	Pauses bool
	// Watched is how long polls have seen it on the topic.
	Watched model.Millis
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
	r := h.reader().WithDelay(u.Delay)
	h.Time.Usual, h.Bytes.Usual = r.Time.Usual, r.Bytes.Usual
	return h
}

func (h Habit) reader() readers.Reader {
	return readers.Reader{
		Group: h.Group, Standing: readers.Standing(h.Standing), Period: h.Period, Pauses: h.Pauses, Watched: h.Watched,
		Time: readers.Peaks[model.Millis](h.Time), Bytes: readers.Peaks[model.Bytes](h.Bytes), Replay: readers.Peaks[model.Millis](h.Replay),
		Backlog: topicconfig.Limits{Age: h.Backlog.Time, Size: h.Backlog.Bytes},
	}
}

// topic returns the groups that have a habit, and some others, for a judgement. rate is in bytes per second.
func (u Usage) topic(groups []string, rate float64) readers.Topic {
	t := readers.Topic{Watched: u.Watched, Traffic: readers.Traffic{Hourly: u.Hourly, Rate: rate, Delay: u.Delay}}
	for _, h := range u.Habits {
		groups = append(groups, h.Group)
	}
	for _, group := range slices.Compact(slices.Sorted(slices.Values(groups))) {
		t.Readers = append(t.Readers, u.HabitOf(group).reader())
	}
	return t
}

// Exceeds says how the group's usual lag exceeds a limit, as in "runs every 10m". It returns "" if the lag fits both limits.
// A negative limit is unlimited.
func (h Habit) Exceeds(age model.Millis, size model.Bytes) string {
	limits := topicconfig.Limits{Age: max(age, topicconfig.Unlimited), Size: max(size, topicconfig.Unlimited)}
	alone := readers.Topic{Readers: []readers.Reader{h.reader()}}
	if losing := alone.Judge(limits, readers.Cut()).With(readers.Loses); len(losing) > 0 {
		return losing[0].Habit()
	}
	return ""
}

// activeLimits returns the limits that delete records under some settings. Any other is unlimited.
func activeLimits(s model.Settings) topicconfig.Limits {
	return topicconfig.Limits{
		Age:  model.MaybeOf(s.TimeLimit()).Or(topicconfig.Unlimited),
		Size: model.MaybeOf(s.SizeLimit()).Or(topicconfig.Unlimited),
	}
}

const aMinute = model.Millis(60_000)
