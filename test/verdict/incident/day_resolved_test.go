package incident

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/tier"
)

// problem is what an alert is about. Several alerts may be about one problem.
type problem struct {
	group   string
	skipped bool   // The group has skipped records that it can still read.
	alert   string // This names an alert that has no group.
}

func problemOf(a monitoring.Alert) problem {
	name, group := a.Labels["alertname"], a.Labels["consumergroup"]
	if group == "" {
		return problem{alert: name}
	}
	// RecordsLost is about the loss, also after a skip. The warning that follows it is about the skipped records.
	return problem{group: group, skipped: a.Labels["reason"] == "skipped" && name != "KafkaRetentionRecordsLost"}
}

// endings has the instant at which the test began to cure each problem. A problem without an entry still exists.
type endings map[problem]time.Time

// falseResolutions describes each resolved alert whose problem existed when a receiver got it.
func (m *monitor) falseResolutions(ended endings) (found []string) {
	for _, n := range m.all() {
		for _, a := range n.Alerts.Resolved() {
			end, isOver := ended[problemOf(a)]
			if !isOver || n.At.Before(end) {
				found = append(found, fmt.Sprintf("after %.0f s, %s got a resolved %v", n.At.Sub(m.began).Seconds(), n.Path, a.Labels))
			}
		}
	}
	return found
}

// wantTrueResolutions checks every notification so far, to any receiver. A scene defers it, so that it also runs after a failure.
func (m *monitor) wantTrueResolutions(ended endings) {
	for _, text := range m.falseResolutions(ended) {
		m.t.Errorf("%s, although the problem still existed", text)
	}
}

// The first day takes too long to show that its check can fail, so this test sends it a warning through Alertmanager.
func TestAFalseResolutionInChatIsNoticed(t *testing.T) {
	tier.Run(t)
	m, alertmanager := startAlertmanager(t, timing{}) // Every wait takes a second.
	post := func(ends time.Time) {
		const alert = `[{"labels": {"alertname": "KafkaRetentionHalfUsed", "severity": "warning", "consumergroup": %q}, "startsAt": %q, "endsAt": %q}]`
		body := fmt.Sprintf(alert, slow, m.began.Format(time.RFC3339Nano), ends.Format(time.RFC3339Nano))
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+alertmanager+"/api/v2/alerts", strings.NewReader(body))
		harness.Must(t, err)
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		harness.Must(t, err)
		harness.Must(t, response.Body.Close())
		if response.StatusCode != http.StatusOK {
			t.Fatalf("Alertmanager answered %s", response.Status)
		}
	}

	post(time.Now().Add(time.Hour))
	m.await(chat, "chat gets the warning", anything)
	m.await(chat+asWebhook, "its webhook gets the warning", anything)
	cured := time.Now()
	post(cured)
	n := m.await(chat+asWebhook, "the warning is resolved", resolved)
	for name, test := range map[string]struct {
		ended endings
		want  int
	}{
		"cured before":           {endings{{group: slow}: cured}, 0},
		"cured afterwards":       {endings{{group: slow}: n.At.Add(time.Second)}, 1},
		"another group is cured": {endings{{group: stopped}: cured}, 1},
	} {
		if got := m.falseResolutions(test.ended); len(got) != test.want {
			t.Errorf("%s: got %q, want %d", name, got, test.want)
		}
	}
}
