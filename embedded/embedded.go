package embedded

import (
	"context"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
)

// Config configures a [Runtime]. Start from [Default].
type Config = exporter.Config

// Default returns a Config that needs only Cluster.Brokers. Unlike the binary's defaults, it has no state file, exports
// all series, and with Cluster.LogDirs watches only the partitions that the broker leads.
func Default() Config { return exporter.Default() }

// Runtime is a running exporter. It is safe for concurrent use.
type Runtime struct{ app *app.App }

// Start validates c, reads the overrides file and starts polling. An unreachable cluster is not an error;
// it shows in the metrics and the log. A nil logger means slog.Default().
func Start(c Config, logger *slog.Logger) (*Runtime, error) {
	a, err := app.New(c, logger)
	if err != nil {
		return nil, err
	}
	a.Start(context.Background())
	return &Runtime{a}, nil
}

// Collectors returns the collectors to register. They export the binary's kafka_retention_* metrics,
// except kafka_retention_build_info, which would describe the host program.
func (r *Runtime) Collectors() []prometheus.Collector { return r.app.Collectors() }

// KafkaExporterCollector returns a collector of the metrics of danielqsj/kafka_exporter, such as
// kafka_consumergroup_lag. Its values come from the last poll, whatever Config.Metrics says.
func (r *Runtime) KafkaExporterCollector() prometheus.Collector {
	return r.app.KafkaExporterCollector()
}

// Ready reports whether a poll that reached a broker has been published.
func (r *Runtime) Ready() bool { return r.app.Ready() }

// Healthy reports whether the poll loop is making progress. Failed polls count as progress.
func (r *Runtime) Healthy() bool { return r.app.Healthy() }

// Close stops polling, writes the state file and closes all connections. The collectors remain usable;
// their values go stale as they do when the cluster is unreachable.
func (r *Runtime) Close() { r.app.Close() }
