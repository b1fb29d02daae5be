package alertconfig

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
)

func settingsOf(t *testing.T, overrides ...Override) Settings {
	t.Helper()
	settings, err := NewSettings(Default(), overrides)
	if err != nil {
		t.Fatal(err)
	}
	return settings
}

// numbered repeats a format for the numbers from 0.
func numbered(format string, count int) string {
	var text strings.Builder
	for i := range count {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

func TestTheOrderDecidesBetweenNamesAndPatterns(t *testing.T) {
	settings := settingsOf(t,
		Override{Group: `shop\.eu`, Topic: "orders", Owner: "exact"},
		Override{Group: "s[a-z]+-us", Owner: "pattern"},
		Override{Group: "shop-us|shop.eu", Owner: "names"},
		Override{Group: "shop.*", Owner: "prefix", MaxLag: new(time.Hour)},
		Override{Group: "shop", Owner: "hidden", MaxLag: new(time.Minute), Required: new(true)},
	)
	for pair, want := range map[[2]string]string{
		{"shop.eu", "orders"}: "exact", {"shop.eu", "clicks"}: "names", {"shop.eu", ""}: "names", {"shop_eu", "orders"}: "names",
		{"shop-us", "orders"}: "pattern", {"shop", "orders"}: "prefix", {"sho", "orders"}: "",
	} {
		if got := settings.For(pair[0], pair[1]).Owner; got != want {
			t.Errorf("%q has the owner %q, want %q", pair, got, want)
		}
	}
	if required, _ := settings.Required("shop", "orders", false); !required || settings.MaxLag("shop", "orders") != model.MillisOf(time.Hour) {
		t.Errorf("required is %t and max_lag is %d", required, settings.MaxLag("shop", "orders"))
	}
}

func TestATemplateIsExpandedOnceForAGroupAndTopic(t *testing.T) {
	settings := settingsOf(t, Override{Group: ".*", Owner: `{{ reReplaceAll "-.*" "" $labels.consumergroup }}/{{ $labels.topic }}`})
	for _, want := range []string{"shop/orders", "shop/clicks", "bank/orders"} {
		group, topic, _ := strings.Cut(want, "/")
		group += "-eu"
		if got := settings.For(group, topic).Owner; got != want {
			t.Errorf("the owner is %q, want %q", got, want)
		}
		if allocations := testing.AllocsPerRun(10, func() { settings.For(group, topic) }); allocations > 0 {
			t.Errorf("a repeated lookup allocates %v times", allocations)
		}
	}
}

func TestACostlyFileIsRefusedAndTheLastGoodOneStays(t *testing.T) {
	const good = "- {group: billing, owner: payments}\n"
	owner := func(template string) string { return "- {group: a, owner: '" + template + "'}\n" }
	rarely := func(template string) string { return `{{ if eq $labels.topic "x" }}` + template + "{{ end }}" }
	growing := func(step string) string {
		return owner(`{{ $x := "<\\%" }}` + strings.Repeat("{{ $x = "+step+" }}", 60))
	}
	const noLoops, tooLong = "entry 2: owner: a template cannot use range", "too large: the limit is 4 KiB"
	for name, c := range map[string]struct{ entries, want string }{
		"range":             {owner("{{ range 1000000000 }}x{{ end }}"), noLoops},
		"nested ranges":     {owner(strings.Repeat("{{ range 99 }}", 9) + strings.Repeat("{{ end }}", 9)), noLoops},
		"range in a branch": {owner(rarely("{{ with 0 }}{{ else }}{{ range 1000000000 }}{{ end }}{{ end }}")), noLoops},
		"recursion":         {owner(`{{ define "a" }}{{ template "a" }}{{ template "a" }}{{ end }}{{ template "a" }}`), noLoops},
		"block":             {owner(`{{ block "a" . }}{{ template "a" }}{{ end }}`), noLoops},
		"width":             {owner(rarely(`{{ printf "%999999d" 1 }}`)), "entry 2: owner: a width"},
		"width by argument": {owner(`{{ printf "%[2]*[1]d" 1 999999 }}`), "entry 2: owner: a width"},
		"computed width":    {owner(`{{ printf (print "%" 999999 "d") 1 }}`), "a width"},
		"printf":            {growing(`printf "%s%s" $x $x`), tooLong},
		"print":             {growing("print $x $x"), tooLong},
		"println":           {growing("println $x $x"), tooLong},
		"js":                {growing("js $x"), tooLong},
		"html":              {growing("html $x $x"), tooLong},
		"urlquery":          {growing("urlquery $x $x"), tooLong},
		"reReplaceAll":      {growing(`reReplaceAll "" $x $x`), tooLong},
		"long owner":        {owner(strings.Repeat(`{{ printf "%999d" 1 }}`, 5)), tooLong},
		"long template":     {owner(strings.Repeat("{{ 1 }}", 3000)), "entry 2: owner: the template is too large"},
		"template pattern":  {owner(rarely(`{{ match "` + strings.Repeat("a{1000}", 60) + `" "a" }}`)), "entry 2: owner: \"a{1000}"},
		"one pattern":       {"- {topic: '" + strings.Repeat("a{1000}", 60) + "'}", "entry 2: topic: \"a{1000}"},
		"Unicode classes":   {"- {topic: '" + strings.Repeat(`\pL`, 100_000) + "'}", "at most 1,000 Unicode classes"},
		"many patterns":     {numbered("- {group: '%05d.{1000}'}\n", 20_000), "entry 1494: group: the patterns up to"},
		"aliased patterns":  {"- {group: &a " + strings.Repeat("a", 100_000) + "}\n" + numbered("- {group: [*a, b%d]}\n", 100), "entry 16: group: the patterns up to"},
		"aliases":           {"- {group: &a [" + strings.Repeat("a,", 2000) + "]}\n" + strings.Repeat("- {group: *a}\n", 2000), "once its aliases are expanded"},
	} {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		if err := os.WriteFile(path, []byte(good), 0o600); err != nil {
			t.Fatal(err)
		}
		source, err := Open(Thresholds{}, path)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{good + c.entries, good + c.entries, good} {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			source.Refresh(slog.New(slog.DiscardHandler))
			if isBad := text != good; source.Failing() != isBad || isBad && !strings.Contains(source.failure, c.want) {
				t.Errorf("%s: the failure is %.300q, want %q", name, source.failure, c.want)
			}
			if got := source.Settings().For("billing", "orders").Owner; got != "payments" {
				t.Errorf("%s: the owner is %q", name, got)
			}
		}
	}
}

func TestOrdinaryTemplatesAreWithinTheLimits(t *testing.T) {
	long := "shop-" + strings.Repeat("x", 30_000)
	for template, want := range map[string]string{
		`{{ printf "%.4s-%03d%%1000" $labels.consumergroup 7 }}`:                        "shop-007%1000",
		`{{ $labels.consumergroup | toUpper | reReplaceAll "^(\\w+)-.*" "team-$1" }}`:   "team-SHOP",
		`{{ if match "^ord" $labels.topic }}{{ print "a" "b" }}{{ else }}c{{ end }}`:    "ab",
		`{{ with index $labels "topic" }}{{ slice . 0 3 | urlquery | toLower }}{{end}}`: "ord",
		`{{ $labels.consumergroup }}`:                                                   "", // The owner would be too long.
	} {
		if got := settingsOf(t, Override{Group: ".*", Owner: template}).For(long, "orders").Owner; got != want {
			t.Errorf("%s gives %.50q, want %q", template, got, want)
		}
	}
}

func TestALargeOrdinaryFileIsWithinTheLimits(t *testing.T) {
	file, err := Decode([]byte(numbered("- {group: 'com.acme.app-%d-[0-9a-f]{32}', required: true}\n", 10_000)))
	if err != nil {
		t.Fatal(err)
	}
	settings := settingsOf(t, file.Overrides...)
	if required, _ := settings.Required("com.acme.app-9999-"+strings.Repeat("f", 32), "orders", false); !required {
		t.Error("the last entry does not apply")
	}
}
