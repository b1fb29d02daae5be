package alerts_test

import (
	"regexp"
	"slices"
	"testing"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
)

// rule is an entry of a rendered file.
type rule struct {
	Record, Alert, Expr, For string            `yaml:",omitempty"`
	KeepFiringFor            string            `yaml:"keep_firing_for,omitempty"`
	Labels, Annotations      map[string]string `yaml:",omitempty"`
}

// waitsUnlessUrgent reports whether the rule is the page that has its wait in its expression.
func (r rule) waitsUnlessUrgent() bool {
	return r.Alert == "KafkaRetentionLossPredicted" && r.Labels["severity"] == "critical"
}

// wait returns how long the rule waits if nothing is urgent.
func (r rule) wait() string {
	offsets := regexp.MustCompile(`offset (\w+)`).FindAllStringSubmatch(r.Expr, -1)
	if len(offsets) == 0 {
		return r.For
	}
	return offsets[len(offsets)-1][1]
}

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

// forms returns the options of the rules with and without --portable.
func forms() map[string]alerts.Options {
	portable := alerts.Default()
	portable.Portable = true
	return map[string]alerts.Options{"default": alerts.Default(), "portable": portable}
}

func compact(o alerts.Options) alerts.Options {
	o.Compact = true
	return o
}

func renderedFile(t *testing.T, o alerts.Options) (file ruleFile) {
	t.Helper()
	text, err := alerts.Render(o)
	if err != nil {
		t.Fatal(err)
	}
	unmarshal(t, text, &file)
	return file
}

func rendered(t *testing.T, o alerts.Options) (rules []rule) {
	t.Helper()
	for _, g := range renderedFile(t, o).Groups {
		for _, r := range g.Rules {
			rules = append(rules, *r)
		}
	}
	return rules
}

// alertRules leaves out the recording rules.
func alertRules(t *testing.T, o alerts.Options) []rule {
	t.Helper()
	return slices.DeleteFunc(rendered(t, o), func(r rule) bool { return r.Alert == "" })
}

func marshal(t *testing.T, v any) []byte {
	t.Helper()
	text, err := yaml.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func unmarshal(t *testing.T, text []byte, v any) {
	t.Helper()
	if err := yaml.Unmarshal(text, v); err != nil {
		t.Fatal(err)
	}
}
