package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/plan"
)

const recoverCommand = "recover"

// recoverSettings holds the flags of recover. --from, --detail and --output are in querySettings.
type recoverSettings struct {
	execute bool
	options recovery.Options
}

func (c *commandLine) recoverFlags() {
	r := &c.recover
	cmd := c.app.Command(recoverCommand, "Show the plan after which a consumer group reads every unread record that is still in Kafka: the retentions to raise and the offsets to set. Changes nothing without --execute. Exits with 0 if no step is left, 1 if steps remain, and 2 on an error or a partial plan.")
	cmd.Flag("from", "Take the plan from the exporter at this URL, such as http://localhost:10059. Without it, the plan comes from the brokers and is partial.").StringVar(&c.query.from)
	cmd.Flag("execute", "Carry out the plan. This needs the brokers and an administrator's login.").BoolVar(&r.execute)
	cmd.Flag("rewind", "Also move the group back to records that it has skipped. It then reads the records after them twice.").BoolVar(&r.options.Rewind)
	cmd.Flag("auto-offset-reset", "The consumers' auto.offset.reset, earliest or latest, if an offset depends on it and no override gives it.").SetValue(oneOf(textInto(&r.options.AutoOffsetReset), plan.Earliest, plan.Latest))
	cmd.Flag("ignore-disk", "Raise retentions although the brokers do not report their free disk space.").BoolVar(&r.options.IgnoreDisk)
	cmd.Flag("detail", "List every topic and partition in the tables.").BoolVar(&c.query.detail)
	cmd.Flag("output", "Output format: table or json.").Default("table").SetValue(oneOf(textInto(&c.query.output), "table", "json"))
}

// runRecover shows or carries out a group's plan, and returns the exit code. It uses no state file.
func runRecover(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	options := s.recover.options
	if options.Group = s.typed.group.Or(""); options.Group == "" {
		return answers.ExitUnsure, errors.New("no group is given. Example: " + program + " " + examples[recoverCommand][1])
	}
	var config exporter.Config
	if s.recover.execute || s.query.from == "" {
		if config, err = s.appConfig(env); err != nil {
			return answers.ExitUnsure, err
		}
	}
	if s.configCheck {
		_, err := fmt.Fprintln(stdout, configIsValid)
		return answers.ExitSafe, err
	}
	plans, err := s.openPlans(ctx, config, options.Group)
	if err != nil {
		return answers.ExitUnsure, err
	}
	defer plans.close()
	s.printWarnings(stderr)

	wantsJSON := s.query.output == "json"
	var result recovery.Result
	switch {
	case !s.recover.execute:
		result = recovery.Preview(ctx, plans, options)
	case wantsJSON:
		result = executePlan(ctx, config, plans, options, stderr)
	default:
		result = executePlan(ctx, config, plans, options, stdout)
	}

	needsLogin := plans.last.NeedsLogin
	report := answers.RecoverReport{
		Result: result, Group: options.Group, LastPlan: plans.last, Detail: s.query.detail,
		ExecuteCommand: s.executeCommand(options.Group, needsLogin), RollbackCommand: s.rollbackAfterRecover(options.Group, needsLogin),
	}
	if err := printReport(report, report.JSON, wantsJSON, stdout, stderr); err != nil {
		return answers.ExitUnsure, fmt.Errorf("print result: %w", err)
	}
	return result.Exit(), nil
}

// textReport is the result of recover or rollback.
type textReport interface {
	ErrorsToPrint() []error
	Print(w io.Writer, printErrors func()) error
}

// printReport writes a report as text or as JSON, and its errors to stderr.
func printReport[J any](report textReport, asJSON func() J, wantsJSON bool, stdout, stderr io.Writer) error {
	printErrors := func() { printError(stderr, errorList(report.ErrorsToPrint())) }
	if wantsJSON {
		printErrors()
		return printJSON(stdout, asJSON())
	}
	return report.Print(stdout, printErrors)
}

// executePlan carries out the plan, and writes a line to progress for each step.
func executePlan(ctx context.Context, config exporter.Config, plans recovery.Plans, options recovery.Options, progress io.Writer) recovery.Result {
	connector, err := collector.NewConnector(config.CollectorConfig())
	if err != nil {
		return recovery.WithoutPlan(true, err)
	}
	kafka := admin.NewRecovery(connector)
	defer kafka.Close()
	report := func(line string) { fmt.Fprintln(progress, human.Escape(line)) }
	return recovery.Executor{Kafka: kafka, Plans: plans, Clock: execute.SystemClock{}, Progress: report}.Run(ctx, options)
}

// groupPlans implements [recovery.Plans] with a running exporter or a directly polled cluster.
type groupPlans struct {
	ask   func(context.Context) (answers.Recovery, error)
	close func()
	last  answers.Recovery
}

func (p *groupPlans) Latest(ctx context.Context) (recovery.Answer, error) {
	a, err := p.ask(ctx)
	if err != nil {
		return recovery.Answer{}, err
	}
	p.last = a
	return a.Answer(), nil
}

// openPlans returns the source of the group's plans. Without --from, it polls the cluster as check does.
func (s *settings) openPlans(ctx context.Context, config exporter.Config, group string) (*groupPlans, error) {
	if s.query.from != "" {
		return exporterPlans(s.query.from, group)
	}
	alerts, err := s.readAlertsOrThresholds(config)
	if err != nil {
		return nil, err
	}
	cluster, err := s.look(ctx, config, command.Scope{Only: selector.Selector{Groups: model.Select(group)}})
	if err != nil {
		return nil, err
	}
	cluster.SetAlerts(alerts)
	ask := func(ctx context.Context) (answers.Recovery, error) { return cluster.Recovery(ctx, group) }
	return &groupPlans{ask: ask, close: cluster.Close}, nil
}

func exporterPlans(from, group string) (*groupPlans, error) {
	const advice = "Give --from the address of the status page that shows this group. " +
		"If the exporter is down, leave out --from to get a partial plan from the brokers"
	running, err := command.Ask(from)
	if err != nil {
		return nil, fmt.Errorf("%w. %s", err, advice)
	}
	ask := func(ctx context.Context) (answers.Recovery, error) {
		answer, err := running.Recovery(ctx, group)
		if err != nil {
			err = fmt.Errorf("%w. %s", err, advice)
		}
		return answer, err
	}
	return &groupPlans{ask: ask, close: func() {}}, nil
}

// urlPassword matches the password in a URL, with or without a scheme.
var urlPassword = regexp.MustCompile(`^((?:\w+://)?[^:/]*:).*@`)

// executeCommand returns the operator's command line with further flags and --execute.
func (s *settings) executeCommand(group string, needsLogin shell.Login, further ...string) string {
	return commandWith(s.command, group, slices.Concat(s.typedFlags(needsLogin, "execute"), further, []string{"--execute"}))
}

// typedFlags returns the operator's flags apart from some, and the brokers and the login if they lack those. A password in a URL is
// replaced by a placeholder, because the output may be shared.
func (s *settings) typedFlags(needsLogin shell.Login, leftOut ...string) (flags []string) {
	for _, a := range s.typed.assignments {
		name, value := a.flag.Name, a.values[0]
		if name == "from" || strings.HasSuffix(name, "url") {
			value = urlPassword.ReplaceAllString(value, "${1}PASSWORD@")
		}
		switch {
		case slices.Contains(leftOut, name):
		case a.flag.IsBoolFlag() && value == "true":
			flags = append(flags, "--"+name)
		default:
			flags = append(flags, "--"+name+"="+human.ShellWord(value))
		}
	}
	if len(s.connection.Brokers) == 0 && s.connection.CommandConfig == "" {
		flags = append(flags, `--kafka.brokers="$BOOTSTRAP"`)
	}
	if needsLogin == shell.NeedsLogin && !s.connection.HasLogin() {
		flags = append(flags, shell.LoginOption)
	}
	return flags
}

// commandWith returns a command of this program for a shell. group may be empty.
func commandWith(command, group string, flags []string) string {
	line := strings.Join(flags, " ")
	switch {
	case group == "":
		return fmt.Sprintf("%s %s %s", program, command, line)
	case strings.HasPrefix(group, "-") || strings.HasPrefix(group, "@"):
		return fmt.Sprintf("%s %s %s -- %s", program, command, line, human.ShellWord(group))
	}
	return fmt.Sprintf("%s %s %s %s", program, command, human.ShellWord(group), line)
}
