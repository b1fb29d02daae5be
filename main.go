// Command kafka-retention-exporter forecasts when Kafka's retention will delete records that a
// consumer group has not read, and serves the forecasts to Prometheus.
package main

import (
	"context"
	_ "embed" // for go:embed
	"os"
	"os/signal"
	"syscall"

	"kafka-retention-exporter/cli"
)

// changelog is the source of the version number.
//
//go:embed CHANGELOG.md
var changelog string

func main() {
	cli.SetVersion(changelog)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := cli.Run(ctx, os.Args[1:], os.LookupEnv, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}
