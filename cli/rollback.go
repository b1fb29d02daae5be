package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
)

const rollbackCommand = "rollback"

// rollbackSettings holds the flags of rollback. --from, --accept-loss, --detail and --output are in querySettings.
type rollbackSettings struct {
	execute, all bool
	topics       []string
}

func (c *commandLine) rollbackFlags() {
	r := &c.rollback
	cmd := c.app.Command(rollbackCommand, "Show the topics whose retention was raised for a group at risk, or those that were raised for one group, and whether their old limits are safe again. Changes nothing without --execute. Exits with 0 if no raise is left, 1 if some are, and 2 on an error.")
	cmd.Flag("from", "URL of the exporter, such as http://localhost:10059. Required, because only it knows the old limits.").StringVar(&c.query.from)
	cmd.Flag("topic", "Only this topic. Repeatable.").StringsVar(&r.topics)
	cmd.Flag("all", "All raised topics. --execute needs this, a group or --topic.").BoolVar(&r.all)
	cmd.Flag("execute", "Restore the topics for which that is safe. This needs the brokers and an administrator's login.").BoolVar(&r.execute)
	c.query.acceptLossFlag(cmd)
	cmd.Flag("detail", "List every topic by itself.").BoolVar(&c.query.detail)
	cmd.Flag("output", "Output format: table or json.").Default("table").SetValue(oneOf(textInto(&c.query.output), "table", "json"))
}

// rollbackScope returns the topics that the command line selects.
func (s *settings) rollbackScope() (rollback.Scope, error) {
	scope := rollback.Scope{Group: s.typed.group.Or(""), Topics: model.Select(s.rollback.topics...), AcceptLoss: s.query.acceptLoss}
	isNarrowed := scope.Group != "" || len(scope.Topics) > 0
	switch {
	case s.query.from == "":
		return scope, errors.New("rollback needs --from, because only a running exporter knows the old limits. Example: " + program + " " + examples[rollbackCommand][1])
	case s.typed.group == model.Known(""), slices.Contains(s.rollback.topics, ""):
		return scope, errors.New("the name of a group or of a topic is empty")
	case s.rollback.all && isNarrowed:
		return scope, errors.New("--all cannot be combined with a group or --topic")
	case s.rollback.execute && !s.rollback.all && !isNarrowed:
		return scope, errors.New("--execute needs a group, --topic=NAME or --all")
	}
	return scope, nil
}

// runRollback shows or restores the raised topics, and returns the exit code. It uses no state file.
func runRollback(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	scope, err := s.rollbackScope()
	if err != nil {
		return answers.ExitUnsure, err
	}
	running, err := command.Ask(s.query.from)
	if err != nil {
		return answers.ExitUnsure, err
	}
	var config exporter.Config
	if s.rollback.execute {
		if config, err = s.appConfig(env); err != nil {
			return answers.ExitUnsure, err
		}
	}
	if s.configCheck {
		_, err := fmt.Fprintln(stdout, configIsValid)
		return answers.ExitSafe, err
	}
	s.printWarnings(stderr)

	wantsJSON := s.query.output == "json"
	report := answers.RollbackReport{Detail: s.query.detail, ShowsCommands: len(scope.AcceptLoss) > 0}
	switch {
	case !s.rollback.execute:
		report.Result = rollback.Preview(ctx, running.Raises, scope)
	case wantsJSON:
		report.Result = executeRollback(ctx, config, running.Raises, scope, stderr)
	default:
		report.Result = executeRollback(ctx, config, running.Raises, scope, stdout)
	}
	report.ExecuteCommand = s.rollbackExecuteCommand(scope, shell.Login(report.NeedsLogin))

	if err := printReport(report, report.JSON, wantsJSON, stdout, stderr); err != nil {
		return answers.ExitUnsure, fmt.Errorf("print result: %w", err)
	}
	return report.Exit(), nil
}

// executeRollback restores the topics, and writes a line to progress for each wait.
func executeRollback(ctx context.Context, config exporter.Config, raises rollback.RaiseSource, scope rollback.Scope, progress io.Writer) rollback.Result {
	connector, err := collector.NewConnector(config.CollectorConfig())
	if err != nil {
		return rollback.Result{Executed: true, Errors: []error{err}}
	}
	kafka := admin.NewRecovery(connector)
	defer kafka.Close()
	report := func(line string) { fmt.Fprintln(progress, human.Escape(line)) }
	return rollback.Executor{Kafka: kafka, Raises: raises, Clock: execute.SystemClock{}, Progress: report}.Run(ctx, scope)
}

// rollbackAfterRecover returns the dry run that follows a run of recover, with the same exporter and connection.
func (s *settings) rollbackAfterRecover(group string, needsLogin shell.Login) string {
	flags := s.typedFlags(needsLogin, "execute", "rewind", "auto-offset-reset", "ignore-disk", "detail", "output")
	if s.query.from == "" {
		flags = append(flags, `--from="$EXPORTER"`)
	}
	return commandWith(rollbackCommand, group, flags)
}

func (s *settings) rollbackExecuteCommand(scope rollback.Scope, needsLogin shell.Login) string {
	if selectsNothing := scope.Group == "" && len(scope.Topics) == 0 && !s.rollback.all; selectsNothing {
		return s.executeCommand("", needsLogin, "--all")
	}
	return s.executeCommand(scope.Group, needsLogin)
}
