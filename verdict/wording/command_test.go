package wording

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

var oddNames = []string{
	"billing", "two words", "no\u00a0break", "a.sh --bootstrap-server x", `it's a.sh --bootstrap-server "$BOOTSTRAP" x`,
	`x --kafka.brokers="$BOOTSTRAP" y`, "tab\tand\nbreak", `back\slash '`,
}

// runWith runs a command in which a shell function stands in for its program, and returns the output.
func runWith(t *testing.T, function, command string, env ...string) string {
	t.Helper()
	program, _, _ := strings.Cut(command, " ")
	bash := exec.Command("bash", "-c", program+"() { "+function+"; }; BOOTSTRAP=kafka:9092; "+command)
	bash.Dir = t.TempDir()
	bash.Env = append(bash.Environ(), env...)
	out, err := bash.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
	return string(out)
}

func wantArguments(t *testing.T, c Command, want ...string) {
	t.Helper()
	for _, line := range []string{c.Line().For(shell.NeedsLogin), restoredCommand(c.Line().String()).For(shell.NeedsLogin)} {
		got := strings.Split(strings.TrimSuffix(runWith(t, `printf '%s\0' "$@"`, line), "\x00"), "\x00")
		if !slices.Equal(got, want) {
			t.Errorf("%s passes %q, want %q", line, got, want)
		}
	}
}

func TestLoginIsAnArgumentWhateverTheName(t *testing.T) {
	const login, file = "--command-config", "admin.properties"
	for _, name := range oddNames {
		wantArguments(t, Tool(consumerGroupsTool).Group(name).With("--topic", name),
			"--bootstrap-server", "kafka:9092", login, file, "--group", name, "--topic", name)
		wantArguments(t, RecoverCommand(name, "http://[::1]:1", "--rewind"),
			"recover", name, "--rewind", "--from=http://[::1]:1", "--kafka.brokers=kafka:9092", login, file)
	}
	wantArguments(t, RecoverCommand("--execute", ""), "recover", "--kafka.brokers=kafka:9092", login, file, "--", "--execute")
}

func TestPreviewOfAnAbandonedStreamsGroupNeedsNoMembers(t *testing.T) {
	note := NoteOn(verdict.Standing{Group: "app", Kind: model.KindStreams, Status: forecast.StatusAbandoned})
	const want = `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group 'app' --all-topics --reset-offsets --to-current --dry-run --export`
	if note.Preview.String() != want || !strings.HasPrefix(note.Command.String(), "kafka-streams-groups.sh ") {
		t.Errorf("got %+v", note)
	}
}
