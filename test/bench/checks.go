package main

import (
	"errors"
	"fmt"
	"strings"
)

// incidentAlert is the alert that every group must raise in the incident, and none before.
const incidentAlert = "KafkaRetentionHalfUsed"

// checkForecasts requires want used ratios and loss times, from polls that all succeeded.
func checkForecasts(s scrape, want int) error {
	var errs []error
	for _, metric := range []string{"kafka_retention_group_retention_used_ratio", "kafka_retention_group_stopped_loss_timestamp_seconds"} {
		if got := len(s.samples[metric]); got != want {
			errs = append(errs, fmt.Errorf("%s has %d series, want %d", metric, got, want))
		}
	}
	for _, metric := range []string{"kafka_retention_forecasts_unknown", "kafka_retention_poll_failures_total"} {
		for labels, value := range s.samples[metric] {
			if value != 0 {
				errs = append(errs, fmt.Errorf("%s{%s} is %v", metric, labels, value))
			}
		}
	}
	return errors.Join(errs...)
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
	return text != "" && strings.Contains(text, a.Labels["consumergroup"]) && strings.Contains(text, a.Labels["topic"])
}

// checkCalm requires that no alert but the tolerated one is pending or firing.
func checkCalm(alerts map[string]int, tolerated string) error {
	for name := range alerts {
		if name != tolerated {
			return fmt.Errorf("alerts on a calm cluster: %v", alerts)
		}
	}
	return nil
}

func checkIncident(alerts map[string]int, want int) error {
	if got := alerts[incidentAlert]; got != want {
		return fmt.Errorf("%d alerts %s, want %d", got, incidentAlert, want)
	}
	return nil
}
