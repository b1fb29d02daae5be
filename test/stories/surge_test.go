package stories

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/predictor/backtest/sim"
	"kafka-retention-exporter/test/internal/sim"
	"kafka-retention-exporter/test/tier"
)

// The number of random stories in test/run and in test/full.
const quickSurges, fullSurges = 80, 600

// tracesFolder has recorded traffic, if it lies beside the repository.
const tracesFolder = "../../../shared/traces"

// TestRandomSurges holds random stories to two promises:
//
//   - If the rates stay the same until a loss, the verdict is critical without a break for the last third of that time,
//     or for three quarters of the page threshold if that is less. While it is critical, the time left is at most twice
//     the truth plus 10 minutes, and it stays critical unless the group gains.
//   - A burst that takes under 30 % of the room that a group had left does not page, unless the usual rates would.
func TestRandomSurges(t *testing.T) {
	var traces []backtest.Trace
	if tier.IsFull() {
		var err error
		if traces, err = backtest.Traces(tracesFolder); err != nil {
			t.Fatal(err)
		}
	}
	judgeSeeds(t, quickSurges, fullSurges, func(seed uint64) judgement {
		run := &surgeRun{surgeScript: newSurgeScript(seed, traces)}
		story, err := run.play()
		switch {
		case err != nil:
			return judgement{story: story, err: err}
		case run.lasting && run.overtakenBySurge() && !run.surgeLooksUsual():
			return judgement{"losses to a lasting surge", story, run.checkPageInTime()}
		case !run.lasting && run.burstIsShort():
			return judgement{"short bursts", story, run.checkNoPage()}
		}
		return judgement{}
	})
}

// surgeRun is what happened in a random story. Its polls are those from the beginning of the surge until the loss.
type surgeRun struct {
	*surgeScript
	*history
	// unreadBefore is the group's backlog when the surge began, and mostUnread the largest during the surge.
	unreadBefore, mostUnread float64
}

// play runs the story, and returns its text with what the exporter said.
func (r *surgeRun) play() (string, error) {
	s := newStory()
	r.history = s.follow("billing", r.surge.from)
	s.everyTick(func() { r.measureBacklog(s) })
	return s.play(r.text())
}

func (r *surgeRun) measureBacklog(s *story) {
	unread, _ := s.Consumers[0].Unread()
	switch {
	case s.Elapsed() <= r.surge.from:
		r.unreadBefore = float64(unread)
	case s.Elapsed() <= r.surge.to+s.Tick:
		r.mostUnread = max(r.mostUnread, float64(unread))
	}
}

// overtakenBySurge reports whether the group first lost records after five minutes or more of the surge.
func (r *surgeRun) overtakenBySurge() bool { return r.lostAt >= r.surge.from+5*sim.Minute }

// burstIsShort reports whether the burst took under 30 % of the room that the group had left.
func (r *surgeRun) burstIsShort() bool {
	lostBefore := r.lostAt != 0 && r.lostAt <= r.surge.to
	return !lostBefore && r.mostUnread-r.unreadBefore < 0.3*(r.limit-r.unreadBefore)
}

// surgeLooksUsual reports whether an exporter without a state file starts after the surge has replaced the whole log.
// It then finds no trace of any other traffic, so the story has no surge for it.
func (r *surgeRun) surgeLooksUsual() bool {
	return r.coldStart != 0 && r.coldStart-r.timeToWriteLimit(r.coldStart) >= r.surge.from
}

// knownRetention returns the topic's usual retention. An exporter without a state file has only the log to go by, which
// earlier bursts may have shortened.
func (r *surgeRun) knownRetention() model.Millis {
	if r.coldStart == 0 {
		return r.lifetime
	}
	return min(r.lifetime, r.timeToWriteLimit(min(r.coldStart, r.surge.from)))
}

// measuringTime is how long the exporter needs to measure a new rate: three whole poll intervals.
var measuringTime = 4 * defaults.Poll

// isMeasuring reports whether the surge has just begun, or an exporter without a state file has just started.
func (r *surgeRun) isMeasuring(at model.Millis) bool {
	return slices.ContainsFunc([]model.Millis{r.coldStart, r.surge.from}, func(start model.Millis) bool { return start <= at && at < start+measuringTime })
}

func (r *surgeRun) checkPageInTime() error {
	lead := min((r.lostAt-r.surge.from)/3, pageThreshold(r.knownRetention())*3/4)
	paged := false
	for i, p := range r.polls {
		truth := r.lostAt - p.at
		// A verdict stands until the next poll.
		due := truth-defaults.Poll < lead || i == len(r.polls)-1
		gained := i > 0 && p.unread < r.polls[i-1].unread
		switch {
		case r.isMeasuring(p.at):
			paged = false
		case !p.critical && due:
			return fmt.Errorf("at %s the verdict is not critical, %s before the loss; it must be for the last %s", clock(p.at), clock(truth), clock(lead))
		case !p.critical && paged && !gained:
			return fmt.Errorf("at %s the page ends, %s before the loss", clock(p.at), clock(truth))
		case p.critical && p.timeLeft.Or(model.UnlimitedAge) > 2*truth+10*sim.Minute:
			return fmt.Errorf("at %s the page gives %s, but %s are left", clock(p.at), clock(p.timeLeft.Or(model.UnlimitedAge)), clock(truth))
		default:
			paged = p.critical
		}
	}
	return nil
}

func (r *surgeRun) checkNoPage() error {
	if len(r.polls) == 0 {
		return errors.New("the exporter has not polled")
	}
	for _, p := range r.polls {
		if r.usualRatesPage(p) {
			return nil
		}
		if p.critical {
			return fmt.Errorf("at %s a short burst pages, with %.0f %% of the limit unread", clock(p.at), 100*p.unread/r.limit)
		}
	}
	return nil
}

// usualRatesPage reports whether the usual traffic would fill the group's room within the page threshold.
func (r *surgeRun) usualRatesPage(p polledVerdict) bool {
	return p.unread+(r.peakRate()-r.readRate)*seconds(pageThreshold(r.lifetime)) >= r.limit
}
