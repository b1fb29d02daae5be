package cli

import (
	"context"
	"io"

	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/protect"
	"kafka-retention-exporter/internal/protect/overview"
	"kafka-retention-exporter/internal/rollback"
)

// runStatus prints the extensions and problems, and returns the exit code.
func runStatus(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	err = s.withController(ctx, env, stdout, stderr, func(ctx context.Context, c *protect.Controller, poll rollback.Poll) error {
		out := overview.New(c.Inspect(ctx, poll))
		if exit = out.Exit; s.query.output == "json" {
			return printJSON(stdout, out)
		}
		return out.Table(stdout)
	})
	if err != nil {
		return answers.ExitUnsure, err
	}
	return exit, nil
}
