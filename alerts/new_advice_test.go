package alerts_test

import (
	"strings"
	"testing"
)

// The alerts begin and end in the order that rules_test/new_reason.yml shows.
func TestNewAdviceIsSentWithinTheOpenIncident(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startWithPagers(t, box)
	start := ownedPage(pagerDutyOwner, "LossPredicted", "shop", "a", "Start it.")
	reset := withLabels(ownedPage(pagerDutyOwner, "LossPredicted", "shop", "a", "Reset it."), map[string]string{"reason": "offsets_expired"})
	am.alerts = []map[string]any{start}
	am.postAll()
	box.await(t, "/pagerduty", "Start it.")
	am.alerts = append(am.alerts, reset)
	am.postAll()
	if body := box.await(t, "/pagerduty", "Reset it."); strings.Contains(body, "Start it.") {
		t.Errorf("want no earlier advice: %s", body)
	}
	end(start)
	am.alerts = append(am.alerts, ownedPage(pagerDutyOwner, "NotConsumed", "shop", "forces-a-message", "Why."))
	am.postAll()
	if body := box.await(t, "/pagerduty", "forces-a-message"); strings.Contains(body, "Start it.") || !strings.Contains(body, "Reset it.") {
		t.Errorf("want the new advice alone: %s", body)
	}
	type event struct {
		Key    string `json:"dedup_key"`
		Action string `json:"event_action"`
	}
	events := box.all("/pagerduty")
	for _, body := range events {
		if decodeJSON[event](t, body) != (event{decodeJSON[event](t, events[0]).Key, "trigger"}) {
			t.Errorf("the incident has ended, or another has begun: %s", body)
		}
	}
}
