package random

import (
	"bytes"
	"context"
	"fmt"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// severalScript is a random story in which billing fails on several topics. The first letter of a topic gives its owner and
// whether it may page.
type severalScript struct {
	script

	topics   []string
	replicas int
	restarts []restart
}

// restart stops a replica, and starts it again after a pause.
type restart struct {
	replica   int
	at, pause model.Millis
	forgets   bool
}

func newSeveralScript(seed uint64) *severalScript {
	s := &severalScript{script: newScript(seed)}
	shortest := s.duration(25*sim.Minute, 70*sim.Minute)
	failsAt := s.moment(10*sim.Minute, 20*sim.Minute)
	s.end = failsAt + 2*shortest + 20*sim.Minute

	s.describe("overrides [{topic: 'a.*', owner: payments}, {topic: 'b.*', owner: search}, " +
		"{topic: 'c.*', owner: payments, severity: warning}, {topic: 'd.*', owner: search, severity: info}]")
	if s.oneIn(3) {
		s.describe("offsets.retention %s", judges.Clock(s.moment(shortest/2, 2*shortest)))
	}
	options := s.oneOf("latest", "latest", "earliest") + " " + s.drawKind()
	for i := range 2 + s.random.IntN(7) {
		name := s.oneOf("a", "a", "a", "a", "b", "b", "b", "c", "d") + fmt.Sprint(i)
		if i < 2 {
			name = fmt.Sprint("a", i) // Without two such topics, the story would have no page about several.
		}
		kept := s.moment(shortest, shortest*model.Millis(1+s.random.IntN(2))+5*sim.Minute)
		s.add(0, "topic %s retention.ms=%s segment.ms=%s", name, judges.Clock(kept), judges.Clock(s.duration(sim.Minute, kept/4)))
		s.add(0, "group billing %s %s", name, options)
		s.topics = append(s.topics, name)
	}
	s.add(failsAt, "%s", s.oneOf("stop billing", "stop billing", "read billing 0", "read billing 0.2"))
	for range s.random.IntN(8) {
		s.drawEvent(s.moment(failsAt+shortest/2, s.end))
	}
	s.drawRestarts(failsAt)
	return s
}

// drawEvent adds a right or a wrong step of an operator, or a further failure.
func (s *severalScript) drawEvent(at model.Millis) {
	topic := s.oneOf(s.topics...)
	who := s.oneOf("billing", "billing/"+topic)
	switch s.random.IntN(6) {
	case 0:
		s.add(at, "topic %s retention.ms=%s", topic, s.oneOf("3d", "3d", "20m"))
	case 1:
		s.add(at, "reset %s", who)
		s.add(at+s.duration(sim.Minute, 10*sim.Minute), "read %s 5", who)
	case 2:
		s.add(at, "stop %s", who)
	case 3:
		s.add(at, "purge %s", topic)
	default:
		s.add(at, "read %s 5", who)
		if s.oneIn(2) {
			s.add(at+s.duration(sim.Minute, 15*sim.Minute), "stop %s", who)
		}
	}
}

// drawRestarts lets only the second replica pause for longer than the replacement of a pod takes.
func (s *severalScript) drawRestarts(from model.Millis) {
	s.replicas = 1 + s.random.IntN(2)
	for at := s.moment(from, s.end); at < s.end; at += s.moment(2*sim.Minute, s.end/2) {
		r := restart{replica: s.random.IntN(s.replicas), at: at, pause: s.moment(0, sim.Minute), forgets: !s.oneIn(3)}
		if r.replica > 0 && s.oneIn(2) {
			r.pause = s.moment(sim.Minute, 20*sim.Minute)
		}
		s.restarts = append(s.restarts, r)
		at += r.pause
	}
}

// replica is an exporter that only polls, beside that of the story.
type replica struct {
	story     *player.Story
	collector *sim.Collector
	engine    *engine.Engine // It is nil while the replica is stopped.
	stateFile bytes.Buffer
}

func (r *replica) start() {
	r.collector = &sim.Collector{Cluster: r.story.Cluster, Now: r.story.Exporter.Now}
	r.engine = r.collector.NewEngine()
	if r.stateFile.Len() > 0 {
		saved, _, err := statefile.Decode(&r.stateFile)
		r.story.Out.Fail(err)
		r.engine.Restore(saved)
	}
}

func (r *replica) stop(restart restart) {
	r.stateFile.Reset()
	if !restart.forgets {
		r.story.Out.Fail(statefile.Encode(&r.stateFile, r.engine.Save()))
	}
	r.engine = nil
}

func (r *replica) poll() {
	if r.engine != nil {
		in := engine.Input{Snapshot: r.collector.Poll(sim.Gaps{}), Settings: r.story.Exporter.Settings}
		r.story.Out.CheckGroupAlerts(r.engine.Step(context.Background(), in))
	}
}

// These jobs scrape the same replicas. One gets what they serve, and the other an alert for each topic.
const (
	jobByGroup = "by-group"
	jobByTopic = "by-topic"
)

// play returns the story's text, and what Prometheus has scraped.
func (s *severalScript) play() (string, scrapes, error) {
	story, scraped := player.New(), scrapes{}
	story.Exporter.StartsLater = true
	every := func(first, interval model.Millis, do func()) {
		story.After(first-story.Elapsed(), func() {
			do()
			story.Every(interval, do)
		})
	}
	for i := range s.replicas {
		r := &replica{story: story}
		r.start()
		every(player.FirstPoll+model.Millis(i)*20*sim.Second, story.Poll, r.poll)
		every(scrapeInterval, scrapeInterval, func() {
			if r.engine != nil {
				last := r.engine.Last()
				scraped.add(story.Cluster, jobByGroup, fmt.Sprint(i), judges.ServedAlerts(last.Verdicts, last.Incidents))
				scraped.add(story.Cluster, jobByTopic, fmt.Sprint(i), judges.ServedAlerts(last.Verdicts, nil))
			}
		})
		for _, restart := range s.restarts {
			if restart.replica == i {
				story.After(restart.at+2*sim.Second-story.Elapsed(), func() { r.stop(restart) })
				story.After(restart.at+restart.pause+3*sim.Second-story.Elapsed(), r.start)
			}
		}
	}
	text, err := story.Play(s.text())
	return fmt.Sprintf("%s# %d replicas, restarts in ms: %+v", text, s.replicas, s.restarts), scraped, err
}
