package alertconfig

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// Settings are valid thresholds and overrides. The zero value has the default thresholds.
type Settings struct {
	thresholds Thresholds
	entries    []entry
	expected   Expected
	lowestUsed float64 // lowestUsed is the lowest Thresholds.Used among the general thresholds and all overrides.
}

// entry is an Override with its patterns and its owner template compiled. A nil pattern matches every name.
type entry struct {
	Override
	group, topic *regexp.Regexp
	owner        *template.Template // owner is nil if Override.Owner is plain text.
	groupNames   []string           // groupNames are the group pattern's literal names: "app" for "app|test-.*".
}

// newEntry compiles the patterns of v, which must be valid.
func newEntry(v Override) entry {
	group, _ := input.WholeName(v.Group)
	topic, _ := input.WholeName(v.Topic)
	return entry{Override: v, group: group, topic: topic, groupNames: input.Literals(v.Group)}
}

// matches reports whether the entry applies to a group and a topic. An empty topic means that the group's topics are
// unknown, and matches only an entry without a topic pattern.
func (e *entry) matches(group, topic string) bool {
	if e.group != nil && !e.group.MatchString(group) {
		return false
	}
	if e.topic == nil {
		return true
	}
	return topic != "" && e.topic.MatchString(topic)
}

// Match is what the settings say about one group and topic.
type Match struct {
	Thresholds
	Highest Severity // Highest is the highest severity that an alert can have, or empty for no limit.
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
		e := newEntry(v)
		e.owner = owner
		s.entries = append(s.entries, e)
		s.lowestUsed = min(s.lowestUsed, t.With(v).Used)
	}
	s.expected = expectedBy(overrides)
	return s, nil
}

// Thresholds returns the thresholds that apply without an override.
func (s Settings) Thresholds() Thresholds { return cmp.Or(s.thresholds, Default()) }

// LowestUsed returns the lowest threshold, over all groups, for the warning that a lag takes up too large a
// share of the retention.
func (s Settings) LowestUsed() float64 { return cmp.Or(s.lowestUsed, Default().Used) }

// Required returns whether the group must read the topic, by the first matching entry that sets "required"; set is
// false if no entry does. If exemptOnlyByName is set, "required: false" counts only in an entry whose pattern spells
// out the group's name, rather than matching it by a wildcard.
func (s Settings) Required(group, topic string, exemptOnlyByName bool) (required, set bool) {
	for i := range s.entries {
		e := &s.entries[i]
		if e.Required == nil || !e.matches(group, topic) {
			continue
		}
		exempts := !*e.Required
		if exempts && exemptOnlyByName && !slices.Contains(e.groupNames, group) {
			continue
		}
		return *e.Required, true
	}
	return false, false
}

// SetsMaxLag reports whether any entry sets "max_lag".
func (s Settings) SetsMaxLag() bool {
	return slices.ContainsFunc(s.entries, func(e entry) bool { return e.MaxLag != nil })
}

// MaxLag returns how long a record of the topic may wait for the group's commit, or 0 if there is no limit.
func (s Settings) MaxLag(group, topic string) model.Millis {
	for i := range s.entries {
		if e := &s.entries[i]; e.MaxLag != nil && e.matches(group, topic) {
			return model.MillisOf(*e.MaxLag)
		}
	}
	return 0
}

// AutoOffsetReset returns the value of the first matching entry that sets "auto_offset_reset", or "" if there is none.
func (s Settings) AutoOffsetReset(group, topic string) string {
	for i := range s.entries {
		if e := &s.entries[i]; e.AutoOffsetReset != "" && e.matches(group, topic) {
			return e.AutoOffsetReset
		}
	}
	return ""
}

// StartsAtEarliest reports whether AutoOffsetReset is earliest.
func (s Settings) StartsAtEarliest(group, topic string) bool {
	return s.AutoOffsetReset(group, topic) == earliest
}

// For returns the thresholds, the severity limit and the owner of a group on a topic. They come from the first
// matching entry that hides later ones. Without such an entry, only the general thresholds apply.
func (s Settings) For(group, topic string) Match {
	i := firstToApply(s.entries, group, topic)
	if i < 0 {
		return Match{Thresholds: s.Thresholds()}
	}
	e := &s.entries[i]
	match := Match{Thresholds: s.thresholds.With(e.Override), Highest: e.Severity, Owner: e.Owner}
	if e.owner != nil {
		// A template that fails leaves the owner empty, so the alert takes Alertmanager's default route.
		match.Owner, _ = expandOwner(e.owner, group, topic)
	}
	return match
}

// firstToApply returns the index of the first entry that matches and hides later ones, or -1.
func firstToApply(entries []entry, group, topic string) int {
	return slices.IndexFunc(entries, func(e entry) bool { return e.HidesLaterEntries() && e.matches(group, topic) })
}

// parseOwner compiles the template for an alert's owner label, and tries it on a sample group and topic. It returns nil
// for plain text. The template can use $labels and some text functions of Prometheus.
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
