package alerts

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"kafka-retention-exporter/alerts/internal/full"
	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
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

	// Compact selects the rules that only relay the exporter's verdicts. The exporter then holds the
	// thresholds and overrides, and Scale applies only to waits and to the time left that skips one.
	Compact bool
	// ExternalURL is where people reach the exporter, for the links of the compact rules. Empty means localhost.
	ExternalURL string
}

const localExporter = "http://localhost:10059"

// Default returns the options of the committed rule files.
func Default() Options {
	return Options{
		Warn: threshold.WarnHorizon, Page: threshold.PageHorizon, Used: threshold.WarnUsed, Scale: 1,
		Runbooks: localExporter + "/runbooks",
	}
}

// Validate returns an error for the first invalid option, using its flag name.
func (o Options) Validate() error {
	if o.Compact {
		if err := o.validateCompact(); err != nil {
			return err
		}
	}
	if err := o.thresholds().Validate(configsOf(o.Overrides)); err != nil {
		return err
	}
	switch {
	case !(o.Scale > 0 && o.Scale <= 1000):
		return fmt.Errorf("scale: %v is not above 0 and at most 1000", o.Scale)
	case o.Runbooks == "":
		return errors.New("runbooks: is empty")
	}
	return nil
}

// validateCompact rejects settings that the compact rules would ignore.
func (o Options) validateCompact() error {
	defaults := Default()
	switch {
	case o.Warn != defaults.Warn:
		return NotCompactError("warn")
	case o.Page != defaults.Page:
		return NotCompactError("page")
	case o.Used != defaults.Used:
		return NotCompactError("used")
	case len(o.Overrides) > 0:
		return NotCompactError("overrides")
	case strings.ContainsFunc(o.Runbooks+o.ExternalURL, unicode.IsControl):
		return errors.New("runbooks: a URL has a control character")
	}
	return nil
}

// NotCompactError is the name of a flag of the rules command that the compact rules leave to the exporter.
type NotCompactError string

func (flag NotCompactError) Error() string {
	return fmt.Sprintf("%s: the compact rules have no thresholds; start the exporter with --alerts.%[1]s", string(flag))
}

func (o Options) runbook(alert string) string {
	return strings.TrimSuffix(o.Runbooks, "/") + "/" + alert + ".md"
}

func (o Options) thresholds() alertconfig.Thresholds {
	return alertconfig.Thresholds{Warn: o.Warn, Page: o.Page, Used: o.Used}
}

func (o Options) full() full.Options {
	isOnlyForExporter := func(v alertconfig.Override) bool { return !v.HidesLaterEntries() && v.Required == nil }
	overrides := slices.DeleteFunc(configsOf(o.Overrides), isOnlyForExporter)
	return full.Options{Thresholds: o.thresholds(), Scale: promql.Scale(o.Scale), Overrides: overrides, Portable: o.Portable, Runbook: o.runbook}
}
