package extremes

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/invariants"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	pollInterval = time.Minute
	runTime      = 8 * pollInterval
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// served is an exporter that has polled the cluster for runTime.
type served struct {
	cluster
	handler http.Handler
	now     model.Instant
}

// serve must run in a synctest bubble.
func serve(t *testing.T, c cluster, config exporter.Config) served {
	config.PollInterval = pollInterval
	p := predictor.New(predictor.Config{Poll: model.MillisOf(pollInterval)})
	runtime, err := exporter.New(config, c, func() engine.Predictor { return p }, time.Now, slog.New(slog.DiscardHandler))
	must(t, err)
	handler, err := runtime.Handler("/metrics")
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); runtime.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	time.Sleep(runTime)
	synctest.Wait()
	return served{c, handler, model.InstantOf(time.Now())}
}

func (s served) get(path string) string {
	s.t.Helper()
	w := httptest.NewRecorder()
	s.handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	if w.Code != http.StatusOK {
		s.t.Fatalf("%s: status %d: %s", path, w.Code, w.Body)
	}
	return w.Body.String()
}

var topicName = regexp.MustCompile(`(idle|slow|fast)-\d{3}`)

// fail reports a fault, with the config of the topic that it names.
func (s served) fail(format string, args ...any) {
	s.t.Helper()
	text := fmt.Sprintf(format, args...)
	if t := s.topics[topicName.FindString(text)]; t != nil {
		text += fmt.Sprintf("\n\t%s has %v", t.name, t.scenario)
	}
	s.t.Error(text)
}

// A limit and a segment may each last just under 100 years, and a prediction interval reaches further.
const maxYears = 400

// sane reports whether a number can be right, by the unit in its name.
func (s served) sane(name string, v float64) bool {
	const maxSeconds = maxYears * 365 * 86400
	switch now := float64(s.now) / 1000; {
	case name == "unix", strings.HasSuffix(name, "_timestamp_seconds"):
		return v > now-2*86400 && v < now+maxSeconds
	case strings.HasSuffix(name, "_seconds"):
		return v >= 0 && v < maxSeconds
	case strings.HasSuffix(name, "_ms"):
		return v >= 0 && v < 1000*maxSeconds
	case name == "kafka_retention_group_priority":
		return v >= -4 && v < 4
	}
	return v >= 0
}

func TestMetrics(t *testing.T) {
	tier.Run(t)
	for name, shape := range map[string]exporter.Shape{
		"full": {}, "standard by topic": {Detail: metrics.Standard, Granularity: exporter.ByTopic}, "summary": {Detail: metrics.Summary},
	} {
		t.Run(name, func(t *testing.T) {
			var s served
			var page string
			synctest.Test(t, func(t *testing.T) {
				s = serve(t, newCluster(t), exporter.Config{Metrics: shape})
				page = s.get("/metrics")
			})
			s.t = t
			if name == "full" { // the invariants need every family
				must(t, invariants.New().Check(strings.NewReader(page)))
			}
			samples := map[string]string{} // by topic
			for line := range strings.Lines(page) {
				last := strings.LastIndexByte(line, ' ')
				series, text := line[:max(0, last)], strings.TrimSpace(line[last+1:])
				metric, _, _ := strings.Cut(series, "{")
				if v, err := strconv.ParseFloat(text, 64); err == nil && text != "+Inf" && !s.sane(metric, v) {
					s.fail("%s", line)
				}
				samples[topicName.FindString(series)] += line
			}
			s.compareWithUnlimited("/metrics", samples)
			if shape.Detail != metrics.Standard { // its alerts read the same series
				t.Run("alerts", func(t *testing.T) {
					s.t = t
					s.checkAlertCommands(page)
				})
			}
		})
	}
}

// compareWithUnlimited expects the same output, by topic, for a huge limit and for -1.
func (s served) compareWithUnlimited(what string, outputs map[string]string) {
	byConfig := map[string]*topic{}
	for _, t := range s.topics {
		byConfig[fmt.Sprint(t.producer, t.scenario)] = t
	}
	for name, t := range s.topics {
		twin := byConfig[fmt.Sprint(t.producer, scenario{t.own.withoutHugeLimits(), t.follower, t.skew})]
		if twin == nil { // brokers reject it
			continue
		}
		got, want := strings.Split(outputs[name], "\n"), strings.Split(strings.ReplaceAll(outputs[twin.name], twin.name, name), "\n")
		for i := range max(len(got), len(want)) {
			if i >= min(len(got), len(want)) || got[i] != want[i] {
				s.fail("%s of %s differs from that with -1:\n\t%q\n\t%q", what, name, got[i:min(i+1, len(got))], want[i:min(i+1, len(want))])
				break
			}
		}
	}
}

// walk checks every number, text and command of a decoded JSON value.
func (s served) walk(where, name string, value any) {
	switch v := value.(type) {
	case map[string]any:
		if topic, ok := v["topic"].(string); ok {
			where += " " + topic
		}
		for name, field := range v {
			if command, ok := field.(string); ok && name == "command" {
				field = fmt.Sprint(command, " # ", v["note"])
			}
			if notes, ok := v["notes"].([]any); ok && name == "cure" {
				field = withNotes(field.([]any), notes)
			}
			s.walk(where, name, field)
		}
	case []any:
		for _, item := range v {
			s.walk(where, name, item)
		}
	case float64:
		noLimit := v == -1 && strings.HasPrefix(name, "retention_") && strings.Contains(where, "whatif")
		if !noLimit && !s.sane(name, v) {
			s.fail("%s: %s is %g", where, name, v)
		}
	case string:
		s.checkText(where, v)
		s.checkCommand(v, v)
	}
}

// withNotes returns the fixes of a finding, each with its note as a shell comment.
func withNotes(fixes, notes []any) (lines []any) {
	for i, fix := range fixes {
		lines = append(lines, fmt.Sprint(fix, " # ", notes[i]))
	}
	return lines
}

// absurd matches a negative quantity, a number in a notation that no one reads, a failed format, and
// a date or duration far beyond maxYears.
var absurd = regexp.MustCompile(`NaN|%!|-Inf|(^|[ (])-[\d.,]+ ?(ms|s|m|min|h|d|y|days|bytes|[KMGTPE]iB|offsets|records)\b|\de\+\d+ (days|years)|\d{4}y\b|\b(\d{5,}|[3-9]\d{3}|1\d{3})-\d\d-\d\d`)

func (s served) checkText(where, text string) {
	for line := range strings.Lines(strings.ReplaceAll(text, "1999-12-31", "")) { // the day before the test's clock starts
		if !strings.ContainsAny(line, "0123456789%NI") { // spares the expression most lines
			continue
		}
		if found := absurd.FindString(line); found != "" {
			s.fail("%s has %q: %s", where, found, line)
		}
	}
}

// query checks a JSON response and decodes it into result.
func (s served) query(path string, result any) {
	body := s.get(path)
	var tree any
	must(s.t, json.Unmarshal([]byte(body), &tree))
	s.walk(path, "", tree)
	must(s.t, json.Unmarshal([]byte(body), result))
}

// printable is the result of check, whatif or plan.
type printable interface {
	Summary(io.Writer, model.Instant) error
	Table(io.Writer) error
}

// command checks the JSON and both tables of a command.
func (s served) command(path string, result printable) {
	s.query("/api/v1/"+path, result)
	var text strings.Builder
	must(s.t, result.Summary(&text, s.now))
	must(s.t, result.Table(&text))
	s.checkText("the table of "+path, text.String())
}

var (
	tag         = regexp.MustCompile(`<[^>]*>`)
	planSection = regexp.MustCompile(`(?s)<section id="plan".*?</section>`)
	pageCommand = regexp.MustCompile(`(?:<p class="caution">(Note: [^<]*)</p>\s*<pre>)?<code class="command[^"]*">([^<]*)</code>`)
)

// page checks a status page and returns its text.
func (s served) page(path string) string { return s.checkHTML(path, s.get(path)) }

// checkHTML checks the words and the commands in a part of a page, and returns its text.
func (s served) checkHTML(path, source string) string {
	if strings.Contains(source, "NaN") || strings.Contains(source, "Inf") {
		s.fail("%s has a coordinate that is no number", path)
	}
	text := html.UnescapeString(tag.ReplaceAllString(source, " "))
	s.checkText(path, text)
	for _, found := range pageCommand.FindAllStringSubmatch(source, -1) {
		noteBefore, command := html.UnescapeString(found[1]), html.UnescapeString(found[2])
		if strings.Contains(command, "kafka-configs.sh") {
			s.checkCommand(command, noteBefore+" "+command)
		} else {
			s.checkCommand(command, text)
		}
	}
	return text
}

// A topic with an alert lacks the finding retention_short, so the alerts come as late as they can.
func TestFindings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.allHaveMembers = true // Their offsets then cannot expire.
		s := serve(t, c, exporter.Config{Alerts: exporter.Alerts{Used: 0.99, Warn: 2 * time.Minute, Page: time.Minute}})
		var check answers.Check
		s.command("check", &check)
		s.checkFindings(check.Findings)
	})
}

func TestAPIPagesAndCommands(t *testing.T) {
	tier.Run(t)
	synctest.Test(t, func(t *testing.T) {
		s := serve(t, newCluster(t), exporter.Config{})
		s.checkForecasts()
		s.query("/api/v1/losses", new(any))
		s.page("/")
		s.command("check", new(answers.Check))
		for _, parameters := range []string{"", "?rate=1e18", fmt.Sprint("?rate=1e9&set=retention.ms=", noAge-1), "?rate=0.000001"} {
			var plan answers.Plan
			s.command("plan"+parameters, &plan)
			needs := map[string]string{}
			for _, need := range plan.Topics {
				needs[need.Topic] = fmt.Sprint(need)
			}
			s.compareWithUnlimited("plan"+parameters, needs)
		}
		changes := []string{
			"retention.ms=7", "retention.bytes=0", "cleanup.policy=delete", fmt.Sprint("retention.ms=", noAge-1), fmt.Sprint("retention.bytes=", noSize-1),
			fmt.Sprint("retention.ms=", largest), fmt.Sprint("segment.ms=", largest-1), fmt.Sprint("retention.ms=1&set=file.delete.delay.ms=", largest-1),
		}
		pages, plans := map[string]string{}, map[string]string{}
		for i, name := range slices.Sorted(maps.Keys(s.topics)) {
			pages[name] = s.page("/pair?partition=0&topic=" + name + "&group=stopped-" + name)
			if i%5 == 0 {
				s.page("/pair?partition=0&topic=" + name + "&group=healthy-" + name)
			}
			plans[name] = planSection.FindString(s.get("/group?name=stopped-" + name))
			s.checkHTML("the plan of "+name, plans[name])
			s.command("whatif?topic="+name+"&set="+changes[i%len(changes)], new(answers.WhatIf))
		}
		s.compareWithUnlimited("the page", pages)
		s.compareWithUnlimited("the plan", plans)
		if all := fmt.Sprint(plans); !strings.Contains(all, "--add-config") || !strings.Contains(all, "--shift-by") {
			t.Error("no plan has a raise, or none a reset")
		}
	})
}

// severities returns the right severities of the stopped or the healthy group, or nil for any.
func (t *topic) severities(stopped bool) []string {
	c := t.configs(t.own)[0]
	age, size := c.limit("retention.ms"), c.limit("retention.bytes")
	dueSoon := stopped && age == usualAge && size >= 1e10 && c.number("segment.ms") <= 600_000 && t.skew == 0
	switch {
	case dueSoon && c.compacts(): // the cleaner may have merged the segment with newer ones
		return []string{"critical", "warning"}
	case dueSoon:
		return []string{"critical"}
	case c.tiered() && size < noSize: // the size of remote segments is unknown
		return nil
	case !stopped, age >= noAge-1 && size >= 1e16:
		return []string{"none"}
	}
	return nil
}

func (s served) checkForecasts() {
	var body struct {
		Pairs    []json.RawMessage
		Verdicts []struct{ Consumergroup, Topic, Severity, Risk, Command string }
	}
	s.query("/api/v1/forecasts", &body)
	forecasts := map[string]string{}
	for _, raw := range body.Pairs {
		var pair struct{ Consumergroup, Topic string }
		must(s.t, json.Unmarshal(raw, &pair))
		forecasts[pair.Topic] += string(raw) + "\n"
	}
	raises := 0
	for _, v := range body.Verdicts {
		if v.Severity == "critical" && s.checkRaise(s.topics[v.Topic], v.Command) {
			raises++
		}
		isStopped := strings.HasPrefix(v.Consumergroup, "stopped")
		want := s.topics[v.Topic].severities(isStopped)
		// A stopped group's offsets expire under any retention.
		onlyExpires := isStopped && slices.Contains(want, "none") && v.Risk == "offsets_expire" && v.Severity == "warning"
		if want != nil && !slices.Contains(want, v.Severity) && !onlyExpires {
			s.fail("%s is %s, want one of %v", v.Consumergroup, v.Severity, want)
		}
	}
	if raises < 20 {
		s.fail("only %d pages have a raise", raises)
	}
	if len(body.Pairs) != 2*len(s.topics) {
		s.fail("%d pairs on %d topics", len(body.Pairs), len(s.topics))
	}
	s.compareWithUnlimited("the forecast", forecasts)
}

// checkFindings also makes sure that the matrix raises every finding whose fix changes a limit.
func (s served) checkFindings(findings []answers.Finding) {
	byTopic, kinds := map[string]string{}, map[string]bool{}
	for _, f := range findings {
		byTopic[f.Topic] += fmt.Sprintln(f)
		kinds[f.Finding] = true
	}
	s.compareWithUnlimited("the findings", byTopic)
	for _, kind := range []string{
		"inert_retention", "outlives_retention", "future_stamp", "brokers_disagree", "broker_default", "retention_short",
		"bytes_exceed_volume", "active_exceeds_cap", "old_stamps",
	} {
		if !kinds[kind] {
			s.fail("no topic has the finding %s", kind)
		}
	}
}
