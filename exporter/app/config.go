package app

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Config configures every component.
type Config struct {
	Cluster collector.Config
	// PollInterval is the time between the starts of two polls.
	PollInterval time.Duration
	// ClockTolerance is the largest clock skew between brokers. Floors are earlier by this much.
	ClockTolerance time.Duration
	// StateFile is the path of the checkpoint. Empty disables it.
	StateFile string
	// CreateStateDirectory and StateFileMissing are those of [exporter.Config].
	CreateStateDirectory, StateFileMissing bool

	Metrics exporter.Shape
	Alerts  exporter.Alerts
	// ExternalURL is for the links in the log.
	ExternalURL string
	tuneGC      bool

	Logger *slog.Logger     // nil means slog.Default()
	Clock  func() time.Time // nil means time.Now

	// WrapSource and WrapPredictor, if set, intercept the poll loop's calls. System tests record them.
	WrapSource    func(*collector.Collector) exporter.Source
	WrapPredictor func(*predictor.Predictor) engine.Predictor
}

// Default returns the defaults that the library and the command line share. The caller must set Cluster.Brokers.
func Default() Config {
	return Config{Cluster: collector.Default(), PollInterval: 30 * time.Second, ClockTolerance: time.Second}
}

// TuneGC sets up the garbage collector for a process that runs only this exporter.
func (c *Config) TuneGC() { c.tuneGC = true }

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
func (c Config) Validate() error {
	if err := c.Cluster.Validate(); err != nil {
		return &ConfigError{FieldCluster, err}
	}
	if c.ClockTolerance < 0 {
		return &ConfigError{FieldClockTolerance, errors.New("must not be negative")}
	}
	if _, err := alertconfig.Open(c.thresholds(), ""); err != nil {
		return &ConfigError{FieldAlerts, err}
	}
	loop := c.exporterConfig()
	if err := loop.Validate(); err != nil {
		return &ConfigError{FieldPollInterval, err}
	}
	return nil
}

// ReadAlerts returns the settings of the verdicts, and the likely mistakes in the overrides file. Validate does not
// read that file, because it may be a pipe that can be read only once.
func (c Config) ReadAlerts() (settings alertconfig.Settings, warnings []string, err error) {
	source, err := alertconfig.Open(c.thresholds(), c.Alerts.OverridesFile)
	if err != nil {
		return settings, nil, fmt.Errorf("alerts.%w", err)
	}
	return source.Settings(), source.Warnings(), nil
}

func (c Config) thresholds() alertconfig.Thresholds {
	return alertconfig.Thresholds{Warn: c.Alerts.Warn, Page: c.Alerts.Page, Used: c.Alerts.Used}
}

// longestWait is the most that the collector accepts.
const longestWait = 5 * time.Minute

// CollectorConfig returns Cluster with its broker deadlines extended to suit the poll interval.
func (c Config) CollectorConfig() collector.Config {
	cluster := c.Cluster
	cluster.BrokerDeadline = collector.Patience(cluster.BrokerDeadline, c.PollInterval)
	cluster.SlowBrokerDeadline = max(cluster.SlowBrokerDeadline, min(c.PollInterval*2/3, longestWait))
	return cluster
}

func (c Config) predictorConfig() predictor.Config {
	return predictor.Config{Poll: model.MillisOf(c.PollInterval), ClockTolerance: model.MillisOf(c.ClockTolerance)}
}

func (c Config) exporterConfig() exporter.Config {
	return exporter.Config{
		PollInterval: c.PollInterval, SizesEvery: c.Cluster.SizesEvery, Metrics: c.Metrics,
		StateFile: c.StateFile, CreateStateDirectory: c.CreateStateDirectory, StateFileMissing: c.StateFileMissing,
		Alerts: c.Alerts, ExternalURL: c.ExternalURL, CollectGarbage: c.tuneGC, TuneGC: c.tuneGC,
	}
}
