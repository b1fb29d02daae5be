package incident

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/recorder"
	"kafka-retention-exporter/test/outputs/stack"
)

// The waits of the rules and of Alertmanager are shortened, so that 10 minutes take 40 s.
const (
	scale      = 1.0 / 15
	tenMinutes = 40 * time.Second
	// settled is how long an alert needs from its cause to a chat message: its wait, group_interval and some polls.
	settled = 2*tenMinutes + 10*time.Second
)

// The receivers of the example configuration.
const (
	pager = "/page"
	chat  = "/chat"

	paymentsPager = "/payments"
	// A chat message has no labels, so each chat receiver also sends its alerts to a webhook with this suffix.
	asWebhook = "/webhook"
)

// monitor is an exporter with its Prometheus and Alertmanager, and the notifications so far.
type monitor struct {
	t          *testing.T
	exporter   *endtoend.Program
	address    string // Prometheus scrapes the exporter here.
	prometheus *stack.Prometheus
	began      time.Time
	received   *recorder.Recorder
}

type notification recorder.Notification

// timing is the speed of a monitor.
type timing struct {
	scale    float64       // of the waits of the rules and of Alertmanager
	interval time.Duration // of scrapes and rule evaluations
}

var defaultTiming = timing{1, 30 * time.Second}

// startMonitor takes the exporter's flags.
func startMonitor(t *testing.T, binary string, brokers []string, speed timing, flags ...string) *monitor {
	m, alertmanager := startAlertmanager(t, speed)
	m.address = freeAddress(t)
	m.exporter = endtoend.RunAt(t, binary, m.address, brokers, nil, flags...)
	t.Logf("the exporter listens on http://%s", m.address)
	m.prometheus = stack.StartEvery(t, speed.interval, m.address, scaledRules(t, speed), alertmanager)
	return m
}

// startAlertmanager returns a monitor that has neither an exporter nor Prometheus yet, and the address of its Alertmanager.
func startAlertmanager(t *testing.T, speed timing) (m *monitor, alertmanager string) {
	m = &monitor{t: t, began: time.Now(), received: recorder.Start(t)}
	t.Cleanup(m.logNotifications)
	alertmanager = freeAddress(t)
	m.received.StartAlertmanager(t, alertmanager, speed.scale, func(config string) string { return withChatWebhooks(t, config) })
	return m, alertmanager
}

func scaledRules(t *testing.T, speed timing) []byte {
	options := alerts.Default()
	options.Scale = speed.scale
	rules, err := alerts.Render(options)
	harness.Must(t, err)
	return rules
}

var chatReceiver = regexp.MustCompile(`(?m)^    slack_configs:\n      - api_url: (\S+chat)$`)

// withChatWebhooks adds a webhook to each chat receiver of an Alertmanager configuration.
func withChatWebhooks(t *testing.T, config string) string {
	if !chatReceiver.MatchString(config) {
		t.Fatalf("no chat receiver in:\n%s", config)
	}
	return chatReceiver.ReplaceAllString(config, "    webhook_configs:\n      - url: ${1}"+asWebhook+"\n        send_resolved: true\n${0}")
}

func freeAddress(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }

// logNotifications logs each notification whole. That of a webhook is rendered with the example template.
func (m *monitor) logNotifications() {
	read := slices.DeleteFunc(m.all(), func(n notification) bool { return strings.HasSuffix(n.Path, asWebhook) })
	for i, n := range read {
		m.t.Logf("notification %d of %d, to %s at %s, after %.0f s:\n%s\n%s",
			i+1, len(read), n.Path, n.At.UTC().Format(time.TimeOnly), n.At.Sub(m.began).Seconds(), n.Title, n.Text)
	}
}

// all returns the notifications to every receiver.
func (m *monitor) all() (all []notification) {
	for _, n := range m.received.All() {
		all = append(all, notification(n))
	}
	return all
}

// sent returns the notifications to one receiver.
func (m *monitor) sent(receiver string) []notification {
	return slices.DeleteFunc(m.all(), func(n notification) bool { return n.Path != receiver })
}

// await returns the first notification to a receiver that matches.
func (m *monitor) await(receiver, what string, matches func(notification) bool) (found notification) {
	m.t.Helper()
	harness.Await(m.t, what, func() bool {
		all := m.sent(receiver)
		i := slices.IndexFunc(all, matches)
		if i >= 0 {
			found = all[i]
		}
		return i >= 0
	})
	return found
}

func anything(notification) bool { return true }

func saying(text string) func(notification) bool {
	return func(n notification) bool { return strings.Contains(n.Text, text) }
}

func resolved(n notification) bool { return len(n.Alerts.Firing()) == 0 }

func (m *monitor) query(expr string) []stack.Series {
	series, err := m.prometheus.Instant(m.t.Context(), expr, time.Now())
	harness.Must(m.t, err)
	return series
}

// awaitSeries waits until a query has a result.
func (m *monitor) awaitSeries(expr string) {
	m.t.Helper()
	harness.Await(m.t, expr, func() bool { return len(m.query(expr)) > 0 })
}

// wantOneIncident checks that all pages belong to one Alertmanager group.
func (m *monitor) wantOneIncident() {
	m.t.Helper()
	groups := map[string]bool{}
	for _, n := range m.sent(pager) {
		groups[n.GroupKey] = true
	}
	if len(groups) != 1 || groups[""] {
		m.t.Errorf("the pages belong to the Alertmanager groups %v, want one", groups)
	}
}

// whole returns the title and the text. Only the title names the group and the topic of the first alert.
func (n notification) whole() string { return n.Title + "\n" + n.Text }

// wantSaying checks that a notification contains each of the texts.
func (n notification) wantSaying(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(n.whole(), text) {
			t.Errorf("no %q in:\n%s\n%s", text, n.Title, n.Text)
		}
	}
}

// find returns the first submatch of a pattern in the text.
func (n notification) find(t *testing.T, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(n.Text)
	if match == nil {
		t.Fatalf("no %s in:\n%s", pattern, n.Text)
	}
	return match[1]
}

// deadline returns the first deadline in the text, which is rounded down to a minute.
func (n notification) deadline(t *testing.T) time.Time {
	t.Helper()
	deadline, err := time.Parse("2006-01-02 15:04", n.find(t, `Deadline: (.{16}) UTC\.`))
	harness.Must(t, err)
	return deadline
}

var commandAtLineEnd = regexp.MustCompile(`(?m)(?:^|[:.] )((?:kafka-[a-z-]+\.sh --|` + harness.Recover + `).*)$`)

// commands returns the shell commands in the text, each with its comment.
func (n notification) commands() (all []string) {
	for _, match := range commandAtLineEnd.FindAllStringSubmatch(n.Text, -1) {
		all = append(all, match[1])
	}
	return all
}
