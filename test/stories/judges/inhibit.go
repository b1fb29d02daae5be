package judges

import (
	"fmt"
	"regexp"
	"slices"

	"gopkg.in/yaml.v3"
)

// Inhibitions are the inhibit rules of an Alertmanager file.
type Inhibitions []inhibitRule

type inhibitRule struct {
	Source []matcher `yaml:"source_matchers"`
	Target []matcher `yaml:"target_matchers"`
	Equal  []string
}

// ParseInhibitions takes the text of an Alertmanager file.
func ParseInhibitions(config string) (Inhibitions, error) {
	var file struct {
		Rules Inhibitions `yaml:"inhibit_rules"`
	}
	err := yaml.Unmarshal([]byte(config), &file)
	return file.Rules, err
}

// Inhibit reports whether one alert inhibits another. Each is given by its labels.
func (rules Inhibitions) Inhibit(source, target map[string]string) bool {
	differs := func(label string) bool { return source[label] != target[label] }
	return slices.ContainsFunc(rules, func(r inhibitRule) bool {
		return !slices.ContainsFunc(r.Equal, differs) && matchesAll(r.Source, source) && matchesAll(r.Target, target)
	})
}

type matcher struct {
	label     string
	values    *regexp.Regexp
	isNegated bool
}

var matcherParts = regexp.MustCompile(`^(\w+) (=|!=|=~) "(.*)"$`)

// UnmarshalText reads a matcher such as severity = "critical".
func (m *matcher) UnmarshalText(text []byte) (err error) {
	parts := matcherParts.FindStringSubmatch(string(text))
	if parts == nil {
		return fmt.Errorf("cannot read the matcher %s", text)
	}
	operator, pattern := parts[2], parts[3]
	if operator != "=~" {
		pattern = regexp.QuoteMeta(pattern)
	}
	m.label, m.isNegated = parts[1], operator == "!="
	m.values, err = regexp.Compile("^(?:" + pattern + ")$")
	return err
}

func matchesAll(matchers []matcher, labels map[string]string) bool {
	return !slices.ContainsFunc(matchers, func(m matcher) bool { return m.values.MatchString(labels[m.label]) == m.isNegated })
}
