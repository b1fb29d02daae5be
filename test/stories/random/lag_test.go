package random

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
)

// latestLagWarning is by how much a wait may exceed the limit without a warning.
const latestLagWarning = 10 * sim.Minute

// The manual says that up to 16 offsets count as transaction markers if they are there within a minute of a commit. A poll
// may see either event late.
const (
	possibleMarkers = 16
	markersWithin   = sim.Minute + 30*sim.Second
)

func TestMaxLag(t *testing.T) {
	var total lagTally
	judgeSeeds(t, quarterOf(300, 2), func(seed uint64) judgement { return judgeLag(seed, &total) })
	t.Logf("%d warnings; %d waits of %s past the limit had none as possible markers, and %d after a start without state",
		total.warnings.Load(), total.asMarkers.Load(), judges.Clock(latestLagWarning), total.afterStart.Load())
}

// lagTally counts the warnings, and the long waits that had none for each permitted reason.
type lagTally struct{ warnings, asMarkers, afterStart atomic.Int64 }

// judgeLag requires the right warnings. It plays every third story without the limit too, which must change no other alert.
func judgeLag(seed uint64, tally *lagTally) judgement {
	script, limited := newLagScript(seed), player.New()
	judge := &lagJudge{Story: limited, limit: script.limit, tally: tally, groups: map[*sim.Consumer]*lagFacts{}}
	limited.Exporter.Polled = append(limited.Exporter.Polled, judge.notePoll)
	otherAlerts := followOtherAlerts(limited)

	text, err := limited.Play(script.withLimit())
	err = cmp.Or(err, judge.err)
	if err == nil && seed%3 == 0 {
		err = checkSameAlerts(script.text(), *otherAlerts)
	}
	promise := "busy"
	if script.rate == 0 {
		promise = "quiet"
	}
	return judgement{promise, cmp.Or(text, script.withLimit()), err}
}

func checkSameAlerts(text string, want []firingAlert) error {
	s := player.New()
	got := followOtherAlerts(s)
	if _, err := s.Play(text); err != nil {
		return err
	}
	if !slices.Equal(*got, want) {
		return errors.New("max_lag has changed another alert")
	}
	return nil
}

// firingAlert is an alert in one poll.
type firingAlert struct {
	at       model.Instant
	group    string
	name     verdict.AlertName
	severity verdict.Severity
}

// followOtherAlerts returns the alerts other than MaxLagExceeded, which fill in as the story is played. It turns off the check of
// figures, whose tolerances assume steady traffic.
func followOtherAlerts(s *player.Story) *[]firingAlert {
	var alerts []firingAlert
	s.Exporter.FiguresUnchecked = true
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		for _, v := range r.Verdicts {
			for _, a := range v.Alerts {
				if a.Name != verdict.MaxLagExceeded {
					alerts = append(alerts, firingAlert{s.Now, v.Group, a.Name, a.Severity})
				}
			}
		}
	})
	return &alerts
}

// lagJudge compares the warnings of each poll with how long records have truly waited.
type lagJudge struct {
	*player.Story
	limit  model.Millis
	tally  *lagTally
	groups map[*sim.Consumer]*lagFacts
	// newAt is when an exporter last started without state.
	newAt model.Instant
	err   error
}

// lagFacts is what the judge remembers about a consumer.
type lagFacts struct {
	partitions []markerFacts
	warns      bool
	isExcused  bool // isExcused is set while a long wait has no warning, for a permitted reason.
}

// markerFacts says below which offset the exporter may take unread offsets for markers.
type markerFacts struct {
	committed, end model.Offset
	committedAt    model.Instant
}

func (j *lagJudge) notePoll(r *engine.Result) {
	if j.Exporter.IsNew(r) {
		j.newAt = j.Now
	}
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		c := j.Consumer(v.Group, v.Topic)
		if j.groups[c] == nil {
			j.groups[c] = &lagFacts{partitions: make([]markerFacts, len(c.Topic.Partitions))}
		}
		if err := j.check(c, v, j.waitBeyondMarkers(c)); err != nil && j.err == nil {
			j.err = fmt.Errorf("at %s, %s %w", judges.Clock(j.Elapsed()), c.Group, err)
		}
	}
}

// check judges one verdict. certainWait leaves out the records that may be taken for markers.
func (j *lagJudge) check(c *sim.Consumer, v *verdict.Verdict, certainWait model.Millis) error {
	facts, waited := j.groups[c], judges.LongestWait(j.Cluster, c)
	warned, wasExcused := facts.warns, facts.isExcused
	i := slices.IndexFunc(v.Alerts, func(a verdict.Alert) bool { return a.Name == verdict.MaxLagExceeded })
	facts.warns, facts.isExcused = i >= 0, false
	switch {
	case facts.warns && !warned && waited <= j.limit, facts.warns && waited <= j.limit/2:
		return fmt.Errorf("warns after a wait of only %s", judges.Clock(waited))
	case facts.warns && v.Alerts[i].Decision.Threat.WaitedOver > waited:
		return fmt.Errorf("overstates its wait of %s", judges.Clock(waited))
	case facts.warns && !warned:
		j.tally.warnings.Add(1)
		return nil
	case facts.warns || waited < j.limit+latestLagWarning:
		return nil
	}
	excuse := &j.tally.asMarkers
	if isNew := j.Now.Sub(j.newAt) <= j.limit+j.Poll; isNew {
		excuse = &j.tally.afterStart
	} else if certainWait >= j.limit+latestLagWarning {
		return fmt.Errorf("has no warning after a wait of %s", judges.Clock(certainWait))
	}
	facts.isExcused = true
	if !wasExcused {
		excuse.Add(1)
	}
	return nil
}

// waitBeyondMarkers returns the longest wait of a record that the exporter may not take for a marker.
func (j *lagJudge) waitBeyondMarkers(c *sim.Consumer) (longest model.Millis) {
	for i, p := range c.Topic.Partitions {
		if !c.HasOffset(i) {
			continue
		}
		facts, committed := &j.groups[c].partitions[i], c.CommittedOffset(i)
		if committed != facts.committed || j.Now == j.newAt {
			*facts = markerFacts{committed: committed, end: committed, committedAt: j.Now}
		}
		if j.Now.Sub(facts.committedAt) <= markersWithin {
			facts.end = max(facts.end, min(committed+possibleMarkers, p.Log.End()))
		}
		longest = max(longest, j.Waited(p, facts.end))
	}
	return longest
}
