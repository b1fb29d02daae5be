package score

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/track"
)

const (
	minute = model.Millis(60_000)
	day    = 24 * 60 * minute
)

func TestPager(t *testing.T) {
	type step struct {
		minute       model.Millis
		raised, want bool
	}
	for name, steps := range map[string][]step{
		"waits":                        {{0, true, false}, {1, true, false}, {2, true, true}},
		"waits again after a gap":      {{0, true, false}, {1, false, false}, {2, true, false}, {3, true, false}, {4, true, true}},
		"keeps firing":                 {{0, true, false}, {2, true, true}, {10, false, true}, {14, false, true}, {15, false, false}},
		"keep_firing_for restarts":     {{0, true, false}, {2, true, true}, {10, false, true}, {14, true, true}, {21, false, true}, {25, false, true}, {26, false, false}},
		"after the end it waits again": {{0, true, false}, {2, true, true}, {3, false, true}, {13, false, false}, {14, true, false}, {16, true, true}},
	} {
		for _, scale := range []model.Millis{1, 3} {
			p := newPager(scale*day, pageWait)
			for _, s := range steps {
				if got := p.at(model.Instant(scale*s.minute*minute), s.raised); got != s.want {
					t.Errorf("%s, with %d days: after %d minutes it is %t", name, scale, s.minute, got)
				}
			}
		}
	}
}

func TestAnUrgentPageDoesNotWait(t *testing.T) {
	left := func(minutes model.Millis) instant { return model.Known(model.Instant(minutes * minute)) }
	for name, c := range map[string]struct {
		retention model.Millis
		severity  string
		deadline  instant
		want      bool
	}{
		"9 minutes left":                {day, "critical", left(9), true},
		"10 minutes left":               {day, "critical", left(10), false},
		"29 minutes left of three days": {3 * day, "critical", left(29), true},
		"9 minutes left of half a day":  {day / 2, "critical", left(9), false},
		"no deadline":                   {day, "critical", instant{}, false},
		"a warning":                     {day, "warning", left(9), false},
	} {
		estimate := exporter(&track.Track{Retention: c.retention})
		first := estimate(&track.Poll{Severity: model.Known(c.severity), Deadline: c.deadline})
		if first.page != c.want {
			t.Errorf("%s: the first poll pages: %t", name, first.page)
		}
		second := estimate(&track.Poll{At: 1, Severity: model.Known(c.severity), Deadline: left(60)})
		if second.page != c.want {
			t.Errorf("%s: once the deadline has receded, it pages: %t", name, second.page)
		}
	}
}

// The forecast alone would decide otherwise in both cases.
func TestPagesFollowTheRecordedVerdict(t *testing.T) {
	for severity, loss := range map[string]model.Instant{"critical": model.Forever, "warning": model.Instant(10 * minute)} {
		estimate := exporter(&track.Track{Retention: day})
		var last prediction
		for _, at := range []model.Millis{0, 5 * minute} {
			last = estimate(&track.Poll{At: model.Instant(at), Said: forecast.Pair{AtItsRate: forecast.Loss{At: model.Known(loss)}}, Severity: model.Known(severity)})
		}
		if last.page != (severity == "critical") {
			t.Errorf("with a %s verdict, it pages: %t", severity, last.page)
		}
	}
}

func TestPagerHasTheWaitsOfTheRule(t *testing.T) {
	text, err := alerts.Render(alerts.Default())
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert, Expr   string
				KeepFiringFor time.Duration `yaml:"keep_firing_for"`
			}
		}
	}
	if err := yaml.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	for _, g := range file.Groups {
		for _, r := range g.Rules {
			waits := strings.Contains(r.Expr, fmt.Sprintf("offset %.0fm\n", pageWait.Duration().Minutes()))
			hold := r.KeepFiringFor + time.Minute // The recorded series repeats an ended page for a minute.
			if r.Alert == "KafkaRetentionLossPredicted" && waits && hold == keepFiring.Duration() {
				return
			}
		}
	}
	t.Errorf("no KafkaRetentionLossPredicted has the pager's waits: %+v", file)
}
