package cli

import (
	"context"
	"io"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// runStatus prints the extensions and problems, and returns the exit code.
func runStatus(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	err = s.withController(ctx, env, stdout, stderr, func(ctx context.Context, c *protect.Controller, poll lowering.Poll) error {
		out := query.NewProtectStatus(c.Inspect(ctx, poll))
		if exit = out.Exit; s.query.output == "json" {
			return printJSON(stdout, out)
		}
		if s.query.detail {
			out = out.InDetail()
		}
		return out.WithLogin(shell.Login(poll.Snapshot.Secured)).Table(stdout)
	})
	if err != nil {
		return answers.ExitUnsure, err
	}
	return exit, nil
}
