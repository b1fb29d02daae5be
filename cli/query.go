package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Command names. The default is serve.
const (
	serveCommand  = "serve"
	checkCommand  = "check"
	whatIfCommand = "whatif"
	planCommand   = "plan"
)

// querySettings holds the flags of check, whatif, plan and report.
type querySettings struct {
	from           string // URL of a running exporter
	output         string // table or json
	detail         bool
	within         time.Duration
	outage         time.Duration
	since          time.Duration
	only           selector.Selector // as it was typed
	topic          string
	set            []string
	fromFiles      []string
	beforeFiles    []string
	factor         float64
	rate           float64
	acceptLoss     []string
	acceptNoReader []string
}

// subcommands defines serve, check, whatif and plan.
func (c *commandLine) subcommands() {
	q := &c.query
	c.app.Command(serveCommand, "Poll the cluster and serve metrics, the API and the status page.").Default()

	check := c.app.Command(checkCommand, "Show the verdict on each group at risk, and the findings that change how retention behaves. The topic and group filters apply, also with --from. Exits with 0 if nothing is at risk, 1 if something is, and 2 on an error or an unknown result.")
	check.Flag("within", "Count as a risk a loss within this time: by retention, or by the expiry of a stopped group's offsets. Without this flag, a loss within 24h counts, and so does any critical verdict.").SetValue(parseInto(&q.within, input.NonNegativeDuration))

	q.selectorFlags(check)

	whatIf := c.app.Command(whatIfCommand, "Show what a topic config change would delete, and which groups would lose records at the next retention check, later or through compaction. Changes nothing. Exits with 0 if no group would, 1 if one would, and 2 on an error or an unknown result.")
	whatIf.Flag("topic", "Topic whose config would change.").StringVar(&q.topic)
	whatIf.Flag("set", "Proposed topic config, such as retention.ms=7d,retention.bytes=10GiB. The value default removes an override. Repeatable.").StringsVar(&q.set)
	whatIf.Flag("from-file", "File with Strimzi KafkaTopic resources, a Terraform plan as JSON, or a map of topics to configs, or - for standard input. Replaces --topic and --set. A change in it that deletes nothing sooner exits with 0. Repeatable.").PlaceHolder("FILE").StringsVar(&q.fromFiles)
	whatIf.Flag("before-file", "File with the KafkaTopic resources from before the change, so that a deleted one counts. Repeatable.").PlaceHolder("FILE").StringsVar(&q.beforeFiles)
	whatIf.Flag("factor", "Safety factor: the smallest safe retention is this multiple of the largest lag.").Default("2").SetValue(parseInto(&q.factor, input.Factor))
	whatIf.Flag("outage", "Also exit with 1 if the readers would not survive an outage of this length after the change, such as 1d.").SetValue(parseInto(&q.outage, input.Outage))
	q.acceptLossFlag(whatIf)
	whatIf.Flag("accept-no-reader", "Accept for this run that no reader of this topic is known. Takes an exact name. Repeatable.").PlaceHolder("TOPIC").StringsVar(&q.acceptNoReader)

	plan := c.app.Command(planCommand, "Estimate the steady-state disk usage of topics or, with --outage, the retention that they need if their readers stop. Exits with 0 if all is well, 1 if a volume fills up before --within has passed or a retention is too short for --outage, and 2 on an error or an unknown result.")
	plan.Flag("within", "Count a volume that fills up within this time as a risk.").Default("90d").SetValue(parseInto(&q.within, input.PositiveDuration))
	plan.Flag("outage", "Show instead the retention that each topic needs if its readers stop for this long, such as 3d. Exits with 1 if a topic is too short.").SetValue(parseInto(&q.outage, input.Outage))
	q.selectorFlags(plan)
	plan.Flag("rate", "Write rate per partition, in bytes per second, such as 10MB. Defaults to the higher of the mean rate and that of the last day.").SetValue(parseInto(&q.rate, input.Rate))
	plan.Flag("set", "Topic config to assume, such as retention.ms=7d,retention.bytes=10GiB. Repeatable.").StringsVar(&q.set)

	for _, cmd := range []*kingpin.CmdClause{check, whatIf, plan} {
		cmd.Flag("from", "Query the exporter at this URL, such as http://localhost:10059, instead of the brokers.").StringVar(&q.from)
		cmd.Flag("detail", "List every topic, partition and finding in the table, with exact times and sizes.").BoolVar(&q.detail)
		cmd.Flag("output", "Output format: table or json.").Default("table").SetValue(oneOf(textInto(&q.output), "table", "json"))
	}
}

// selectorFlags defines the flags that mean the same as the parameters of the status page.
func (q *querySettings) selectorFlags(cmd *kingpin.CmdClause) {
	cmd.Flag("owner", "Only the groups and topics to which the overrides give this owner. Repeatable.").StringsVar((*[]string)(&q.only.Owners))
	cmd.Flag("group", "Only this group, and the topics that it reads. Repeatable.").StringsVar((*[]string)(&q.only.Groups))
	cmd.Flag("topic", "Only this topic. Repeatable.").StringsVar((*[]string)(&q.only.Topics))
	cmd.Flag("q", "Only the groups and topics whose names have all these words. Repeatable.").PlaceHolder("WORDS").StringsVar((*[]string)(&q.only.Searches))
}

// selector refuses an empty owner, as from a variable that is not set, because it would select every team's groups.
func (q querySettings) selector() (selector.Selector, error) {
	if slices.Contains(q.only.Owners, "") {
		return selector.Selector{}, errors.New("owner: the name is empty")
	}
	return selector.Parse(q.only.Values()), nil
}

// acceptLossFlag defines --accept-loss, for whatif and rollback.
func (q *querySettings) acceptLossFlag(cmd *kingpin.CmdClause) {
	cmd.Flag("accept-loss", "Leave out this group for this run, and so give up its unread records. Takes an exact name. Repeatable.").PlaceHolder("GROUP").StringsVar(&q.acceptLoss)
}

// isQuery reports whether command is check, whatif or plan.
func isQuery(command string) bool {
	return command == checkCommand || command == whatIfCommand || command == planCommand
}

// backend evaluates queries. It is a running exporter or a directly polled cluster.
type backend interface {
	Check(ctx context.Context, within time.Duration) (answers.Check, error)
	CheckJSON(ctx context.Context, within time.Duration) (exit int, write func(io.Writer) error, err error)
	WhatIf(ctx context.Context, request query.WhatIfRequest) (answers.WhatIf, error)
	Plan(ctx context.Context, rate float64, settings []string, within time.Duration) (answers.Plan, error)
	PlanOutage(ctx context.Context, outage, within time.Duration) (answers.OutagePlan, error)
}

// runQuery runs check, whatif or plan, prints the result and returns its exit code.
func runQuery(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	request, err := s.prepareQuery(stderr)
	if err != nil {
		return answers.ExitUnsure, err
	}
	write, exit, err := s.evaluate(ctx, env, request)
	if err != nil {
		return answers.ExitUnsure, err
	}
	if err := write(stdout); err != nil {
		return answers.ExitUnsure, fmt.Errorf("print result: %w", err)
	}
	return exit, nil
}

// evaluate returns a function that prints the result, and the exit code.
func (s *settings) evaluate(ctx context.Context, env login.Lookup, request query.WhatIfRequest) (write func(io.Writer) error, exit int, _ error) {
	b, done, err := s.openBackend(ctx, env, request)
	if err != nil {
		return nil, answers.ExitUnsure, err
	}
	defer done()
	switch q := s.query; s.command {
	case checkCommand:
		if s.origin["within"] == fromDefault {
			q.within = command.NoHorizon
		}
		return q.check(ctx, b)
	case whatIfCommand:
		out, err := b.WhatIf(ctx, request)
		return q.printer(out), out.Exit, err
	default:
		if q.outage > 0 {
			out, err := b.PlanOutage(ctx, q.outage, q.within)
			return q.printer(out), out.Exit, err
		}
		out, err := b.Plan(ctx, q.rate, q.set, q.within)
		return q.printer(out), out.Exit, err
	}
}

// check keeps only as much of an exporter's response as the output needs.
func (q querySettings) check(ctx context.Context, b backend) (write func(io.Writer) error, exit int, _ error) {
	check := b.Check
	running, fromExporter := b.(command.Running)
	switch {
	case q.output == "json":
		exit, writeJSON, err := b.CheckJSON(ctx, q.within)
		return writeJSON, exit, err
	case fromExporter && !q.detail:
		check = running.CheckSummary
	}
	out, err := check(ctx, q.within)
	return q.printer(out), out.Exit, err
}

func (s *settings) openBackend(ctx context.Context, env login.Lookup, request query.WhatIfRequest) (b backend, done func(), err error) {
	only, err := s.query.selector()
	if err != nil {
		return nil, nil, err
	}
	if s.query.from != "" {
		running, err := command.Ask(s.query.from)
		return running.Only(s.queryFilter(only)), func() {}, err
	}
	config, err := s.appConfig(env)
	if err != nil {
		return nil, nil, err
	}
	var alerts alertconfig.Settings
	if s.command == checkCommand || s.command == planCommand && (s.query.outage > 0 || len(only.Owners) > 0) {
		if alerts, err = s.readAlerts(config); err != nil {
			return nil, nil, err
		}
	}
	var scope command.Scope // plan needs the growth of every log on a volume.
	switch {
	case request.FromFile:
		scope.File = model.Known(request.Proposals)
	case s.command == whatIfCommand:
		scope.Topics = []string{s.query.topic}
		scope.Only.Topics = scope.Topics
	case s.command == checkCommand:
		scope.Only = only
	}
	cluster, err := s.look(ctx, config, scope)
	if err != nil {
		return nil, nil, err
	}
	cluster.SetAlerts(alerts)
	cluster.Select(only)
	return cluster, cluster.Close, nil
}

// queryResult is the result of check, whatif or plan.
type queryResult interface {
	Summary(w io.Writer, now model.Instant) error
	Table(w io.Writer) error
}

func (q querySettings) printer(out queryResult) func(io.Writer) error {
	return func(w io.Writer) error { return q.print(w, out) }
}

func (q querySettings) print(w io.Writer, out queryResult) error {
	switch {
	case q.output == "json":
		return printJSON(w, out)
	case q.detail:
		return out.Table(w)
	}
	return out.Summary(w, model.InstantOf(time.Now()))
}

func printJSON(w io.Writer, out any) error {
	return jsonstream.Encode(w, out, nil, jsonstream.Indented)
}
