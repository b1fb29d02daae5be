package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPlayPrintsTheTranscript(t *testing.T) {
	const story = "topic orders retention.ms=1h segment.ms=10m\ngroup billing orders\n1m stop billing\n"
	for name, test := range map[string]struct{ text, wantErr string }{
		"a clean file":        {story + "2h end\n", ""},
		"a file from Windows": {strings.ReplaceAll(story+"2h end\n \n", "\n", "\r\n"), ""},
		"a late mistake":      {story + "2h halt billing\n", `line 4: unknown command "halt"`},
	} {
		file := filepath.Join(t.TempDir(), "story.txt")
		if err := os.WriteFile(file, []byte(test.text), 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		var gotErr string
		if err := run([]string{file}, &out); err != nil {
			gotErr = err.Error()
		}
		if gotErr != test.wantErr || !strings.Contains(out.String(), "Kafka: retention deletes") {
			t.Errorf("%s: error %q, want %q, after:\n%s", name, gotErr, test.wantErr, out.String())
		}
	}
}
