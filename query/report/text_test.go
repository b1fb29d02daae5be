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
		"for 2h so far, with entries dropped. It missed no record.",
		"is 2h ± 1h behind. It has no known limit to an outage.",
		"That a group is dead is a guess, so ask before you retire it. See http://exporter/docs/guide/on-call.md#retire-a-group\n",
		"could be shorter (only 1h, ", answers.ShorteningWarning,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func TestAnOutageIsWrittenInWords(t *testing.T) {
	const minute = 60_000
	for length, want := range map[model.Millis]string{
		0:                     "survives no outage",
		40_000:                "survives an outage of 40s",
		61*minute + 5000:      "survives an outage of 1 hour 1 minute",
		47*60*minute + minute: "survives an outage of 1 day 23 hours",
		72 * 60 * minute:      "survives an outage of 3 days",
	} {
		g := Group{survives: length, LimitedBy: "retention.ms", LimitedOn: "orders"}
		if got := g.outage().String(); got != want+", limited by retention.ms on orders" {
			t.Errorf("%d ms: %s", length, got)
		}
	}
}
