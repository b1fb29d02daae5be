package random

// This file plays what a story's exporters serve through Prometheus' rules, with promtool, and then through the inhibit rules of
// an Alertmanager file.

import (
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/ruletest"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

const scrapeInterval = judges.EvaluationInterval

// These folders each have a rule file and an Alertmanager file.
const (
	presentFiles  = "../../../alerts"
	releasedFiles = "testdata/0.15.0"
)

// scrapes has the samples of each series, by the number of the scrape. Time 0 of the story is Unix time 0.
type scrapes map[string]map[int]float64

// add notes a scrape of an exporter. It leaves out the alerts that can neither page nor inhibit a page.
func (s scrapes) add(c *sim.Cluster, job, instance string, alerts []judges.ServedAlert) {
	cannotPage := func(a judges.ServedAlert) bool {
		return a.Name != verdict.RecordsLost && a.Name != verdict.LossPredicted
	}
	s.addAll(c, job, instance, slices.DeleteFunc(slices.Clone(alerts), cannotPage))
}

// addAll notes a scrape of an exporter with all its alerts.
func (s scrapes) addAll(c *sim.Cluster, job, instance string, alerts []judges.ServedAlert) {
	target := fmt.Sprintf("job=%q,instance=%q", job, instance)
	sample := func(series string, value float64) {
		if s[series] == nil {
			s[series] = map[int]float64{}
		}
		s[series][int(c.Elapsed()/scrapeInterval)] = value
	}
	sample("kafka_retention_up{"+target+"}", 1)
	for _, a := range alerts {
		message := crc32.ChecksumIEEE([]byte(wording.Message(a.Decision, shell.NoLogin)))
		deadline := view.UnixSeconds(a.Deadline.Or(model.Forever)) - view.UnixSeconds(c.Now.Add(-c.Elapsed()))
		for _, reason := range a.Reasons() {
			labels := fmt.Sprintf(`%s,alert=%q,consumergroup=%q,topic=%q,severity=%q,owner=%q,status=%q,reason=%q,message="%x"`,
				target, a.Name, a.Group, a.Topic, a.Severity, a.Owner, a.Status, reason, message)
			sample("kafka_retention_verdict_alert{"+emptyLabel.ReplaceAllString(labels, "")+"}", deadline)
		}
	}
}

// markDown makes the present scrape say that the exporter cannot read offsets.
func (s scrapes) markDown(c *sim.Cluster, job, instance string) {
	s[fmt.Sprintf("kafka_retention_up{job=%q,instance=%q}", job, instance)][int(c.Elapsed()/scrapeInterval)] = 0
}

var emptyLabel = regexp.MustCompile(`,\w+=""`)

// inputSeries returns the scrapes as promtool takes them. A series becomes stale at the first scrape that lacks it.
func (s scrapes) inputSeries() (input []map[string]string) {
	for series, samples := range s {
		values := slices.Repeat([]string{"_"}, slices.Max(slices.Collect(maps.Keys(samples)))+2)
		for i := range values {
			if value, exists := samples[i]; exists {
				values[i] = strings.TrimPrefix(strconv.FormatFloat(value, 'f', 0, 64), "+")
			} else if _, existed := samples[i-1]; existed {
				values[i] = "stale"
			}
		}
		input = append(input, map[string]string{"series": series, "values": strings.Join(values, " ")})
	}
	return input
}

// sentAlert is an alert that Prometheus sends. One without a message has been ended by its exporter.
type sentAlert struct {
	labels     map[string]string
	hasMessage bool
}

func (a sentAlert) String() string { return fmt.Sprint(a.labels) }

// evaluations has the firing alerts by the time of the evaluation.
type evaluations map[model.Millis][]sentAlert

// firingQuery is 2 for a firing alert with a message, and 1 for one without.
const firingQuery = `2 * ALERTS{alertstate="firing"} and ignoring (alertname, alertstate, message) kafka_retention:alert:min{message!=""}
	or 1 * ALERTS{alertstate="firing"}`

var (
	resultOfQuery  = regexp.MustCompile(`time: (\w+),\s+exp: nil\s+got: (.*)`)
	sampleOfResult = regexp.MustCompile(`\{(.*?)\} ([12])E`)
	labelOfSample  = regexp.MustCompile(`(\w+)="([^"]*)"`)
)

// evaluate runs the rules for groups in a folder, and returns the alerts that fire and that its inhibit rules let through. promtool
// prints a result only if it is not the expected one, so this expects each to be empty.
func (s scrapes) evaluate(t *testing.T, folder string, interval, end model.Millis) evaluations {
	t.Helper()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is missing: install Prometheus")
	}
	var queries []map[string]string
	for at := model.Millis(0); at <= end; at += interval {
		queries = append(queries, map[string]string{"expr": firingQuery, "eval_time": judges.Clock(at)})
	}
	dir := t.TempDir()
	writeYAML(t, filepath.Join(dir, "rules.yml"), rulesForGroups(t, folder))
	writeYAML(t, filepath.Join(dir, "test.yml"), map[string]any{
		"rule_files": []string{"rules.yml"}, "evaluation_interval": judges.Clock(interval),
		"tests": []map[string]any{{"interval": judges.Clock(scrapeInterval), "input_series": s.inputSeries(), "promql_expr_test": queries}},
	})
	out, err := ruletest.Output(t, filepath.Join(dir, "test.yml"))
	results := resultOfQuery.FindAllStringSubmatch(string(out), -1)
	if err != nil && len(results) == 0 {
		t.Fatalf("promtool: %v\n%s", err, out)
	}

	inhibitions := inhibitionsIn(t, folder)
	sent := evaluations{}
	for _, result := range results {
		at, err := player.ParseDuration(result[1])
		if err != nil {
			t.Fatal(err)
		}
		firing := parseAlerts(result[2])
		sent[at] = slices.DeleteFunc(slices.Clone(firing), func(a sentAlert) bool {
			return slices.ContainsFunc(firing, func(source sentAlert) bool { return inhibitions.Inhibit(source.labels, a.labels) })
		})
	}
	return sent
}

func parseAlerts(result string) (alerts []sentAlert) {
	for _, sample := range sampleOfResult.FindAllStringSubmatch(result, -1) {
		a := sentAlert{map[string]string{}, sample[2] == "2"}
		for _, label := range labelOfSample.FindAllStringSubmatch(sample[1], -1) {
			a.labels[label[1]] = label[2]
		}
		alerts = append(alerts, a)
	}
	return alerts
}

var ruleForGroups = regexp.MustCompile(`(RecordsLost|LossPredicted|HalfUsed|NotConsumed|ForecastMissing|:alert:min|:kept_alert|:last_alert|:exporter_missed)$`)

// rulesForGroups returns the rules that decide whether a group warns or pages, in their order and without their annotations.
func rulesForGroups(t *testing.T, folder string) map[string]any {
	var file struct {
		Groups []struct{ Rules []map[string]any }
	}
	readYAML(t, filepath.Join(folder, "rules.yml"), &file)
	var rules []map[string]any
	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			if ruleForGroups.MatchString(fmt.Sprint(rule["alert"])) || ruleForGroups.MatchString(fmt.Sprint(rule["record"])) {
				delete(rule, "annotations")
				rules = append(rules, rule)
			}
		}
	}
	return map[string]any{"groups": []map[string]any{{"name": "pages", "rules": rules}}}
}

func inhibitionsIn(t *testing.T, folder string) judges.Inhibitions {
	t.Helper()
	config, err := os.ReadFile(filepath.Join(folder, "alertmanager.example.yml"))
	if err != nil {
		t.Fatal(err)
	}
	inhibitions, err := judges.ParseInhibitions(string(config))
	if err != nil {
		t.Fatal(err)
	}
	return inhibitions
}

// pages returns the critical alerts of a job at one evaluation.
func (e evaluations) pages(at model.Millis, job string) []sentAlert {
	return slices.DeleteFunc(slices.Clone(e[at]), func(a sentAlert) bool {
		return a.labels["job"] != job || a.labels["severity"] != "critical"
	})
}

func readYAML(t *testing.T, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func writeYAML(t *testing.T, file string, value any) {
	t.Helper()
	text, err := yaml.Marshal(value)
	if err == nil {
		err = os.WriteFile(file, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
