package random

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	longestWatch = 35 * sim.Day
	// readsAtOnce is a rate at which any backlog of these stories is gone within minutes.
	readsAtOnce = 20_000
)

// retentionScript is a topic with daily and weekly traffic whose readers keep their habits. Offsets expire after Kafka's week.
// The operator asks for advice at askAt.
type retentionScript struct {
	script
	readers []habitualReader
	limits  topicconfig.Limits
	askAt   model.Millis
	// firstDay is the weekday of time 0, where 0 is Monday.
	firstDay   model.Millis
	hasRetired bool
}

// habitualReader reads except in its pauses, which are in order.
type habitualReader struct {
	name   string
	pauses []span
}

func (r habitualReader) longestPause() (longest model.Millis) {
	for _, p := range r.pauses {
		longest = max(longest, p.to-p.from)
	}
	return longest
}

// wasSeen reports whether its longest pause has ended so many times by an instant.
func (r habitualReader) wasSeen(times int, by model.Millis) bool {
	for _, p := range r.pauses {
		if p.to-p.from == r.longestPause() && p.to < by {
			times--
		}
	}
	return times <= 0 || len(r.pauses) == 0
}

func newRetentionScript(seed uint64) *retentionScript {
	s := &retentionScript{script: newScript(seed), askAt: longestWatch}
	if seed%3 != 0 {
		s.askAt = s.moment(sim.Hour, longestWatch)
	}
	s.end = s.askAt + 42*sim.Day
	s.firstDay = model.Millis(s.random.IntN(7))
	if seed%10 != 0 {
		s.describe("poll 5m") // The default takes ten times as long to play.
	}
	for i := range 1 + s.random.IntN(3) {
		kind := s.oneOf("steady", "steady", "steady", "nightly", "nightly", "weekdays", "weekdays", "office", "office", "weekly", "fortnightly", "monthly")
		s.readers = append(s.readers, habitualReader{fmt.Sprint(kind, "-", i), s.drawPauses(kind)})
	}
	s.end = s.askAt + s.longestPause() + week + judges.LongWeekend + sim.Day
	s.drawTopic()
	for _, r := range s.readers {
		s.addReader(r)
	}
	s.drawOtherGroups()
	return s
}

func (s *retentionScript) longestPause() (longest model.Millis) {
	for _, r := range s.readers {
		longest = max(longest, r.longestPause())
	}
	return longest
}

func (s *retentionScript) isWeekend(at model.Millis) bool { return (at/sim.Day+s.firstDay)%7 >= 5 }

func (s *retentionScript) drawPauses(kind string) (pauses []span) {
	if kind == "steady" {
		return nil
	}
	period := cmp.Or(map[string]model.Millis{"weekly": week, "fortnightly": 2 * week, "monthly": 30 * sim.Day}[kind], sim.Day)
	first, runsFor := s.moment(sim.Minute, min(period, 4*sim.Day)), s.duration(10*sim.Minute, sim.Hour)
	if kind == "office" {
		first, runsFor = 7*sim.Hour, 13*sim.Hour
	}
	skipsWeekends := kind == "weekdays" || kind == "office"
	var stoppedAt model.Millis
	for at := first; at < s.end; at += period {
		if skipsWeekends && s.isWeekend(at) {
			continue
		}
		if stoppedAt > 0 {
			pauses = append(pauses, span{stoppedAt, at})
		}
		stoppedAt = at + runsFor
	}
	return pauses
}

func (s *retentionScript) addReader(r habitualReader) {
	s.describe("group %s orders", r.name)
	for _, p := range r.pauses {
		s.add(p.from, "stop %s", r.name)
		s.add(p.to, "read %s %d", r.name, readsAtOnce)
	}
}

func (s *retentionScript) drawTopic() {
	keeps := s.duration(max(2*sim.Hour, s.longestPause()*3/2), 60*sim.Day)
	s.limits = topicconfig.Limits{Age: keeps, Size: topicconfig.Unlimited}
	if s.oneIn(2) {
		s.limits = topicconfig.Limits{Age: topicconfig.Unlimited, Size: model.Bytes(1.5 * judges.Seconds(keeps) * sim.RecordBytes)}
		if s.oneIn(2) {
			s.limits.Age = max(20*sim.Day, keeps)
		}
	}
	s.describe("topic orders partitions=%s segment.ms=%s retention.ms=%d retention.bytes=%d",
		s.oneOf("1", "1", "2"), s.oneOf("1h", "4h", "12h", "7d"), s.limits.Age, s.limits.Size)
	s.describe("hot orders 0 %.2f", s.between(0, 0.5))
	swing, phase, weekend := s.between(0.2, 0.8), s.between(0, 24), s.between(0.2, 1)
	for at := model.Millis(0); at < s.end; at += sim.Hour {
		rate := s.between(0.9, 1.1) * (1 + swing*math.Sin((float64(at/sim.Hour)+phase)*math.Pi/12))
		if s.isWeekend(at) {
			rate *= weekend
		}
		s.add(at, "topic orders rate=%.2f", rate)
	}
}

// drawOtherGroups adds groups whose large lags ask for no retention: a retired one, one that replays and a new one.
func (s *retentionScript) drawOtherGroups() {
	s.hasRetired = s.oneIn(5)
	if s.hasRetired {
		s.describe("group retired orders")
		at := s.moment(0, s.askAt)
		s.add(at, "stop retired")
		s.add(at, "retire retired")
	}
	if s.oneIn(4) {
		s.describe("group replayer orders")
		for range 2 {
			at := s.moment(sim.Minute, s.askAt)
			s.add(at, "replay replayer")
			s.add(at+10*sim.Minute, "read replayer 500")
		}
	}
	if s.oneIn(4) {
		at := s.moment(sim.Minute, s.askAt)
		s.add(at, "group newcomer orders")
		s.add(at, "read newcomer 500")
	}
}

// addOutages adds, for each day of the week after askAt, a copy of a reader that is then down for just under three days. That
// outage prolongs a pause, which is the worst case. It returns the names of the copies.
func (s *retentionScript) addOutages(r habitualReader) (names []string) {
	for day := range model.Millis(7) {
		from := s.askAt + day*sim.Day
		pause := span{from, from}
		if i := slices.IndexFunc(r.pauses, func(p span) bool { return p.to >= from }); i >= 0 {
			pause = r.pauses[i]
		}
		pause.to += judges.LongWeekend - sim.Minute
		names = append(names, fmt.Sprint(r.name, "-down-", day))
		s.addReader(habitualReader{names[day], []span{pause}})
	}
	return names
}
