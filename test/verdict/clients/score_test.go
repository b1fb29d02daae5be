package clients

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
)

// reset is a gap and the time at which its first record was deleted.
type reset struct {
	harness.Gap
	deleted time.Time
}

// score compares what clients saw with what the exporter counted.
type score struct {
	resets                int
	unreported            []reset
	missed, lost, skipped int64
	absoluteError         int64 // |lost + skipped - missed|, summed over groups
}

// scoreGroup matches each reset with its own rise of the lost counter between the deletion and
// the allowed delay after the gap. Both lists are in order of time.
func scoreGroup(resets []reset, history []harness.Counters, delay time.Duration) score {
	sc := score{resets: len(resets)}
	var rises []time.Time
	for _, c := range history {
		if c.Lost > sc.lost {
			rises = append(rises, c.At)
		}
		sc.lost, sc.skipped = max(sc.lost, c.Lost), max(sc.skipped, c.Skipped)
	}
	for _, r := range resets {
		sc.missed += r.To - r.From
		if i := slices.IndexFunc(rises, r.deleted.Before); i >= 0 && rises[i].Sub(r.At) <= delay {
			rises = rises[i+1:]
		} else {
			sc.unreported = append(sc.unreported, r)
		}
	}
	excess := sc.lost + sc.skipped - sc.missed
	sc.absoluteError = max(excess, -excess)
	return sc
}

func (sc *score) add(other score) {
	sc.resets += other.resets
	sc.unreported = append(sc.unreported, other.unreported...)
	sc.missed += other.missed
	sc.lost += other.lost
	sc.skipped += other.skipped
	sc.absoluteError += other.absoluteError
}

func (sc *score) reported() int { return sc.resets - len(sc.unreported) }

func (sc *score) writeRow(w io.Writer, name string) {
	fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%d\t%d\n", name, sc.resets, sc.reported(), sc.missed, sc.lost, sc.skipped, sc.absoluteError)
}

// verify checks an exporter's counters and alerts against the groups' gaps, and logs a table of them.
func (s *suite) verify(t *testing.T, e *harness.Exporter, fired firedAlerts, groups []harness.Group, delay time.Duration) (total score) {
	var report strings.Builder
	table := tabwriter.NewWriter(&report, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "group\tresets\treported\tmissed\tlost\tskipped\tabsolute error")
	gaps := s.Gaps()
	for _, g := range groups {
		if g.Role == harness.Special {
			continue
		}
		history := e.History(g.Group)
		if len(history) == 0 {
			t.Errorf("%s: the exporter never served its counters", g.Group)
		}
		sc := scoreGroup(s.resets(t, g.Topic, gaps[g.Group]), history, delay)
		sc.writeRow(table, g.Group)
		total.add(sc)
		verifyGroup(t, g, sc, fired)
	}
	total.writeRow(table, "total")
	table.Flush()
	for _, r := range total.unreported {
		fmt.Fprintf(&report, "not reported in time: %s [%d, %d), deleted %s, gap seen %s\n",
			r.Group, r.From, r.To, r.deleted.Format(time.TimeOnly), r.At.Format(time.TimeOnly))
	}
	t.Logf("\n%s", &report)
	s.Save(e.Name+"-score.txt", []byte(report.String()))

	if total.reported()*100 < total.resets*95 {
		t.Errorf("%d of %d resets reported, want 95 %%", total.reported(), total.resets)
	}
	if counted := total.lost + total.skipped; math.Abs(float64(counted-total.missed)) > 0.1*float64(total.missed) {
		t.Errorf("lost + skipped = %d, want within 10 %% of the %d missed", counted, total.missed)
	}
	return total
}

func (s *suite) resets(t *testing.T, topic string, gaps []harness.Gap) (all []reset) {
	for _, g := range gaps {
		at, deleted := s.Trace.Deletion(topic, g.From)
		if !deleted || at.After(g.At) {
			t.Errorf("invalid scenario: no deletion explains %+v", g)
		}
		all = append(all, reset{g, at})
	}
	return all
}

func verifyGroup(t *testing.T, g harness.Group, sc score, fired firedAlerts) {
	if (g.Role == harness.Losing) != (sc.resets > 0) {
		t.Errorf("invalid scenario: %s saw %d gaps", g.Group, sc.resets)
		return
	}
	switch g.Role {
	case harness.Losing:
		fired.require(t, g.Group, "page by RecordsLost", isLossPage)
	case harness.Rescued:
		fired.forbid(t, g.Group, isLossPage)
	case harness.Healthy:
		fired.forbid(t, g.Group, isPage)
	}
	if g.Role != harness.Losing && sc.lost+sc.skipped > 0 {
		t.Errorf("%s missed nothing, but lost = %d and skipped = %d", g.Group, sc.lost, sc.skipped)
	}
}

func TestEachResetNeedsItsOwnTimelyReport(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	resets := []reset{{harness.Gap{From: 0, To: 10, At: at(105)}, at(100)}, {harness.Gap{From: 20, To: 50, At: at(145)}, at(140)}}
	for name, c := range map[string]struct {
		history       []harness.Counters
		reported      int
		absoluteError int64
	}{
		"never counted":       {[]harness.Counters{{At: at(110)}}, 0, 40},
		"both in time":        {[]harness.Counters{{At: at(101), Lost: 10}, {At: at(205), Lost: 25, Skipped: 15}}, 2, 0},
		"second too late":     {[]harness.Counters{{At: at(101), Lost: 10}, {At: at(206), Lost: 45}}, 1, 5},
		"before the deletion": {[]harness.Counters{{At: at(99), Lost: 40}}, 0, 0},
		"one rise for both":   {[]harness.Counters{{At: at(150), Lost: 40}}, 1, 0},
		"only skipped rises":  {[]harness.Counters{{At: at(110), Lost: 5}, {At: at(150), Lost: 5, Skipped: 5}}, 1, 30},
	} {
		if sc := scoreGroup(resets, c.history, time.Minute); sc.reported() != c.reported || sc.absoluteError != c.absoluteError {
			t.Errorf("%s: reported %d with error %d, want %d with %d", name, sc.reported(), sc.absoluteError, c.reported, c.absoluteError)
		}
	}
}
