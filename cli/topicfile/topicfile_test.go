package topicfile_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/cli/topicfile"
	"kafka-retention-exporter/test/helpers/tier"
)

// describe prints proposals. If one has every evaluated config, "..." stands for those that return to the default.
func describe(proposals []whatif.Proposal) string {
	var lines []string
	for _, p := range proposals {
		words, isWhole := []string{p.Topic}, len(p.Changes) == len(advice.ChangeNames())
		for _, change := range p.Changes {
			if !isWhole || change.Value != advice.Default {
				words = append(words, change.String())
			}
		}
		if isWhole {
			words = append(words, "...")
		}
		if p.Deletes {
			words = append(words, "deleted")
		}
		if p.SameAsBefore {
			words = append(words, "as before")
		}
		if p.Resource != "" {
			words = append(words, "by "+p.Resource)
		}
		lines = append(lines, strings.Join(words, " "))
	}
	return strings.Join(lines, "; ")
}

func readText(text string) ([]whatif.Proposal, []string, error) {
	return topicfile.Read([]string{"-"}, nil, strings.NewReader(text))
}

func save(t testing.TB, texts ...string) (paths []string) {
	t.Helper()
	dir := t.TempDir()
	for i, text := range texts {
		paths = append(paths, filepath.Join(dir, fmt.Sprintf("file%d", i+1)))
		if err := os.WriteFile(paths[i], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return paths
}

// reading is an input, with its proposals and its notes.
type reading struct{ text, proposals, notes string }

func checkReadings(t *testing.T, readings map[string]reading) {
	t.Helper()
	for name, c := range readings {
		windows := strings.ReplaceAll(c.text, "\n", "\r\n")
		powerShell := "\xff\xfe" + strings.Join(strings.Split(windows, ""), "\x00") + "\x00"
		for _, text := range []string{c.text, "\ufeff" + windows, powerShell} {
			proposals, notes, err := readText(text)
			if err != nil || describe(proposals) != c.proposals || strings.Join(notes, "; ") != c.notes {
				t.Errorf("%s: have %q, %q, %v\nwant %q, %q", name, describe(proposals), notes, err, c.proposals, c.notes)
			}
		}
	}
}

func checkErrors(t *testing.T, causes map[string]string) {
	t.Helper()
	for text, want := range causes {
		proposals, notes, err := readText(text)
		if err == nil || !strings.Contains(err.Error(), want) || len(proposals) > 0 || strings.Contains(fmt.Sprint(err, notes), secret) {
			t.Errorf("%.300q: have %v, want %q", text, err, want)
		}
	}
}

const skippedConfigs = "skipped the configs that whatif does not evaluate: "

var shortFiles = map[string]reading{
	"units":            {"a: {retention.ms: 1d, retention.bytes: 1Ki}", "a retention.bytes=1024 retention.ms=86400000", ""},
	"JSON from Helm":   {`{"a": {"retention.ms": 6.048e+08}}`, "a retention.ms=604800000", ""},
	"flow style":       {`{a: {retention.ms: 1}}`, "a retention.ms=1", ""},
	"default":          {"a: {retention.ms: default}", "a retention.ms=default", ""},
	"list value":       {"a:\n  cleanup.policy: [compact, delete]", "a cleanup.policy=[compact,delete]", ""},
	"quoted policy":    {`a: {cleanup.policy: ""}`, "a cleanup.policy=", ""},
	"empty policy":     {`a: {cleanup.policy: []}`, "a cleanup.policy=[]", ""},
	"documents":        {"---\nb: {segment.ms: 2}\n---\na: {segment.ms: 1}\n---\n", "a segment.ms=1; b segment.ms=2", ""},
	"merge":            {"a: &a {segment.ms: 1}\nkind: {<<: *a}", "a segment.ms=1; kind segment.ms=1", ""},
	"name of a plan's": {`{"format_version": {"segment.ms": 1}}`, "format_version segment.ms=1", ""},
	"the cleaner's":    {"a: {delete.retention.ms: 1s, min.compaction.lag.ms: 0}", "a delete.retention.ms=1000 min.compaction.lag.ms=0", ""},
	"timestamp type":   {"a: {message.timestamp.type: CreateTime}", "a message.timestamp.type=CreateTime", ""},
	"unrelated key":    {"a: {min.insync.replicas: 2, segment.ms: 1}", "a segment.ms=1", skippedConfigs + "min.insync.replicas"},
	"unrelated topic":  {"a: {segment.ms: 1}\nb: {compression.type: lz4}", "a segment.ms=1", skippedConfigs + "compression.type"},
	"nothing related":  {"a: {confluent.placement.constraints: {version: 1}}", "", skippedConfigs + "confluent.placement.constraints"},
	"remote log stays": {"a: {remote.log.delete.on.disable: false}", "", skippedConfigs + "remote.log.delete.on.disable"},
}

func TestShortFile(t *testing.T) { checkReadings(t, shortFiles) }

func TestShortFileErrors(t *testing.T) {
	checkErrors(t, map[string]string{
		"a:\n  cleanup.policy:\n":                 "line 2: topic a: cleanup.policy: the value is empty",
		"a: {retention.ms: ~}":                    "retention.ms: the value is empty",
		"a: {retention_ms: 1, segment.ms: 1}":     "did you mean retention.ms?",
		"a: {retention: {ms: 1}}":                 "retention: want one value",
		"a: {remote.log.delete.on.disable: true}": "unsupported config",
		"a:\nb: {segment.ms: 1}":                  "line 1: a: want topics",
		"retention.ms=1":                          "line 1: want topics",
		"${TOPIC}: {retention.ms: 1}":             `"${TOPIC}" is not the name of a topic`,
		"":                                        "the input is empty",
		"# nothing\n---\n":                        "the input lists no topic",
	})
}

func TestSeveralFiles(t *testing.T) {
	paths := save(t, "b: {segment.ms: 1}", "# The last topic was removed.\n", "\na: {segment.ms: 2}", "\n")
	proposals, _, err := topicfile.Read([]string{paths[0], "-", paths[1]}, nil, strings.NewReader(topic("a", "")))
	if want := "a ...; b segment.ms=1"; err != nil || describe(proposals) != want {
		t.Errorf("have %q, %v; want %q", describe(proposals), err, want)
	}
	for want, files := range map[string][]string{
		"standard input: line 1: topic a is already defined on line 2 of " + paths[2]: {paths[2], "-"},
		paths[3] + ": the input is empty":                                             {paths[0], paths[3]},
		"only one file can be standard input":                                         {"-", "-"},
		"is a directory":                                                              {t.TempDir()},
	} {
		if _, _, err := topicfile.Read(files, nil, strings.NewReader(topic("a", ""))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: have %v, want %q", files, err, want)
		}
	}
}

// spaces is an input without an end.
type spaces struct{}

func (spaces) Read(p []byte) (int, error) { return copy(p, strings.Repeat(" ", len(p))), nil }

func TestSizeLimits(t *testing.T) {
	tier.Run(t)
	padded := func(text string, size int) io.Reader {
		return io.LimitReader(io.MultiReader(strings.NewReader(text), spaces{}), int64(size))
	}
	for _, c := range []struct {
		text  string
		limit int
	}{{topic("a", ""), 16}, {planOf(update("kafka_topic", `{"name":"a"}`, `{"name":"a"}`, `{}`)), 64}} {
		if proposals, _, err := topicfile.Read([]string{"-"}, nil, padded(c.text, c.limit<<20)); err != nil || len(proposals) != 1 {
			t.Errorf("%d MiB: have %v, %v", c.limit, proposals, err)
		}
		_, _, err := topicfile.Read([]string{"-"}, nil, padded(c.text, c.limit<<20+1))
		if want := fmt.Sprintf("the limit is %d MiB", c.limit); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %q", err, want)
		}
	}
	if _, _, err := topicfile.Read([]string{"-"}, nil, spaces{}); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Errorf("endless input: %v", err)
	}
}

func FuzzRead(f *testing.F) {
	for _, readings := range []map[string]reading{shortFiles, strimziFiles, plans} {
		for _, c := range readings {
			f.Add(c.text)
		}
	}
	for kind := range fixtures {
		f.Add(fixture(f, kind))
	}
	before := save(f, topic("orders", "retention.ms: 7200000"))
	f.Fuzz(func(t *testing.T, text string) {
		for _, before := range [][]string{nil, before} {
			proposals, notes, err := topicfile.Read([]string{"-"}, before, strings.NewReader(text))
			if err != nil && len(proposals) > 0 || len(notes) > 6 || strings.ContainsAny(fmt.Sprint(notes, err), "\n\x1b") {
				t.Errorf("have %v, %q, %q", proposals, notes, err)
			}
			for i, p := range proposals {
				isSorted := slices.IsSortedFunc(p.Changes, func(a, b advice.Change) int { return strings.Compare(a.Name, b.Name) })
				isEmpty := !p.Deletes && len(p.Changes) == 0 && p.Resource == ""
				if p.Topic == "" || isEmpty || p.Deletes && len(p.Changes) > 0 || !isSorted || i > 0 && proposals[i-1].Topic >= p.Topic {
					t.Errorf("have %v", proposals)
				}
			}
		}
	})
}
