package random

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// recordedTraffic returns the traces in the folder $TRACES, which test/full mixes into the random stories. test/run uses none.
func recordedTraffic(t *testing.T) []backtest.Trace {
	folder := os.Getenv("TRACES")
	if !tier.IsFull() || folder == "" {
		return nil
	}
	traces, err := backtest.Traces(folder)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d recorded traces were found", len(traces))
	return traces
}

// TestRandomSurges holds random stories to two promises:
//
//   - If the traffic keeps its mean until a loss, the verdict is critical without a break for the last third of that time,
//     or for three quarters of the page threshold if that is less. A sixth is enough for a group that is used to a large
//     backlog. While it is critical, the time left is at most twice the truth plus 10 minutes. For a group that
//     was near a loss before the surge, that holds only in the last third. Under a steady surge, the verdict stays
//     critical unless the group gains.
//   - A burst that takes under 30 % of the room that a group had left does not page, unless the usual rates would.
func TestRandomSurges(t *testing.T) {
	traces := recordedTraffic(t)
	judgeSeeds(t, quarterOf(900, 16, 5010), func(seed uint64) judgement {
		run := &surgeRun{surgeScript: newSurgeScript(seed, traces)}
		story, err := run.play()
		logFirstPage(t, seed, "billing", run.history)
		switch {
		case err != nil:
			return judgement{story: story, err: err}
		case run.lasting && run.overtakenBySurge() && !run.surgeLooksUsual() && !run.scheduleIsGuessed():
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
	s := player.New()
	r.history = follow(s, "billing", r.surge.from)
	everyTick(s, func() { r.measureBacklog(s) })
	return s.Play(r.text())
}

func (r *surgeRun) measureBacklog(s *player.Story) {
	unread := unreadOfBusiest(s.Consumers[0])
	switch {
	case s.Elapsed() <= r.surge.from:
		r.unreadBefore = unread
	case s.Elapsed() <= r.surge.to+s.Tick:
		r.mostUnread = max(r.mostUnread, unread)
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
	return r.coldStart != 0 && r.coldStart-r.timeToWrite(r.limit, r.coldStart) >= r.surge.from
}

// scheduleIsGuessed reports whether an exporter without a state file has seen only one run of a scheduled group, on a
// topic whose producer pauses. It dates the run before by the next record, and so may expect the next run too early.
func (r *surgeRun) scheduleIsGuessed() bool {
	if r.period == 0 || r.coldStart == 0 {
		return false
	}
	runsSeen, runBefore := r.lostAt/r.period-r.coldStart/r.period, r.coldStart/r.period*r.period
	return runsSeen == 1 && r.rateAt(runBefore) == 0
}

// knownRetention returns the topic's usual retention. An exporter without a state file has only the log to go by, which
// earlier bursts may have shortened.
func (r *surgeRun) knownRetention() model.Millis {
	if r.coldStart == 0 {
		return r.lifetime
	}
	return min(r.lifetime, r.timeToWrite(r.limit, min(r.coldStart, r.surge.from)))
}

// measuringTime is how long the exporter needs to measure a new rate: three whole poll intervals.
var measuringTime = 4 * judges.Defaults.Poll

// isMeasuring reports whether the surge has just begun, or an exporter without a state file has just started.
func (r *surgeRun) isMeasuring(at model.Millis) bool {
	return slices.ContainsFunc([]model.Millis{r.coldStart, r.surge.from}, func(start model.Millis) bool { return start <= at && at < start+measuringTime })
}

// awaitsFirstCommit reports whether an exporter without a state file may still wait for a commit of a group that reads
// nothing. It waits for FirstCommitWait, but at most for half of the time left or a 32nd of the retention.
func (r *surgeRun) awaitsFirstCommit(at model.Millis) bool {
	wait := min(model.MillisOf(threshold.FirstCommitWait), (r.lostAt-r.coldStart)/2, r.lifetime/32)
	return r.readRate == 0 && r.coldStart != 0 && r.coldStart <= at && at < r.coldStart+wait
}

// lastCaughtUp returns when the surge began, or when a scheduled group last ran in it.
func (r *surgeRun) lastCaughtUp() model.Millis {
	if r.period == 0 {
		return r.surge.from
	}
	return max(r.surge.from, (r.lostAt-judges.Defaults.Tick)/r.period*r.period)
}

func (r *surgeRun) checkPageInTime() error {
	lead := (r.lostAt - r.lastCaughtUp()) / 3
	if r.usedToBacklog {
		lead /= 2
	}
	lead = min(lead, judges.PageThreshold(r.knownRetention())*3/4)
	paged := false
	for i, p := range r.polls {
		truth := r.lostAt - p.at
		// A verdict stands until the next poll.
		due := truth-judges.Defaults.Poll < lead || i == len(r.polls)-1
		gained := i > 0 && p.unread < r.polls[i-1].unread
		switch {
		case r.isMeasuring(p.at):
			paged = false
		case !p.critical && due && !r.awaitsFirstCommit(p.at):
			return fmt.Errorf("at %s the verdict is not critical, %s before the loss; it must be for the last %s", judges.Clock(p.at), judges.Clock(truth), judges.Clock(lead))
		case !p.critical && paged && !gained && r.steady:
			return fmt.Errorf("at %s the page ends, %s before the loss", judges.Clock(p.at), judges.Clock(truth))
		case p.critical && (due || !r.nearLoss) && p.timeLeft.Or(model.UnlimitedAge) > 2*truth+10*sim.Minute:
			return fmt.Errorf("at %s the page gives %s, but %s are left", judges.Clock(p.at), judges.Clock(p.timeLeft.Or(model.UnlimitedAge)), judges.Clock(truth))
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
			return fmt.Errorf("at %s a short burst pages, with %.0f %% of the limit unread", judges.Clock(p.at), 100*p.unread/r.limit)
		}
	}
	return nil
}

// usualRatesPage reports whether the usual traffic would fill the group's room within the page threshold.
func (r *surgeRun) usualRatesPage(p polledVerdict) bool {
	lead := judges.PageThreshold(r.lifetime)
	if r.readRate == 0 {
		lead = max(lead, min(30*sim.Minute, r.lifetime-10*sim.Minute))
	}
	return p.unread+(r.peakRate()-r.readRate)*judges.Seconds(lead) >= r.limit
}
