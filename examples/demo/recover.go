package main

import (
	"context"
	"strings"

	"kafka-retention-exporter/cli"
)

// dryRun runs the command recover for a group, without --execute. It returns the command line and its output, with any error.
func dryRun(ctx context.Context, group, exporterURL string) string {
	args := []string{"recover", group, "--from=" + exporterURL}
	noEnvironment := func(string) (string, bool) { return "", false }
	var out strings.Builder
	cli.Run(ctx, args, noEnvironment, &out, &out)
	return "$ kafka-retention-exporter " + strings.Join(args, " ") + "\n" + out.String()
}
