package app

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/collectors/version"
)

// shutdownTimeout is how long open requests and the poll loop get to finish.
const shutdownTimeout = 3 * time.Second

// Serve polls and serves HTTP until ctx ends or listen fails. listen runs the server it is given and
// blocks, like [http.Server.ListenAndServe]. The metrics include those of the build, Go and the process.
func (a *App) Serve(ctx context.Context, telemetryPath string, listen func(*http.Server) error) error {
	handler, err := a.Handler(telemetryPath, version.NewCollector("kafka_retention"),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	if err != nil {
		return err
	}
	server := newServer(handler)

	ctx, stopPolling := context.WithCancel(ctx)
	pollingDone := make(chan struct{})
	go func() { defer close(pollingDone); a.Run(ctx) }()
	listenErr := make(chan error, 1)
	go func() { listenErr <- listen(server) }()
	select {
	case err = <-listenErr:
	case <-ctx.Done():
		a.logger.Info("Shutting down")
	}
	stopPolling()

	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	_ = server.Shutdown(grace) // slower requests are abandoned
	select {
	case <-pollingDone:
	case <-grace.Done():
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// newServer limits the time and memory that one client can use. No route takes a request body.
func newServer(handler http.Handler) *http.Server {
	return &http.Server{
		Handler:           http.MaxBytesHandler(handler, 0),
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       10 * time.Second,
		WriteTimeout:      time.Minute,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
	}
}
