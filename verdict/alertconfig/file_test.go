package alertconfig

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestOverridesAsPeopleWriteThem(t *testing.T) {
	const plain = "overrides:\n- {group: a|b, warn: 48h, used: 0.6, severity: warning}\n- topic: '7'\n"
	want := []Override{{Group: "a|b", Warn: new(48 * time.Hour), Used: new(0.6), Severity: Warning}, {Topic: "7"}}
	for name, text := range map[string]string{
		"plain":         plain,
		"BOM and CRLF":  "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n"),
		"UTF-16":        "\xff\xfe" + strings.Join(strings.Split(plain, ""), "\x00") + "\x00",
		"two documents": strings.Replace(plain, "- topic", "---\n---\noverrides:\n- topic", 1),
		"other forms":   "- {group: [a, b], warn: 2d, used: 60%, severity: Warning}\n-\n- {topic: 7, page: , owner: ~}",
		"merge key":     strings.Replace(plain, "warn: 48h", "<<: {warn: 48h, used: 0.1}", 1),
	} {
		if got, err := Decode([]byte(text)); err != nil || !reflect.DeepEqual(got.Overrides, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

func TestMistakesInOverridesAreNamed(t *testing.T) {
	for _, c := range []struct{ text, warning, err string }{
		{text: "- group: billing-.*|a{1,2}"},
		{text: "- group: billing-*", warning: "'billing-.*'"},
		{text: "- topic: [a, b-*]", warning: "'a|b-.*'"},
		{text: "- topic: a, b", warning: "'a|b'"},
		{text: "- group: a\n- {group: a, topic: b}", warning: "entry 2: never applies"},
		{text: "- group: a\n  topic:\n  used: 0.9", warning: "line 2: topic is blank, so the entry matches every topic"},
		{text: `- {group: "", topic: a, used: 0.9}`, warning: "line 1: group is blank"},
		{text: "", warning: "the file has no entries"},
		{text: "- topic: '*.dlq'", err: `.*\.dlq`},
		{text: "- {group: a, page: 3600}", err: "line 1: page: "},
		{text: "- {group: a, used: 60}", err: "line 1: used: "},
		{text: "- {group: a, severity: page}", err: "critical"},
		{text: "- {group: [], topic: a}", err: "the list is empty"},
		{text: "- group: a\n---\noverides: []", err: "line 3: overides: "},
		{text: "overrides: [{grup: a}]", err: "grup"},
		{text: strings.Repeat("#", 2<<20), err: "too large"},
	} {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		source, err := Open(Default(), path)
		if (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
			t.Errorf("%.40q: error %v, want %q", c.text, err, c.err)
		}
		if err != nil {
			continue
		}
		if got := strings.Join(source.Warnings(), "\n"); (got == "") != (c.warning == "") || !strings.Contains(got, c.warning) {
			t.Errorf("%.40q: warning %q, want %q", c.text, got, c.warning)
		}
	}
}

func TestInvalidThresholdsAndEntriesAreNamed(t *testing.T) {
	for want, thresholds := range map[string]Thresholds{
		"page: 0s is not above 0":                {Warn: time.Hour, Used: 0.5},
		"warn: 1h0m0s is less than page, 4h0m0s": {Warn: time.Hour, Page: 4 * time.Hour, Used: 0.5},
		"used: 50 is not above 0 and at most 1":  {Warn: time.Hour, Page: time.Hour, Used: 50},
	} {
		if err := thresholds.Validate(); fmt.Sprint(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	for want, entries := range map[string][]Override{
		"entry 1: has neither group nor topic":                       {{Owner: "x"}},
		`entry 2: group: "(" is malformed (missing closing ))`:       {{Group: "a"}, {Group: "("}},
		`entry 1: severity: "page" is not info, warning or critical`: {{Group: "a", Severity: "page"}},
		"entry 1: used: 1.5 is not above 0 and at most 1":            {{Group: "a", Used: new(1.5)}},
	} {
		if _, err := NewSettings(Default(), entries); !strings.HasPrefix(fmt.Sprint(err), "overrides: "+want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// FuzzOverrides checks that no accepted overrides file gives a group invalid thresholds.
func FuzzOverrides(f *testing.F) {
	f.Add([]byte("overrides:\n- {group: billing-.*, topic: orders, used: 0.8, warn: 12h, page: 1h, owner: payments}\n"))
	f.Add([]byte("- group: a\n  owner: \"'\"\n"))
	f.Add([]byte("- topic: \"\\\"\\n{{\"\n  severity: page\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		file, err := Decode(text)
		if err != nil {
			return
		}
		settings, err := NewSettings(Default(), file.Overrides)
		if err != nil {
			return
		}
		if err := settings.For("billing-eu", "orders").Validate(); err != nil {
			t.Error(err)
		}
	})
}
