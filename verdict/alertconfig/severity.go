package alertconfig

import "fmt"

// Severity is the value of the severity label: critical pages, warning can wait for working hours,
// and info needs no action.
type Severity string

// These are the severities, from the lowest to the highest. In an Override, the empty value sets no limit.
const (
	Info     Severity = "info"
	Warning  Severity = "warning"
	Critical Severity = "critical"
)

// Rank is 1 for info, 2 for warning, 3 for critical, and otherwise 0.
func (s Severity) Rank() int {
	switch s {
	case Info:
		return 1
	case Warning:
		return 2
	case Critical:
		return 3
	}
	return 0
}

func (s Severity) validate() error {
	if s != "" && s.Rank() == 0 {
		return fmt.Errorf("severity: %q is not info, warning or critical", string(s))
	}
	return nil
}

// AllowsPage reports whether an alert can be critical under the limit s.
func (s Severity) AllowsPage() bool { return s == "" || s == Critical }

// AtMost caps s at limit, unless limit is empty.
func (s Severity) AtMost(limit Severity) Severity {
	if limit != "" && s.Rank() > limit.Rank() {
		return limit
	}
	return s
}
