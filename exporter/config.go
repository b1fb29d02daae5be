package exporter

import (
	"fmt"
	"net/url"
	"strings"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Config configures the exporter of one cluster, in the binary and in package embedded. Start from [Default].
type Config struct {
	// Cluster sets the brokers, TLS, SASL and filters. Package collector/login builds SASL mechanisms.
	Cluster collector.Config
	// ClusterName names the cluster on the status page, in histories and in reports. It adds no label.
	ClusterName string
	// PollInterval is the time between the starts of two polls.
	PollInterval time.Duration
	// ClockTolerance is the largest clock skew between brokers. Floors (lower bounds on the loss time)
	// are earlier by this much.
	ClockTolerance time.Duration
	// Metrics limits the series. The zero value exports all of them.
	Metrics Shape
	// Alerts are the thresholds of the verdicts. The zero value has the defaults.
	Alerts Alerts
	// ExternalURL is where people reach the exporter, for the links in alerts and in the log, and the recover command in messages.
	ExternalURL string
	// LocalURL is where the exporter listens. It is used if ExternalURL names no host.
	LocalURL string

	// StateFile keeps losses, open pages and history across restarts. Empty disables it.
	StateFile string
	// CreateStateDirectory creates the directory of StateFile whenever a write finds it absent. Otherwise it must exist.
	CreateStateDirectory bool
	// StateFileMissing says that StateFile is empty only because no place was found for it. Writes then count as failing.
	StateFileMissing bool

	// TuneGC sets GOGC and collects garbage after each poll, which saves CPU time and memory. It affects
	// the whole process, so set it only in a process that runs one exporter and little else.
	TuneGC bool
}

// Default returns a Config that needs only Cluster.Brokers.
func Default() Config {
	return Config{Cluster: collector.Default(), PollInterval: 30 * time.Second, ClockTolerance: time.Second}
}

// Alerts decide when a verdict is a warning or critical. A threshold of 0 is the default.
type Alerts struct {
	Warn time.Duration // warn about a loss within min(Warn, retention/2); 24 h
	Page time.Duration // page for a loss within min(Page, retention/6); 4 h
	Used float64       // warn when lag exceeds this fraction of the retention; 0.5
	// OverridesFile sets thresholds, the highest severity and an owner by group or topic. Each poll rereads it.
	OverridesFile string
}

func (a Alerts) thresholds() alertconfig.Thresholds {
	return alertconfig.Thresholds{Warn: a.Warn, Page: a.Page, Used: a.Used}
}

// Open checks the thresholds and reads the overrides file.
func (a Alerts) Open() (*alertconfig.Source, error) {
	source, err := alertconfig.Open(a.thresholds(), a.OverridesFile)
	if err != nil {
		return nil, fmt.Errorf("alerts.%w", err)
	}
	return source, nil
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

// address returns the URL for links and for the option --from of recover, or "" if none is known. It never has a user or a password.
func (c Config) address() string {
	for _, text := range []string{c.ExternalURL, c.LocalURL} {
		if u, err := url.Parse(text); err == nil && u.Host != "" {
			public := url.URL{Scheme: u.Scheme, Host: u.Host, Path: strings.TrimSuffix(u.Path, "/")}
			return public.String()
		}
	}
	return ""
}

// minPollTimeout applies at very short poll intervals.
const minPollTimeout = 5 * time.Second

// pollTimeout is the time limit of one poll.
func (c Config) pollTimeout() time.Duration { return max(c.PollInterval, minPollTimeout) }

// maxAge is how long a value is served after it was last read.
func (c Config) maxAge() model.Millis { return engine.MaxAge(model.MillisOf(c.PollInterval)) }

// healthTimeout is how long the loop may go without starting or ending a poll before it is unhealthy.
func (c Config) healthTimeout() time.Duration {
	return max(5*c.PollInterval, 2*c.pollTimeout())
}
