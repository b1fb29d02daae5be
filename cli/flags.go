package cli

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/promslog"
	logflag "github.com/prometheus/common/promslog/flag"
	"github.com/prometheus/common/version"
	"github.com/prometheus/exporter-toolkit/web/kingpinflag"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/alertconfig"
)

const (
	program     = "kafka-retention-exporter"
	defaultPort = "10059"
)

// commandLine binds the commands and flags to the settings they fill.
type commandLine struct {
	app *kingpin.Application
	settings
	done bool // the help or the version was printed
}

// newCommandLine defines all commands and flags. --help and --version print to out.
func newCommandLine(out io.Writer) *commandLine {
	c := &commandLine{app: kingpin.New(program, "Forecasts when Kafka's retention will delete records that a consumer group has not read.")}
	c.app.UsageWriter(out).ErrorWriter(out).Terminate(func(int) { c.done = true })
	c.app.Version(version.Print(program))
	configureHelp(c.app)

	c.app.Flag("config.file", "YAML configuration file. Its keys are the names of the global flags; flags and environment variables override it. Every global flag has a variable, such as "+variableName("kafka.brokers")+".").StringVar(&c.configFile)
	c.app.Flag("config.check", "Validate the flags and the configuration file, say where the state file is, then exit.").BoolVar(&c.configCheck)
	defaults := exporter.Default()
	c.kafkaFlags()
	c.filterFlags()
	c.alertFlags()

	c.app.Flag("log.dirs", "Log directory of a broker on this host (sidecar mode). Comma-separated or repeated. The exporter reads exact segment boundaries from it for the partitions that this broker leads.").SetValue(appendTo(&c.logDirs, parseLogDirs))
	c.app.Flag("log.dirs.all-leaders", "With --log.dirs, watch the whole cluster. With --no-log.dirs.all-leaders, the exporter watches only the partitions that its broker leads, so its counts and commands cover only those.").Default("true").BoolVar(&c.allLeaders)
	c.flag("poll.interval", "How often to poll the cluster.", defaults.PollInterval.String(), parseInto(&c.pollInterval, input.Duration))
	c.app.Flag("assume.apache-retention", "Apply Apache Kafka's retention rules even to brokers whose config indicates another implementation.").BoolVar(&c.assumeApache)
	c.flag("clock.tolerance", "Largest clock skew between brokers. It is subtracted from the earliest time at which a group can lose records.", defaults.ClockTolerance.String(), parseInto(&c.clockTolerance, input.Duration))
	c.app.Flag("cluster.name", "Name of the cluster on the status page, in histories and in reports. It adds no label to the metrics.").StringVar(&c.clusterName)
	c.app.Flag("web.telemetry-path", "Path under which to expose metrics.").Default("/metrics").StringVar(&c.telemetryPath)
	c.app.Flag("web.external-url", "URL at which users reach the exporter, for links and for the commands in alerts. Defaults to the host's name, or to the listen address if that names a host. Its path is the default of --web.route-prefix.").SetValue(setter(c.setExternalURL))
	c.app.Flag("web.route-prefix", "Path prefix of all routes. Defaults to the path of --web.external-url; use / if the proxy strips that path.").SetValue(parseInto(&c.mount.RoutePrefix, app.ParseRoutePrefix))
	c.flag("metrics.granularity", "Level of aggregation: partition or topic. With topic, each series holds the earliest time, largest ratio or sum over the partitions. Defaults to topic at the detail summary, and otherwise to partition.", "", oneOf(parseInto(&c.metrics.Granularity, exporter.ParseGranularity), "partition", "topic"))
	c.flag("metrics.detail", "Metrics to export: summary, standard or full. With summary, there are no series per partition. With standard, there are, but some are omitted, such as end offsets, log sizes and the earliest possible loss time. The default is full with --metrics.granularity=partition or --no-log.dirs.all-leaders.", "summary", oneOf(parseInto(&c.metrics.Detail, exporter.ParseDetail), "full", "standard", "summary"))
	c.flag("metrics.max-pairs", "Maximum number of forecasts to export, those at risk first. There is one for each group and partition. The rest are counted in kafka_retention_forecasts_unknown. 0 means no limit.", "0", parseInto(&c.metrics.MaxPairs, input.Count))
	c.app.Flag("state.file", "File that keeps losses, open pages and history across restarts; "+stateOff+" turns it off. Defaults to a file in $STATE_DIRECTORY, or else in "+program+" under $XDG_STATE_HOME or ~/.local/state. That file is named state, or state-PORT if the first listen address has another port than "+defaultPort+".").StringVar(&c.stateFile)
	c.web = kingpinflag.AddFlags(c.app, ":"+defaultPort)
	c.app.GetFlag("web.listen-address").SetValue(appendTo(c.web.WebListenAddresses, parseListenAddresses))
	logflag.AddFlags(c.app, &c.log)
	c.app.GetFlag(logflag.LevelFlagName).SetValue(oneOf(c.log.Level.Set, promslog.LevelFlagOptions...))
	c.app.GetFlag(logflag.FormatFlagName).SetValue(oneOf(c.log.Format.Set, promslog.FormatFlagOptions...))
	c.subcommands()
	c.reportFlags()
	c.recoverFlags()
	c.rollbackFlags()
	c.doctorFlags()
	c.protectFlags()
	c.rulesFlags()
	c.app.Command(superviseCommand, superviseHelp)
	return c
}

func (c *commandLine) filterFlags() {
	c.patternFlag("topic.include", "Watch only topics that match this regular expression (unanchored).", &c.topics.include)
	c.patternFlag("topic.exclude", "Ignore topics that match this regular expression. Overrides --topic.include.", &c.topics.exclude)
	c.patternFlag("group.include", "Watch only groups that match this regular expression (unanchored).", &c.groups.include)
	c.patternFlag("group.exclude", "Ignore groups that match this regular expression. Overrides --group.include.", &c.groups.exclude)
	c.app.Flag("group.name", "Also watch this group, even if the brokers do not list it or the filters exclude it. Comma-separated or repeated.").
		SetValue(appendTo(&c.groupNames, func(text string) ([]string, error) { return input.List(text), nil }))
	c.app.Flag("cluster.group", "Consumer group that several exporters join to shard the cluster's groups and topics among them. Sharding is disabled if empty.").StringVar(&c.shardGroup)
	c.app.Flag("offsets.topic", "Read commit times from "+model.OffsetsTopic+" (needs the Read ACL). Offset expiry is then exact, and consumption rates are known at startup.").BoolVar(&c.offsetsTopic)
	c.app.Flag("topic.internal", "Also watch internal topics, such as __consumer_offsets.").BoolVar(&c.internalTopics)
}

func (c *commandLine) alertFlags() {
	defaults := alertconfig.Default()
	hours := func(d time.Duration) string { return fmt.Sprintf("%gh", d.Hours()) }
	c.flag("alerts.warn", "Warn about a loss within this time, or within half the retention if that is shorter.", hours(defaults.Warn), parseInto(&c.alerts.Warn, input.PositiveDuration))
	c.flag("alerts.page", "Page (severity critical) for a loss within this time. A short retention shortens it.", hours(defaults.Page), parseInto(&c.alerts.Page, input.PositiveDuration))
	c.flag("alerts.used", "Warn when lag uses more than this fraction of the retention.", fmt.Sprint(defaults.Used), parseInto(&c.alerts.Used, parseUsed))
	c.app.Flag("alerts.overrides", "YAML file that sets thresholds, severity and owner per group or topic. It is reread when it changes.").StringVar(&c.alerts.OverridesFile)
}

// parseUsed refuses 0, which exporter.Alerts would take for the default.
func parseUsed(text string) (float64, error) {
	used, err := input.Share(text)
	if err == nil && used == 0 {
		err = errors.New("must be above 0")
	}
	return used, err
}

// flag defines a global flag whose value is parsed by p.
func (c *commandLine) flag(name, help, defaultValue string, p setter) {
	clause := c.app.Flag(name, help)
	if defaultValue != "" {
		clause = clause.Default(defaultValue)
	}
	clause.SetValue(p)
}
