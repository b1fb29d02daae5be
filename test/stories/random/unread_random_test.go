package random

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

// TestRandomUnreadRecords gives a needed group one of the pasts of TestRandomAllClears under a short retention. Its operator then
// trusts check, recover or the group's last message.
//
//   - No start that was called safe skips a record that is in Kafka.
//   - No check that exits with 0 is followed by the group's first loss within its horizon, unless that may be of markers.
//   - Every missed record is listed, as in all stories.
func TestRandomUnreadRecords(t *testing.T) {
	judgeSeeds(t, quarterOf(500, 2), func(seed uint64) judgement {
		r := newLoweringRun(seed, beforeStart)
		r.story.Exporter.FiguresUnchecked = true // The other tests check them.
		promise, err := "", r.playPast()
		if err == nil {
			promise, err = []func(*loweringRun) (string, error){trustCheck, trustRecover, trustMessage}[seed%3](r)
		}
		r.run("end")
		return judgement{promise, strings.Join(r.story.Out.Lines, "\n"), errors.Join(err, r.story.Out.Err)}
	})
}

// trustCheck waits for as long as check has looked ahead.
func trustCheck(r *loweringRun) (promise string, _ error) {
	horizon := r.moment(5*sim.Minute, r.kept/2)
	check := query.Check(r.story.Exporter.Engine.Last(), r.story.Now, horizon.Duration(), query.Filter{}, true).Collect()
	r.run("check " + judges.Clock(horizon))
	c := r.story.Consumer(r.suspect, "orders")
	switch {
	case check.Exit != answers.ExitSafe:
		return "check fails", nil
	case judges.RecordsGone(c) > 0:
		return "check passes after a loss", nil
	}
	r.wait(horizon)
	for i := range c.Offsets {
		if r.story.Out.Judge.HasOnlyLostOlderRecords(c, i) {
			return "check passes before a loss of records from before the group was seen", nil
		}
	}
	if gone := judges.RecordsGone(c); gone > judges.FewOffsets && c.Committed() {
		return "check passes", fmt.Errorf("check has exited with 0, and %s has then lost %d records", r.suspect, gone)
	}
	return "check passes", nil
}

// trustRecover runs recover with the flags that it asks for, and starts the group if it says so.
func trustRecover(r *loweringRun) (promise string, _ error) {
	options := []string{r.suspect}
	for range maxRecoverRuns {
		parsed, err := player.RecoverOptions(options)
		if err != nil {
			return "", err
		}
		var result recovery.Result
		r.story.Out.Lines = append(r.story.Out.Lines, judges.Clock(r.story.Elapsed())+" recover "+strings.Join(options, " "))
		r.story.Begin(func(wait func(model.Millis)) { result = r.story.Recover(parsed, wait) })
		r.story.FinishTasks()
		flags := flagsAskedFor(result, false)
		if result.Start.Answer == plan.StartSafe && len(flags) == 0 {
			return "recover says to start", r.startAndCountSkips("recover")
		}
		options = append(options, flags...)
		r.run("stop " + r.suspect)
		r.wait(sim.Minute)
	}
	return "recover does not say to start", nil
}

// saysToStart matches the step of a message that starts the consumers without waiting for anything.
var saysToStart = regexp.MustCompile(`\. Start (its )?consumer`)

// trustMessage starts the group once its most urgent message says so, and has a deadline that has not passed.
func trustMessage(r *loweringRun) (promise string, _ error) {
	for until := r.story.Elapsed() + r.kept; r.story.Elapsed() < until; r.wait(r.moment(sim.Minute, 20*sim.Minute)) {
		var urgent *verdict.Alert
		for _, v := range r.story.Exporter.Engine.Last().Verdicts {
			if v.Group == r.suspect && len(v.Alerts) > 0 && (urgent == nil || verdict.CompareUrgency(&v.Alerts[0], urgent) < 0) {
				urgent = &v.Alerts[0]
			}
		}
		if urgent == nil || urgent.Deadline.Or(model.Forever) <= r.story.Now.Add(sim.Minute) {
			continue
		}
		if message := wording.Message(urgent.Decision, shell.NoLogin); saysToStart.MatchString(message) {
			return "a message says to start", r.startAndCountSkips(message)
		}
	}
	return "no message says to start", nil
}

// startAndCountSkips restarts all consumers of the suspect, and fails if one passes over a record that is still in the log.
func (r *loweringRun) startAndCountSkips(advisedBy string) error {
	c := r.story.Consumer(r.suspect, "orders")
	unread := make([]sim.Gap, len(c.Topic.Partitions))
	for i, p := range c.Topic.Partitions {
		unread[i] = sim.Gap{To: p.Log.End()}
		if i < len(c.Offsets) {
			unread[i].From = c.Offsets[i]
		}
	}
	r.run("stop " + r.suspect)
	r.run("read " + r.suspect + " 100")
	r.letCatchUp(r.suspect)
	r.wait(remedyWait)
	for i, p := range c.Topic.Partitions {
		if skipped := c.NeverRead(i, max(unread[i].From, p.Log.Start()), unread[i].To); skipped > 0 {
			return fmt.Errorf("%s skips %d records of %v after the advice of: %s", r.suspect, skipped, p.Key, advisedBy)
		}
	}
	return nil
}
