package alerts_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/internal/ruletest"
)

type ruleFile struct {
	Groups []struct {
		Name  string
		Rules []*rule
	}
}

func (f ruleFile) groupNames() (names []string) {
	for _, g := range f.Groups {
		names = append(names, g.Name)
	}
	return names
}

func renderedFile(t *testing.T, o alerts.Options) (file ruleFile) {
	t.Helper()
	text, err := alerts.Render(o)
	if err == nil {
		err = yaml.Unmarshal(text, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func portable(o alerts.Options) alerts.Options {
	o.Portable = true
	return o
}

func TestTemplateQueriesAreLimited(t *testing.T) {
	query := regexp.MustCompile(`\bquery\b`)
	for _, o := range []alerts.Options{alerts.Default(), portable(alerts.Default())} {
		for _, r := range rendered(t, o) {
			left := 1
			if o.Portable {
				left = 0
			}
			for _, text := range r.Annotations {
				left -= len(query.FindAllString(text, -1))
			}
			if left < 0 || o.Portable && r.KeepFiringFor != "" {
				t.Errorf("%s, portable %t: %d queries too many, keep_firing_for %q", r.Alert, o.Portable, -left, r.KeepFiringFor)
			}
		}
	}
}

func TestNoAlertJoinsScrapedWithRecordedSeries(t *testing.T) {
	scraped, recorded := regexp.MustCompile(`(^|[^:])kafka_retention_`), regexp.MustCompile(`:kafka_retention_|kafka_retention:|ALERTS`)
	// A label that the ruler adds does not disturb a join that names its labels.
	joinedOn := regexp.MustCompile(`on \(job, kafka_cluster\) (\(\s+)?\w+_over_time\([\w:]+`)
	for _, r := range rendered(t, portable(teams(t, 3))) {
		if r.Alert != "" && scraped.MatchString(r.Expr) && recorded.MatchString(joinedOn.ReplaceAllString(r.Expr, "")) {
			t.Errorf("%s:\n%s", r.Alert, r.Expr)
		}
	}
}

// TestRulerMayAddLabels imitates Thanos Ruler, which labels all it writes, and vmalert's alertgroup.
func TestRulerMayAddLabels(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	owned := overridden(t, "- {topic: t, owner: 'team-{{ $labels.topic }}', warn: 20h}")
	for _, c := range []struct {
		name, test string
		o          alerts.Options
	}{
		{"default", "firing.yml", alerts.Default()},
		{"portable with overrides", "firing.yml", portable(owned)},
		{"description", "text.yml", owned},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			file := renderedFile(t, c.o)
			for _, g := range file.Groups {
				for _, r := range g.Rules {
					if r.Labels == nil {
						r.Labels = map[string]string{}
					}
					r.Labels["ruler"] = "a"
					if r.Alert != "" {
						r.Labels["alertgroup"] = g.Name
					}
				}
			}
			text, err := yaml.Marshal(file)
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			write(t, dir, "rules.yml", text)
			ruletest.Run(t, write(t, dir, c.test, read(t, "rules_test/rulers/"+c.test)))
		})
	}
}

// promtool shows an alert's value only in annotations, so this runs the expression as a query.
func TestValueOfHalfUsedIsTheRatio(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	dir, rules := t.TempDir(), rendered(t, alerts.Default())
	halfUsed := rules[slices.IndexFunc(rules, func(r rule) bool { return r.Alert == "KafkaRetentionHalfUsed" })]
	write(t, dir, "rules.yml", read(t, "rules.yml"))
	ruletest.Run(t, write(t, dir, "test.yml", fmt.Appendf(nil, `
rule_files: [rules.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'kafka_retention_group_retention_used_ratio{consumergroup="g"}', values: "0.6123456789"}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="g"}', values: "35160"}
    promql_expr_test:
      - {eval_time: 1m, expr: %q, exp_samples: [{labels: '{}', value: 0.6123456789}]}
`, "sum("+halfUsed.Expr+")")))
}
