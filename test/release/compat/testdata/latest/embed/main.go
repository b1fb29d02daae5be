// Command embed runs the exporter inside another program, which has its own registry, metric and HTTP server.
//
//	go run ./examples/embed kafka-1:9092 kafka-2:9092
//	curl localhost:8080/metrics
package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"kafka-retention-exporter/embedded"
)

const listenAddress = "localhost:8080"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := listenAndRun(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "embed:", err)
		os.Exit(1)
	}
}

func listenAndRun(ctx context.Context, brokers []string) error {
	config, err := newConfig(brokers)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", listenAddress)
	if err != nil {
		return err
	}
	return run(ctx, config, listener)
}

// newConfig sets a state file, because without one a restart forgets losses and open pages.
func newConfig(brokers []string) (embedded.Config, error) {
	config := embedded.Default()
	config.Cluster.Brokers = brokers
	home, err := os.UserHomeDir()
	if err != nil {
		return config, err
	}
	config.StateFile = filepath.Join(home, ".local", "state", "my-program", "retention")
	return config, os.MkdirAll(filepath.Dir(config.StateFile), 0o700)
}

// run serves the exporter's metrics and one of the host program's until ctx ends.
func run(ctx context.Context, config embedded.Config, listener net.Listener) error {
	defer func() { _ = listener.Close() }()
	runtime, err := embedded.Start(config, slog.Default())
	if err != nil {
		return err
	}
	defer runtime.Close()

	registry := prometheus.NewRegistry()
	started := prometheus.NewGauge(prometheus.GaugeOpts{Name: "my_program_start_time_seconds", Help: "A metric of the host program."})
	started.SetToCurrentTime()
	for _, c := range append(runtime.Collectors(), started) {
		if err := registry.Register(c); err != nil {
			return fmt.Errorf("register: %w", err)
		}
	}

	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
