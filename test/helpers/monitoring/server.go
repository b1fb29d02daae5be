package monitoring

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/process"
)

const (
	startTimeout = 60 * time.Second // allows for a loaded machine
	stopTimeout  = 10 * time.Second
)

// Server is a running Prometheus or Alertmanager.
type Server struct {
	URL     string
	name    string
	console string
	proc    *process.Process
}

// Missing returns the Debian packages that still need to be installed.
func Missing() (packages []string) {
	for _, name := range []string{"prometheus", "prometheus-alertmanager"} {
		if _, err := exec.LookPath(name); err != nil {
			packages = append(packages, name)
		}
	}
	return packages
}

// StartPrometheus starts Prometheus and waits until it is ready. Its files go in dir, which is also
// the base of relative paths in config.
func StartPrometheus(ctx context.Context, dir, listen, config string) (*Server, error) {
	return StartPrometheusAs(ctx, "prometheus", dir, listen, config)
}

// StartPrometheusAs is StartPrometheus with another binary, or with more flags.
func StartPrometheusAs(ctx context.Context, binary, dir, listen, config string, flags ...string) (*Server, error) {
	return start(ctx, binary, dir, listen, config, append(flags, "--storage.tsdb.path="+filepath.Join(dir, "prometheus"))...)
}

// StartAlertmanager is like StartPrometheus. It also writes the example message template to dir.
func StartAlertmanager(ctx context.Context, dir, listen, config string) (*Server, error) {
	if err := write(dir, "alertmanager.example.tmpl", alerts.ExampleTemplate); err != nil {
		return nil, err
	}
	return start(ctx, "prometheus-alertmanager", dir, listen, config,
		"--storage.path="+filepath.Join(dir, "prometheus-alertmanager"), "--cluster.listen-address=")
}

func start(ctx context.Context, program, dir, listen, config string, flags ...string) (*Server, error) {
	name := filepath.Base(program)
	binary, err := exec.LookPath(program)
	if err != nil {
		return nil, fmt.Errorf("%s is missing: apt-get install --no-install-recommends %[1]s (%w)", name, err)
	}
	if err := write(dir, name+".yml", config); err != nil {
		return nil, err
	}
	s := &Server{URL: "http://" + listen, name: name, console: filepath.Join(dir, name+".log")}
	args := append([]string{"--config.file=" + filepath.Join(dir, name+".yml"), "--web.listen-address=" + listen, "--log.level=warn"}, flags...)
	if s.proc, err = process.Start(exec.Command(binary, args...), s.console); err != nil {
		return nil, err
	}
	if err := s.await(ctx); err != nil {
		s.Stop()
		return nil, fmt.Errorf("%w; its console:\n%s", err, s.Console())
	}
	return s, nil
}

// await polls until the server is ready or exits.
func (s *Server) await(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("%s is not ready after %v", s.name, startTimeout))
	defer cancel()
	for !s.ready(ctx) {
		select {
		case <-time.After(100 * time.Millisecond):
		case <-s.Done():
			return fmt.Errorf("%s exited: %w", s.name, s.proc.Err())
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

func (s *Server) ready(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+"/-/ready", nil)
	if err != nil {
		return false
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	_ = res.Body.Close()
	return res.StatusCode == http.StatusOK
}

// Process returns the server's process, for a caller that pauses or measures it.
func (s *Server) Process() *process.Process { return s.proc }

// Done returns a channel that is closed when the server exits.
func (s *Server) Done() <-chan struct{} { return s.proc.Done() }

// Stop stops the server and waits for it to exit.
func (s *Server) Stop() { s.proc.Stop(stopTimeout) }

// Console returns the warnings and errors that the server has logged.
func (s *Server) Console() string {
	text, err := os.ReadFile(s.console)
	if err != nil {
		return fmt.Sprintf("(no console: %v)", err)
	}
	return strings.TrimSpace(string(text))
}

func write(dir, name, text string) error {
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
		return fmt.Errorf("write configuration: %w", err)
	}
	return nil
}
