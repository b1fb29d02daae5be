package report

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/alertconfig"
)

func TestAReportSaysWhatIsUncertain(t *testing.T) {
	const hour = 3_600_000
	r := Report{
		At:        when(3 * hour),
		Incidents: []Incident{{Group: "billing", Severity: alertconfig.Warning, Began: when(hour), IsInexact: true}},
		Groups:    []Group{{Group: "billing", LagMs: answers.Number{Maybe: model.Known[int64](2 * hour)}, LagMarginMs: hour, IdleSince: when(hour)}},
		Topics:    []Topic{{Fit: answers.TopicFit{Topic: "orders", Fit: capacity.CanShorten.String(), Limits: map[string]int64{"retention.ms": hour}}}},
		address:   "http://exporter",
	}
	text := r.Markdown()
	for _, want := range []string{
		"for 2h so far, with entries dropped.",
		"is 2h ± 1h behind. No limit is known to end an outage.",
		"That a group is dead is a guess, so ask before you retire it. See http://exporter/docs/guide/on-call.md#retire-a-group\n",
		"could be shorter (only 1h, ", answers.ShorteningWarning,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}
