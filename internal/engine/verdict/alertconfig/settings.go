package alertconfig

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"kafka-retention-exporter/internal/input"
)

// Settings are valid thresholds and overrides. The zero value has the default thresholds.
type Settings struct {
	thresholds Thresholds
	entries    []entry
	lowestUsed float64
}

// entry is a compiled Override. A nil pattern matches all.
type entry struct {
	Override
	group, topic *regexp.Regexp
	owner        *template.Template // nil if Owner is plain text
	groupNames   []string           // those that Group has literally
}

// matches is false for an empty topic if the entry has one.
func (e *entry) matches(group, topic string) bool {
	return (e.group == nil || e.group.MatchString(group)) && (e.topic == nil || topic != "" && e.topic.MatchString(topic))
}

// Match is what the settings say about one group and topic.
type Match struct {
	Thresholds
	Highest Severity // empty if there is no limit
	Owner   string
}

// NewSettings validates and compiles the settings. Errors begin with the name of the setting.
func NewSettings(t Thresholds, overrides []Override) (Settings, error) {
	if err := t.Validate(overrides); err != nil {
		return Settings{}, err
	}
	s := Settings{thresholds: t, lowestUsed: t.Used}
	for i, v := range overrides {
		owner, err := parseOwner(v.Owner)
		if err != nil {
			return Settings{}, fmt.Errorf("overrides: entry %d: owner: %w; it may use $labels.consumergroup and $labels.topic", i+1, err)
		}
		group, _ := input.WholeName(v.Group) // Validate has compiled both
		topic, _ := input.WholeName(v.Topic)
		s.entries = append(s.entries, entry{v, group, topic, owner, input.Literals(v.Group)})
		s.lowestUsed = min(s.lowestUsed, t.With(v).Used)
	}
	return s, nil
}

// Thresholds returns the thresholds that apply without an override.
func (s Settings) Thresholds() Thresholds { return cmp.Or(s.thresholds, Default()) }

// LowestUsed returns the lowest used threshold of any group.
func (s Settings) LowestUsed() float64 { return cmp.Or(s.lowestUsed, Default().Used) }

// Required returns what the first matching entry that sets required says. With literally, an entry that sets it to
// false counts only if it names the group literally.
func (s Settings) Required(group, topic string, literally bool) (required, set bool) {
	for i := range s.entries {
		e := &s.entries[i]
		if e.Required != nil && e.matches(group, topic) && (*e.Required || !literally || slices.Contains(e.groupNames, group)) {
			return *e.Required, true
		}
	}
	return false, false
}

// For applies the first matching override.
func (s Settings) For(group, topic string) Match {
	for _, e := range s.entries {
		if !e.OnlyRequired() && e.matches(group, topic) {
			m := Match{s.thresholds.With(e.Override), e.Severity, e.Owner}
			if e.owner != nil {
				m.Owner, _ = expandOwner(e.owner, group, topic) // an alert without an owner takes the default route
			}
			return m
		}
	}
	return Match{Thresholds: s.Thresholds()}
}

// parseOwner accepts the text functions of Prometheus' templates, so that one file serves the rules and the exporter.
func parseOwner(text string) (owner *template.Template, err error) {
	if !strings.Contains(text, "{{") {
		return owner, nil
	}
	owner, err = template.New("").Option("missingkey=error").Funcs(template.FuncMap{
		"toUpper": strings.ToUpper, "toLower": strings.ToLower, "match": regexp.MatchString, "reReplaceAll": replaceAll,
	}).Parse("{{ $labels := . }}" + text)
	if err == nil {
		_, err = expandOwner(owner, "group", "topic")
	}
	return owner, err
}

func replaceAll(pattern, replacement, text string) (string, error) {
	re, err := regexp.Compile(pattern)
	if err != nil {
		return "", err
	}
	return re.ReplaceAllString(text, replacement), nil
}

func expandOwner(owner *template.Template, group, topic string) (string, error) {
	var out strings.Builder
	if err := owner.Execute(&out, map[string]string{"consumergroup": group, "topic": topic}); err != nil {
		return "", err
	}
	return out.String(), nil
}
