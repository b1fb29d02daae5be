package world

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
)

// PollInterval is the exporter's poll interval, shortened to match the retention.
const PollInterval = time.Second

// exporterServer is an exporter with its HTTP server.
type exporterServer struct {
	app      *app.App
	listener net.Listener
}

func newExporter(brokers []string, listener net.Listener, logger *slog.Logger, s setup) (e *exporterServer, err error) {
	config := exporter.Default()
	config.Cluster.Brokers, config.PollInterval = brokers, PollInterval
	config.ClockTolerance = 0                                       // the brokers share this process's clock
	config.Alerts.Warn, config.Alerts.Page = Retention, Retention/6 // the defaults, for a retention of a day
	e = &exporterServer{listener: listener}
	config.LocalURL = e.url()
	config.Alerts.OverridesFile = s.overridesFile
	if s.rules == nil {
		e.app, err = app.New(config, logger)
	} else {
		e.app, err = app.NewProtecting(config, logger, s.rules)
	}
	return e, err
}

func (e *exporterServer) run(ctx context.Context) error {
	return e.app.Serve(ctx, "/metrics", func(server *http.Server) error { return server.Serve(e.listener) })
}

func (e *exporterServer) close() { e.app.Close() }

// url returns the exporter's address for a local browser.
func (e *exporterServer) url() string {
	host, port, err := net.SplitHostPort(e.listener.Addr().String())
	if err != nil {
		return "http://" + e.listener.Addr().String()
	}
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = "localhost"
	}
	return "http://" + net.JoinHostPort(host, port)
}
