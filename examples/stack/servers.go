package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/examples/world"
	"kafka-retention-exporter/test/helpers/monitoring"
)

// scale fits the rules, written for a retention of a day or more, to the simulated cluster.
const scale = float64(world.Retention) / float64(24*time.Hour)

// servers holds the listen addresses of the stack.
type servers struct {
	exporter, prometheus, alertmanager string
	out                                *printer
}

// run runs the servers until ctx ends or one exits, then removes their files.
func (s servers) run(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "kafka-retention-stack-")
	if err != nil {
		return fmt.Errorf("create temporary directory: %w", err)
	}
	err = s.runIn(ctx, dir)
	return errors.Join(err, os.RemoveAll(dir))
}

func (s servers) runIn(ctx context.Context, dir string) error {
	rules, err := s.writeRules(dir)
	if err != nil {
		return err
	}
	receiver, stop, err := s.startReceiver()
	if err != nil {
		return err
	}
	defer stop()
	config, err := monitoring.AlertmanagerConfig(receiver, scale)
	if err != nil {
		return err
	}
	alertmanager, err := monitoring.StartAlertmanager(ctx, dir, s.alertmanager, config)
	if err != nil {
		return err
	}
	defer alertmanager.Stop()
	if config, err = monitoring.PrometheusConfig(s.exporter, rules, s.alertmanager); err != nil {
		return err
	}
	prometheus, err := monitoring.StartPrometheus(ctx, dir, s.prometheus, config)
	if err != nil {
		return err
	}
	defer prometheus.Stop()
	s.out.addresses(s, rules)
	select {
	case <-ctx.Done():
		return nil
	case <-alertmanager.Done():
		return errors.New("alertmanager exited; output:\n" + alertmanager.Console())
	case <-prometheus.Done():
		return errors.New("prometheus exited; output:\n" + prometheus.Console())
	}
}

// writeRules writes the output of "kafka-retention-exporter rules --scale=..." to dir.
func (s servers) writeRules(dir string) (path string, err error) {
	o := alerts.Default()
	o.Scale, o.ExternalURL = scale, "http://"+s.exporter
	text, err := alerts.Render(o)
	if err != nil {
		return "", fmt.Errorf("render rules: %w", err)
	}
	path = filepath.Join(dir, "rules.yml")
	if err := os.WriteFile(path, text, 0o644); err != nil {
		return "", fmt.Errorf("write rules: %w", err)
	}
	return path, nil
}

// startReceiver starts a webhook server that prints notifications.
func (s servers) startReceiver() (address string, stop func(), err error) {
	handler, err := monitoring.Receiver(s.out.message)
	if err != nil {
		return "", nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("listen for alerts: %w", err)
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }()
	return listener.Addr().String(), func() { _ = server.Close() }, nil
}
