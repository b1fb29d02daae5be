package monitoring

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"text/template"

	"kafka-retention-exporter/alerts"
)

// Message is a rendered notification. Path identifies its receiver.
type Message struct {
	Path        string
	Title, Text string
	Alerts      Alerts // webhook notifications only
}

// Alerts lists the alerts of one notification.
type Alerts []Alert

// Alert is an alert in a webhook notification.
type Alert struct {
	Status      string // firing or resolved
	Labels      map[string]string
	Annotations map[string]string
}

// Firing returns the firing alerts.
func (a Alerts) Firing() Alerts { return a.withStatus("firing") }

// Resolved returns the resolved alerts.
func (a Alerts) Resolved() Alerts { return a.withStatus("resolved") }

func (a Alerts) withStatus(status string) (some Alerts) {
	for _, one := range a {
		if one.Status == status {
			some = append(some, one)
		}
	}
	return some
}

// Receiver returns a handler that calls notify for each webhook or Slack notification.
func Receiver(notify func(Message)) (http.Handler, error) {
	tmpl, err := template.New("").Option("missingkey=zero").Funcs(alertmanagerFuncs()).Parse(alerts.ExampleTemplate)
	if err != nil {
		return nil, fmt.Errorf("read the message template: %w", err)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m, err := decodeMessage(tmpl, r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		m.Path = r.URL.Path
		notify(m)
		_, _ = io.WriteString(w, "ok") // Slack's response
	}), nil
}

// alertmanagerFuncs returns those of Alertmanager's template functions that the example uses.
func alertmanagerFuncs() template.FuncMap {
	return template.FuncMap{
		"match":       regexp.MatchString,
		"stringSlice": func(s ...string) []string { return s },
		"reReplaceAll": func(pattern, replacement, text string) string {
			return regexp.MustCompile(pattern).ReplaceAllString(text, replacement)
		},
	}
}

// payload is the union of the webhook and Slack request bodies.
type payload struct {
	Status                          string
	Alerts                          Alerts
	CommonLabels, CommonAnnotations map[string]string

	Attachments []struct{ Title, Text string }
}

// decodeMessage renders webhook data with the Slack template, so that both kinds read the same.
func decodeMessage(tmpl *template.Template, body io.Reader) (m Message, err error) {
	var p payload
	if err := json.NewDecoder(body).Decode(&p); err != nil {
		return m, fmt.Errorf("decode the message: %w", err)
	}
	if len(p.Attachments) > 0 {
		shown := strings.NewReplacer("&lt;", "<", "&gt;", ">", "&amp;", "&").Replace // Slack decodes only these
		return Message{Title: shown(p.Attachments[0].Title), Text: shown(strings.TrimSpace(p.Attachments[0].Text))}, nil
	}
	m.Alerts = p.Alerts
	for name, out := range map[string]*string{"kafka_retention.title": &m.Title, "kafka_retention.text": &m.Text} {
		var text strings.Builder
		if err := tmpl.ExecuteTemplate(&text, name, p); err != nil {
			return m, fmt.Errorf("render the message: %w", err)
		}
		*out = strings.TrimSpace(text.String())
	}
	return m, nil
}
