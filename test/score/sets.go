package score

import (
	"slices"
	"strconv"
	"time"
)

// Set selects, by name and labels, the alerts that are scored together.
type Set struct {
	Name   string // in Markdown
	Terms  Terms
	Alerts []string
	Labels map[string]string
}

// Has reports whether an alert with these labels belongs to the set.
func (s Set) Has(labels map[string]string) bool {
	for name, value := range s.Labels {
		if labels[name] != value {
			return false
		}
	}
	return slices.Contains(s.Alerts, labels["alertname"])
}

const notice = 30 * time.Minute

// paging returns the terms for critical alerts: a loss within four hours, the default of --page.
func paging() Terms { return Terms{Horizon: 4 * time.Hour, Notice: notice} }

// warning returns the terms for warnings: a loss within half the retention of one day.
func warning() Terms { return Terms{Horizon: 12 * time.Hour, Notice: notice} }

// shipped returns the sets of the rules in alerts/. The targets apply to the first, the alerts that
// page before a loss.
func shipped() []Set {
	critical, warn := map[string]string{"severity": "critical"}, map[string]string{"severity": "warning"}
	return []Set{
		{"**full set, pages**: `KafkaRetentionLossPredicted` (critical), `KafkaRetentionLossCertain`", paging(), []string{"KafkaRetentionLossPredicted", "KafkaRetentionLossCertain"}, critical},
		{"full set, warning `KafkaRetentionLossPredicted`", warning(), []string{"KafkaRetentionLossPredicted"}, warn},
		{"full set, warning `KafkaRetentionHalfUsed`", warning(), []string{"KafkaRetentionHalfUsed"}, warn},
		{"full set, page `KafkaRetentionLossCertain` alone", paging(), []string{"KafkaRetentionLossCertain"}, critical},
		{"full set, warning `KafkaRetentionGroupStopped` (groups that stand still)", warning(), []string{"KafkaRetentionGroupStopped"}, warn},
	}
}

// CompactPrefix replaces KafkaRetention in the names of the compact rules, so that one Prometheus can evaluate both sets.
const CompactPrefix = "Compact"

// compact returns the sets of rules --compact. Each must equal or beat the set of shipped at the same index.
func compact() []Set {
	predicted := []string{CompactPrefix + "LossPredicted"}
	return []Set{
		{"**compact pages**: `KafkaRetentionLossPredicted` (critical)", paging(), predicted, map[string]string{"severity": "critical"}},
		{"compact `KafkaRetentionLossPredicted`, from its warning on", warning(), predicted, nil},
		{"compact warning `KafkaRetentionHalfUsed`", warning(), []string{CompactPrefix + "HalfUsed"}, map[string]string{"reason": ""}},
	}
}

// sets returns one paging set per candidate.
func (f Family) sets() []Set {
	var all []Set
	for i, c := range f.Candidates {
		all = append(all, Set{c.Name, paging(), []string{f.Name}, map[string]string{Label: strconv.Itoa(i)}})
	}
	return all
}
