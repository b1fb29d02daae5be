package stories

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/player"
)

var update = flag.Bool("update", false, "rewrite the expected lines of the stories")

func TestStories(t *testing.T) {
	tier.Run(t)
	playFiles(t, "testdata/*.txt")
}

// TestLongStories plays those that take seconds each.
func TestLongStories(t *testing.T) {
	if !*update {
		tier.Full(t)
	}
	playFiles(t, "testdata/long/*.txt")
}

func playFiles(t *testing.T, pattern string) {
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no stories: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got, err := player.PlayFile(string(text))
			switch {
			case err != nil:
				t.Errorf("%s: %v\n%s", file, err, got)
			case *update:
				if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
					t.Error(err)
				}
			case got != string(text):
				line, want, got := firstDifference(string(text), got)
				t.Errorf("%s:%d:\n got %s\nwant %s\nIf that is meant: go test ./test/stories -update", file, line, got, want)
			}
		})
	}
}

// firstDifference takes two texts that differ. Lines count from 1.
func firstDifference(a, b string) (line int, inA, inB string) {
	as, bs := append(strings.Split(a, "\n"), "(the end)"), append(strings.Split(b, "\n"), "(the end)")
	for as[line] == bs[line] {
		line++
	}
	return line + 1, as[line], bs[line]
}

func TestMistakesInAStoryAreNamed(t *testing.T) {
	const cluster = "topic orders\ngroup billing orders\n"
	for text, want := range map[string]string{
		"topic orders retention=1d\n":           `line 1: unknown key "retention"`,
		"group billing orders\n":                `line 1: there is no topic "orders"`,
		cluster + "1m stop biling\n":            `line 3: there is no consumer "biling"`,
		cluster + "1m halt billing\n":           `line 3: unknown command "halt"`,
		cluster + "1m read billing\n":           "line 3: read needs 2 arguments",
		cluster + "2m check\n1m check\n":        "line 4: its time is before that of the previous line",
		cluster + "overrides [{severity: x}]\n": "line 3: ",
		cluster + "1m check\n":                  "its last command is not end",
	} {
		if _, err := player.New().Play(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}
