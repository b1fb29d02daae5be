package alerts_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestEachOwnerGetsItsOwnChannel(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const fallback = "#kafka"
	channels := map[string]string{
		"search": "#search", "data_platform-2": "#data_platform-2",
		"": fallback, "Search Team": fallback, "@alice": fallback, "#ops": fallback, "a,b": fallback, "a\nb": fallback, "{{ . }}": fallback,
		"équipe": fallback, strings.Repeat("a", 81): fallback,
	}
	groupOf := func(owner string) string { return fmt.Sprintf("of-%x-group", owner) }
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for owner := range channels {
		alert := verdictAlert("HalfUsed", "warning", groupOf(owner), "orders", "It lags.")
		if owner != "" {
			alert["labels"].(map[string]string)["owner"] = owner
		}
		am.alerts = append(am.alerts, alert)
	}
	am.postAll()
	for owner, want := range channels {
		body := box.await(t, "/chat", groupOf(owner))
		if got := decodeJSON[struct{ Channel string }](t, body).Channel; got != want {
			t.Errorf("the owner %q gets the channel %q, want %q", owner, got, want)
		}
		if title := decodeNotification(t, body).Title; title != groupOf(owner)+" has HalfUsed on orders in 2h" {
			t.Errorf("the owner %q gets more than its own group: %s", owner, title)
		}
	}
}
