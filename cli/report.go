package cli

import (
	"context"
	"errors"
	"io"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/report"
)

const reportCommand = "report"

func (c *commandLine) reportFlags() {
	q := &c.query
	cmd := c.app.Command(reportCommand, "Sum up a period for a team: its alerts and incidents, its lags, the groups that seem dead, and the topics whose retention does not fit. Exits with 0, or with 2 on an error or if the filters match nothing.")
	cmd.Flag("from", "URL of the exporter, such as http://localhost:10059. Required, because only it knows the past.").StringVar(&q.from)
	cmd.Flag("since", "Length of the period, at most 30d.").Default(report.DefaultPeriod).SetValue(parseInto(&q.since, report.ParsePeriod))
	q.selectorFlags(cmd)
	cmd.Flag("output", "Output format: markdown or json.").Default("markdown").SetValue(oneOf(textInto(&q.output), "markdown", "json"))
}

func runReport(ctx context.Context, s *settings, _ login.Lookup, stdout, _ io.Writer) (exit int, err error) {
	q := s.query
	if q.from == "" {
		return answers.ExitUnsure, errors.New("report needs --from, because only a running exporter knows the past. Example: " + program + " " + examples[reportCommand][0])
	}
	only, err := q.selector()
	if err != nil {
		return answers.ExitUnsure, err
	}
	running, err := command.Ask(q.from)
	if err != nil {
		return answers.ExitUnsure, err
	}
	if err := running.Report(ctx, only, q.since, q.output, stdout); err != nil {
		return answers.ExitUnsure, err
	}
	return answers.ExitSafe, nil
}
