package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"time"

	"kafka-retention-exporter/test/helpers/process"
)

// server is an exporter or Prometheus process. Its address is known before it starts.
type server struct {
	*process.Process // nil before start
	address, logFile string
	freePort         func()
}

func newServer(logFile string) (*server, error) {
	address, free, err := reserveAddress()
	if err != nil {
		return nil, err
	}
	return &server{address: address, logFile: logFile, freePort: free}, nil
}

func (s *server) start(binary string, flags ...string) (err error) {
	s.Process, err = process.Start(exec.Command(binary, append(flags, "--web.listen-address="+s.address)...), s.logFile)
	return err
}

// stop may be called more than once.
func (s *server) stop() {
	if s.Process != nil {
		s.Kill()
	}
	s.freePort()
}

// exited returns an error with the log if the process has exited.
func (s *server) exited() error {
	if s.Running() {
		return nil
	}
	text, _ := os.ReadFile(s.logFile)
	return fmt.Errorf("the server exited: %w\n%s", s.Err(), text)
}

func (s *server) get(ctx context.Context, path string, header http.Header) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute) // the rules API waits for a running evaluation
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.address+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header = header
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get %s: %s", path, response.Status)
	}
	return io.ReadAll(response.Body)
}
