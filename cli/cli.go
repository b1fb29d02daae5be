package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/query/answers"
)

// Run runs the program and returns its exit code. Each error is printed as one line. The code is then 1,
// except in the commands for which 1 is a verdict on the cluster: there it is 2.
func Run(ctx context.Context, args []string, env login.Lookup, stdout, stderr io.Writer) (code int) {
	args, supervised := splitSupervise(args, env)
	if supervised {
		supervise(ctx, args, stdout, stderr)
		return 0
	}
	s, done, err := load(args, env, stdout)
	if err == nil && !done {
		s.printWarnings(stderr)
		defer s.printWarnings(stderr) // those that the command adds
	}
	if err == nil && (s.recover.execute || s.rollback.execute || s.command == releaseCommand) {
		signal.Ignore(syscall.SIGPIPE) // It would end the command between two of its changes.
		stdout = closableOutput{stdout}
	}
	switch {
	case done:
		return 0
	case err != nil:
		if slices.ContainsFunc(args, givesVerdict) { // the parser may not have reached the command
			code = answers.ExitUnsure
		}
	case givesVerdict(strings.TrimPrefix(s.command, protectCommand+" ")):
		code, err = answer(ctx, s, env, stdout, stderr)
	case s.command == rulesCommand:
		s.rules.Warnings = stderr
		err = s.printRules(stdout)
	case s.command == superviseCommand && !s.configCheck:
		err = fmt.Errorf("%s must be the first argument", superviseCommand)
	default:
		err = serve(ctx, s, env, stdout, stderr)
	}
	if err != nil {
		printError(stderr, err)
		return max(code, 1)
	}
	return code
}

// answer runs a command that gives an answer and ends. On a terminal, a status line shows each of its waits.
func answer(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	s.progress = startProgress(ifTerminal(stderr, env))
	defer s.progress.stop()
	run := runQuery
	switch s.command {
	case recoverCommand:
		run = runRecover
	case rollbackCommand:
		run = runRollback
	case reportCommand:
		run = runReport
	case doctorCommand:
		run = runDoctor
	case statusCommand:
		run = runStatus
	case releaseCommand:
		run = runRelease
	}
	return run(ctx, s, env, outputAbove{s.progress, stdout}, outputAbove{s.progress, stderr})
}

// closableOutput drops what it gets after the reader of a pipe has gone, so that the exit code is still that of the changes.
type closableOutput struct{ io.Writer }

func (o closableOutput) Write(p []byte) (int, error) {
	if n, err := o.Writer.Write(p); !errors.Is(err, syscall.EPIPE) {
		return n, err
	}
	return len(p), nil
}

// givesVerdict reports whether word ends the name of a command whose exit code is a verdict.
func givesVerdict(word string) bool {
	return isQuery(word) || takesGroup(word) || word == doctorCommand || word == reportCommand || slices.Contains([]string{statusCommand, releaseCommand}, protectCommand+" "+word)
}
