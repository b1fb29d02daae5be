package alerts_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
)

const overrides = `
overrides:
  - group: billing-.*
    topic: orders
    used: 0.8
    warn: 12h
    page: 1h
    owner: payments
  - group: billing-.*|audit
    severity: warning
`

func overridden(t *testing.T, text string) alerts.Options {
	t.Helper()
	o := alerts.Default()
	var err error
	if o.Overrides, err = alerts.ReadOverrides([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestTheFullRulesIgnoreMaxLag(t *testing.T) {
	for with, without := range map[string]string{
		"[{group: '.*', max_lag: 15m}]":                                             "[]",
		"[{group: '.*', max_lag: 15m}, {group: billing, page: 8h, max_lag: 1h}]":    "[{group: billing, page: 8h}]",
		"[{group: old, required: false, max_lag: 1h}, {group: '.*', owner: kafka}]": "[{group: old, required: false}, {group: '.*', owner: kafka}]",
	} {
		if !reflect.DeepEqual(rendered(t, overridden(t, with)), rendered(t, overridden(t, without))) {
			t.Errorf("%s gives other rules than %s", with, without)
		}
	}
}

// teams returns n overrides that differ in every setting.
func teams(t *testing.T, n int) alerts.Options {
	t.Helper()
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, "- {group: team-%[1]d-.*, topic: events-%[1]d, owner: team-%[1]d, warn: 2d%[1]dm, page: 1h%[1]dm, used: 0.6%[1]d, severity: %s}\n",
			i, []string{"info", "warning", "critical"}[i%3])
	}
	return overridden(t, text.String())
}

func TestOverridesFitTheLimitsOfRulers(t *testing.T) {
	size := func(n int) int {
		text, err := alerts.RenderKubernetes(teams(t, n))
		if err != nil {
			t.Fatal(err)
		}
		return len(text)
	}
	few, many := size(20), size(100)
	t.Logf("%d bytes for 20 overrides, %d for 100", few, many)
	if many > 200<<10 || (many-few)/80 > 512 { // leaves room for JSON escapes below 256 KiB
		t.Error("want at most 200 KiB, and 512 bytes for each override")
	}
	count := 0
	for _, g := range renderedFile(t, teams(t, 100)).Groups {
		count += len(g.Rules)
		if len(g.Rules) > 20 {
			t.Errorf("%s has %d rules, want at most 20", g.Name, len(g.Rules))
		}
	}
	if want := len(rendered(t, teams(t, 3))); count != want {
		t.Errorf("%d rules for 100 overrides, %d for 3", count, want)
	}
}

func TestOverridesAsPeopleWriteThem(t *testing.T) {
	const plain = "overrides:\n- {group: a|b, warn: 48h, used: 0.6, severity: warning}\n- topic: '7'\n"
	want := []alerts.Override{{Group: "a|b", Warn: new(48 * time.Hour), Used: new(0.6), Severity: alerts.Warning}, {Topic: "7"}}
	for name, text := range map[string]string{
		"plain":         plain,
		"BOM and CRLF":  "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n"),
		"UTF-16":        "\xff\xfe" + strings.Join(strings.Split(plain, ""), "\x00") + "\x00",
		"two documents": strings.Replace(plain, "- topic", "---\n---\noverrides:\n- topic", 1),
		"other forms":   "- {group: [a, b], warn: 2d, used: 60%, severity: Warning}\n-\n- {topic: 7, page: , owner: ~}",
		"merge key":     strings.Replace(plain, "warn: 48h", "<<: {warn: 48h, used: 0.1}", 1),
	} {
		if got, err := alerts.ReadOverrides([]byte(text)); err != nil || !reflect.DeepEqual(got, want) {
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
		{text: "- group: " + strings.Repeat("a", 200<<10), warning: "--server-side"},
		{text: "- topic: '*.dlq'", err: `.*\.dlq`},
		{text: "- {group: a, page: 3600}", err: "line 1: page: "},
		{text: "- {group: a, used: 60}", err: "line 1: used: "},
		{text: "- {group: a, severity: page}", err: "critical"},
		{text: "- {group: [], topic: a}", err: "the list is empty"},
		{text: "- group: a\n---\noverides: []", err: "line 3: overides: "},
		{text: strings.Repeat("#", 2<<20), err: "too large"},
	} {
		var warnings strings.Builder
		err := alerts.Command{
			Options: alerts.Default(), Format: alerts.FormatKubernetes, Warnings: &warnings,
			OverridesFile: write(t, t.TempDir(), "overrides.yml", []byte(c.text)),
		}.Run(io.Discard)
		if (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
			t.Errorf("%.40q: error %v, want %q", c.text, err, c.err)
		}
		if got := warnings.String(); (got == "") != (c.warning == "") || !strings.Contains(got, c.warning) {
			t.Errorf("%.40q: warning %q, want %q", c.text, got, c.warning)
		}
	}
}

func TestInvalidOptions(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*alerts.Options)
		want   string
	}{
		{"zero page", func(o *alerts.Options) { o.Page = 0 }, "page: 0s is not above 0"},
		{"warn below page", func(o *alerts.Options) { o.Warn = o.Page - 1 }, "warn: 3h59m59.999999999s is less than page, 4h0m0s"},
		{"used as a percentage", func(o *alerts.Options) { o.Used = 50 }, "used: 50 is not above 0 and at most 1"},
		{"zero scale", func(o *alerts.Options) { o.Scale = 0 }, "scale: 0 is not above 0 and at most 1000"},
		{"no runbooks", func(o *alerts.Options) { o.Runbooks = "" }, "runbooks: is empty"},
		{"override without matchers", func(o *alerts.Options) { o.Overrides = []alerts.Override{{Owner: "x"}} }, "overrides: entry 1: has neither group nor topic"},
		{"override with an invalid regexp", func(o *alerts.Options) { o.Overrides = []alerts.Override{{Group: "a"}, {Group: "("}} }, `overrides: entry 2: group: "(" is malformed (missing closing ))`},
		{"override with an unknown severity", func(o *alerts.Options) { o.Overrides = []alerts.Override{{Group: "a", Severity: "page"}} }, `overrides: entry 1: severity: "page" is not info, warning or critical`},
		{"override with a wrong threshold", func(o *alerts.Options) {
			used := 1.5
			o.Overrides = []alerts.Override{{Group: "a", Used: &used}}
		}, "overrides: entry 1: used: 1.5 is not above 0 and at most 1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := alerts.Default()
			c.change(&o)
			if _, err := alerts.Render(o); err == nil || !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("got %v, want %s", err, c.want)
			}
			if _, err := alerts.RenderKubernetes(o); err == nil {
				t.Error("RenderKubernetes accepted invalid options")
			}
		})
	}
}

func TestUnknownOverrideKeyIsRejected(t *testing.T) {
	if _, err := alerts.ReadOverrides([]byte("overrides: [{grup: a}]")); err == nil || !strings.Contains(err.Error(), "grup") {
		t.Errorf("got %v", err)
	}
	if none, err := alerts.ReadOverrides(nil); err != nil || len(none) != 0 {
		t.Errorf("an empty file: %v, %v", none, err)
	}
}

func TestCommandReadsOverridesAndWritesTheFormat(t *testing.T) {
	file := filepath.Join(t.TempDir(), "overrides.yml")
	if err := os.WriteFile(file, []byte(overrides), 0o644); err != nil {
		t.Fatal(err)
	}
	for format, want := range map[string]string{alerts.FormatPrometheus: "\ngroups:\n", alerts.FormatKubernetes: "\nkind: PrometheusRule\n"} {
		var out bytes.Buffer
		if err := (alerts.Command{Options: alerts.Default(), OverridesFile: file, Format: format}).Run(&out); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), want) || !strings.Contains(out.String(), `"owner", "payments"`) {
			t.Errorf("%s: %s", format, out.String()[:200])
		}
	}
	var out bytes.Buffer
	if err := (alerts.Command{Options: alerts.Default(), Format: "json"}).Run(&out); err == nil || out.Len() > 0 {
		t.Errorf("format json: %v and %d bytes", err, out.Len())
	}
	if err := (alerts.Command{Options: alerts.Default(), OverridesFile: file + "x", Format: alerts.FormatPrometheus}).Run(&out); err == nil || out.Len() > 0 {
		t.Errorf("missing file: %v and %d bytes", err, out.Len())
	}
}
