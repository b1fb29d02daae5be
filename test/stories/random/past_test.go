package random

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// TestUnseenPast holds random stories to these promises, whatever happened to the segments before the exporter started:
//
//   - A loss by retention.ms is paged at least half of the page threshold ahead.
//   - The page of a group that stands still does not end.
//   - A group that keeps up never pages.
//   - With a plain past and an exporter of ten days, the median page comes at most a tenth before the threshold.
//   - After the loss, the warning for the skip and whatif can be obeyed without a further loss.
func TestUnseenPast(t *testing.T) {
	var mu sync.Mutex
	leads := map[past][]float64{} // Each lead is a multiple of the page threshold.
	judgeSeeds(t, quarterOf(240, 2), func(seed uint64) judgement {
		script := newPastScript(seed)
		s := player.New()
		billing, steady := follow(s, "billing", 0), follow(s, "steady", 0)
		story, err := script.playUntilLoss(s)
		if billing.lostAt == 0 || billing.expired.IsKnown() {
			return judgement{story: story, err: err}
		}
		logFirstPage(t, seed, "billing", billing)
		if err == nil {
			err = errors.Join((&cure{pastScript: script, story: s, billing: s.Consumer("billing", "orders")}).play(), s.Out.Err)
			story = strings.Join(s.Out.Lines, "\n")
		}
		mu.Lock()
		defer mu.Unlock()
		leads[script.past] = append(leads[script.past], judges.Seconds(billing.lead())/judges.Seconds(judges.PageThreshold(script.retention)))
		return judgement{string(script.past), story, errors.Join(script.checkPage(billing), steady.checkHealthy("steady"), err)}
	})
	for _, kind := range slices.Sorted(maps.Keys(leads)) {
		sorted := slices.Sorted(slices.Values(leads[kind]))
		late, _ := slices.BinarySearch(sorted, 0.5)
		count, median := len(sorted), sorted[len(sorted)/2]
		t.Logf("%s: %d of %d in time; the lead is %.2f to %.2f thresholds, with the median %.2f", kind, count-late, count, sorted[0], sorted[count-1], median)
		if kind == plainPast && playsLongForm() && median > 1.1 {
			t.Errorf("with a plain past, the median page comes %.2f thresholds before the loss", median)
		}
	}
}

// playUntilLoss plays the story with its exporter, until just after the first loss of billing.
func (s *pastScript) playUntilLoss(story *player.Story) (string, error) {
	unwatched, err := untilFirstLoss(s.text())
	if err != nil {
		return s.text(), err
	}
	s.end = unwatched.lostAt + sim.Minute
	s.add(watchedFrom, "exporter start")
	story.Out.Judge.HasUnseenPast = s.past != plainPast
	return story.Play(s.text())
}

func (s *pastScript) checkPage(billing *history) error {
	if lead, least := billing.lead(), judges.PageThreshold(s.retention)/2; lead < least {
		return fmt.Errorf("%s: billing pages %s before its loss at %s, want %s", s.past, judges.Clock(lead), judges.Clock(billing.lostAt), judges.Clock(least))
	}
	if _, longestBreak := billing.pagesSince(0); longestBreak > 0 && s.failure != slowsDown {
		return fmt.Errorf("%s: the page of billing ends for %s while it stands still", s.past, judges.Clock(longestBreak))
	}
	return nil
}

// TestUnseenPastUnderProtect plays the same stories with a policy. The group must lose nothing within
// retention.ms and half of max_duration from its failure.
func TestUnseenPastUnderProtect(t *testing.T) {
	judgeSeeds(t, quarterOf(240, 2), func(seed uint64) judgement {
		script := newPastScript(seed)
		maxDuration := script.duration(script.retention/4, min(script.retention, 3*sim.Day))
		script.describe("policy [{topic: orders, group: billing, max_retention_ms: 21d, max_duration: %s}]", judges.Clock(maxDuration))
		script.add(watchedFrom, "exporter start")

		s := player.New()
		s.Out.Judge.HasUnseenPast = script.past != plainPast
		for _, b := range s.Brokers {
			b.Total = 1 << 40 // No raise is refused for lack of space.
		}
		billing := follow(s, "billing", 0)
		const floorMargin = 2 * sim.Minute // The extension counts from the floor, which allows for a poll and for clock skew.
		promisedUntil := script.failsAt + script.retention + maxDuration/2 - floorMargin
		s.IsOver = func() bool { return s.Elapsed() > promisedUntil }
		_, err := s.Play(script.text())
		if billing.lostAt != 0 && billing.lostAt < promisedUntil {
			err = fmt.Errorf("%s: billing loses records at %s, before %s", script.past, judges.Clock(billing.lostAt), judges.Clock(promisedUntil))
		}
		return judgement{string(script.past), strings.Join(s.Out.Lines, "\n"), err}
	})
}

// Each poll sees a deletion, so no poll can measure the size of the new records. The message's rates are then untrue, as the
// manual says, but the floor holds and the page comes in time.
func TestRecordsGrowUnderASizeLimit(t *testing.T) {
	tier.Run(t)
	s := player.New()
	s.Exporter.FiguresUnchecked = true
	sink := follow(s, "sink", 0)
	story, err := s.Play(`poll 5m
topic orders rate=10 retention.bytes=432000000 segment.bytes=1000000
group sink orders
3h topic orders size=2500
1d stop sink
1d5h end`)
	if err != nil || sink.lostAt == 0 || sink.lead() < 2*sim.Hour {
		t.Errorf("the page comes %s before the loss at %s, want two hours: %v\n%s", judges.Clock(sink.lead()), judges.Clock(sink.lostAt), err, story)
	}
}
