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

// paging returns the terms for critical alerts: a loss within four hours, the default of --alerts.page.
func paging() Terms { return Terms{Horizon: 4 * time.Hour, Notice: notice} }

// warning returns the terms for warnings: a loss within half the retention of one day.
func warning() Terms { return Terms{Horizon: 12 * time.Hour, Notice: notice} }

// shipped returns the sets of the rules in alerts/. The first has the alerts that page before a loss, and the others warn.
func shipped() []Set {
	predicted := []string{"KafkaRetentionLossPredicted"}
	return []Set{
		{"**pages**: `KafkaRetentionLossPredicted` (critical)", paging(), predicted, map[string]string{"severity": "critical"}},
		{"`KafkaRetentionLossPredicted`, from its warning on", warning(), predicted, nil},
		{"warning `KafkaRetentionHalfUsed`", warning(), []string{"KafkaRetentionHalfUsed"}, map[string]string{"reason": ""}},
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
