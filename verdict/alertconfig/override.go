package alertconfig

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// Override is one entry of the overrides file, and changes the alerts of the groups and topics that it matches. Each
// value comes from the first matching entry that sets it. Severity has its own rule, which is decidesSeverity.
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
	// Required says whether the groups must read the topics.
	Required *bool
	// MaxLag is how long a record may wait for its commit without a warning.
	MaxLag *time.Duration
	// AutoOffsetReset is the consumers' auto.offset.reset, or empty.
	AutoOffsetReset string
}

// validate checks everything but the patterns and the owner.
func (v Override) validate() error {
	if v.Group == "" && v.Topic == "" {
		return errors.New("has neither group nor topic")
	}
	if _, err := parseReset(cmp.Or(v.AutoOffsetReset, latest)); err != nil {
		return fmt.Errorf("auto_offset_reset: %w", err)
	}
	return cmp.Or(v.Severity.validate(), validateThresholds(v.Warn, v.Page, v.Used))
}
