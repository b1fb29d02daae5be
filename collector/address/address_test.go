package address_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kafka-retention-exporter/collector/address"
)

func TestSecretsAreRedacted(t *testing.T) {
	for text, want := range map[string]struct{ place, wrong string }{
		"https://me:hush@host:8080/hush?key=hush": {"https://host:8080", "<redacted: may contain a secret>"},
		"http://me:hu%sh@host":                    {"an address", "<redacted: may contain a secret>"},
		"me:hush@host/token":                      {"an address", "<redacted: may contain a secret>"},
		"host/path":                               {"an address", "host/path"},
	} {
		if got := address.Place(text); got != want.place {
			t.Errorf("%s is named %s", text, got)
		}
		if got := address.Wrong(text); got != want.wrong {
			t.Errorf("%s is shown as %s", text, got)
		}
	}
}

func TestRequestErrorIsRedacted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	place := "http://me:hush@" + server.Listener.Addr().String() + "/hush?key=hush"
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, place, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = http.DefaultClient.Do(req) //nolint:bodyclose // there is none
	if err == nil || !strings.Contains(err.Error(), "hush") {
		t.Fatalf("want the secret in net/http's error: %v", err)
	}
	err = address.Failed(place, err)
	if !errors.Is(err, context.Canceled) || err.Error() != server.URL+": context canceled" {
		t.Errorf("got %v", err)
	}
}
