package alertconfig

import (
	"cmp"
	"fmt"
	"slices"
	"time"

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
	// HasOwnWarn and HasOwnPage are set if an entry gives that threshold. It then holds on a shorter retention than a flag does.
	HasOwnWarn, HasOwnPage bool
	// StatedWarn is Warn as its entry or flag gives it. Warn is never below Page, so it may be longer.
	StatedWarn time.Duration
	Highest    Severity // Highest is the highest severity that an alert can have, or empty for no limit.
	Owner      string
}

// NewSettings validates and compiles the settings. Errors begin with the name of the setting.
func NewSettings(t Thresholds, overrides []Override) (Settings, error) {
	if err := t.Validate(); err != nil {
		return Settings{}, err
	}
	for i, v := range overrides {
		if err := v.validate(); err != nil {
			return Settings{}, fmt.Errorf("overrides: entry %d: %w", i+1, err)
		}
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
		s.lowestUsed = min(s.lowestUsed, valueOr(v.Used, t.Used))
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
	e := s.decidingRequired(group, topic, exemptOnlyByName)
	return valueOr(e.Required, false), e.Required != nil
}

func (s Settings) decidingRequired(group, topic string, exemptOnlyByName bool) *entry {
	return s.first(group, topic, func(e *entry) bool {
		if e.Required == nil {
			return false
		}
		return *e.Required || !exemptOnlyByName || e.patterns.Group.Spells(group)
	})
}

// SetsMaxLag reports whether any entry sets "max_lag".
func (s Settings) SetsMaxLag() bool { return slices.Contains(s.keys, KeyMaxLag) }

// MaxLag returns how long a record of the topic may wait for the group's commit, or 0 if there is no limit.
func (s Settings) MaxLag(group, topic string) model.Millis {
	return model.MillisOf(valueOr(s.deciding(KeyMaxLag, group, topic).MaxLag, 0))
}

// AutoOffsetReset returns the value of the first matching entry that sets "auto_offset_reset", or "" if there is none.
func (s Settings) AutoOffsetReset(group, topic string) string {
	return s.deciding(KeyAutoOffsetReset, group, topic).AutoOffsetReset
}

// StartsAtEarliest reports whether AutoOffsetReset is earliest.
func (s Settings) StartsAtEarliest(group, topic string) bool {
	return s.AutoOffsetReset(group, topic) == earliest
}

// For returns the thresholds, the severity limit and the owner of a group on a topic.
func (s Settings) For(group, topic string) Match {
	general := s.Thresholds()
	warn := s.deciding(KeyWarn, group, topic).Warn
	page := s.deciding(KeyPage, group, topic).Page
	statedWarn, statedPage := valueOr(warn, general.Warn), valueOr(page, general.Page)
	return Match{
		Warn: max(statedWarn, statedPage), StatedWarn: statedWarn, HasOwnWarn: warn != nil,
		Page: statedPage, HasOwnPage: page != nil,
		Used:    valueOr(s.deciding(KeyUsed, group, topic).Used, general.Used),
		Highest: s.deciding(KeySeverity, group, topic).Severity,
		Owner:   s.ownerIn(s.deciding(KeyOwner, group, topic), group, topic),
	}
}

// TopicOwner returns the owner in the first entry that matches a topic and names no group, or "".
func (s Settings) TopicOwner(topic string) string {
	e := s.first("", topic, func(e *entry) bool { return e.Group == "" && e.Topic != "" && e.Owner != "" })
	return s.ownerIn(e, "", topic)
}

func (s Settings) ownerIn(e *entry, group, topic string) string {
	if e.owner == nil {
		return e.Owner
	}
	return s.owners.expand(e.owner, group, topic)
}

func valueOr[T any](value *T, otherwise T) T {
	if value == nil {
		return otherwise
	}
	return *value
}
