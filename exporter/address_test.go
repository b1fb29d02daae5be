package exporter

import "testing"

func TestAddressHasAHostAndNoCredentials(t *testing.T) {
	const local = "http://localhost:10059"
	for external, want := range map[string]string{
		"":                                  local,
		"/retention":                        local,
		"https://ops.example.com/retention": "https://ops.example.com/retention",
		"https://me:secret@ops.example.com/?token=secret": "https://ops.example.com",
	} {
		if got := (Config{ExternalURL: external, LocalURL: local}).address(); got != want {
			t.Errorf("%q: got %q, want %q", external, got, want)
		}
	}
}
