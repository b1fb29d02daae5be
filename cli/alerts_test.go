package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAlertSettingsAreChecked(t *testing.T) {
	overrides := func(text string) string {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		must(t, os.WriteFile(path, []byte(text), 0o600))
		return "--alerts.overrides=" + path
	}
	for _, c := range []struct {
		flag, says string
		valid      bool
	}{
		{"--alerts.warn=2d", "", true},
		{"--alerts.used=80%", "", true},
		{overrides("[{group: billing-*}]"), "alerts.overrides: entry 1: group:", true},
		{overrides("- group: billing\n  required:\n"), "line 2: required is blank, so the entry does not set it", true},
		{overrides("- group: billing\n  required: ''\n"), "line 2: required is blank", true},
		{overrides("- group: billing\n  owner: payments\n  severity: ~\n"), "line 3: severity is blank", true},
		{overrides("[{group: billing, page: }]"), "line 1: page is blank", true},
		{"--alerts.warn=1h", "alerts.warn: 1h0m0s is less than page", false},
		{"--alerts.page=0", "alerts.page", false},
		{"--alerts.used=0", "must be above 0", false},
		{"--alerts.overrides=/no/such/file", "alerts.overrides: open /no/such/file", false},
		{overrides("[{group: billing, pgae: 1h}]"), "pgae", false},
	} {
		code, _, stderr := checkConfig(t, nil, "--kafka.brokers=127.0.0.1:1", c.flag)
		if (code == 0) != c.valid || !strings.Contains(stderr, c.says) {
			t.Errorf("%s: exit %d: %s", c.flag, code, stderr)
		}
	}
}
