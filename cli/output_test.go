package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestHelpShowsAnExampleAndOnlyTheCommandsFlags(t *testing.T) {
	for _, cmd := range newCommandLine(io.Discard).app.Model().Commands {
		_, help, _ := runCLI(t, cmd.Name, "--help")
		polls := cmd.Name == serveCommand || cmd.Name == superviseCommand
		listsGlobal, pointsToGlobal := strings.Contains(help, "  --poll.interval"), strings.Contains(help, "global flags, run "+program+" --help")
		if !strings.Contains(help, "Example:\n  "+program) || listsGlobal != polls || pointsToGlobal == polls {
			t.Errorf("%s:\n%s", cmd.Name, help)
		}
		for _, flag := range cmd.Flags {
			if !flag.Hidden && !strings.Contains(strings.ReplaceAll(help, "[no-]", ""), "  --"+flag.Name) {
				t.Errorf("%s: --%s is not listed", cmd.Name, flag.Name)
			}
		}
		for _, example := range examples[cmd.Name] {
			if got := loaded(t, nil, strings.Fields(example)...).command; got != cmd.Name {
				t.Errorf("%s: command %q", example, got)
			}
		}
	}
}

func TestProgressIsRedrawnAndErased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		startProgress(&out).stop()
		p := startProgress(&out)
		time.Sleep(1500 * time.Millisecond)
		p.polled(command.Progress{Polls: 1, MaxPolls: 6, Reached: true, Groups: 330, Partitions: 1})
		time.Sleep(time.Second)
		p.stop()
		if got := strings.ReplaceAll(out.String(), eraseLine, "|"); got != "|Waiting for a response (1s)|Poll 1 of at most 6: 330 groups, 1 partition (2s)|" {
			t.Errorf("got %q", got)
		}
	})
}

func TestProgressGoesOnBelowTheOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		p := startProgress(&screen)
		p.show("Waiting")
		time.Sleep(1500 * time.Millisecond)
		fmt.Fprint(outputAbove{p, &screen}, "Raised")
		time.Sleep(3 * time.Second)
		fmt.Fprintln(outputAbove{p, &screen}, " orders.")
		time.Sleep(2 * time.Second)
		p.stop()
		if got := strings.ReplaceAll(screen.String(), eraseLine, "|"); got != "|Waiting (1s)|Raised orders.\n|Waiting (1s)|" {
			t.Errorf("got %q", got)
		}
	})
}

func TestNoProgressInAFile(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	must(t, err)
	defer file.Close()
	if ifTerminal(file, emptyEnv) != io.Discard {
		t.Error("a file counts as a terminal")
	}
}

func TestErrorsAreEscaped(t *testing.T) {
	if _, _, errOut := runCLI(t, "check", "--config.file=a\x1b[2J\nb"); strings.Contains(errOut, "\x1b") || strings.Count(errOut, "\n") != 1 {
		t.Errorf("got %q", errOut)
	}
}

func TestCheckPrintsOneEscapedRowPerGroupAndTopic(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	const groups, partitions = 330, 2
	c, err := fakebroker.Start(t.Context(), fakebroker.Options{})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.CreateTopic(t.Context(), "orders", partitions, map[string]string{"retention.ms": "21600000"}))
	record := fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-2 * time.Hour))}
	for partition := range int32(partitions) {
		for range 20 {
			_, err := c.Produce(t.Context(), "orders", partition, record)
			must(t, err)
		}
		for i := range groups {
			must(t, c.Commit(t.Context(), fmt.Sprint("a\nb\x1b[2J", i), "orders", partition, 1))
		}
	}
	for flag, rows := range map[string]int{"--no-detail": groups, "--detail": groups * partitions} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			exit, out, errOut := runCLI(t, "check", "--kafka.brokers="+c.Addresses()[0], flag)
			if exit != answers.ExitRisk || errOut != "" || strings.Contains(out, "\x1b") || strings.Count(out, `  a\nb\x1b[2J`) != rows ||
				strings.Count(out, "\n") > rows+17 || !strings.Contains(out, "330 of 330 groups at risk") {
				t.Errorf("exit %d, want %d rows:\n%s%s", exit, rows, out, errOut)
			}
		})
	}
}

func TestClosedPipeIsNoErrorButAFullDiskIs(t *testing.T) {
	reader, writer, err := os.Pipe()
	must(t, err)
	defer writer.Close()
	must(t, reader.Close())
	if n, err := io.WriteString(closableOutput{writer}, "line\n"); n != len("line\n") || err != nil {
		t.Errorf("%d bytes, %v", n, err)
	}
	full, fullWriter := io.Pipe()
	must(t, full.CloseWithError(syscall.ENOSPC))
	if _, err := io.WriteString(closableOutput{fullWriter}, "line\n"); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("%v on a full disk", err)
	}
}
