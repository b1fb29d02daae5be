package endtoend

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Readme returns the text of README.md.
func Readme(t testing.TB) string {
	t.Helper()
	return ManualPage(t, "../README.md")
}

// YAMLExample returns the YAML block of a Markdown text that starts with the given key.
func YAMLExample(t testing.TB, text, key string) string {
	t.Helper()
	_, rest, found := strings.Cut(text, "```yaml\n"+key+":")
	if !found {
		t.Fatalf("no YAML example starts with %s", key)
	}
	rest, _, _ = strings.Cut(rest, "```")
	return key + ":" + rest
}

// ManualPage returns the text of a file under docs.
func ManualPage(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(moduleRoot(t), "docs", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// moduleRoot returns the nearest directory with a go.mod, from the directory of the test upwards.
func moduleRoot(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			t.Fatal("no go.mod above the working directory")
		}
		dir = parent
	}
}

// Commands extracts the commands from Markdown console blocks, without prompts and trailing
// comments.
func Commands(text string) (commands []string) {
	inside := false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "```") {
			inside = !inside && line == "```console"
			continue
		}
		if command, ok := strings.CutPrefix(line, "$ "); ok && inside {
			command, _, _ = strings.Cut(command, " # ")
			commands = append(commands, strings.TrimSpace(command))
		}
	}
	return commands
}
