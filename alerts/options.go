package alerts

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
)

// Options select a form of the rules. Thresholds and overrides are settings of the exporter.
type Options struct {
	Scale    float64 // multiplies the waits and ranges, and the time left that skips a wait
	Runbooks string  // base URL of runbook_url; empty means the runbooks that the exporter serves

	// Portable omits template queries and keep_firing_for, which some rulers lack. It also keeps the message out of an alert's
	// labels in another way, because vmalert before April 2026 does not drop a label that a rule sets to the empty string.
	Portable bool
	// Compact leaves out the rule for KafkaRetentionTopicFinding.
	Compact bool
	// ExternalURL is where people reach the exporter, for the links in alerts. If it is empty, the alerts look up
	// the address that the exporter reports. Portable rules cannot, and then link to localhost.
	ExternalURL string
}

const localExporter = "http://localhost:10059"

// Default returns the options of rules.yml.
func Default() Options {
	return Options{Scale: 1}
}

// validate returns an error for the first invalid option, using its flag name.
func (o Options) validate() error {
	switch {
	case !(o.Scale > 0 && o.Scale <= 1000):
		return fmt.Errorf("scale: %v is not above 0 and at most 1000", o.Scale)
	case strings.ContainsFunc(o.Runbooks+o.ExternalURL, unicode.IsControl):
		return errors.New("runbooks: a URL has a control character")
	}
	return nil
}
