package alertconfig

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
)

// Settings are valid thresholds and overrides. The zero value has the default thresholds. Settings are safe for
// concurrent use.
type Settings struct {
	entryList
	thresholds Thresholds
	owners     *ownerTemplates
	expected   Expected
	lowestUsed float64 // lowestUsed is the lowest Thresholds.Used among the general thresholds and all overrides.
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
	list, err := newEntryList(overrides)
	if err != nil {
		return Settings{}, err
	}
	s := Settings{entryList: list, thresholds: t, owners: newOwnerTemplates(), lowestUsed: t.Used}
	for i, v := range overrides {
		s.entries[i].owner, err = s.owners.compile(v.Owner)
		if err != nil {
			return Settings{}, fmt.Errorf("overrides: entry %d: owner: %w; it may use $labels.consumergroup and $labels.topic", i+1, err)
		}
		s.lowestUsed = min(s.lowestUsed, t.With(v).Used)
	}
	s.expected = expectedBy(s.entries)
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
	i := s.first(group, topic, func(e *entry) bool {
		if e.Required == nil {
			return false
		}
		return *e.Required || !exemptOnlyByName || e.patterns.Group.Spells(group)
	})
	if i < 0 {
		return false, false
	}
	return *s.entries[i].Required, true
}

// SetsMaxLag reports whether any entry sets "max_lag".
func (s Settings) SetsMaxLag() bool {
	return slices.ContainsFunc(s.entries, func(e entry) bool { return e.MaxLag != nil })
}

// MaxLag returns how long a record of the topic may wait for the group's commit, or 0 if there is no limit.
func (s Settings) MaxLag(group, topic string) model.Millis {
	if i := s.first(group, topic, func(e *entry) bool { return e.MaxLag != nil }); i >= 0 {
		return model.MillisOf(*s.entries[i].MaxLag)
	}
	return 0
}

// AutoOffsetReset returns the value of the first matching entry that sets "auto_offset_reset", or "" if there is none.
func (s Settings) AutoOffsetReset(group, topic string) string {
	if i := s.first(group, topic, func(e *entry) bool { return e.AutoOffsetReset != "" }); i >= 0 {
		return s.entries[i].AutoOffsetReset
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
	i := s.firstToApply(group, topic)
	if i < 0 {
		return Match{Thresholds: s.Thresholds()}
	}
	e := &s.entries[i]
	match := Match{Thresholds: s.thresholds.With(e.Override), Highest: e.Severity, Owner: e.Owner}
	if e.owner != nil {
		match.Owner = s.owners.expand(e.owner, group, topic)
	}
	return match
}
