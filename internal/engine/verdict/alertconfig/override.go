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
	first := map[[2]string]int{} // entry numbers by group and topic
	for i, v := range overrides {
		warn := func(text string) { warnings = append(warnings, fmt.Sprintf("overrides: entry %d: %s", i+1, text)) }
		if hint := input.PatternHint(v.Group); hint != "" {
			warn("group: " + hint)
		}
		if hint := input.PatternHint(v.Topic); hint != "" {
			warn("topic: " + hint)
		}
		key := [2]string{v.Group, v.Topic}
		if earlier := cmp.Or(first[key], first[[2]string{v.Group, ""}], first[[2]string{"", v.Topic}]); earlier > 0 {
			warn(fmt.Sprintf("never applies, because entry %d matches first; merge or reorder them", earlier))
		} else {
			first[key] = i + 1
		}
	}
	return warnings
}
