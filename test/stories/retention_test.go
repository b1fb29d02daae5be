package stories

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/internal/query"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/internal/sim"
)

// whatIf does what whatif --from does.
func (s *story) whatIf(topic string, settings ...string) answers.WhatIf {
	changes, err := query.ParseChanges(settings)
	s.out.fail(err)
	e := s.exporter
	logs := &query.LogReader{Engine: e.engine, Lookup: e.collector.LookUp, Timeout: time.Hour, SegmentsTimeout: time.Hour}
	outcome := query.WhatIf(context.Background(), e.engine.Last(), s.Now, logs, topic, changes, query.DefaultFactor)
	return answers.NewWhatIf([]advice.Outcome{outcome}, query.DefaultFactor)
}

// printWhatIf also requires that whatif accepts the smallest limits that it names.
func (s *story) printWhatIf(args []string) error {
	answer := s.whatIf(args[0], args[1])
	outcome := answer.Topics[0]
	s.out.addf("whatif exits with %d", answer.Exit)
	for _, loss := range outcome.Losing {
		s.out.addf("whatif: %s loses by %s", loss.Group, loss.Cause)
	}
	for _, note := range append(outcome.Unsure, outcome.Notes...) {
		s.out.addf("whatif: %s", note)
	}
	named := fmt.Sprintf("retention.ms=%d,retention.bytes=%d", outcome.Smallest.RetentionMs.Or(-1), outcome.Smallest.RetentionBytes.Or(-1))
	if s.whatIf(args[0], named).Exit != answers.ExitSafe {
		return fmt.Errorf("whatif names %s, and does not accept it", named)
	}
	return nil
}

func (s *story) planOutage(outage model.Millis) answers.OutagePlan {
	return query.PlanOutage(s.exporter.engine.Last(), s.Now, "", outage.Duration(), advice.PlanHorizon.Duration())
}

func (s *story) printOutage(args []string) error {
	outage, err := duration(args[0])
	if err != nil {
		return err
	}
	var text strings.Builder
	plan := s.planOutage(outage)
	err = plan.Summary(&text, s.Now)
	s.out.addf("plan exits with %d", plan.Exit)
	for _, line := range strings.FieldsFunc(text.String(), func(r rune) bool { return r == '\n' }) {
		s.out.addf("%s", line)
	}
	return err
}

const longWeekend = 3 * sim.Day

// retentionScript is a topic with daily traffic whose readers keep their habits. The operator asks for advice at askAt.
type retentionScript struct {
	script
	readers []habitualReader
	askAt   model.Millis
}

// habitualReader runs at first and then once in each period. With a period of 0, it always runs.
type habitualReader struct {
	name          string
	first, period model.Millis
}

func newRetentionScript(seed uint64) *retentionScript {
	s := &retentionScript{script: newScript(seed)}
	s.askAt = s.moment(15*sim.Day, 16*sim.Day)
	s.end = s.askAt + 19*sim.Day
	periods := [][]model.Millis{{0}, {sim.Day}, {7 * sim.Day}, {0, sim.Day}, {0, sim.Day, 7 * sim.Day}}[seed%5]
	keeps := s.duration(max(2*sim.Hour, periods[len(periods)-1]*3/2), 40*sim.Day)
	limit := fmt.Sprintf("retention.ms=%d", keeps)
	if s.oneIn(2) {
		limit = fmt.Sprintf("retention.ms=%s retention.bytes=%.0f", s.oneOf("-1", "20d"), 1.5*seconds(keeps)*sim.RecordBytes)
	}
	s.describe("offsets.retention 30d")
	s.describe("topic orders partitions=%s segment.ms=%dms %s", s.oneOf("1", "1", "2"), s.duration(sim.Hour, 12*sim.Hour), limit)
	s.describe("hot orders 0 %.2f", s.between(0, 0.5))
	for i, period := range periods {
		r := habitualReader{fmt.Sprint("reader-", i), s.moment(0, period), period}
		s.readers = append(s.readers, r)
		s.describe("group %s orders", r.name)
		if period > 0 {
			s.add(0, "stop %s", r.name)
			s.add(r.first, "batch %s %v", r.name, period.Duration())
		}
	}
	swing, phase, weekend := s.between(0.2, 0.8), s.between(0, 24), s.between(0.3, 1)
	for hour := range s.end / sim.Hour {
		rate := s.between(0.9, 1.1) * (1 + swing*math.Sin((float64(hour)+phase)*math.Pi/12))
		if hour/24%7 >= 5 {
			rate *= weekend
		}
		s.add(hour*sim.Hour, "topic orders rate=%.2f", rate)
	}
	return s
}

// advise watches until askAt. It returns the topic's row of the plan, and the lowest value of each limit that whatif accepts.
func (s *retentionScript) advise() (fit answers.TopicFit, accepted []string, err error) {
	if s.oneIn(2) {
		for _, day := range []model.Millis{s.moment(sim.Day, 7*sim.Day), s.moment(13*sim.Day, 14*sim.Day)} {
			s.add(day, "exporter stop")
			s.add(day+s.duration(sim.Minute, 3*sim.Hour), "exporter start")
		}
	}
	s.add(s.askAt, "outage 3d")
	st := newStory()
	st.exporter.figuresUnchecked = true
	st.isOver = func() bool { return st.Elapsed() >= s.askAt }
	if _, err := st.play(s.text()); err != nil {
		return fit, nil, err
	}
	fit = st.planOutage(longWeekend).Topics[0]
	if answer := st.whatIf("orders", fit.Needs...); answer.Exit != answers.ExitSafe || fit.Fit == "unknown" {
		return fit, nil, fmt.Errorf("whatif exits with %d: %v %+v", answer.Exit, answer.Topics[0].Unsure, answer.Topics[0].Losing)
	}
	for _, key := range []string{"retention.ms", "retention.bytes"} {
		for value := 300_000.0; value < 1e10; value *= 1.05 {
			if setting := fmt.Sprintf("%s=%.0f", key, value); st.whatIf("orders", setting).Exit == answers.ExitSafe {
				accepted = append(accepted, setting)
				break
			}
		}
	}
	if len(accepted) < 2 {
		return fit, nil, fmt.Errorf("whatif accepts only %v", accepted)
	}
	return fit, accepted, st.out.err
}

// addOutage stops all readers for just under three days. A job leaves out its runs in that time.
func (s *retentionScript) addOutage() {
	from := s.moment(s.askAt, s.askAt+7*sim.Day)
	to := from + longWeekend - sim.Minute
	for _, r := range s.readers {
		s.add(from, "stop %s", r.name)
		if r.period == 0 {
			s.add(to, "read %s 10", r.name)
		} else {
			s.add(r.first+((to-r.first)/r.period+1)*r.period, "batch %s %v", r.name, r.period.Duration())
		}
	}
}

// apply plays the whole story without an exporter, sets the limits at askAt, and fails if a reader misses a record.
func (s *retentionScript) apply(limits ...string) error {
	s.add(sim.Minute, "exporter stop")
	s.add(s.askAt, "topic orders %s", strings.Join(limits, " "))
	st := newStory()
	if _, err := st.play(s.text()); err != nil {
		return err
	}
	for _, c := range st.Consumers {
		if _, deleted := c.Unread(); c.Missed+deleted > 0 {
			return fmt.Errorf("with %v, %s has missed %d records", limits, c.Group, c.Missed+deleted)
		}
	}
	return nil
}

// TestRandomRetentions follows the advice of plan --outage=3d into an outage, and that of whatif into ordinary weeks.
func TestRandomRetentions(t *testing.T) {
	judgeSeeds(t, 5, 100, func(seed uint64) judgement {
		s := newRetentionScript(seed)
		fit, accepted, err := s.advise()
		story := fmt.Sprintf("%s\n%+v\n%+v", strings.Join(s.cluster, "\n"), s.readers, fit)
		if err != nil {
			return judgement{story: story, err: err}
		}
		for _, limit := range fit.Needs {
			var ms model.Millis
			if _, notATime := fmt.Sscanf(limit, "retention.ms=%d", &ms); notATime == nil && s.readers[len(s.readers)-1].period == 0 && ms > longWeekend*3/2 {
				err = fmt.Errorf("a steady reader is said to need %s", limit)
			}
		}
		outage := newRetentionScript(seed)
		outage.addOutage()
		err = errors.Join(err, outage.apply(fit.Needs...), newRetentionScript(seed).apply(accepted...))
		return judgement{"topics that are " + fit.Fit, story, err}
	})
}
