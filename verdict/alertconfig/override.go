package alertconfig

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/namematch"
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
	// AutoOffsetReset is the consumers' auto.offset.reset, or empty. The first matching entry that sets it decides.
	AutoOffsetReset string
}

// These are the values of Override.AutoOffsetReset.
const (
	earliest = "earliest"
	latest   = "latest"
)

// independentKeys returns the keys that v sets and that are each taken from the first matching entry which sets them.
func (v Override) independentKeys() (keys []string) {
	if v.Required != nil {
		keys = append(keys, "required")
	}
	if v.MaxLag != nil {
		keys = append(keys, "max_lag")
	}
	if v.AutoOffsetReset != "" {
		keys = append(keys, "auto_offset_reset")
	}
	return keys
}

// HidesLaterEntries reports whether v keeps later entries from setting the thresholds, the severity and the owner of what it
// matches. Every entry does, except one that sets just Required, MaxLag or AutoOffsetReset.
func (v Override) HidesLaterEntries() bool {
	onlyIndependent := Override{Group: v.Group, Topic: v.Topic, Required: v.Required, MaxLag: v.MaxLag, AutoOffsetReset: v.AutoOffsetReset}
	setsNothing := v == Override{Group: v.Group, Topic: v.Topic}
	return v != onlyIndependent || setsNothing
}

func (v Override) validate() error {
	if v.Group == "" && v.Topic == "" {
		return errors.New("has neither group nor topic")
	}
	if v.AutoOffsetReset != "" && v.AutoOffsetReset != earliest && v.AutoOffsetReset != latest {
		return fmt.Errorf("auto_offset_reset: want %s or %s, have %q", earliest, latest, v.AutoOffsetReset)
	}
	return v.Severity.validate()
}

// Warnings describes the entries that are valid but probably mistakes: a suspicious pattern, an entry that has no effect
// because an earlier entry always matches first, or a required group that another entry keeps from paging.
func (s Settings) Warnings() (warnings []string) {
	// Each independent key has its own first entries. Those of the other keys are in settingsEntries.
	settingsEntries, entriesByKey := firstEntries{}, map[string]firstEntries{}
	for i, e := range s.entries {
		v := e.Override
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
		for _, key := range v.independentKeys() {
			if entriesByKey[key] == nil {
				entriesByKey[key] = firstEntries{}
			}
			if hiddenBy := entriesByKey[key].add(v, number); hiddenBy > 0 {
				warn(fmt.Sprintf("%s never applies, because entry %d sets it first; merge or reorder them", key, hiddenBy))
			}
		}
		if cappedBy := s.entryThatStopsPages(e); cappedBy > 0 {
			warn(fmt.Sprintf("its required groups do not page, because the severity of entry %d applies to them; "+
				"give this entry severity: critical, and put it first", cappedBy))
		}
	}
	return warnings
}

// effectIfHidden says what is left of v if an earlier entry matches all that it matches.
func (v Override) effectIfHidden() string {
	switch keys := v.independentKeys(); len(keys) {
	case 0:
		return "never applies"
	case 1:
		return "only " + keys[0] + " applies"
	default:
		return "only " + strings.Join(keys, " and ") + " apply"
	}
}

// maxSamples bounds the pairs of names that are tried for one entry, unless it has more groups than that.
const maxSamples = 10_000

// entryThatStopsPages returns the number of an entry whose severity keeps groups from paging that e only marks as required.
// It returns 0 if there is none.
func (s Settings) entryThatStopsPages(e entry) int {
	if e.HidesLaterEntries() || e.Required == nil || !*e.Required {
		return 0
	}
	groups, topics := sampleNames(e.patterns.Group), sampleNames(e.patterns.Topic)
	topics = topics[:min(len(topics), 1+maxSamples/len(groups))]
	for _, group := range groups {
		for _, topic := range topics {
			if i := s.firstToApply(group, topic); i >= 0 && !s.entries[i].Severity.AllowsPage() {
				return i + 1
			}
		}
	}
	return 0
}

// sampleNames returns the literal names in a pattern. If it has none, its own text stands for the names that it
// matches, because a wider pattern such as ".*" matches that text too.
func sampleNames(pattern *namematch.Pattern) []string {
	if names := pattern.Literals(); len(names) > 0 {
		return names
	}
	return []string{pattern.String()}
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
