package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

const checkVariable = variablePrefix + "CONFIG_CHECK"

// invocation is the arguments after supervise, and the value of checkVariable.
type invocation struct {
	args  []string
	check string
}

func (i invocation) env(name string) (string, bool) { return i.check, name == checkVariable }

func TestServingIsSupervisedEvenIfMisconfigured(t *testing.T) {
	for _, i := range []invocation{
		{}, {args: []string{"serve"}}, {args: []string{"--misspelt"}}, {args: []string{"--misspelt", "check"}}, {args: []string{"@/none"}},
		{args: []string{"--config.check=no"}}, {args: []string{"--config.check", "off", "--misspelt"}}, {args: []string{"--no-config.check"}, check: "yes"},
		{args: []string{"--group.include", "-h"}}, {args: []string{"--group.include", "check"}}, {check: "false"},
	} {
		if rest, supervised := splitSupervise(append([]string{superviseCommand}, i.args...), i.env); !supervised || !slices.Equal(rest, i.args) {
			t.Errorf("%+v: got %q, supervised %t", i, rest, supervised)
		}
	}
}

func TestWhatExitsWithoutSuperviseDoesTheSameWithIt(t *testing.T) {
	cases := []invocation{
		{check: "1"}, {check: `"yes"`}, {check: "perhaps"}, {args: []string{"--misspelt"}, check: "on"}, {args: []string{"--config.check"}, check: "no"},
		{args: []string{"--config.check true"}}, {args: []string{"@" + savedFile(t, "--config.check=on\n")}},
		{args: []string{"--misspelt", "@" + savedFile(t, "--config.check\n")}},
	}
	for _, args := range []string{
		"--config.check", "--config.check=yes", "--config.check=TRUE", "--config.check 1", "-config.check", "serve --config.check", "--config.check=perhaps",
		"--misspelt --config.check", "--no-config.check --config.check", "--config.check --poll.interval=never",
		"--version", "-version", "--version=yes", "--no-version", "help", "help plan", "check --help", "rules", "rules --misspelt",
	} {
		cases = append(cases, invocation{args: strings.Fields(args)})
	}
	for _, i := range cases {
		run := func(command ...string) string {
			// An exporter or a supervisor that starts by mistake ends at once.
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			var out strings.Builder
			code := Run(ctx, slices.Concat(command, i.args, []string{"--kafka.brokers=127.0.0.1:1"}), i.env, &out, &out)
			return fmt.Sprintf("exit %d: %s", code, &out)
		}
		if got, want := run(superviseCommand), run(); got != want || want == "exit 0: " {
			t.Errorf("%+v: with supervise %.200q, without %.200q", i, got, want)
		}
	}
}

func TestSuperviseHasItsOwnHelp(t *testing.T) {
	for _, flag := range []string{"--help", "-h", "-help", "--help=yes"} {
		var out strings.Builder
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if code := Run(ctx, []string{superviseCommand, flag}, invocation{}.env, &out, &out); code != 0 || !strings.Contains(out.String(), "usage: "+program+" supervise") {
			t.Errorf("%s: exit %d: %.200s", flag, code, &out)
		}
	}
}

func TestSuperviseMustComeFirst(t *testing.T) {
	var stderr strings.Builder
	code := Run(t.Context(), []string{"--log.level=info", "supervise"}, func(string) (string, bool) { return "", false }, io.Discard, &stderr)
	if code != 1 || !strings.Contains(stderr.String(), "must be the first argument") {
		t.Errorf("exit code %d: %s", code, &stderr)
	}
}
