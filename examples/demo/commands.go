package main

import (
	"context"
	"slices"
	"strings"

	"kafka-retention-exporter/cli"
)

// dryRun runs recover or rollback without --execute. It returns the command line and its output, with any error.
func dryRun(ctx context.Context, exporterURL string, command ...string) string {
	args := slices.Concat(command, []string{"--from=" + exporterURL})
	noEnvironment := func(string) (string, bool) { return "", false }
	var out strings.Builder
	cli.Run(ctx, args, noEnvironment, &out, &out)
	return "$ kafka-retention-exporter " + strings.Join(args, " ") + "\n" + out.String()
}

// canRollBack reports whether the exporter calls the rollback of some topic safe.
func canRollBack(ctx context.Context, exporterURL string) (bool, error) {
	type topic struct{ Restorable bool }
	var answer struct{ Topics []topic }
	err := fetch(ctx, exporterURL+"/api/v1/rollback", &answer)
	return slices.Contains(answer.Topics, topic{Restorable: true}), err
}
