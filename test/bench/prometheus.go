package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"slices"
	"syscall"
	"time"

	"kafka-retention-exporter/test/helpers/monitoring"
)

const prometheusConfig = `global: {scrape_interval: %[1]v, scrape_timeout: %[1]v, evaluation_interval: %[1]v}
rule_files: [%[2]q]
scrape_configs:
  - job_name: kafka-retention
    static_configs:
      - {targets: [%[3]q], labels: {kafka_cluster: main}}
`

type span struct{ start, end time.Time }

func spanOf(start time.Time, seconds float64) span {
	return span{start, start.Add(time.Duration(seconds * float64(time.Second)))}
}

// without returns the length of s outside the pauses, which do not overlap each other.
func (s span) without(pauses []span) time.Duration {
	length := s.end.Sub(s.start)
	var paused time.Duration
	for _, p := range pauses {
		paused += max(0, min(length, p.end.Sub(s.start))-max(0, p.start.Sub(s.start)))
	}
	return length - paused
}

// prometheus is a server that scrapes one exporter. It can be paused while something else is
// measured, and reports evaluation times net of those pauses.
type prometheus struct {
	*server
	pauses      []span
	own         scrape            // its own metrics at the last refresh
	evaluations map[string][]span // by rule group
}

func startPrometheus(ctx context.Context, dir, rules, target string, interval time.Duration) (*prometheus, error) {
	dir, err := os.MkdirTemp(dir, "prometheus-")
	if err != nil {
		return nil, err
	}
	s, err := newServer("")
	if err != nil {
		return nil, err
	}
	// A query must outlast the longest pause.
	started, err := monitoring.StartPrometheusAs(ctx, "prometheus", dir, s.address, fmt.Sprintf(prometheusConfig, interval, rules, target), "--query.timeout=30m")
	if err != nil {
		s.stop()
		return nil, err
	}
	s.Process = started.Process()
	return &prometheus{server: s, evaluations: map[string][]span{}}, nil
}

// pause and resume ignore a server that has exited: the next request to it fails.
func (p *prometheus) pause() {
	_ = p.Signal(syscall.SIGSTOP)
	p.pauses = append(p.pauses, span{start: time.Now()})
}

func (p *prometheus) resume() {
	p.pauses[len(p.pauses)-1].end = time.Now()
	_ = p.Signal(syscall.SIGCONT)
}

// refresh records each rule group's last evaluation. It avoids the rules API, whose response lists
// every alert and would add to the server's memory.
func (p *prometheus) refresh(ctx context.Context) (err error) {
	if p.own, err = scrapeOf(ctx, p.server); err != nil {
		return err
	}
	for group, at := range p.own.samples["prometheus_rule_group_last_evaluation_timestamp_seconds"] {
		last := spanOf(time.UnixMicro(int64(at*1e6)), p.own.samples["prometheus_rule_group_last_duration_seconds"][group])
		if !slices.Contains(p.evaluations[group], last) {
			p.evaluations[group] = append(p.evaluations[group], last)
		}
	}
	return nil
}

// ruleTime sums the rule groups' median durations over the evaluations that ended after since. n is
// the smallest number of those that a group has.
func (p *prometheus) ruleTime(since time.Time) (ms float64, n int) {
	for _, evaluations := range p.evaluations {
		var durations []float64
		for _, e := range evaluations {
			if e.end.After(since) {
				durations = append(durations, milliseconds(e.without(p.pauses)))
			}
		}
		if len(durations) == 0 {
			return 0, 0
		}
		if n == 0 || len(durations) < n {
			n = len(durations)
		}
		ms += median(durations)
	}
	return ms, n
}

func (p *prometheus) api(ctx context.Context, path string, data any) error {
	body, err := p.get(ctx, "/api/v1/"+path, nil)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, &struct{ Data any }{data})
}

// count evaluates an expression that yields one integer, or nothing for 0.
func (p *prometheus) count(ctx context.Context, expr string) (int, error) {
	var data struct {
		Result []struct{ Value [2]json.Number }
	}
	if err := p.api(ctx, "query?query="+url.QueryEscape(expr), &data); err != nil || len(data.Result) == 0 {
		return 0, err
	}
	n, err := data.Result[0].Value[1].Float64()
	return int(n), err
}

// rule is the last evaluation of a rule, as the API returns it.
type rule struct {
	Name, LastError string
	LastEvaluation  time.Time
	EvaluationTime  float64 // seconds
	Alerts          []alert
}

type alert struct{ Labels, Annotations map[string]string }

func (p *prometheus) rules(ctx context.Context) (rules []rule, err error) {
	var data struct{ Groups []struct{ Rules []rule } }
	if err := p.api(ctx, "rules", &data); err != nil {
		return nil, err
	}
	for _, group := range data.Groups {
		for _, r := range group.Rules {
			r.EvaluationTime = spanOf(r.LastEvaluation, r.EvaluationTime).without(p.pauses).Seconds()
			rules = append(rules, r)
		}
	}
	return rules, nil
}
