package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/alertconfig"
)

// To kingpin, a command of two words is one argument; see arguments.addWord.
const (
	protectCommand = "protect"
	statusCommand  = "protect status"
	releaseCommand = "protect release"
)

// protectSettings holds the flags of the protect commands.
type protectSettings struct {
	policyFile string
	checked    bool // doctor has --policy
	topic      string
	all, force bool
}

func (c *commandLine) protectFlags() {
	p := &c.protect
	run := c.app.Command(protectCommand, "Like serve, and raise a topic's retention before a group that the policy names loses records, then restore it. Also commit the expired offsets of a named group again. A dry run unless the policy says otherwise.")
	status := c.app.Command(statusCommand, "Show what the policy covers, the topics that protect has extended, and its problems. Changes nothing. Exits with 1 if there is an extension, a problem or a name that is not covered, and 2 on an error or an unknown result.")
	release := c.app.Command(releaseCommand, "Restore the original retention of extended topics. Exits with 0 if all are restored, 1 if one is not, and 2 on an error.")
	for _, cmd := range []*kingpin.CmdClause{run, status, release} {
		cmd.Flag("policy", "YAML file that names the topics and groups to protect, and the caps.").StringVar(&p.policyFile)
	}
	status.Flag("detail", "List every topic.").BoolVar(&c.query.detail)
	status.Flag("output", "Output format: table or json.").Default("table").SetValue(oneOf(textInto(&c.query.output), "table", "json"))
	release.Flag("topic", "Topic to restore.").StringVar(&p.topic)
	release.Flag("all", "Restore all extended topics.").BoolVar(&p.all)
	release.Flag("force", "Restore even if a group may lose records, or if that is unknown.").BoolVar(&p.force)
}

func (p protectSettings) readPolicy() (*policy.Policy, error) {
	if p.policyFile == "" {
		return nil, errors.New("policy: no file is given; write --policy=FILE")
	}
	return policy.ReadFile(p.policyFile)
}

// exporterPolicy returns nil unless the command is protect.
func (s *settings) exporterPolicy() (*policy.Policy, error) {
	const why = "protect must see all groups and partitions to know whether a restore loses records"
	switch {
	case s.command != protectCommand:
		return nil, nil
	case s.shardGroup != "":
		return nil, errors.New("cluster.group: " + why + ", and a shard sees only some; run it without sharding")
	case s.watchesOnlyLeaders():
		return nil, errors.New("log.dirs: " + why + ", and this sidecar sees only those of its broker; remove --no-log.dirs.all-leaders")
	}
	return s.protect.readPolicy()
}

// printDefaultRestores names the groups for which protect commits offsets although no key says so. rules may be nil.
func printDefaultRestores(stdout io.Writer, rules *policy.Policy) {
	if rules == nil {
		return
	}
	const maxNames = 10
	if groups := rules.RestoredByDefault(); len(groups) > 0 {
		fmt.Fprintln(stdout, "restore_offsets: on by default for", human.List(groups, maxNames))
	}
}

// withController polls the cluster as check does, and calls use with a controller that runs no steps. With
// --config.check it only validates.
func (s *settings) withController(ctx context.Context, env login.Lookup, stdout, stderr io.Writer, use func(context.Context, *protect.Controller, lowering.Poll) error) error {
	rules, err := s.protect.readPolicy()
	if err != nil {
		return err
	}
	config, err := s.appConfig(env)
	if err != nil {
		return err
	}
	alerts, err := s.readAlertsOrThresholds(config)
	if err != nil {
		return err
	}
	if s.configCheck {
		_, err := fmt.Fprintln(stdout, configIsValid)
		return err
	}
	s.printWarnings(stderr)
	controller, err := app.NewController(config, s.logger(stderr), rules)
	if err != nil {
		return err
	}
	defer controller.Close()

	cluster, err := s.look(ctx, config, command.Scope{Topics: recordedTopics(ctx, controller.Store)})
	if err != nil {
		return err
	}
	defer cluster.Close()
	cluster.SetAlerts(alerts)
	poll, err := cluster.LastPoll()
	if err != nil {
		return err
	}
	poll.Interval = model.MillisOf(s.pollInterval) // for the same lead time as a running instance
	ctx, cancel := context.WithTimeout(ctx, controllerTimeout)
	defer cancel()
	return use(ctx, controller.Controller, poll)
}

// readAlertsOrThresholds is like readAlerts, but only warns if the overrides file cannot be used. An operator must be
// able to inspect and end an extension from a host that has only the configuration file and the policy.
func (s *settings) readAlertsOrThresholds(config exporter.Config) (alertconfig.Settings, error) {
	alerts, err := s.readAlerts(config)
	if err == nil {
		return alerts, nil
	}
	s.warn("%v; going on without the file, so it neither exempts nor requires a group", err)
	config.Alerts.OverridesFile = ""
	return s.readAlerts(config)
}

const (
	firstLoadTimeout  = 5 * time.Second
	controllerTimeout = time.Minute
)

// recordedTopics returns those whose segments must all be located, to forecast them under their original limits.
func recordedTopics(ctx context.Context, store protect.Store) []string {
	ctx, cancel := context.WithTimeout(ctx, firstLoadTimeout)
	defer cancel()
	values, _ := store.Load(ctx) // the controller loads it again, and reports the error
	return slices.Sorted(maps.Keys(protect.Decode(values).Records))
}
