package lagexporter

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

// TestEverydayUse runs one exporter with the default flags, and one as the guide says, on a broker with the
// default retention of a week.
func TestEverydayUse(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c, binary := kafkatest.Start(t, kafkatest.Options{}), endtoend.Build(t)
	plainAt := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	var plain *endtoend.Program
	startPlain := func() { plain = endtoend.RunAt(t, binary, plainAt, c.Addresses(), nil) }
	guided := followGuide(t, c, binary, plainAt)
	t.Run("with traffic", func(t *testing.T) {
		traffic := startTraffic(t, c.For(t), kafkatest.Topic{Name: "orders"})
		startPlain() // A running exporter might find the topic only after the lags have begun, and could then not date them.
		checkAges(t, traffic, plain)
		guided.checkRates()
	})
	const note = "Set --poll.interval=15s."
	for program, wantNote := range map[*endtoend.Program]bool{plain: true, guided.exporter: false} {
		if page, _ := program.Get("/"); strings.Contains(string(page), note) != wantNote {
			t.Errorf("want %q = %t on:\n%s", note, wantNote, page)
		}
	}
	guided.checkInternalTopics()
	guided.awaitAlerts(oldAlerts)
	c.Broker(1).Stop()
	stopped := time.Now()
	guided.awaitAlerts(oldAlerts, "KafkaUnreachable")
	t.Logf("the guide's alert fired %v after the broker had stopped", time.Since(stopped).Round(time.Second))
}

// followGuide starts an exporter and a Prometheus with the guide's flags, scrape job and rule. Prometheus also scrapes other.
func followGuide(t *testing.T, c *kafkatest.Cluster, binary, other string) *scene {
	step := endtoend.ManualPage(t, "guide/lag-exporter.md")
	flags := regexp.MustCompile("`(--poll[^`]+)`").FindStringSubmatch(step)[1]
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(step, -1)
	listen, rules := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), filepath.Join(t.TempDir(), "rules.yml")
	c.Must(os.WriteFile(rules, []byte(blocks[2][1]), 0o600))
	config := strings.ReplaceAll(blocks[0][1], "localhost:10059", listen) + fmt.Sprintf(
		"  - {job_name: other, scrape_interval: 15s, metrics_path: %s, static_configs: [{targets: [%q]}]}\nrule_files: [%q]\n",
		exporter.KafkaExporterPath, other, rules)
	program := endtoend.RunAt(t, binary, listen, c.Addresses(), nil, strings.Fields(flags)...)
	return &scene{Cluster: c, t: t, exporter: program, prometheus: stack.StartWith(t, config)}
}

func (s *scene) value(query string, at time.Time) float64 {
	found, err := s.prometheus.Instant(s.t.Context(), query, at)
	if err != nil || len(found) != 1 {
		s.t.Errorf("%s: %v, %v", query, found, err)
		return 0
	}
	return found[0].Points[0].Value
}

func (s *scene) checkRates() {
	worst := 0.0
	for ago := time.Duration(0); ago < 5*time.Minute; ago += 5 * time.Second {
		rate := s.value(`rate(kafka_topic_partition_current_offset{job="kafka-exporter", topic="orders"}[1m])`, time.Now().Add(-ago))
		worst = max(worst, math.Abs(rate/perSecond-1))
	}
	s.t.Logf("rate[1m] is off by at most %.1f %%", 100*worst)
	if worst > 0.1 {
		s.t.Error("that is more than a tenth")
	}
}

func (s *scene) checkInternalTopics() {
	for _, topic := range []string{"__consumer_offsets", "__transaction_state"} {
		if got := s.value(`min(kafka_topic_partition_replicas{job="kafka-exporter", topic="`+topic+`"})`, time.Now()); got != 1 {
			s.t.Errorf("%s has %v replicas, want 1", topic, got)
		}
	}
	page, _ := s.exporter.Get("/metrics")
	if raised := regexp.MustCompile(`(?m)^\w+(finding|alert|verdict)\w*\{.*topic="__.*`).FindAll(page, -1); len(raised) > 0 {
		s.t.Errorf("internal topics raise %q", raised)
	}
}

func checkAges(t *testing.T, tr *traffic, program *endtoend.Program) {
	groups := map[string]struct {
		age   func() time.Duration
		slope int
		trend string
	}{
		"stops": {tr.consume("stops", func(d time.Duration) time.Duration { return max(0, d-time.Minute) }), 1, "falling behind"},
		"slow":  {tr.consume("slow", func(d time.Duration) time.Duration { return d / 2 }), 1, "falling behind"},
		"cured": {tr.consume("cured", func(d time.Duration) time.Duration { return max(0, min(d-time.Minute, 11*time.Minute-d)) }), -1, "catching up"},
		"idles": {func() time.Duration { return 0 }, 0, ""},
	}
	tr.idleBeforeMarker("idles")
	var worst time.Duration
	for running := 2 * time.Minute; running <= 8*time.Minute+30*time.Second; running += 13 * time.Second {
		harness.SleepUntil(tr.began.Add(running))
		for name, g := range groups {
			text, _, _ := strings.Cut(cellOf(t, program, name), "<")
			shown, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
			worst = max(worst, (shown - g.age()).Abs())
			if err != nil || (shown-g.age()).Abs() > 2*offsetsDelay+g.age()/10 {
				t.Errorf("after %v, %s is behind by %q, want %v", running, name, text, g.age())
			}
		}
	}
	t.Logf("the ages are off by at most %v, with the time since the last poll", worst.Round(time.Second))
	for name, g := range groups {
		if cell := cellOf(t, program, name); lastSlope(cell) != g.slope || !strings.Contains(cell, g.trend) {
			t.Errorf("%s: want the slope %d and %q in %s", name, g.slope, g.trend, cell)
		}
	}
}

// cellOf returns the HTML of a group's cell "Behind by".
func cellOf(t *testing.T, program *endtoend.Program, group string) string {
	page, _ := program.Get("/?q=" + group)
	cell := regexp.MustCompile(`<td class="c-behind">(.*?)</td>`).FindSubmatch(page)
	if cell == nil {
		t.Fatalf("no row for %s in:\n%s", group, page)
	}
	return string(cell[1])
}

// lastSlope returns 1 if a cell's graph rises at its end, -1 if it falls, and 0 without a graph.
func lastSlope(cell string) int {
	heights := regexp.MustCompile(` ([\d.]+)(?:h0)?L[\d.]+ ([\d.]+)"`).FindStringSubmatch(cell)
	if heights == nil {
		return 0
	}
	var before, last float64
	fmt.Sscan(heights[1]+" "+heights[2], &before, &last)
	return cmp.Compare(before, last) // SVG counts downwards.
}
