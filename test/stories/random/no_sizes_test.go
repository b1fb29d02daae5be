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
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// TestPagesWithoutSizes plays each story with and without the sizes of the logs. Once the exporter has seen two deletions,
// 95 % of the losses that page in time with sizes do so without.
func TestPagesWithoutSizes(t *testing.T) {
	traces := recordedTraffic(t)
	var inTime, late atomic.Int64
	judgeSeeds(t, quarterOf(300, 2), func(seed uint64) judgement {
		script := newOvertakenScript(seed, traces)
		with, story, err := playUntilLoss(script.text())
		if err != nil || with.lostAt <= script.failsAt {
			return judgement{story: story, err: err}
		}
		// The page must be open for the last third of the time between the failure and the loss, or for most of its threshold.
		due := with.lostAt - min((with.lostAt-script.failsAt)/3, judges.PageThreshold(script.lifetime)*3/4)
		if !with.pagesFrom(due) || len(with.deletions) < 2 || with.deletions[1] > due {
			return judgement{}
		}
		without, story, err := playUntilLoss("unreadable sizes\n" + script.text())
		if without.pagesFrom(due) {
			inTime.Add(1)
		} else {
			late.Add(1)
			t.Logf("seed %d does not page from %s until its loss at %s", seed, judges.Clock(due), judges.Clock(with.lostAt))
		}
		return judgement{"losses that page in time with sizes", story, err}
	})
	all := inTime.Load() + late.Load()
	t.Logf("%d of %d losses page in time without sizes too", inTime.Load(), all)
	allowed := max(1, all/20) // The few stories of test/run cannot show a share of 5 %.
	if late.Load() > allowed {
		t.Errorf("%d of %d losses page late without sizes, which is more than 5 %%", late.Load(), all)
	}
}

// overtakenRun is the history of billing, with the times of the polls that have seen a deletion on its busiest partition.
type overtakenRun struct {
	*history
	deletions []model.Millis
}

func playUntilLoss(text string) (run *overtakenRun, story string, err error) {
	s := player.New()
	run = &overtakenRun{history: follow(s, "billing", 0)}
	s.IsOver = func() bool { return run.lostAt != 0 }
	var lastStart model.Maybe[model.Offset]
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		start, _ := r.Snapshot.Partitions.Get(model.PartitionKey{Topic: "orders"}).LogStart.Get()
		if start > lastStart.Or(start) {
			run.deletions = append(run.deletions, s.Elapsed())
		}
		lastStart = model.Known(start)
	})
	story, err = s.Play(text)
	return run, story, err
}

// pagesFrom reports whether the verdict is critical from a time until the loss. A verdict stands until the next poll.
func (h *history) pagesFrom(at model.Millis) bool {
	isMissing := func(p polledVerdict) bool { return p.at+h.pollInterval > at && !p.critical }
	return len(h.polls) > 0 && !slices.ContainsFunc(h.polls, isMissing)
}

// TestNoPageWithoutSizes follows groups that lose nothing for a week, without the sizes of the logs. None may page.
func TestNoPageWithoutSizes(t *testing.T) {
	traces := recordedTraffic(t)
	judgeSeeds(t, quarterOf(300, 2), func(seed uint64) judgement {
		script, kind := newSafeScript(seed, traces)
		s := player.New()
		billing := follow(s, "billing", 0)
		story, err := s.Play(script.text())
		if billing.lostAt != 0 {
			err = cmp.Or(err, errors.New("the group is not healthy, because it loses records"))
		}
		if i := slices.IndexFunc(billing.polls, func(p polledVerdict) bool { return p.critical }); i >= 0 {
			page := billing.polls[i]
			needless := fmt.Errorf("at %s it pages, with %.0f %% of the limit unread", judges.Clock(page.at), 100*page.unread/script.limit)
			if kind == purgedLikeRetention {
				t.Logf("seed %d is a known limit: %v", seed, needless)
				return judgement{story: story, err: err}
			}
			err = cmp.Or(err, needless)
		}
		return judgement{kind, story, err}
	})
}
