package random

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// intermittentScript is a random story in which the consumer of billing on orders has a fault that comes and goes, or is a
// control that needs no page. One record is written each second, unless the traffic has pulses.
type intermittentScript struct {
	script
	retention model.Millis
	kind      string
	isControl bool
	options   string // These are the options of the command that adds billing.
	// isBeside is set if billing also has a healthy consumer on the topic events.
	isBeside bool
	// begins is when the fault or the deployment begins.
	begins model.Millis
}

// intermittentKinds has the faults and the controls. Each function draws what the consumer does.
var intermittentKinds = []struct {
	name      string
	isControl bool
	draw      func(*intermittentScript)
}{
	{"a crash loop", false, (*intermittentScript).drawCrashLoop},
	{"joining and leaving", false, (*intermittentScript).drawJoining},
	{"reading in fits", false, (*intermittentScript).drawFits},
	{"pulses of traffic", false, (*intermittentScript).drawPulses},
	{"failing readings", false, (*intermittentScript).drawFailingReadings},
	{"restarts", false, (*intermittentScript).drawRestarts},
	{"keeping up in fits", true, (*intermittentScript).drawKeepingUp},
	{"a rollback", true, (*intermittentScript).drawRollback},
	{"leaving the topic", true, (*intermittentScript).drawLeaving},
}

// newIntermittentScript takes the kinds in turn, alone and beside a healthy topic. All times are shares of the retention.
func newIntermittentScript(seed uint64, retention, poll model.Millis) *intermittentScript {
	kinds := uint64(len(intermittentKinds))
	kind := intermittentKinds[(seed+kinds-1)%kinds]
	s := &intermittentScript{script: newScript(seed), retention: retention, kind: kind.name, isControl: kind.isControl}
	s.isBeside = (seed+kinds-1)/kinds%2 == 1
	s.begins = s.moment(retention/48, retention/16)
	s.end = s.begins + retention*3/2

	s.describe("poll %s", judges.Clock(poll))
	if s.oneIn(4) {
		s.describe("offsets.retention %s", judges.Clock(retention*3/4))
	}
	segment := s.duration(retention/100, retention/12)
	s.describe("topic orders partitions=%d retention.ms=%s segment.ms=%s", 1+s.random.IntN(2), judges.Clock(retention), judges.Clock(segment))
	s.describe("topic events rate=0.1")
	s.options = s.oneOf("", "", "kip848") + s.oneOf("", " lazy")
	kind.draw(s)
	s.describe("group billing orders %s", s.options)
	if s.isBeside {
		s.describe("group billing events %s", s.options)
	}
	if s.oneIn(4) {
		s.addFailingReadings()
	}
	if s.oneIn(4) {
		s.addRestarts()
	}
	return s
}

// period draws the time from one fit to the next. On a retention of two days, that is from three minutes to four hours.
func (s *intermittentScript) period() model.Millis {
	return s.duration(3*sim.Minute, s.retention/12)
}

// alternate runs one command for a share of each period, and another for the rest. In half of the stories the periods vary.
func (s *intermittentScript) alternate(share float64, on, off string) {
	mean, varies := s.period(), s.oneIn(2)
	for at := s.begins; at < s.end; {
		period := mean
		if varies {
			period = s.moment(mean/2, mean*3/2)
		}
		onFor := max(judges.Defaults.Tick, wholeTicks(share*float64(period)))
		s.add(at, "%s", off)
		s.add(at+period-onFor, "%s", on)
		at += period
	}
}

// readsOnly lengthens the story for a consumer that reads a share of the records, and so loses some later.
func (s *intermittentScript) readsOnly(share float64) {
	s.end += wholeTicks(float64(s.retention) * share / (1 - share))
}

func (s *intermittentScript) drawCrashLoop() {
	s.readsOnly(0.1)
	s.add(s.begins, "crash billing/orders %s", judges.Clock(s.period()))
}

// drawJoining draws members that read nothing. With earliest, they would stand before records that they have read once their
// offsets expire, and the judge would take the deletion of those for a loss.
func (s *intermittentScript) drawJoining() {
	s.options += " latest"
	s.alternate(s.between(0.1, 0.8), "read billing/orders 0", "stop billing/orders")
}

func (s *intermittentScript) drawFits() {
	share, speed := s.between(0.1, 0.35), s.logBetween(0.7, 4)
	s.readsOnly(share)
	s.alternate(share/speed, fmt.Sprintf("read billing/orders %.2f", speed), s.oneOf("read billing/orders 0", "stop billing/orders"))
}

func (s *intermittentScript) drawPulses() {
	share, high := s.between(0.1, 0.35), s.logBetween(1.5, 8)
	s.readsOnly(share)
	s.add(s.begins, "read billing/orders %.2f", share)
	s.alternate(0.9/high, fmt.Sprintf("topic orders rate=%.2f", high), "topic orders rate=0.12")
}

// drawSteadyFault draws a fault that does not come and go by itself.
func (s *intermittentScript) drawSteadyFault() {
	s.readsOnly(0.1)
	faults := []string{"read billing/orders 0", "read billing/orders 0.1"}
	if !s.isBeside { // Beside a healthy consumer, a stop looks like a removal.
		faults = append(faults, "stop billing/orders")
	}
	s.add(s.begins, "%s", s.oneOf(faults...))
}

func (s *intermittentScript) drawFailingReadings() {
	s.drawSteadyFault()
	s.addFailingReadings()
}

func (s *intermittentScript) drawRestarts() {
	s.drawSteadyFault()
	s.addRestarts()
}

func (s *intermittentScript) addFailingReadings() {
	what, mean := s.oneOf("cluster", "sizes", "topic orders", "group billing"), s.duration(s.retention/100, s.retention/8)
	for at := s.moment(0, mean); at < s.end; at += s.moment(mean/2, mean*3/2) {
		s.add(at, "unreadable %s", what)
		s.add(at+s.duration(judges.Defaults.Poll, min(mean/3, 20*sim.Minute)), "unreadable nothing")
	}
}

func (s *intermittentScript) addRestarts() {
	mean := s.duration(s.retention/48, s.retention/4)
	for at := s.moment(mean/2, mean); at < s.end; at += s.moment(mean/2, mean*3/2) {
		s.add(at, "exporter restart")
	}
}

func (s *intermittentScript) drawKeepingUp() {
	s.alternate(s.between(0.15, 0.6), "read billing/orders 10", s.oneOf("read billing/orders 0", "stop billing/orders"))
}

// drawRollback removes the consumer, brings it back for a while, and removes it for good.
func (s *intermittentScript) drawRollback() {
	s.drawLeaving()
	back := s.begins + s.duration(s.retention/300, s.retention/4)
	forward := back + s.duration(s.retention/500, s.retention/8)
	s.add(back, "read billing/orders %s", s.oneOf("0", "1", "10"))
	s.add(forward, "stop billing/orders")
	if !s.isBeside {
		s.add(back, "stop billing/events")
		s.add(forward, "read billing/events 10")
	}
	s.end += forward - s.begins
}

// drawLeaving removes the consumer. A group that has no other moves to the topic events.
func (s *intermittentScript) drawLeaving() {
	s.add(s.begins, "retire billing/orders")
	s.add(s.begins, "stop billing/orders")
	if !s.isBeside {
		s.add(s.begins, "group billing events")
	}
}
