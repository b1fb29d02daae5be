package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os/signal"
	"syscall"

	"github.com/prometheus/common/version"
	"github.com/prometheus/exporter-toolkit/web"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/exporter/app"
)

const configIsValid = "configuration is valid"

// serves reports whether a command runs the exporter.
func serves(command string) bool { return command == serveCommand || command == protectCommand }

// serve runs the exporter until ctx ends or a listener fails. No failure of the cluster ends it.
func serve(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) error {
	config, err := s.appConfig(env)
	s.warnOfConflicts(config)
	s.printWarnings(stderr)
	if err != nil {
		return err
	}
	rules, err := s.exporterPolicy()
	if err != nil {
		return err
	}
	state := s.locateState(env)
	if s.configCheck {
		if err := s.checkPaths(state); err != nil {
			return err
		}
		if _, err := s.readAlerts(config); err != nil {
			return err
		}
		s.printWarnings(stderr)
		fmt.Fprintln(stdout, configIsValid)
		fmt.Fprintln(stdout, "state file:", state)
		printDefaultRestores(stdout, rules)
		return nil
	}
	config.LocalURL = localURL(s.web, s.mount, hostName())
	if _, set := env("GOGC"); !set {
		config.TuneGC = true
	}
	signal.Ignore(syscall.SIGHUP) // sent to request a reload, which is not supported; it must not kill the process
	logger := s.logger(stderr)
	logger.Info("Starting "+program, "version", version.Info())
	logger.Info("Build context", "build_context", version.BuildContext())
	state.log(logger)
	config.StateFile, config.CreateStateDirectory, config.StateFileMissing = state.path, state.isDefault, state.missing != nil

	var a *app.App
	if rules == nil {
		a, err = app.New(config, logger)
	} else {
		a, err = app.NewProtecting(config, logger, rules)
	}
	if err != nil {
		return err
	}
	defer a.Close()
	return a.Serve(ctx, s.telemetryPath, func(server *http.Server) error {
		server.Handler = s.mount.Handler(server.Handler)
		return web.ListenAndServe(server, s.web, logger)
	})
}
