package random

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// trafficShape is how the topic orders is written.
type trafficShape string

const (
	steadyTraffic  trafficShape = "steady traffic"
	risenTraffic   trafficShape = "a rise"
	fallenTraffic  trafficShape = "a fall"
	nightlyBursts  trafficShape = "nightly bursts"
	quietPartition trafficShape = "a quiet partition"
	sparseRecords  trafficShape = "sparse records"
)

const (
	// settledAfter is for how long traffic must have stayed the same before the figures have to follow it.
	settledAfter = 2 * sim.Hour
	// longestFuture limits the time after the questions. Offsets expire before that.
	longestFuture = 8 * sim.Day
)

// promiseScript is a past of the random all-clears with more kinds of traffic, and a second topic that has another owner.
// It ends when a team reads its figures.
type promiseScript struct {
	loweringScript

	traffic trafficShape
	// outage is the value of --outage, and proposal has those of --set.
	outage   model.Millis
	proposal []string
}

func newPromiseScript(seed uint64) *promiseScript {
	s := &promiseScript{script: newScript(seed), unneeded: map[string]bool{}, overrides: map[string][]string{}}
	past, isControl := suspectPasts[s.random.IntN(len(suspectPasts))], seed%3 == 0
	shapes := []trafficShape{steadyTraffic, steadyTraffic, risenTraffic, risenTraffic, fallenTraffic, nightlyBursts, nightlyBursts, quietPartition}
	s.traffic = shapes[s.random.IntN(len(shapes))]
	if past.isSparse && !isControl {
		s.traffic = sparseRecords
	}
	s.drawTimes()
	s.drawTopics()
	s.drawReaders()
	// The command that shows a new partition to a job would also end its schedule.
	if s.oneIn(4) && (isControl || past.name != addedPartitions) {
		s.drawJob()
	}
	if isControl {
		s.drawControl()
	} else {
		s.past, s.suspect = past.name, "app"
		past.draw(&s.loweringScript)
		if s.oneIn(6) {
			s.overrides[s.suspect] = []string{isRequiredSetting}
		}
	}
	s.drawTraffic()
	s.describe("%s", s.overridesCommand("{topic: orders, owner: shop}", "{topic: payments, owner: finance}"))
	if s.oneIn(5) {
		s.add(s.moment(s.watchedFrom+sim.Minute, s.end-30*sim.Minute), "exporter restart")
	}
	s.drawQuestions()
	return s
}

// drawTimes lets the exporter watch a short retention for hours, or a longer one for days. The questions follow a poll.
func (s *promiseScript) drawTimes() {
	poll := sim.Minute
	s.kept = s.duration(90*sim.Minute, 3*sim.Hour)
	watched := s.moment(settledAfter+s.kept/2, 3*s.kept)
	if s.traffic == nightlyBursts || !s.oneIn(3) {
		poll = 5 * sim.Minute
		s.kept = s.duration(6*sim.Hour, 2*sim.Day)
		watched = max(s.kept*5/4, s.duration(27*sim.Hour, 4*sim.Day))
	}
	s.watchedFrom = s.moment(s.kept, 2*s.kept)
	s.end = (s.watchedFrom+watched)/poll*poll + judges.Defaults.Tick
	s.describe("poll %s", judges.Clock(poll))
	s.add(s.watchedFrom, "exporter start")
}

func (s *promiseScript) drawTopics() {
	s.partitions, s.limit = 2, retentionMs
	segment := s.duration(s.kept/20, s.kept/4)
	first, options := configs{segmentMs: millisText(segment)}, ""
	if s.traffic != sparseRecords {
		s.rate = s.logBetween(0.2, 1)
	}
	if limitsSize := s.traffic != sparseRecords && s.oneIn(2); limitsSize {
		s.limit, first[segmentBytes] = retentionBytes, s.bytesIn(segment)
	} else if s.oneIn(3) {
		options = "transactional"
	}
	first[s.limit] = s.limitThatKeeps(s.kept)
	s.add(0, "topic orders partitions=%d rate=%.2f %s %s", s.partitions, s.rate, first, options)
	s.add(0, "topic payments rate=0.2 retention.ms=%s segment.ms=%s", judges.Clock(s.duration(s.kept/2, 3*s.kept)), judges.Clock(segment))
}

// drawReaders adds a group that keeps up on orders, and one that keeps up on both topics.
func (s *promiseScript) drawReaders() {
	s.drawHealthyGroup("steady")
	kind := s.drawKind()
	s.addGroup(0, "both", kind)
	s.add(0, "group both payments %s", kind)
}

func (s *promiseScript) drawJob() {
	s.addGroup(0, "scheduled", s.oneOf("", "kip848", "assign"))
	s.add(0, "batch scheduled %s", judges.Clock(s.duration(s.kept/10, s.kept/3)))
}

// drawTraffic changes nothing in the last two hours, nor afterwards, but for the bursts that come each night.
func (s *promiseScript) drawTraffic() {
	// The consumers read ten records a second, so the traffic stays below that.
	const highestRate = 8
	stepAt := s.end - s.duration(settledAfter, s.end-s.watchedFrom)
	switch s.traffic {
	case risenTraffic:
		s.add(stepAt, "topic orders rate=%.2f", s.logBetween(1.5*s.rate, highestRate))
	case fallenTraffic:
		s.add(stepAt, "topic orders rate=%.3f", s.rate/s.logBetween(1.5, 20))
	case nightlyBursts:
		length := s.duration(20*sim.Minute, 3*sim.Hour)
		burstRate := s.logBetween(4*s.rate, highestRate)
		s.add(s.moment(0, min(sim.Day, s.watchedFrom)), "pulses orders %.2f %s %.2f %s", burstRate, judges.Clock(length), s.rate, judges.Clock(sim.Day-length))
	case quietPartition:
		s.drawQuietPartition()
	case sparseRecords:
		s.drawSparseRecords()
		if goesOn := s.quietFrom == 0; goesOn {
			s.add(s.end, "topic orders rate=0.0005")
		}
	case steadyTraffic:
	}
}

// drawQuietPartition ends the records of a partition. A group under KIP-848 then commits nothing there, so its offset ages.
func (s *promiseScript) drawQuietPartition() {
	quietFor := s.duration(settledAfter, s.end-10*sim.Minute)
	s.add(s.end-quietFor, "topic orders quiet=1")
	s.addGroup(0, "modern", "kip848 lazy latest")
	if hasShortExpiry := strings.Contains(strings.Join(s.cluster, "\n"), "offsets.retention"); !hasShortExpiry {
		s.describe("offsets.retention %s", judges.Clock(s.moment(max(sim.Hour, quietFor/2), quietFor+s.kept)))
	}
}

func (s *promiseScript) drawQuestions() {
	s.outage = s.duration(s.kept/4, 2*s.kept)
	proposedKept := s.duration(max(2*sim.Hour, s.kept/3), min(3*sim.Day, 5*s.kept))
	s.proposal = []string{retentionMs + "=" + millisText(proposedKept)}
	switch {
	case s.limit == retentionBytes && s.oneIn(3):
		s.proposal = []string{retentionBytes + "=" + s.bytesIn(proposedKept)}
	case s.limit == retentionBytes:
		s.proposal = append(s.proposal, retentionBytes+"=-1")
	}
}

// sinceLastPoll is how old the figures are when the team reads them.
var sinceLastPoll = judges.Defaults.Tick - player.FirstPoll

// followedBy returns the past with some more commands at its end.
func (s *promiseScript) followedBy(commands ...string) *script {
	longer := &script{cluster: s.cluster, commands: slices.Clone(s.commands), end: s.end}
	for _, command := range commands {
		longer.add(s.end, "%s", command)
	}
	return longer
}

// withQuestions returns the story file in which the team asks its questions.
func (s *promiseScript) withQuestions() string {
	proposal := strings.Join(s.proposal, " ")
	return s.followedBy("report", "outage "+judges.Clock(s.outage), "whatif-text orders "+proposal, "plan "+proposal).text()
}
