package incident

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/monitoring"
)

// digest is the example's receiver of info alerts.
const digest = "/digest"

// aQuickCureGetsItsRollback obeys a page's raise and starts the consumer at once. The rollback is safe after a tenth of
// the old retention, which is a few minutes before the first digest.
func aQuickCureGetsItsRollback(t *testing.T, p programs) {
	const kept, behind, segment = 50 * time.Minute, 30 * time.Minute, 2 * time.Minute
	time.Sleep(13 * time.Minute) // The other scenes must fill their brokers in time.
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	orders := d.createSteady("orders", kept, segment, time.Second, time.Now().Add(-kept))
	orders.join(stopped, latest(), -1)()
	orders.commitBehind(stopped, behind)
	d.monitor = d.followFirstDay(firstDayFlags(t))

	page := d.expect(pager, d.began, 8*time.Minute, stopped, "lose records of orders")
	raised := time.Now()
	d.obey(page)
	orders.join(stopped, latest(), 0)

	// The next digest about a raise would come an hour later.
	notice := d.expect(digest, raised, 14*time.Minute, "Topic orders", "The old retention is safe again")
	if output := wantPlannedRollback(t, d.shell(), notice.Text, "orders"); !strings.Contains(output, " 50m ") {
		t.Errorf("the rollback does not restore %v:\n%s", kept, output)
	}
}

// wantNoDigestAbout takes groups that paged from the start until an instant.
func (m *monitor) wantNoDigestAbout(until time.Time, groups ...string) {
	title := regexp.MustCompile(`(?m)^(- )?(` + strings.Join(groups, "|") + `) `)
	for _, n := range m.sent(digest) {
		if n.At.Before(until) && title.MatchString(n.whole()) {
			m.t.Errorf("the digest repeats a page:\n%s", n.whole())
		}
	}
}

var (
	allClear     = regexp.MustCompile(`^(resolved|ending): `)
	endedAlert   = regexp.MustCompile(`no longer reports this|a (warning|page) about .* is ending|alerts that have ended`)
	titleGroups  = regexp.MustCompile(`^(\d+) consumer groups have alerts`)
	otherAlerts  = regexp.MustCompile(`\+(\d+) more$`)
	hiddenAlerts = regexp.MustCompile(`Alerts not shown: (\d+)`)
	hiddenGroups = regexp.MustCompile(`Groups not shown: (\d+)`)
	listLine     = regexp.MustCompile(`(?m)^- `)
)

// wantOnlyOpenAlerts checks every notification so far, to any receiver.
func (m *monitor) wantOnlyOpenAlerts() {
	for _, n := range m.all() {
		if !n.isAboutOpenAlerts() {
			m.t.Errorf("%s got a message that counts or names alerts that have ended:\n%s\n%v", n.Path, n.whole(), n.Alerts)
		}
	}
}

// isAboutOpenAlerts reports whether a notification names and counts only open alerts, or is an all-clear and has none.
// Only a webhook gets the alerts to compare with.
func (n notification) isAboutOpenAlerts() bool {
	open := slices.DeleteFunc(slices.Clone(n.Alerts.Firing()), func(a monitoring.Alert) bool { return endedAlert.MatchString(a.Annotations["description"]) })
	switch {
	case allClear.MatchString(n.Title):
		return len(open) == 0
	case endedAlert.MatchString(n.whole()):
		return false
	case len(n.Alerts) == 0:
		return true
	case countIn(n.Text, hiddenAlerts) >= len(open):
		return false
	}
	groups, lines := map[string]bool{}, map[string]bool{}
	for _, a := range open {
		group := a.Labels["consumergroup"]
		if group != "" {
			groups[group] = true
		}
		lines[cmp.Or(group, a.Labels["alertname"])] = true
	}
	if counted := countIn(n.Title, titleGroups); counted > 0 || len(groups) > 1 {
		listed := len(listLine.FindAllString(n.Text, -1))
		return counted == len(groups) && listed+countIn(n.Text, hiddenGroups) == len(lines)
	}
	return 1+countIn(n.Title, otherAlerts) == len(open) // The title names one alert, and counts the others.
}

// countIn returns the number that a pattern captures in a text, or 0 if it does not match.
func countIn(text string, pattern *regexp.Regexp) (count int) {
	if found := pattern.FindStringSubmatch(text); found != nil {
		count, _ = strconv.Atoi(found[1])
	}
	return count
}

// The first day takes too long to show that its check can fail.
func TestAMessageAboutEndedAlertsIsNoticed(t *testing.T) {
	open := monitoring.Alert{Status: "firing", Annotations: map[string]string{"description": "Start it."}}
	ending := monitoring.Alert{Status: "firing", Annotations: map[string]string{"description": "The exporter no longer reports this."}}
	of := func(group string, a monitoring.Alert) monitoring.Alert {
		a.Labels = map[string]string{"consumergroup": group}
		return a
	}
	twoOpenGroups := monitoring.Alerts{of("a", open), of("a", open), of("b", open), of("c", ending)}
	for _, c := range []struct {
		title, text string
		alerts      monitoring.Alerts
		want        bool
	}{
		{"a has stopped", "Start it.", monitoring.Alerts{open, ending}, true},
		{"a has stopped +1 more", "Start it.", monitoring.Alerts{open, open}, true},
		{"a has stopped +1 more", "Start it.", monitoring.Alerts{open, ending}, false},
		{"a has stopped", "Alerts not shown: 1.", monitoring.Alerts{open, ending}, false},
		{"2 consumer groups have alerts", "- a\n- b", twoOpenGroups, true},
		{"2 consumer groups have alerts", "- a\nGroups not shown: 1.", twoOpenGroups, true},
		{"2 consumer groups have alerts", "- a\n- b\nGroups not shown: 1.", twoOpenGroups, false},
		{"2 consumer groups have alerts", "- a\n- b\n- c", twoOpenGroups, false},
		{"3 consumer groups have alerts", "- a\n- b", twoOpenGroups, false},
		{"a has stopped +2 more", "Start it.", twoOpenGroups, false},
		{"a has stopped", "Earlier alerts that have ended: 3.", nil, false},
		{"A topic's retention was raised.", "Topic t. The exporter no longer reports this.", nil, false},
		{"ending: the alert about a", "", monitoring.Alerts{ending}, true},
		{"ending: the alert about a", "", monitoring.Alerts{open, ending}, false},
	} {
		n := notification{Title: c.title, Text: c.text, Alerts: c.alerts}
		if n.isAboutOpenAlerts() != c.want {
			t.Errorf("want %t for %v:\n%s", c.want, c.alerts, n.whole())
		}
	}
}
