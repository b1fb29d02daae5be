package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os/signal"
	"syscall"

	"github.com/prometheus/common/promslog"
	"github.com/prometheus/common/version"
	"github.com/prometheus/exporter-toolkit/web"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/app"
)

// serve runs the exporter until ctx ends or a listener fails. No failure of the cluster ends it.
func serve(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) error {
	config, err := s.appConfig(env)
	s.printWarnings(stderr)
	if err != nil {
		return err
	}
	if s.configCheck {
		if err := s.checkPaths(); err != nil {
			return err
		}
		_, warnings, err := config.ReadAlerts()
		if err != nil {
			return err
		}
		for _, w := range warnings {
			s.warn("alerts.%s", w)
		}
		s.printWarnings(stderr)
		fmt.Fprintln(stdout, "configuration is valid")
		return nil
	}
	if _, set := env("GOGC"); !set {
		config.TuneGC()
	}
	signal.Ignore(syscall.SIGHUP) // sent to request a reload, which is not supported; it must not kill the process
	s.log.Writer = stderr
	config.Logger = promslog.New(&s.log)
	config.Logger.Info("Starting "+program, "version", version.Info())
	config.Logger.Info("Build context", "build_context", version.BuildContext())

	a, err := app.New(config)
	if err != nil {
		return err
	}
	defer a.Close()
	return a.Serve(ctx, s.telemetryPath, func(server *http.Server) error {
		server.Handler = s.mount.Handler(server.Handler)
		return web.ListenAndServe(server, s.web, config.Logger)
	})
}
