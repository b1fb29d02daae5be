package random

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/topicconfig"
)

// TestRandomRetentions follows the advice of whatif into ordinary weeks, and that of plan --outage=3d into outages:
//
//   - No change that whatif accepts loses a record of a reader whose longest pause the exporter has seen.
//   - After 15 days, a limit that plan names or calls enough survives the outage for each reader whose pause was seen twice.
//   - whatif accepts each limit that plan names, all outputs agree, and asking changes no later answer.
//   - After 35 days, two in three topics that keep over twice their need are offered a saving, if all their groups run.
//   - At most one named limit in ten is over twice the need.
func TestRandomRetentions(t *testing.T) {
	var mu sync.Mutex
	var count usefulness
	judgeSeeds(t, quarterOf(200, 2), func(seed uint64) judgement {
		run := &retentionRun{retentionScript: newRetentionScript(seed), seed: seed}
		err := run.ask()
		if err == nil {
			err = errors.Join(run.followWhatIf(), run.followPlan())
			mu.Lock()
			defer mu.Unlock()
			count.add(run)
		}
		story := fmt.Sprintf("%s\nasked at %s: %+v", strings.Join(run.cluster, "\n"), judges.Clock(run.askAt), run.fit)
		return judgement{"topics that are " + run.fit.Fit, story, err}
	})
	t.Logf("%+v", count)
	isTooCautious := 3*count.offeredSaving < 2*count.tooLong || 10*count.namedTooHigh > count.named
	if playsFixedSeeds() && isTooCautious {
		t.Error("the advice is too cautious to be useful")
	}
}

// retentionRun is the advice in one story, and what the topic truly needs.
type retentionRun struct {
	*retentionScript
	seed uint64

	fit      answers.TopicFit
	accepted []string           // These are the lowest values of the two limits that whatif accepts.
	need     topicconfig.Limits // This is the largest backlog that the outage gives a reader.
}

// watch plays the story until askAt. With earlier questions, whatif is also asked every two days.
func (r *retentionRun) watch(earlierQuestions ...string) (*player.Story, error) {
	script := newRetentionScript(r.seed)
	if script.oneIn(2) && r.askAt > sim.Day {
		at := script.moment(sim.Hour, r.askAt-4*sim.Hour)
		script.add(at, "exporter stop")
		script.add(at+script.duration(sim.Minute, 3*sim.Hour), "exporter start")
	}
	script.end = r.askAt
	s := player.New()
	s.Exporter.FiguresUnchecked = true
	s.Every(2*sim.Day, func() {
		for _, question := range earlierQuestions {
			if s.Exporter.Engine != nil {
				s.WhatIf("orders", question)
			}
		}
	})
	_, err := s.Play(script.text())
	return s, err
}

func (r *retentionRun) ask() error {
	s, err := r.watch("retention.ms=1h", "retention.ms=90d")
	unasked, unaskedErr := r.watch()
	if err := errors.Join(err, unaskedErr); err != nil {
		return err
	}
	r.fit = s.PlanOutage(judges.LongWeekend).Topics[0]
	if other := unasked.PlanOutage(judges.LongWeekend).Topics[0]; other.Fit != r.fit.Fit || !slices.Equal(other.Needs, r.fit.Needs) {
		return fmt.Errorf("without earlier questions, the plan is %+v", other)
	}
	for _, key := range topicconfig.Keys() {
		for value := 300_000.0; value < 1e10; value *= 1.05 {
			if setting := fmt.Sprintf("%s=%.0f", key, value); s.WhatIf("orders", setting).Exit == answers.ExitSafe {
				r.accepted = append(r.accepted, setting)
				break
			}
		}
	}
	if answer := s.WhatIf("orders", r.fit.Needs...); len(r.fit.Needs) > 0 && answer.Exit != answers.ExitSafe {
		return fmt.Errorf("whatif refuses the named limit: %v %+v", answer.Topics[0].Unsure, answer.Topics[0].Losing)
	}
	return cmp.Or(s.CheckAnswersAgree(), s.Out.Err)
}

// losses plays a story without an exporter, sets limits at askAt, and fails if one of some groups then misses a record.
// It also returns the largest backlog of each group.
func (s *retentionScript) losses(limits, groups []string) (backlogs map[string]model.Bytes, err error) {
	s.add(s.askAt, "topic orders %s", strings.Join(limits, " "))
	story, goneBefore := player.New(), map[string]model.Offset{}
	story.Exporter.StartsLater = true
	backlogs = map[string]model.Bytes{}
	story.Every(10*sim.Minute, func() {
		for _, c := range story.Consumers {
			backlogs[c.Group] = max(backlogs[c.Group], model.Bytes(unreadOfBusiest(c))*sim.RecordBytes)
		}
	})
	story.After(s.askAt-story.Elapsed(), func() {
		for _, group := range groups {
			goneBefore[group] = judges.RecordsGone(story.Consumer(group, "orders"))
		}
	})
	if _, err := story.Play(s.text()); err != nil {
		return nil, err
	}
	for _, group := range groups {
		if missed := judges.RecordsGone(story.Consumer(group, "orders")) - goneBefore[group]; missed > 0 {
			return backlogs, fmt.Errorf("with %v, %s misses %d records", limits, group, missed)
		}
	}
	return backlogs, nil
}

// replayWithoutExpiry returns the story again. Its readers keep their offsets, so that no record which they only read a second
// time counts as a backlog or as missed.
func (r *retentionRun) replayWithoutExpiry() *retentionScript {
	script := newRetentionScript(r.seed)
	script.describe("offsets.retention 100d")
	script.describe("poll 1h")
	return script
}

func (r *retentionRun) followWhatIf() error {
	var promised []string
	for _, reader := range r.readers {
		if reader.wasSeen(1, r.askAt) {
			promised = append(promised, reader.name)
		}
	}
	_, err := r.replayWithoutExpiry().losses(r.accepted, promised)
	return err
}

func (r *retentionRun) followPlan() error {
	script := r.replayWithoutExpiry()
	makesPromise := r.askAt >= 15*sim.Day && r.fit.Fit != capacity.FitUnknown.String()
	var all, promised []string
	for _, reader := range r.readers {
		copies := script.addOutages(reader)
		all = append(all, copies...)
		if makesPromise && reader.wasSeen(2, r.askAt) {
			promised = append(promised, copies...)
		}
	}
	backlogs, err := script.losses(r.fit.Needs, promised)
	r.need.Age = r.longestPause() + judges.LongWeekend
	for _, group := range all {
		r.need.Size = max(r.need.Size, backlogs[group])
	}
	return err
}

// usefulness counts the topics that keep over twice their need, and the limits that plan names.
type usefulness struct{ tooLong, offeredSaving, named, namedTooHigh int }

func (u *usefulness) add(r *retentionRun) {
	keepsTwice := true
	for _, k := range topicconfig.Keys() {
		keepsTwice = keepsTwice && k.KeepsLess(2*r.need.Get(k), r.limits.Get(k))
		if limit, isNamed := r.fit.Limits[string(k)]; isNamed {
			u.named++
			if limit > 2*r.need.Get(k) {
				u.namedTooHigh++
			}
		}
	}
	allRun := !r.hasRetired && r.longestPause() < week // The offsets of a rarer job expire.
	if keepsTwice && allRun && r.askAt == longestWatch {
		u.tooLong++
		if r.fit.Fit == capacity.CanShorten.String() {
			u.offeredSaving++
		}
	}
}

// In this story, the search for segments comes back to the same lookups.
func TestWhatIfEndsASearchThatRepeatsItself(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	run := &retentionRun{retentionScript: newRetentionScript(93), seed: 93}
	if _, err := run.watch("retention.ms=1h", "retention.ms=90d"); err != nil {
		t.Error(err)
	}
}
