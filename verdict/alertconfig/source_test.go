package alertconfig_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/verdict/alertconfig"
)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestBadSettingsAreRefusedByName(t *testing.T) {
	for want, c := range map[string]struct {
		thresholds alertconfig.Thresholds
		file       string
	}{
		"warn: 1h0m0s is less than page":          {thresholds: alertconfig.Thresholds{Warn: time.Hour}},
		"used: 2 is not":                          {thresholds: alertconfig.Thresholds{Used: 2}},
		"overrides: entry 1: warn: 24h0m0s is":    {file: "[{group: a, warn: 1d, page: 2d}]"},
		"overrides: entry 1: warn: 0s is not":     {file: "[{group: a, warn: 0s}]"},
		"overrides: entry 2: group:":              {file: "[{group: a}, {group: '('}]"},
		"unknown key":                             {file: "[{group: a, pgae: 1h}]"},
		"$labels.consumergroup and $labels.topic": {file: "[{group: a, owner: '{{ $labels.kafka_cluster }}'}]"},
		"overrides: entry 1: owner:":              {file: "[{group: a, owner: '{{ query \"up\" }}'}]"},
	} {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		write(t, path, c.file)
		if _, err := alertconfig.Open(c.thresholds, path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAChangedFileIsRereadAndABadOneChangesNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "overrides.yml")
	write(t, path, "[{group: a, owner: first}]")
	source, err := alertconfig.Open(alertconfig.Thresholds{}, path)
	if err != nil {
		t.Fatal(err)
	}
	const missing = "no file"
	for _, step := range []struct {
		text, owner, log string
		failing          bool
	}{
		{"[{group: a, owner: first}]", "first", "", false},
		{"[{group: a, owner: other}]", "other", "reloaded", false},
		{"[{group: a, ownr: third}]", "other", "unknown key", true},
		{"[{group: a, auto_offset_reset: none}]", "other", "auto_offset_reset", true},
		{"", "other", "is empty", true},
		{missing, "other", "no such file", true},
		{"[{group: a, owner: other}]", "other", "reloaded", false},
		{"overrides: []", "", "reloaded", false},
	} {
		write(t, path, step.text)
		if step.text == missing {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
		var log bytes.Buffer
		logger := slog.New(slog.NewTextHandler(&log, nil))
		source.Refresh(logger)
		logged := log.String()
		source.Refresh(logger)
		if owner := source.Settings().For("a", "t").Owner; owner != step.owner || source.Failing() != step.failing {
			t.Errorf("%q: owner %q, failing %t", step.text, owner, source.Failing())
		}
		if !strings.Contains(logged, step.log) || step.log == "" && logged != "" || log.String() != logged {
			t.Errorf("%q: logged %s", step.text, &log)
		}
	}
}

func TestAnOverrideWithATopicSkipsAWholeGroup(t *testing.T) {
	settings, err := alertconfig.NewSettings(alertconfig.Default(), []alertconfig.Override{{Topic: ".*", Owner: "topics"}, {Group: "a.b", Owner: "groups"}})
	if err != nil {
		t.Fatal(err)
	}
	if got := settings.For("a\nb", "").Owner; got != "groups" {
		t.Errorf("the owner is %q", got)
	}
}

func TestOnlyAnExplicitEmptyListLogsNoWarning(t *testing.T) {
	for text, wantWarning := range map[string]bool{
		"overrides: []":                 false,
		"# None yet.\noverrides: []":    false,
		"[]":                            false,
		"":                              true,
		"# overrides: []":               true,
		"{}":                            true,
		"overrides:":                    true,
		"overrides:\n-":                 true,
		"[]\n---\n- {group: a, used: }": true,
	} {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		write(t, path, text)
		source, err := alertconfig.Open(alertconfig.Thresholds{}, path)
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		var log bytes.Buffer
		source.LogWarnings(slog.New(slog.NewTextHandler(&log, nil)))
		if warned := log.Len() > 0; warned != wantWarning {
			t.Errorf("%q logged %q, want a warning: %t", text, &log, wantWarning)
		}
	}
}
