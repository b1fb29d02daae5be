package main

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strings"
)

// incidentAlert is the alert that every group must raise in the incident, and none before.
const incidentAlert = "KafkaRetentionHalfUsed"

// The series that both versions serve for a forecast.
const (
	usedRatio = "kafka_retention_group_retention_used_ratio"
	floor     = "kafka_retention_group_stopped_loss_floor_timestamp_seconds"
	lossTime  = "kafka_retention_group_loss_timestamp_seconds"
)

// verdictInfo has a risk that depends on the date of a group's committed offset.
const verdictInfo = "kafka_retention_verdict_info"

// checkForecasts requires want used ratios, loss times and floors, from polls that all succeeded.
func checkForecasts(s scrape, want int) error {
	errs := []error{checkZero(s, "kafka_retention_forecasts_unknown"), checkZero(s, "kafka_retention_poll_failures_total")}
	for _, metric := range []string{usedRatio, lossTime, floor} {
		if got := len(s.samples[metric]); got != want {
			errs = append(errs, fmt.Errorf("%s has %d series, want %d", metric, got, want))
		}
	}
	return errors.Join(errs...)
}

// checkIdle requires a used ratio for every group, from polls that all succeeded. The last poll may
// still have been running.
func checkIdle(s scrape, want idleScenario) error {
	if got := len(s.samples[usedRatio]); got != want.groups {
		return fmt.Errorf("%s has %d series, want %d", usedRatio, got, want.groups)
	}
	if got := int(pollsOf(s)); got < want.polls-1 {
		return fmt.Errorf("%d of %d polls have ended", got, want.polls)
	}
	return checkZero(s, "kafka_retention_poll_failures_total")
}

func checkZero(s scrape, metric string) error {
	var errs []error
	for labels, value := range s.samples[metric] {
		if value != 0 {
			errs = append(errs, fmt.Errorf("%s{%s} is %v", metric, labels, value))
		}
	}
	return errors.Join(errs...)
}

// checkReleasedSeries requires each series of the release.
func checkReleasedSeries(release, current scrape) error {
	if missing := release.missingFrom(current); len(missing) > 0 {
		return fmt.Errorf("released series are missing: %v", missing)
	}
	return nil
}

// checkReleasedIdleSeries is checkReleasedSeries for more groups on a partition than the lookups can date. Each exporter
// dates other offsets there, so the series that depend on a group's date are only counted.
func checkReleasedIdleSeries(release, current scrape) error {
	const leastShare = 0.9
	served := countGroups(current.samples[verdictInfo])
	for labels, released := range countGroups(release.samples[verdictInfo]) {
		if float64(served[labels]) < leastShare*float64(released) {
			return fmt.Errorf("%s{%s} has %d groups, and %d in the release", verdictInfo, labels, served[labels], released)
		}
	}
	release.samples = maps.Clone(release.samples)
	delete(release.samples, verdictInfo)
	return checkReleasedSeries(release, current)
}

var groupLabel = regexp.MustCompile(`consumergroup="[^"]*",?`)

// countGroups returns the number of series by their labels other than the group.
func countGroups(series map[string]float64) map[string]int {
	counts := map[string]int{}
	for labels := range series {
		counts[groupLabel.ReplaceAllString(labels, "")]++
	}
	return counts
}

// checkRules requires that no evaluation failed and that every alert has its message. own holds
// the server's own metrics.
func checkRules(rules []rule, own scrape) error {
	for _, r := range rules {
		if r.LastError != "" {
			return fmt.Errorf("rule %s: %s", r.Name, r.LastError)
		}
		for _, a := range r.Alerts {
			if !a.expanded() {
				return fmt.Errorf("alert %v has the description %q", a.Labels, a.Annotations["description"])
			}
		}
	}
	for _, metric := range []string{"prometheus_rule_evaluation_failures_total", "prometheus_template_text_expansion_failures_total"} {
		if n := own.sum(metric); n != 0 {
			return fmt.Errorf("%s is %v", metric, n)
		}
	}
	return nil
}

func (a alert) expanded() bool {
	text := a.Annotations["description"]
	for _, leftover := range []string{"{{", "<no value>", "error expanding template", "%!"} {
		if strings.Contains(text, leftover) {
			return false
		}
	}
	namesTopic := strings.Contains(text, a.Labels["topic"])
	if strings.HasPrefix(a.Labels["topic"], "(several") {
		namesTopic = strings.Contains(text, "This concerns ")
	}
	return text != "" && strings.Contains(text, a.Labels["consumergroup"]) && namesTopic
}

// checkCalm requires that no alert is pending or firing.
func checkCalm(alerts map[string]int) error {
	if len(alerts) > 0 {
		return fmt.Errorf("alerts on a calm cluster: %v", alerts)
	}
	return nil
}

// checkIncident takes the number of groups. A group has more than one alert while that of its first topic stays.
func checkIncident(alerts map[string]int, want int) error {
	if got := alerts[incidentAlert]; got < want {
		return fmt.Errorf("%d alerts %s, want at least %d", got, incidentAlert, want)
	}
	return nil
}
