// Package alertconfig holds the alert thresholds, and reads the overrides file that changes them for some groups and
// topics.
package alertconfig

import (
	"fmt"
	"time"

	"kafka-retention-exporter/model/threshold"
)

// Thresholds decide when a risk warns or pages.
type Thresholds struct {
	Warn time.Duration // A group warns when the time until a loss is at most min(Warn, retention/2).
	Page time.Duration // A group pages when the time until a loss is at most min(Page, retention/6).
	Used float64       // Lag that exceeds this fraction of the retention warns. Used is in (0, 1].
}

// Default returns the default thresholds.
func Default() Thresholds {
	return Thresholds{Warn: threshold.WarnHorizon, Page: threshold.PageHorizon, Used: threshold.WarnUsed}
}

// Validate checks the thresholds, each override apart from its patterns and its owner, and the thresholds that result
// from each override. Errors begin with the name of the setting.
func (t Thresholds) Validate(overrides []Override) error {
	switch {
	case t.Page <= 0:
		return fmt.Errorf("page: %s is not above 0", t.Page)
	case t.Warn < t.Page:
		return fmt.Errorf("warn: %s is less than page, %s", t.Warn, t.Page)
	case !(t.Used > 0 && t.Used <= 1):
		return fmt.Errorf("used: %v is not above 0 and at most 1", t.Used)
	}
	for i, v := range overrides {
		err := v.validate()
		if err == nil {
			err = t.With(v).Validate(nil)
		}
		if err != nil {
			return fmt.Errorf("overrides: entry %d: %w", i+1, err)
		}
	}
	return nil
}

// With returns t with the thresholds that v sets.
func (t Thresholds) With(v Override) Thresholds {
	if v.Warn != nil {
		t.Warn = *v.Warn
	}
	if v.Page != nil {
		t.Page = *v.Page
	}
	if v.Used != nil {
		t.Used = *v.Used
	}
	return t
}
