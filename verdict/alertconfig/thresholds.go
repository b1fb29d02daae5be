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
	Warn time.Duration // A group warns when the time until a loss is at most Warn. A short retention shortens it.
	Page time.Duration // A group pages when the time until a loss is at most Page. A short retention shortens it.
	Used float64       // Lag that exceeds this fraction of the retention warns. Used is in (0, 1].
}

// Default returns the default thresholds.
func Default() Thresholds {
	return Thresholds{Warn: threshold.WarnHorizon, Page: threshold.PageHorizon, Used: threshold.WarnUsed}
}

// Validate checks the thresholds. Errors begin with the name of the setting.
func (t Thresholds) Validate() error { return validateThresholds(&t.Warn, &t.Page, &t.Used) }

// validateThresholds checks thresholds that are given together. Those that are not given are nil.
func validateThresholds(warn, page *time.Duration, used *float64) error {
	switch {
	case page != nil && *page <= 0:
		return fmt.Errorf("page: %s is not above 0", *page)
	case warn != nil && page != nil && *warn < *page:
		return fmt.Errorf("warn: %s is less than page, %s", *warn, *page)
	case warn != nil && *warn <= 0:
		return fmt.Errorf("warn: %s is not above 0", *warn)
	case used != nil && !(*used > 0 && *used <= 1):
		return fmt.Errorf("used: %v is not above 0 and at most 1", *used)
	}
	return nil
}
