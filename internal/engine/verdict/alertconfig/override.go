package alertconfig

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/internal/input"
)

// Override changes the alerts of matching groups and topics. Unset thresholds are inherited.
type Override struct {
	Group string // regular expression for the whole name; empty matches all
	Topic string

	Used     *float64
	Warn     *time.Duration
	Page     *time.Duration
	Severity Severity // maximum severity
	Owner    string   // value of the owner label
	// Required says whether the groups must read the topics. The first matching entry that sets it decides.
	Required *bool
}

// OnlyRequired reports whether Required is all that v sets. Such an entry does not hide the settings of later ones.
func (v Override) OnlyRequired() bool {
	return v.Required != nil && v == Override{Group: v.Group, Topic: v.Topic, Required: v.Required}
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

// Warnings describes valid entries that probably do not match what was meant.
func Warnings(overrides []Override) (warnings []string) {
	settings, required := firstEntries{}, firstEntries{}
	for i, v := range overrides {
		warn := func(text string) { warnings = append(warnings, fmt.Sprintf("overrides: entry %d: %s", i+1, text)) }
		if hint := input.PatternHint(v.Group); hint != "" {
			warn("group: " + hint)
		}
		if hint := input.PatternHint(v.Topic); hint != "" {
			warn("topic: " + hint)
		}
		if !v.OnlyRequired() {
			if earlier := settings.add(v, i+1); earlier > 0 && v.Required == nil {
				warn(fmt.Sprintf("never applies, because entry %d matches first; merge or reorder them", earlier))
			} else if earlier > 0 {
				warn(fmt.Sprintf("only required applies, because entry %d matches first; merge or reorder them", earlier))
			}
		}
		if v.Required != nil {
			if earlier := required.add(v, i+1); earlier > 0 {
				warn(fmt.Sprintf("required never applies, because entry %d sets it first; merge or reorder them", earlier))
			}
		}
	}
	return warnings
}

// firstEntries has the number of the first entry with each group and topic.
type firstEntries map[[2]string]int

// add returns the number of an earlier entry that hides v, or 0.
func (f firstEntries) add(v Override, number int) (earlier int) {
	key := [2]string{v.Group, v.Topic}
	if earlier = cmp.Or(f[key], f[[2]string{v.Group, ""}], f[[2]string{"", v.Topic}]); earlier == 0 {
		f[key] = number
	}
	return earlier
}
