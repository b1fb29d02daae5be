package alerts_test

import (
	"fmt"
	"slices"
	"strings"
)

// lastMinute is the end of a test whose series come from pods.
const lastMinute = 90

// pod is an exporter of the job kre that reports from one minute until before another. It has one sample each minute.
type pod struct {
	name, filters string // An exporter without filters is too old to have kafka_retention_exporter_info.
	from, until   int    // The value 0 for until means that the pod does not end.
	labels        string // These are the target's labels other than instance. They default to the job.
	cutOffFrom    int    // From this minute, unless it is 0, the pod cannot reach Kafka.
	serves        []sample
}

// sample is a series without its target's labels. It lasts as long as its pod, unless until is set.
type sample struct {
	name, labels, value string
	until               int
}

func pageOf(group string) sample {
	labels := fmt.Sprintf(`alert="LossPredicted", severity="critical", consumergroup=%q, topic="t", message="Why."`, group)
	return sample{name: "verdict_alert", labels: labels, value: "1e6"}
}

func (p pod) series() (all []map[string]string) {
	add := func(s sample) {
		target := p.labels
		if target == "" {
			target = `job="kre"`
		}
		var values []string
		for minute := range lastMinute + 1 {
			values = append(values, p.valueAt(s, minute))
		}
		name := fmt.Sprintf("kafka_retention_%s{instance=%q, %s, %s}", s.name, p.name, target, s.labels)
		all = append(all, map[string]string{"series": name, "values": strings.Join(values, " ")})
	}
	add(sample{name: "up", value: "1"})
	add(sample{name: "last_poll_timestamp_seconds", value: "1e6"})
	if p.filters != "" {
		add(sample{name: "exporter_info", labels: fmt.Sprintf(`filter_hash=%q, external_url="http://%s"`, p.filters, p.name), value: "1"})
	}
	for _, s := range p.serves {
		add(s)
	}
	return all
}

func (p pod) valueAt(s sample, minute int) string {
	isCutOff := p.cutOffFrom > 0 && minute >= p.cutOffFrom
	needsKafka := s.name != "up" && s.name != "exporter_info"
	ends := []int{p.until, s.until}
	if needsKafka {
		ends = append(ends, p.cutOffFrom)
	}
	switch {
	case minute < p.from || slices.ContainsFunc(ends, func(end int) bool { return end > 0 && minute > end }):
		return "_"
	case minute > 0 && slices.Contains(ends, minute):
		return "stale"
	case s.name == "up" && isCutOff:
		return "0"
	}
	return s.value
}

func seriesOf(pods []pod) (all []map[string]string) {
	for _, p := range pods {
		all = append(all, p.series()...)
	}
	return all
}
