package stories

import (
	"regexp"
	"slices"
	"testing"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/player"
)

// shortFindings plays a story, and returns the finding retention_short of each poll that has it, and whether the last one has.
func shortFindings(t *testing.T, text string) (found []findings.Finding, isOpen bool) {
	t.Helper()
	s := player.New()
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		i := slices.IndexFunc(r.Findings, func(f findings.Finding) bool { return f.Kind == findings.RetentionShort })
		if isOpen = i >= 0; isOpen {
			found = append(found, r.Findings[i])
		}
	})
	if output, err := s.Play(text); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return found, isOpen
}

func TestAnIncidentIsNoFinding(t *testing.T) {
	tier.Run(t)
	const cluster = "topic orders retention.ms=2h segment.ms=10m\ngroup billing orders\ndisks\n10m stop billing\n"
	for name, incident := range map[string]string{
		"a warning":    "1h30m read billing 20\n3h end\n",
		"two warnings": "1h30m read billing 20\n3h stop billing\n4h20m read billing 20\n5h exporter restart\n6h end\n",
		"a raise":      "1h50m topic orders retention.ms=3h\n2h10m read billing 20\n4h topic orders retention.ms=2h\n5h end\n",
		"a long loss":  "14h recover billing\n15h read billing 20\n17h topic orders retention.ms=2h\n17h10m exporter restart\n18h end\n",
	} {
		t.Run(name, func(t *testing.T) {
			if found, _ := shortFindings(t, cluster+incident); len(found) > 0 {
				t.Errorf("%d polls have the finding, the first: %s", len(found), found[0].Evidence)
			}
		})
	}
}

func TestALagWithoutAnAlertIsAFinding(t *testing.T) {
	const (
		cluster  = "overrides [{group: billing, used: 0.9, warn: 20m, page: 10m}]\ntopic orders retention.ms=2h segment.ms=10m\ngroup billing orders\n"
		incident = "10m stop billing\n2h5m read billing 20\n"
	)
	for name, rest := range map[string]string{
		"a lag that has recurred":     "3h stop billing\n4h10m read billing 20\n5h stop billing\n6h10m read billing 20\n7h end\n",
		"a backlog after an incident": incident + "3h stop billing\n4h10m end\n",
	} {
		t.Run(name, func(t *testing.T) {
			found, isOpen := shortFindings(t, cluster+rest)
			if !isOpen || !pauseOf70Minutes.MatchString(found[len(found)-1].Evidence) {
				t.Errorf("the last poll has the finding: %t; all are %+v", isOpen, found)
			}
		})
	}
}

var pauseOf70Minutes = regexp.MustCompile(`billing was 1h (9|10)m behind`)
