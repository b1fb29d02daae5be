package policy_test

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	example = "../../examples/protect.yml"
	minimal = "rules:\n- topic: orders\n  group: billing\n  max_retention_ms: 3d\n  max_duration: 1d\n"
	hour    = model.Millis(3_600_000)
)

func decode(t *testing.T, text string) *policy.Policy {
	t.Helper()
	p, err := policy.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func with(old, replacement string) string { return strings.Replace(minimal, old, replacement, 1) }

func TestDefaults(t *testing.T) {
	p := decode(t, minimal)
	want := &policy.Policy{StateTopic: "_retention_protect", DryRun: true, MinFree: 0.2}
	want.SetRules([]policy.Rule{{
		Topic: p.Rules[0].Topic, Group: p.Rules[0].Group, Topics: []string{"orders"}, Groups: []string{"billing"},
		Caps: topicconfig.Limits{Age: 72 * hour}, MaxDuration: 24 * hour, Page: true, ReleaseAfter: hour / 4,
	}})
	if !reflect.DeepEqual(p, want) {
		t.Errorf("got %+v, want %+v", p, want)
	}
}

func TestExample(t *testing.T) {
	p, err := policy.ReadFile(example)
	if err != nil {
		t.Fatal(err)
	}
	got := p.RuleFor("search", "clicks.web")
	if got == nil || !p.DryRun {
		t.Fatalf("rule %v, dry run %v", got, p.DryRun)
	}
	want := policy.Rule{Topic: got.Topic, Group: got.Group, Caps: topicconfig.Limits{Age: 72 * hour, Size: 50e9}, MaxDuration: 36 * hour, Lead: 2 * hour, ReleaseAfter: hour / 2}
	want.Topics, want.Groups, want.RestoreOffsets = got.Topics, got.Groups, model.Known(true)
	if !reflect.DeepEqual(*got, want) {
		t.Errorf("got %+v, want %+v", *got, want)
	}
}

func TestOffsetsAreRestoredByDefaultOnlyForLiteralNames(t *testing.T) {
	for keys, want := range map[string][]string{
		"group: [billing, 'audit.*', ledger]":    {"billing", "ledger"},
		"group: 'bill.*'":                        nil,
		"group: billing, restore_offsets: false": nil,
		"group: billing, restore_offsets: true":  nil,
	} {
		p := decode(t, "rules: [{topic: orders, max_retention_ms: 3d, max_duration: 1d, "+keys+"}]")
		if got := p.RestoredByDefault(); !reflect.DeepEqual(got, want) || p.Rules[0].RestoresByDefault("billing") != (want != nil) {
			t.Errorf("%s: got %v, want %v", keys, got, want)
		}
	}
}

func TestSpellings(t *testing.T) {
	want := decode(t, "state_topic: state\ndry_run: false\nmin_free: 0.1\n"+minimal)
	if want.StateTopic != "state" || want.DryRun || want.MinFree != 0.1 {
		t.Fatalf("got %+v", want)
	}
	for _, text := range []string{
		"state_topic: 'state'\ndry_run: No\nmin_free: 10%\n" + with("3d", "259200000"),
		"\ufeff---\r\nstate_topic: state\r\ndry_run: off\r\nmin_free: 10 %\r\n" + with("3d", "2.592e+08") + "---\n",
		`{"rules": [{"topic": ["orders"], "group": "billing", "max_retention_ms": "P3D", "max_duration": "24h"}], "state_topic": "state", "dry_run": false, "min_free": 0.1}`,
	} {
		if got := decode(t, text); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	}
}

func TestTheFirstRuleThatMatchesWholeNamesApplies(t *testing.T) {
	p := decode(t, with("orders", "[orders, 'pay.*']")+"- {topic: '.*', group: 'bill.*', max_retention_bytes: 1GB, max_duration: 1h}\n")
	for pair, want := range map[[2]string]*policy.Rule{
		{"billing", "orders"}: &p.Rules[0], {"billing", "payments"}: &p.Rules[0],
		{"billing", "orders2"}: &p.Rules[1], {"billing2", "orders"}: &p.Rules[1], {"rebilling", "orders"}: nil,
	} {
		if got := p.RuleFor(pair[0], pair[1]); got != want {
			t.Errorf("%v: got %v, want %v", pair, got, want)
		}
	}
	if !p.MatchesTopic("anything") || p.MatchesTopic(p.StateTopic) {
		t.Error(".* must name every topic but the state topic")
	}
}

var rejected = map[string]string{
	"":                            "has no rules; list at least one",
	"dry_run: false\n":            "line 1: the policy has no rules",
	"dry_run: false\nrules: []\n": "line 2: the policy has no rules",
	"rules:\n-\n":                 "line 2: the rule has no topic",
	"rules: orders\n":             "line 1: want a mapping",
	with("rules:\n", ""):          `line 1: want the list under "rules:"`,
	minimal + "---\n" + minimal:   "line 7: a second YAML document",

	minimal + "dry_run:\n":                      "line 6: dry_run: is blank",
	minimal + "dry_run: ''\n":                   "line 6: dry_run: the value is empty; want true or false",
	minimal + "dry_run: flase\n":                "want true or false",
	minimal + "dryrun: false\n":                 "line 6: dryrun: unknown key; use state_topic, dry_run",
	minimal + "  dry_run: true\n":               "line 6: dry_run: unknown key; a rule has",
	minimal + "dry_run: true\ndry_run: false\n": "line 7: dry_run: already set on line 6",
	minimal + "min_free: 20\n":                  "such as 20%",
	minimal + "min_free: 1\n":                   "below 1",
	minimal + "min_free: 0%\n":                  "above 0",
	minimal + "state_topic: a b\n":              `line 6: state_topic: "a b" is not a topic name`,
	minimal + "state_topic: ..\n":               "is not a topic name",
	minimal + "state_topic:\n":                  "is blank",

	with("topic: orders\n  ", ""):     "line 2: the rule has no topic",
	with("  group: billing\n", ""):    "line 2: the rule has no group",
	with("orders", ""):                "line 2: topic: is blank",
	with("billing", "' '"):            "line 3: group: is blank",
	with("billing", "['']"):           "line 3: group: the list is empty",
	with("orders", "orders-*"):        "you may mean 'orders-.*'",
	with("orders", "'*'"):             "is a glob",
	with("orders", "orders, refunds"): "you may mean 'orders|refunds'",
	with("orders", "a)|(b"):           "is malformed",

	with("  max_retention_ms: 3d\n", ""):              "line 2: the rule has no cap",
	with("3d", "-1"):                                  `line 4: max_retention_ms: "-1" is zero or counts as unlimited`,
	with("3d", "0"):                                   "positive, finite cap",
	with("3d", "9223372036854775807"):                 "positive, finite cap",
	with("3d", ".inf"):                                "is not a duration",
	with("ms: 3d", "bytes: -1"):                       "positive, finite cap",
	with("ms: 3d", "bytes: 9223372036854775807"):      "positive, finite cap",
	with("  max_duration: 1d\n", ""):                  "line 2: the rule has no max_duration",
	with("1d", "3600"):                                "line 5: max_duration: \"3600\" has no unit",
	with("1d", "0"):                                   "a positive duration",
	minimal + "  lead: -1h\n":                         "line 6: lead:",
	minimal + "  page:\n":                             "line 6: page: is blank",
	minimal + "  topic: refunds\n":                    "line 6: topic: already set on line 2",
	minimal + strings.TrimPrefix(minimal, "rules:\n"): "line 6: the rule never applies, because that on line 2",
}

func TestErrorsGiveTheLineAndTheFix(t *testing.T) {
	for text, want := range rejected {
		if p, err := policy.Decode([]byte(text)); p != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", text, err, want)
		}
	}
}

func TestErrorsNameTheFile(t *testing.T) {
	dir := t.TempDir()
	bad := filepath.Join(dir, "bad.yml")
	if err := os.WriteFile(bad, []byte("rules:"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{dir, bad, filepath.Join(dir, "missing.yml")} {
		if _, err := policy.ReadFile(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got %v", path, err)
		}
	}
}

// FuzzPolicy checks that an accepted policy bounds every extension.
func FuzzPolicy(f *testing.F) {
	text, err := os.ReadFile(example)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text)
	for text := range rejected {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := policy.Decode(text)
		if err != nil {
			return
		}
		if len(p.Rules) == 0 || p.StateTopic == "" || !(p.MinFree > 0 && p.MinFree < 1) || p.MatchesTopic(p.StateTopic) {
			t.Errorf("accepted %+v", p)
		}
		for _, r := range p.Rules {
			caps := model.Settings{RetentionMs: r.Caps.Age, RetentionBytes: r.Caps.Size}.Normalized()
			bounded := caps.RetentionMs >= 0 && caps.RetentionBytes >= 0 && (r.Caps.Age > 0 || r.Caps.Size > 0) && r.MaxDuration > 0
			if !bounded || r.Topic == nil || r.Group == nil || r.Lead < 0 || r.ReleaseAfter <= 0 {
				t.Errorf("accepted %+v", r)
			}
		}
	})
}
