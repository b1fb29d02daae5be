package app

import (
	"cmp"
	"context"
	"crypto/rand"
	"log/slog"
	"os"
	"strings"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/protect/policy"
)

// handoverTimeout fits within shutdownTimeout.
const handoverTimeout = 2 * time.Second

// Controller is that of the protect commands, with its own connections. No field of [exporter.Config] leads to one, so no
// setting can make another command or the library write.
type Controller struct {
	*protect.Controller
	client *admin.Client
}

// NewController opens no connection. The caller must close the result.
func NewController(c exporter.Config, logger *slog.Logger, p *policy.Policy) (*Controller, error) {
	connector, err := collector.NewConnector(c.CollectorConfig())
	if err != nil {
		return nil, err
	}
	client := admin.New(connector, p.StateTopic)
	return &Controller{client: client, Controller: &protect.Controller{
		Policy: p, Cluster: client, Store: client, Instance: instanceName(), Logger: logger, Clock: time.Now,
	}}, nil
}

// instanceName differs after a restart on the same host.
func instanceName() string {
	host, _ := os.Hostname()
	return cmp.Or(host, "unknown") + "-" + strings.ToLower(rand.Text()[:8])
}

// Close closes the broker connections.
func (c *Controller) Close() { c.client.Close() }

// NewProtecting is like [New], and each poll runs a [Controller].
func NewProtecting(c exporter.Config, logger *slog.Logger, p *policy.Policy) (*App, error) {
	a, err := New(c, logger)
	if err != nil {
		return nil, err
	}
	if a.controller, err = NewController(c, a.logger, p); err != nil {
		a.Close()
		return nil, err
	}
	a.Protect(a.controller.Controller)
	message := "Starting protect: it changes topic configs"
	if p.DryRun {
		message = "Starting protect as a dry run: it writes nothing"
	}
	a.logger.Info(message, "dry_run", p.DryRun, "rules", len(p.Rules), "state_topic", p.StateTopic, "instance", a.controller.Instance)
	return a, nil
}

// Run polls until ctx ends. A controller then lets another instance take over.
func (a *App) Run(ctx context.Context) {
	a.Runtime.Run(ctx)
	if a.controller != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), handoverTimeout)
		defer cancel()
		a.controller.Stop(ctx)
	}
}
