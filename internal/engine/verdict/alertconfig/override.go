package alertconfig

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/internal/input"
)

// Override is one entry of the overrides file, and changes the alerts of the groups and topics that it matches. A
// threshold that it leaves unset keeps its general value.
type Override struct {
	// Group and Topic are regular expressions that must match the whole name. An empty one matches every name.
	Group string
	Topic string

	// Used, Warn and Page replace the general alert thresholds of the same names (see Thresholds), unless they are nil.
	Used     *float64
	Warn     *time.Duration
	Page     *time.Duration
	Severity Severity // Severity is the highest severity that the alerts can have, or empty for no limit.
	Owner    string   // Owner is the alerts' "owner" label, for routing. It may be a template.
	// Required says whether the groups must read the topics. The first matching entry that sets it decides.
	Required *bool
	// MaxLag is how long a record may wait for its commit without a warning. The first matching entry that sets it decides.
	MaxLag *time.Duration
}

// SetsOnlyRequired reports whether v sets Required and nothing else besides its patterns.
//
// Deprecated: Use HidesLaterEntries.
func (v Override) SetsOnlyRequired() bool { return v.MaxLag == nil && !v.HidesLaterEntries() }

// HidesLaterEntries reports whether v keeps later entries from setting the thresholds, the severity and the owner of what it
// matches. Every entry does, except one that sets just Required, MaxLag or both.
func (v Override) HidesLaterEntries() bool {
	setsEither := v.Required != nil || v.MaxLag != nil
	setsOthers := v != Override{Group: v.Group, Topic: v.Topic, Required: v.Required, MaxLag: v.MaxLag}
	return setsOthers || !setsEither
}

func (v Override) validate() error {
	if v.Group == "" && v.Topic == "" {
		return errors.New("has neither group nor topic")
	}
	return cmp.Or(validatePattern("group", v.Group), validatePattern("topic", v.Topic), v.Severity.validate())
}

func validatePattern(key, pattern string) error {
	if _, err := input.WholeName(pattern); err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

// Warnings describes the entries that are valid but probably mistakes: a suspicious pattern, an entry that has no effect
// because an earlier entry always matches first, or a required group that another entry keeps from paging.
func Warnings(overrides []Override) (warnings []string) {
	// The first matching entry that sets "required" or "max_lag" decides that key, and the first that sets anything else
	// decides the other keys. Earlier entries are therefore tracked separately for the three.
	settingsEntries, requiredEntries, maxLagEntries := firstEntries{}, firstEntries{}, firstEntries{}
	entries := make([]entry, len(overrides))
	for i, v := range overrides {
		entries[i] = newEntry(v)
	}
	for i, v := range overrides {
		number := i + 1
		warn := func(text string) { warnings = append(warnings, fmt.Sprintf("overrides: entry %d: %s", number, text)) }
		if hint := input.PatternHint(v.Group); hint != "" {
			warn("group: " + hint)
		}
		if hint := input.PatternHint(v.Topic); hint != "" {
			warn("topic: " + hint)
		}
		if v.HidesLaterEntries() {
			if hiddenBy := settingsEntries.add(v, number); hiddenBy > 0 {
				warn(fmt.Sprintf("%s, because entry %d matches first; merge or reorder them", v.effectIfHidden(), hiddenBy))
			}
		}
		if v.MaxLag != nil {
			if hiddenBy := maxLagEntries.add(v, number); hiddenBy > 0 {
				warn(fmt.Sprintf("max_lag never applies, because entry %d sets it first; merge or reorder them", hiddenBy))
			}
		}
		if v.Required != nil {
			hiddenBy := requiredEntries.add(v, number)
			if hiddenBy > 0 {
				warn(fmt.Sprintf("required never applies, because entry %d sets it first; merge or reorder them", hiddenBy))
			}
		}
		if cappedBy := entryThatStopsPages(v, entries); cappedBy > 0 {
			warn(fmt.Sprintf("its required groups do not page, because the severity of entry %d applies to them; "+
				"give this entry severity: critical, and put it first", cappedBy))
		}
	}
	return warnings
}

// effectIfHidden says what is left of v if an earlier entry matches all that it matches.
func (v Override) effectIfHidden() string {
	switch {
	case v.Required != nil && v.MaxLag != nil:
		return "only required and max_lag apply"
	case v.Required != nil:
		return "only required applies"
	case v.MaxLag != nil:
		return "only max_lag applies"
	}
	return "never applies"
}

// entryThatStopsPages returns the number of an entry whose severity keeps groups from paging that v only marks as required.
// It returns 0 if there is none.
func entryThatStopsPages(v Override, entries []entry) int {
	if v.HidesLaterEntries() || v.Required == nil || !*v.Required {
		return 0
	}
	for _, group := range sampleNames(v.Group) {
		for _, topic := range sampleNames(v.Topic) {
			if i := firstToApply(entries, group, topic); i >= 0 && !entries[i].Severity.AllowsPage() {
				return i + 1
			}
		}
	}
	return 0
}

// sampleNames returns the literal names in a pattern. If it has none, its own text stands for the names that it
// matches, because a wider pattern such as ".*" matches that text too.
func sampleNames(pattern string) []string {
	if names := input.Literals(pattern); len(names) > 0 {
		return names
	}
	return []string{cmp.Or(pattern, ".*")}
}

// patterns are the group pattern and the topic pattern of an entry, as the file has them.
type patterns struct{ group, topic string }

// firstEntries maps a pair of patterns to the number of the first entry that has them. Entries count from 1.
type firstEntries map[patterns]int

// add returns the number of an earlier entry that matches everything that v matches, and so hides v. If there is no
// such entry, add records v under its own number and returns 0.
func (f firstEntries) add(v Override, number int) (hiddenBy int) {
	if v.Group == ".*" {
		v.Group = "" // Both match every group.
	}
	both := patterns{v.Group, v.Topic}
	hiddenBy = cmp.Or(f[both], f[patterns{group: v.Group}], f[patterns{topic: v.Topic}])
	if hiddenBy == 0 {
		f[both] = number
	}
	return hiddenBy
}
