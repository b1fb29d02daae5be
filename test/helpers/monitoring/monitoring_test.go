package monitoring_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/monitoring"
)

func TestConfigsAdaptTheExamples(t *testing.T) {
	config, err := monitoring.PrometheusConfig("127.0.0.1:1", "/tmp/rules.yml", "127.0.0.1:2")
	if err != nil {
		t.Fatal(err)
	}
	checkContains(t, config, "scrape_interval: 1s", "evaluation_interval: 1s", "- /tmp/rules.yml", "targets: [127.0.0.1:1]", "targets: [127.0.0.1:2]", "kafka_cluster: main")
	if config, err = monitoring.AlertmanagerConfig("127.0.0.1:3", 1.0/600); err != nil {
		t.Fatal(err)
	}
	// repeat_interval is not scaled.
	checkContains(t, config, "url: http://127.0.0.1:3/page", "group_wait: 1000ms", "group_interval: 144000ms", "repeat_interval: 4h")
}

func TestReceiverDecodesWebhookAndSlack(t *testing.T) {
	var got []monitoring.Message
	handler, err := monitoring.Receiver(func(m monitoring.Message) { got = append(got, m) })
	if err != nil {
		t.Fatal(err)
	}
	post := func(path, body string) int {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, httptest.NewRequest(http.MethodPost, path, strings.NewReader(body)))
		return response.Code
	}
	post("/page", `{"status": "firing", "commonLabels": {"severity": "critical", "consumergroup": "exports", "topic": "orders"},
		"commonAnnotations": {"summary": "Records go.", "runbook_url": "https://wiki.example/it.md"}, "alerts": [
		{"status": "firing", "labels": {"consumergroup": "exports", "partition": "0"},
			"annotations": {"summary": "Records go.", "description": "Do this.", "runbook_url": "https://wiki.example/it.md"}},
		{"status": "resolved", "labels": {"partition": "1"}, "annotations": {"summary": "Records go."}}]}`)
	post("/chat", `{"attachments": [{"title": "critical: Records go.", "text": "Do this.\n"}]}`)
	if status := post("/page", "not JSON"); status != http.StatusBadRequest {
		t.Errorf("invalid body: status %d, want 400", status)
	}
	if len(got) != 2 {
		t.Fatalf("%d messages", len(got))
	}
	page, chat := got[0], got[1]
	if want := "exports: Records go."; page.Path != "/page" || page.Title != want {
		t.Errorf("%s: %q, want %q", page.Path, page.Title, want)
	}
	if want := "Do this.\nRunbook: https://wiki.example/it.md"; page.Text != want {
		t.Errorf("%q, want %q", page.Text, want)
	}
	if firing := page.Alerts.Firing(); len(firing) != 1 || firing[0].Labels["partition"] != "0" {
		t.Errorf("firing: %v", firing)
	}
	if chat.Path != "/chat" || chat.Title != "critical: Records go." || chat.Text != "Do this." {
		t.Errorf("chat: %+v", chat)
	}
}

func checkContains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in\n%s", part, text)
		}
	}
}
