package endtoend

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/test/endtoend/scenario"
	"kafka-retention-exporter/test/endtoend/score"
	"kafka-retention-exporter/test/outputs/stack"
)

var update = flag.Bool("update", false, "write the score of the alert rules into docs/design/accuracy.md")

// queryStep is the resolution of the ALERTS query. Rules are evaluated every second.
const queryStep = 500 * time.Millisecond

// scaleOf returns the rules' scale for a retention; 1 is a day.
func scaleOf(retention time.Duration) float64 { return retention.Hours() / 24 }

// watchAlerts starts a Prometheus that scrapes every second and evaluates the shipped rules and the
// comparison rules, scaled to the retention.
func watchAlerts(t *testing.T, p *Program, retention time.Duration) *stack.Prometheus {
	t.Helper()
	options := alerts.Default()
	options.Scale = scaleOf(retention)
	shipped, err := alerts.Render(options)
	if err != nil {
		t.Fatal(err)
	}
	rules, err := score.RuleFile(shipped, score.Families(scaleOf(retention))...)
	if err != nil {
		t.Fatal(err)
	}
	alertmanager := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(alertmanager.Close)
	return stack.Start(t, strings.TrimPrefix(p.base, "http://"), rules, alertmanager.Listener.Addr().String())
}

// thresholdFlags gives the exporter its default thresholds, scaled to the retention.
func thresholdFlags(retention time.Duration) []string {
	scaled := func(d time.Duration) string {
		return time.Duration(float64(d) * scaleOf(retention)).Round(time.Millisecond).String()
	}
	return []string{"--alerts.warn=" + scaled(threshold.WarnHorizon), "--alerts.page=" + scaled(threshold.PageHorizon)}
}

// scoreAlerts adds the alerts of a run to the board.
func scoreAlerts(t *testing.T, board *score.Board, p *stack.Prometheus, records []*scenario.Record, retention time.Duration) {
	t.Helper()
	run := runOf(records, retention)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	fired, err := p.Range(ctx, `ALERTS{alertstate="firing", consumergroup!=""}`, run.From, run.To, queryStep)
	if err != nil {
		t.Fatal(err)
	}
	board.Add(run, func(set score.Set) score.Alarms { return alarms(fired, set) })
	logPageLeads(t, run, fired)
	checkRecordsLost(t, run, alarms(fired, score.Set{Alerts: []string{"KafkaRetentionRecordsLost"}}))
}

// reportDelay allows for a poll, a scrape and an evaluation between a loss and its alert, on a busy machine.
const reportDelay = 5 * time.Second

// checkRecordsLost requires that alert for each pair that has lost records, and for no other.
func checkRecordsLost(t *testing.T, run score.Run, reported score.Alarms) {
	t.Helper()
	for _, fate := range run.Fates {
		isReported := len(reported[fate.Pair]) > 0
		isDue := len(fate.Losses) > 0 && fate.Losses[0].Add(reportDelay).Before(run.To)
		if isDue && !isReported {
			t.Errorf("%s lost records at %v, and has no KafkaRetentionRecordsLost", fate.Pair, fate.Losses[0])
		}
		if isReported && len(fate.Losses) == 0 && len(fate.Surprises) == 0 {
			t.Errorf("%s lost nothing, and has KafkaRetentionRecordsLost", fate.Pair)
		}
	}
}

// logPageLeads logs how long before each pair's first loss each paging alert began. The board has only totals, so this
// shows which pair a rule set missed.
func logPageLeads(t *testing.T, run score.Run, fired []stack.Series) {
	t.Helper()
	for _, fate := range run.Fates {
		if len(fate.Losses) == 0 {
			continue
		}
		var leads []string
		for _, s := range fired {
			ofPair := pairName(s.Labels["consumergroup"], s.Labels["topic"]) == fate.Pair
			lead := fate.Losses[0].Sub(s.Points[0].At)
			if ofPair && s.Labels["severity"] == "critical" && lead > 0 {
				leads = append(leads, fmt.Sprintf("%s %.1f s", s.Labels["alertname"], lead.Seconds()))
			}
		}
		t.Logf("pages before the loss of %s: %s", fate.Pair, strings.Join(leads, ", "))
	}
}

// runOf returns the pairs' actual losses between the first and last poll.
func runOf(records []*scenario.Record, retention time.Duration) score.Run {
	polls := records[0].Polls
	r := score.Run{From: polls[0].At, To: polls[len(polls)-1].At, Scale: scaleOf(retention)}
	for _, record := range records {
		r.Fates = append(r.Fates, score.Fate{
			Pair: pairName(record.Pair.Group, record.Pair.Topic), Losses: record.Losses(), Surprises: record.Surprises(),
		})
	}
	return r
}

// alarms returns, by pair, the periods in which any alert of the set fired.
func alarms(fired []stack.Series, set score.Set) score.Alarms {
	instants := map[string][]time.Time{}
	for _, s := range fired {
		if set.Has(s.Labels) {
			pair := pairName(s.Labels["consumergroup"], s.Labels["topic"])
			for _, point := range s.Points {
				instants[pair] = append(instants[pair], point.At)
			}
		}
	}
	out := score.Alarms{}
	for pair, at := range instants {
		out[pair] = score.Spans(at, queryStep)
	}
	return out
}

func pairName(group, topic string) string { return group + " " + topic }

// writeScore publishes the score in the documentation.
func writeScore(t *testing.T, board *score.Board) {
	t.Helper()
	const path = root + "/docs/design/accuracy.md"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	made := fmt.Sprintf("Measured on %s with %s on %s/%s, %d cores: ", time.Now().UTC().Format(time.DateOnly), runtime.Version(), runtime.GOOS, runtime.GOARCH, runtime.NumCPU())
	text, err := docs.Replace(string(page), "score", made+board.Text())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
