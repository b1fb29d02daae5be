package exporter

import (
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/verdict/alertconfig"
)

// Field names a field of [Config] in an error.
type Field string

// The fields that can be invalid.
const (
	FieldCluster        Field = "cluster"
	FieldPollInterval   Field = "poll interval"
	FieldClockTolerance Field = "clock tolerance"
	FieldAlerts         Field = "alerts"
)

// ConfigError reports an invalid field.
type ConfigError struct {
	Field Field
	Err   error
}

func (e *ConfigError) Error() string { return string(e.Field) + ": " + e.Err.Error() }
func (e *ConfigError) Unwrap() error { return e.Err }

// Validate returns a [*ConfigError] for the first invalid field. It reads the TLS files but opens no connection.
// It does not read the overrides file, which may be a pipe that can be read only once.
func (c Config) Validate() error {
	if err := c.Cluster.Validate(); err != nil {
		return &ConfigError{FieldCluster, err}
	}
	if c.ClockTolerance < 0 {
		return &ConfigError{FieldClockTolerance, errors.New("must not be negative")}
	}
	if _, err := alertconfig.Open(c.Alerts.thresholds(), ""); err != nil {
		return &ConfigError{FieldAlerts, err}
	}
	if err := checkPollInterval(c.PollInterval); err != nil {
		return &ConfigError{FieldPollInterval, err}
	}
	return nil
}

// minInterval keeps a typo from overloading the cluster.
const minInterval = 100 * time.Millisecond

func checkPollInterval(interval time.Duration) error {
	if interval < minInterval {
		return fmt.Errorf("must be at least %s (got %s)", minInterval, interval)
	}
	return nil
}
