package random

import (
	"errors"
	"fmt"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// planScript has traffic on a topic, a question to plan at askedAt, and the same traffic under the planned retention.
type planScript struct {
	script
	askedAt, planned model.Millis
}

// newPlanScript draws up to three steps in the traffic. With weekend, the rate is multiplied by that on two days of each week.
func newPlanScript(seed uint64, weekend float64) *planScript {
	s := &planScript{script: newScript(seed)}
	s.askedAt, s.planned = s.moment(26*sim.Hour, fortnight), model.Millis(1+s.random.IntN(10))*sim.Day
	segment := s.duration(6*sim.Hour, 2*sim.Day)
	s.end = s.askedAt + s.planned + 2*segment + sim.Day
	level := s.logBetween(0.01, 3)
	s.describe("poll %s", judges.Clock(companyPoll))
	s.describe("topic orders rate=%f retention.ms=%dd segment.ms=%s", level, 1+s.random.IntN(30), judges.Clock(segment))

	steps := map[model.Millis]float64{}
	for range s.random.IntN(4) {
		steps[s.moment(0, s.askedAt-sim.Day)/sim.Hour*sim.Hour] = s.logBetween(0.01, 3)
	}
	shape := backtest.Weekly(s.between(0, 1), weekend, s.duration(sim.Hour, sim.Day))
	for at := model.Millis(0); at < s.end; at += sim.Hour {
		if next, isStep := steps[at]; isStep {
			level = next
		}
		s.add(at, "topic orders rate=%f", level*shape(model.Instant(at)))
	}
	s.add(s.askedAt+sim.Minute, "exporter stop")
	s.add(s.askedAt+sim.Minute, "topic orders retention.ms=%s", judges.Clock(s.planned))
	return s
}

// plan returns what plan --set says about the topic. A rate of 0 asks for the measured one.
func (s *planScript) plan(story *player.Story, rate float64) answers.TopicNeed {
	changes, err := query.ParseChanges([]string{fmt.Sprint("retention.ms=", int64(s.planned))})
	story.Out.Fail(err)
	return query.Plan(story.Exporter.Engine.Last(), story.Now, query.Filter{}, rate, changes, capacity.PlanHorizon.Duration()).Topics[0]
}

// TestPlansOfDailyTraffic requires that a plan is at most a fifth below the size that the log then reaches.
func TestPlansOfDailyTraffic(t *testing.T) {
	judgeSeeds(t, quarterOf(200, 2), func(seed uint64) judgement {
		script, s := newPlanScript(seed, 1), player.New()
		var planned, reached model.Bytes
		s.After(script.askedAt-s.Elapsed(), func() { planned = model.Bytes(script.plan(s, 0).OnDisk) })
		everyTick(s, func() {
			// Until then, the log may still have the records from before a step.
			if hasSettled := s.Elapsed() > script.askedAt+script.planned; hasSettled {
				p := s.Topic("orders").Partitions[0]
				reached = max(reached, p.Log.Size()*model.Bytes(len(p.Replicas)))
			}
		})
		_, err := s.Play(script.text())
		t.Logf("seed %d: the plan is %.2f of the size", seed, float64(planned)/float64(reached))
		if reached == 0 || planned < reached*8/10 {
			err = errors.Join(err, fmt.Errorf("the plan at %s has %s, and the log reaches %s", judges.Clock(script.askedAt), human.Bytes(planned), human.Bytes(reached)))
		}
		return judgement{"patterns", script.text(), err}
	})
}

// TestPlansOfWeeklyTraffic requires that a quiet weekend takes no plan below the one for the mean rate.
func TestPlansOfWeeklyTraffic(t *testing.T) {
	judgeSeeds(t, quarterOf(200, 2), func(seed uint64) judgement {
		script, s := newPlanScript(seed, float64(seed%4)/10), player.New()
		script.end = script.askedAt
		_, err := s.Play(script.text())
		planned := script.plan(s, 0)
		if byMean := script.plan(s, planned.Partitions[0].MeanRate); planned.OnDisk < byMean.OnDisk*999/1000 { // The answer rounds the rate.
			err = errors.Join(err, fmt.Errorf("the plan has %s, and the mean rate needs %s", human.Bytes(planned.OnDisk), human.Bytes(byMean.OnDisk)))
		}
		return judgement{"patterns", script.text(), err}
	})
}
