// Package recorder stands in for Alertmanager's receivers, and keeps the notifications that they get.
package recorder

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/monitoring"
)

// Notification is one request of Alertmanager. Unless it is for a webhook or Slack, its Message has only the Path.
type Notification struct {
	monitoring.Message
	Body     string
	GroupKey string // Only a webhook gets the key of the Alertmanager group.
	At       time.Time
}

// Recorder is an HTTP server that ends with the test.
type Recorder struct {
	Address string

	mu       sync.Mutex
	received []Notification
}

// Start returns a Recorder without notifications.
func Start(t testing.TB) *Recorder {
	r := &Recorder{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, readErr := io.ReadAll(req.Body)
		if t.Context().Err() != nil && readErr != nil {
			return // The end of the test has stopped Alertmanager during the request.
		}
		n, err := Decode(req.URL.Path, body)
		if err := errors.Join(readErr, err); err != nil {
			t.Errorf("read a notification: %v", err)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.received = append(r.received, n)
		_, _ = io.WriteString(w, "ok") // This is Slack's response.
	}))
	t.Cleanup(server.Close)
	r.Address = server.Listener.Addr().String()
	return r
}

// StartAlertmanager runs an Alertmanager at an address. It has the example configuration with its waits scaled, and sends to r.
func (r *Recorder) StartAlertmanager(t testing.TB, address string, scale float64, edits ...func(config string) string) {
	t.Helper()
	config, err := monitoring.AlertmanagerConfig(r.Address, scale)
	if err != nil {
		t.Fatal(err)
	}
	for _, edit := range edits {
		config = edit(config)
	}
	server, err := monitoring.StartAlertmanager(t.Context(), t.TempDir(), address, config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
}

// Decode reads the body of a request to a URL path.
func Decode(path string, body []byte) (Notification, error) {
	var fields struct {
		GroupKey    string
		Attachments []json.RawMessage
	}
	err := json.Unmarshal(body, &fields)
	n := Notification{Path: path, Body: string(body), GroupKey: fields.GroupKey, At: time.Now()}
	if forOtherService := fields.GroupKey == "" && fields.Attachments == nil; err != nil || forOtherService {
		return n, err
	}
	render, err := monitoring.Receiver(func(m monitoring.Message) { n.Message = m })
	if err != nil {
		return n, err
	}
	response := httptest.NewRecorder()
	render.ServeHTTP(response, httptest.NewRequest(http.MethodPost, path, bytes.NewReader(body)))
	if response.Code != http.StatusOK {
		return n, errors.New(response.Body.String())
	}
	return n, nil
}

// All returns the notifications so far, the oldest first.
func (r *Recorder) All() []Notification {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.received)
}

// To returns those for the receiver with a URL path.
func (r *Recorder) To(path string) []Notification {
	return slices.DeleteFunc(r.All(), func(n Notification) bool { return n.Path != path })
}
