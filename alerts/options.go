package alerts

import (
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/internal/threshold"
)

// Options are the thresholds that the rules are rendered for.
type Options struct {
	Warn     time.Duration // warn about a loss within min(Warn, retention/2)
	Page     time.Duration // page for a loss within min(Page, retention/6)
	Used     float64       // warn when lag exceeds this fraction of the retention; in (0, 1]
	Scale    float64       // multiplies every duration of the rules, Warn and Page included
	Runbooks string        // base URL of runbook_url

	Overrides []Override // the first match wins

	// Portable omits template queries and keep_firing_for, which some rulers lack.
	Portable bool
}

// Default returns the options of the committed rule files.
func Default() Options {
	return Options{
		Warn: threshold.WarnHorizon, Page: threshold.PageHorizon, Used: threshold.WarnUsed, Scale: 1,
		Runbooks: "http://localhost:10059/runbooks",
	}
}

// Validate returns an error for the first invalid option, using its flag name.
func (o Options) Validate() error {
	switch {
	case o.Page <= 0:
		return fmt.Errorf("page: %s is not above 0", o.Page)
	case o.Warn < o.Page:
		return fmt.Errorf("warn: %s is less than page, %s", o.Warn, o.Page)
	case !(o.Used > 0 && o.Used <= 1):
		return fmt.Errorf("used: %v is not above 0 and at most 1", o.Used)
	case !(o.Scale > 0 && o.Scale <= 1000):
		return fmt.Errorf("scale: %v is not above 0 and at most 1000", o.Scale)
	case o.Runbooks == "":
		return errors.New("runbooks: is empty")
	}
	for i, v := range o.Overrides {
		if err := v.validate(); err != nil {
			return fmt.Errorf("overrides: entry %d: %w", i+1, err)
		}
		if err := o.with(v).Validate(); err != nil {
			return fmt.Errorf("overrides: entry %d: %w", i+1, err)
		}
	}
	return nil
}

// with returns o with the thresholds that v sets, and no overrides.
func (o Options) with(v Override) Options {
	o.Overrides = nil
	if v.Warn != nil {
		o.Warn = *v.Warn
	}
	if v.Page != nil {
		o.Page = *v.Page
	}
	if v.Used != nil {
		o.Used = *v.Used
	}
	return o
}
