package cli

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/prometheus/common/promslog"
	"github.com/prometheus/exporter-toolkit/web"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/cli/clientconfig"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/verdict/alertconfig"
)

// settings holds the parsed flags and configuration file.
type settings struct {
	command     string // name of the command
	query       querySettings
	protect     protectSettings
	recover     recoverSettings
	rollback    rollbackSettings
	rules       alerts.Command
	configFile  string
	configCheck bool
	origin      map[string]origin // by flag name
	typed       arguments         // the command line alone
	warnings    []string
	progress    *progress // nil unless the command gives an answer and ends

	connection     clientconfig.Flags
	user           string // the SASL user from any source; set by appConfig
	topics, groups filter
	groupNames     []string
	internalTopics bool
	shardGroup     string
	offsetsTopic   bool
	logDirs        []string
	allLeaders     bool

	pollInterval, clockTolerance time.Duration
	assumeApache                 bool
	positions                    []positions.Source // in the configuration file only

	clusterName   string
	telemetryPath string
	mount         app.Mount
	urlTemplate   string // This is --web.external-url if it refers to a label.
	stateFile     string // See locateState.
	metrics       exporter.Shape
	alerts        exporter.Alerts
	web           *web.FlagConfig
	log           promslog.Config
}

// filter selects topics or groups by name. A nil pattern has no effect.
type filter struct{ include, exclude *regexp.Regexp }

// appConfig validates the settings and converts them. Errors name the flag.
func (s *settings) appConfig(env login.Lookup) (c exporter.Config, err error) {
	c = exporter.Config{PollInterval: s.pollInterval, ClockTolerance: s.clockTolerance, Metrics: s.metricsShape(), Alerts: s.alerts}
	if s.urlTemplate != "" {
		return c, errors.New("web.external-url: only the command rules takes a template; give this exporter its own URL")
	}
	c.ClusterName, c.ExternalURL = s.clusterName, s.mount.ExternalURL.String()
	if c.Cluster, err = s.clusterConfig(env); err != nil {
		return c, err
	}
	if err := c.Validate(); err != nil {
		return c, s.explainTLS(s.withFlagName(err))
	}
	if err := exporter.CheckTelemetryPath(s.telemetryPath); err != nil {
		return c, fmt.Errorf("web.telemetry-path: %w", err)
	}
	return c, validateListeners(s.web)
}

// watchesOnlyLeaders reports whether the exporter is a sidecar that leaves out the partitions that other brokers lead.
func (s *settings) watchesOnlyLeaders() bool { return len(s.logDirs) > 0 && !s.allLeaders }

// metricsShape applies the default detail. A sidecar that sees only a part of each topic needs series by partition,
// because its series by topic would look like those of the whole topic.
func (s *settings) metricsShape() exporter.Shape {
	shape := s.metrics
	needsPartitions := shape.Granularity == exporter.ByPartition || s.watchesOnlyLeaders()
	if needsPartitions && s.origin["metrics.detail"] == fromDefault {
		shape.Detail = exporter.Full
	}
	return shape
}

func (s *settings) clusterConfig(env login.Lookup) (c collector.Config, err error) {
	c = collector.Default()
	c.TopicInclude, c.TopicExclude, c.InternalTopics = s.topics.include, s.topics.exclude, s.internalTopics
	c.LogDirs, c.AllLeaders = s.logDirs, s.allLeaders
	c.GroupInclude, c.GroupExclude, c.Groups = s.groups.include, s.groups.exclude, s.groupNames
	c.AssumeApache, c.Positions = s.assumeApache, s.positions
	if isQuery(s.command) || slices.Contains([]string{recoverCommand, rollbackCommand, statusCommand, releaseCommand}, s.command) {
		c.AllLeaders = true // a query covers the whole cluster, even with a sidecar's or shard's configuration
	} else {
		c.DivisionGroup, c.OffsetsTopic = s.shardGroup, s.offsetsTopic
	}
	err = s.applyConnection(&c, env)
	return c, err
}

// withFlagName replaces the field in a validation error with the flag that sets it. Without brokers, it adds the
// command's example.
func (s *settings) withFlagName(err error) error {
	if invalid, ok := errors.AsType[*kafkaconn.ConfigError](err); ok {
		flag := map[string]string{"Brokers": "kafka.brokers", "TLS": "kafka.tls", "Positions": positionsKey, "LogDirs": "log.dirs"}[invalid.Field]
		reason := invalid.Reason
		if invalid.Field == "Brokers" && len(s.connection.Brokers) == 0 && s.connection.CommandConfig == "" {
			reason += ". Example: " + program + " " + examples[s.command][0]
		}
		return input.Invalid(cmp.Or(flag, invalid.Field), errors.New(reason))
	}
	if invalid, ok := errors.AsType[*exporter.ConfigError](err); ok {
		if invalid.Field == exporter.FieldAlerts { // the error begins with the rest of the flag
			return fmt.Errorf("alerts.%w", invalid.Err)
		}
		flag := map[exporter.Field]string{
			exporter.FieldCluster:        "kafka.tls", // the collector's other errors are all about TLS files
			exporter.FieldPollInterval:   "poll.interval",
			exporter.FieldClockTolerance: "clock.tolerance",
		}[invalid.Field]
		return input.Invalid(cmp.Or(flag, string(invalid.Field)), invalid.Err)
	}
	return err
}

// readAlerts reads the thresholds and the overrides file, and keeps the warnings about it.
func (s *settings) readAlerts(config exporter.Config) (alertconfig.Settings, error) {
	source, err := config.Alerts.Open()
	if err != nil {
		return alertconfig.Settings{}, err
	}
	for _, warning := range source.Warnings() {
		s.warn("alerts.%s", warning)
	}
	return source.Settings(), nil
}
