package command_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/cli/command"
)

const kafkaTopic = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders
spec:
  partitions: 3
  config:
    retention.ms: 7200000
`

var trialFiles = map[string]struct{ text, trials, note string }{
	"units":           {"a: {retention.ms: 1d, retention.bytes: 1Ki}", "[{a [retention.bytes=1024 retention.ms=86400000]}]", ""},
	"JSON from Helm":  {`{"a": {"retention.ms": 6.048e+08}}`, "[{a [retention.ms=604800000]}]", ""},
	"list value":      {"a:\n  cleanup.policy: [compact, delete]", "[{a [cleanup.policy=[compact,delete]]}]", ""},
	"quoted policy":   {`a: {cleanup.policy: ""}`, "[{a [cleanup.policy=]}]", ""},
	"empty policy":    {`a: {cleanup.policy: []}`, "[{a [cleanup.policy=[]]}]", ""},
	"documents":       {"---\nb: {segment.ms: 2}\n---\na: {segment.ms: 1}\n---\n", "[{a [segment.ms=1]} {b [segment.ms=2]}]", ""},
	"merge":           {"a: &a {segment.ms: 1}\nkind: {<<: *a}", "[{a [segment.ms=1]} {kind [segment.ms=1]}]", ""},
	"unrelated key":   {"a: {min.insync.replicas: 2, segment.ms: 1}", "[{a [segment.ms=1]}]", "topic a: skipped min.insync.replicas"},
	"unrelated topic": {"a: {segment.ms: 1}\nb: {compression.type: lz4}", "[{a [segment.ms=1]}]", "topic b: skipped, since"},
	"KafkaTopic":      {kafkaTopic, "[{orders [retention.ms=7200000]}]", ""},
	"topicName":       {kafkaTopic + "  topicName: Orders_EU\n", "[{Orders_EU [retention.ms=7200000]}]", ""},
	"kubectl list":    {"kind: List\nitems:\n- " + strings.ReplaceAll(kafkaTopic, "\n", "\n  "), "[{orders [retention.ms=7200000]}]", ""},
	"other resource":  {"kind: KafkaUser\n---\n" + kafkaTopic, "[{orders [retention.ms=7200000]}]", "kind KafkaUser"},
}

func readTrialText(t *testing.T, text string) ([]command.Trial, []string, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "topics.yml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return command.ReadTrialFile(path)
}

// topicsAndChanges prints the fields of some trials that a file can set.
func topicsAndChanges(trials []command.Trial) string {
	var texts []string
	for _, trial := range trials {
		texts = append(texts, fmt.Sprintf("{%s %v}", trial.Topic, trial.Changes))
	}
	return fmt.Sprint(texts)
}

func TestReadTrialFile(t *testing.T) {
	for name, c := range trialFiles {
		windows := "\ufeff" + strings.ReplaceAll(c.text, "\n", "\r\n")
		utf16 := "\xff\xfe" + strings.Join(strings.Split(c.text, ""), "\x00") + "\x00"
		for _, text := range []string{c.text, windows, utf16} {
			trials, notes, err := readTrialText(t, text)
			if err != nil || topicsAndChanges(trials) != c.trials || !strings.Contains(fmt.Sprint(notes), c.note) || c.note == "" && len(notes) > 0 {
				t.Errorf("%s: have %v, %q, %v", name, trials, notes, err)
			}
		}
	}
}

func TestReadTrialFileNamesTheCause(t *testing.T) {
	for text, want := range map[string]string{
		"a:\n  cleanup.policy:\n":             "line 2: topic a: cleanup.policy: the value is empty",
		"a: {retention.ms: ~}":                "retention.ms: the value is empty",
		"a: {retention_ms: 1, segment.ms: 1}": "did you mean retention.ms?",
		"a: {retention: {ms: 1}}":             "retention: want one value",
		"a: {min.insync.replicas: 2}":         "no topic with a config",
		"a:\nb: {segment.ms: 1}":              "line 1: a: want topics",
		"retention.ms=1":                      "line 1: want topics",
		"kind: KafkaTopic":                    "metadata.name",
		kafkaTopic + "  config: {}":           "already set on line 7",
		kafkaTopic + "---\n" + kafkaTopic:     "already defined on line 1",
		strings.Repeat("#", 2<<20):            "too large",
	} {
		if _, _, err := readTrialText(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80q: have %v, want %q", text, err, want)
		}
	}
}

func FuzzTrialFile(f *testing.F) {
	for _, c := range trialFiles {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		trials, _, err := readTrialText(t, text)
		if (err == nil) != (len(trials) > 0) {
			t.Errorf("have %v, %v", trials, err)
		}
		for i, trial := range trials {
			if trial.Topic == "" || len(trial.Changes) == 0 || i > 0 && trials[i-1].Topic >= trial.Topic {
				t.Errorf("have %v", trials)
			}
		}
	})
}
