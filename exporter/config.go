package exporter

import (
	"fmt"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
)

// Config configures a Runtime.
type Config struct {
	// PollInterval is the time from the start of one poll to the start of the next.
	PollInterval time.Duration
	// SizesEvery is how often the source reads the sizes of logs that have no size limit. Up to that
	// age, a size is not stale while its broker responds.
	SizesEvery time.Duration
	// StateFile is the path where the predictor's state is saved across restarts. Empty disables it.
	StateFile string
	// CreateStateDirectory creates the directory of StateFile whenever a write finds it absent.
	CreateStateDirectory bool
	// StateFileMissing says that StateFile is empty only because no place was found for it. Writes then count as failing.
	StateFileMissing bool
	// Metrics limits the cardinality of /metrics.
	Metrics Shape
	// Alerts are the thresholds of the verdicts.
	Alerts Alerts
	// ExternalURL is where people reach the exporter, for the links in the log. If it is empty, they have only a path.
	ExternalURL string
	// CollectGarbage runs Go's garbage collector after each poll, which saves CPU time and memory. It
	// affects the whole process: set it for at most one Runtime, in a process that does little else.
	CollectGarbage bool
	// TuneGC lets Run set the GOGC of the whole process.
	TuneGC bool
}

// Alerts decide when a verdict is a warning or critical. A threshold of 0 is the default.
type Alerts struct {
	Warn time.Duration // warn about a loss within min(Warn, retention/2); 24 h
	Page time.Duration // page for a loss within min(Page, retention/6); 4 h
	Used float64       // warn when lag exceeds this fraction of the retention; 0.5
	// OverridesFile sets thresholds, the highest severity and an owner by group or topic. Each poll rereads it.
	OverridesFile string
}

// minPollTimeout applies at very short poll intervals.
const minPollTimeout = 5 * time.Second

// minInterval keeps a typo from overloading the cluster.
const minInterval = 100 * time.Millisecond

// Validate returns an error if PollInterval is too short.
func (c *Config) Validate() error {
	if c.PollInterval < minInterval {
		return fmt.Errorf("must be at least %s (got %s)", minInterval, c.PollInterval)
	}
	return nil
}

// pollTimeout is the time limit of one poll.
func (c *Config) pollTimeout() time.Duration { return max(c.PollInterval, minPollTimeout) }

// maxAge is how long a value is served after it was last read.
func (c *Config) maxAge() model.Millis { return engine.MaxAge(model.MillisOf(c.PollInterval)) }

// healthTimeout is how long the loop may go without starting or ending a poll before it is unhealthy.
func (c *Config) healthTimeout() time.Duration {
	return max(5*c.PollInterval, 2*c.pollTimeout())
}
