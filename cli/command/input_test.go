package command_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/cli/command"
)

// A response from some other service must not be read as "nothing is at risk".
func TestResponseOfAnotherServiceIsAnError(t *testing.T) {
	for _, body := range []string{`{"status":"ok"}`, `{}`, `[]`, `hello`, `{"exit":256}`} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) }))
		t.Cleanup(server.Close)
		running, err := command.Ask(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := running.Check(t.Context(), time.Hour); err == nil || !strings.HasSuffix(err.Error(), "is not a kafka-retention-exporter") {
			t.Errorf("%s: %v", body, err)
		}
	}
}

func TestExporterAddressWithoutAScheme(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"exit":1,"verdicts":[]}`) }))
	defer server.Close()
	running, err := command.Ask(server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if got, err := running.Check(t.Context(), time.Hour); err != nil || got.Exit != 1 {
		t.Errorf("have %+v, %v", got, err)
	}
}

func TestExporterErrorsAreOneLineWithoutSecrets(t *testing.T) {
	for want, handler := range map[string]http.HandlerFunc{
		"is HTML": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>\nSign in") },
		"check the credentials": func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "secret is wrong", http.StatusUnauthorized)
		},
		"without /metrics":               http.NotFound,
		"400 Bad Request: set: no value": func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "set: no value", http.StatusBadRequest) },
		"400 Bad Request: check": func(w http.ResponseWriter, r *http.Request) {
			http.Error(w, r.Header.Get("Authorization"), http.StatusBadRequest)
		},
		"503":             func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.URL.Path, http.StatusServiceUnavailable) },
		"redirects":       func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.URL.Path, http.StatusFound) },
		"unexpected type": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"exit":0,"risks":1}`) },
		"the limit is 128 MiB": func(w http.ResponseWriter, _ *http.Request) {
			for chunk := make([]byte, 1<<20); ; {
				if _, err := w.Write(chunk); err != nil {
					return
				}
			}
		},
	} {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		running, err := command.Ask("http://u:secret@" + server.Listener.Addr().String() + "/secret?token=secret")
		if err != nil {
			t.Fatal(err)
		}
		_, err = running.Check(t.Context(), time.Hour)
		if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "secret") || strings.Contains(text, "\n") {
			t.Errorf("have %q, want %q", text, want)
		}
	}
}

func TestInvalidExporterURLsAreNotQuoted(t *testing.T) {
	for _, text := range []string{"http://u:4711/x@host", "u:4711#x@host", "u:x@4711/y@host", "ftp://u:4711@host", "http://u:4711%@host"} {
		if _, err := command.Ask(text); err == nil || strings.Contains(err.Error(), "4711") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
