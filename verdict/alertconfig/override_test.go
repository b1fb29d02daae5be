package alertconfig

import (
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
)

func TestARequiredGroupThatAnotherEntryKeepsFromPagingIsReported(t *testing.T) {
	const capOnAll = "{group: '.*', severity: warning}"
	for entries, wantWarning := range map[string]bool{
		"{group: billing, required: true}, " + capOnAll:                             true,
		"{group: [audit, billing], required: true}, {group: 'b.*', severity: info}": true,
		"{group: 'billing-.*', required: true}, " + capOnAll:                        true,
		"{topic: orders, required: true}, " + capOnAll:                              true,
		"{group: billing, required: true}, {topic: '.*', severity: warning}":        true,
		"{group: billing, required: true, severity: critical}, " + capOnAll:         false,
		"{group: billing, required: true, owner: payments}, " + capOnAll:            false,
		"{group: billing, required: true}, {group: 'b.*', page: 8h}, " + capOnAll:   false,
		"{group: billing, required: false}, " + capOnAll:                            false,
		"{group: billing, required: true}, {group: 'test-.*', severity: warning}":   false,
		"{group: billing, required: true}, {topic: clicks, severity: warning}":      false,
	} {
		file, err := Decode([]byte("[" + entries + "]"))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(settingsOf(t, file.Overrides...).Warnings(), "\n")
		warns := strings.HasPrefix(got, "overrides: entry 1: its required groups do not page, because the severity of entry 2")
		if warns != wantWarning || !warns && got != "" {
			t.Errorf("%s: the warnings are %q", entries, got)
		}
	}
}

func TestMaxLagComesFromTheFirstEntryThatSetsIt(t *testing.T) {
	file, err := Decode([]byte(`
- {group: nightly, max_lag: 1d}
- {group: billing, owner: payments}
- {topic: orders, max_lag: 15m}
- {group: '.*', severity: warning}`))
	if err != nil {
		t.Fatal(err)
	}
	s, err := NewSettings(Default(), file.Overrides)
	if warnings := s.Warnings(); err != nil || len(warnings) > 0 {
		t.Fatal(err, warnings)
	}
	for _, c := range []struct {
		group, topic string
		maxLag       time.Duration
		highest      Severity
	}{
		{"nightly", "orders", 24 * time.Hour, Warning},
		{"billing", "orders", 15 * time.Minute, ""},
		{"search", "orders", 15 * time.Minute, Warning},
		{"search", "clicks", 0, Warning},
	} {
		if maxLag, highest := s.MaxLag(c.group, c.topic).Duration(), s.For(c.group, c.topic).Highest; maxLag != c.maxLag || highest != c.highest {
			t.Errorf("%+v: max_lag is %s, and the severity %q", c, maxLag, highest)
		}
	}
}

func TestAWrongMaxLagIsNamed(t *testing.T) {
	for _, value := range []string{"1000", "0", "-5m", "soon", "[15m]"} {
		_, err := Decode([]byte("- group: billing\n  max_lag: " + value))
		if err == nil || !strings.Contains(err.Error(), "line 2: max_lag: ") {
			t.Errorf("max_lag: %s gives the error %v", value, err)
		}
		t.Log(err)
	}
}

func TestOnlyAKeyThatNeverAppliesIsReported(t *testing.T) {
	const remedy = "; merge or reorder them"
	for entries, want := range map[string]string{
		"{group: a, max_lag: 1h}, {group: a, topic: b, max_lag: 2h}":      "max_lag never applies, because entry 1 sets it first" + remedy,
		"{group: '.*', max_lag: 1h}, {group: nightly, max_lag: 1d}":       "max_lag never applies, because entry 1 sets it first" + remedy,
		"{group: '.*', owner: b}, {group: a, owner: c, page: 1h}":         "owner never applies, because entry 1 sets it first" + remedy,
		"{topic: b, page: 2h}, {group: a, topic: b, page: 1h, used: 0.9}": "page never applies, because entry 1 sets it first" + remedy,
		"{group: a, severity: info}, {group: a, severity: critical}":      "severity never applies, because entry 1 sets it first" + remedy,
		"{group: a, owner: b}, {group: a, severity: info, page: 1h}":      "severity never applies, because entry 1 matches first and sets no limit" + remedy,
		"{group: a}, {group: a, severity: info, owner: b}":                "severity never applies, because entry 1 matches first and sets no limit" + remedy,
		"{group: a, owner: b}, {group: a}":                                "never applies, because entry 1 matches first" + remedy,
		"{group: a, owner: b}, {group: c, warn: 2h}":                      "warn rises to page, which is at least 4h; set a shorter page too",
		"{group: a, page: 1h}, {group: a, warn: 2h}":                      "",
		"{group: a, owner: b}, {group: a, page: 2d, max_lag: 2h}":         "",
		"{group: a, owner: b}, {group: a, severity: critical}":            "",
		"{group: a, required: false}, {group: a, severity: info}":         "",
	} {
		if want != "" {
			want = "overrides: entry 2: " + want
		}
		file, err := Decode([]byte("[" + entries + "]"))
		if got := strings.Join(settingsOf(t, file.Overrides...).Warnings(), "\n"); err != nil || got != want {
			t.Errorf("%s: %v, and the warnings are %q", entries, err, got)
		}
	}
}

func TestAutoOffsetResetComesFromTheFirstEntryThatSetsItAndHidesNoOther(t *testing.T) {
	file, err := Decode([]byte(`
- {group: clicks, auto_offset_reset: latest}
- {group: billing, owner: payments}
- {topic: orders, auto_offset_reset: earliest}
- {group: '.*', severity: warning}`))
	if err != nil {
		t.Fatal(err)
	}
	s, err := NewSettings(Default(), file.Overrides)
	if warnings := s.Warnings(); err != nil || len(warnings) > 0 {
		t.Fatal(err, warnings)
	}
	for _, c := range []struct {
		group, topic string
		isEarliest   bool
		highest      Severity
	}{
		{"clicks", "orders", false, Warning},
		{"billing", "orders", true, ""},
		{"search", "orders", true, Warning},
		{"search", "clicks", false, Warning},
	} {
		isEarliest, highest := s.StartsAtEarliest(c.group, c.topic), s.For(c.group, c.topic).Highest
		if isEarliest != c.isEarliest || highest != c.highest {
			t.Errorf("%+v: earliest is %t, and the severity %q", c, isEarliest, highest)
		}
	}
}

func TestAWrongAutoOffsetResetIsNamed(t *testing.T) {
	for _, value := range []string{"none", "smallest", "true", "by_duration:1h", "by_duration:P", "by_duration:P1M", "[earliest]"} {
		_, err := Decode([]byte("- group: billing\n  auto_offset_reset: " + value))
		if err == nil || !strings.Contains(err.Error(), "line 2: auto_offset_reset: ") {
			t.Errorf("auto_offset_reset: %s gives the error %v", value, err)
		}
		t.Log(err)
	}
}

func TestAResetByDurationIsAcceptedAndIsNotEarliest(t *testing.T) {
	for value, want := range map[string]model.Millis{
		"by_duration:PT1H": 3_600_000, "by_duration:P2DT3H4M5.5S": 183_845_500, "BY_DURATION:pt10m": 600_000, "latest": 0,
	} {
		file, err := Decode([]byte("- group: billing\n  auto_offset_reset: " + value))
		if err != nil {
			t.Fatal(err)
		}
		s, err := NewSettings(Default(), file.Overrides)
		if got := s.ResetDuration("billing", "orders"); err != nil || got != want || s.StartsAtEarliest("billing", "orders") {
			t.Errorf("%s gives %d ms and %v, want %d ms and not earliest", value, got, err, want)
		}
	}
}
