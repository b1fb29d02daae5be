package recovery

import (
	"context"
	"slices"

	"kafka-retention-exporter/advice/raised"
)

// RollbackResult says what a rollback has done, or what a preview would do. Its texts contain names that are not escaped.
type RollbackResult struct {
	Executed bool
	// HasReported is set if the run has written a line of progress.
	HasReported bool
	// Part is that of [Raises].
	Part string
	// NeedsLogin is that of [Raises], in a dry run.
	NeedsLogin bool
	// Topics is sorted by topic.
	Topics []RestoreOutcome
	// Errors has each failure once, with the topics that it concerns.
	Errors []error
}

// RestoreOutcome says what has become of one raise. Its Refusal is set for the status Remains.
type RestoreOutcome struct {
	raised.Restore
	Status Status
	Err    error // Err is set for Failed and Unclear.
}

// Detail returns the reason for the status, or "".
func (o RestoreOutcome) Detail() string {
	if o.Err != nil {
		return o.Err.Error()
	}
	return o.Refusal
}

// Exit returns the exit code of the command.
func (r RollbackResult) Exit() int {
	isLeft := func(o RestoreOutcome) bool { return o.Status != Done && o.Status != Unchanged }
	switch {
	case len(r.Errors) > 0:
		return ExitUnsure
	case slices.ContainsFunc(r.Topics, isLeft):
		return ExitRemaining
	case r.Part != "":
		return ExitUnsure
	}
	return ExitDone
}

// PreviewRollback returns what a rollback would do if Kafka were as the latest poll says. It sends no request to Kafka.
func PreviewRollback(ctx context.Context, source RaiseSource, scope Scope) (result RollbackResult) {
	raises, err := scope.ask(ctx, source)
	if err != nil {
		return RollbackResult{Errors: []error{err}}
	}
	result.Part, result.NeedsLogin = raises.Part, raises.NeedsLogin
	for _, restore := range raises.Restores {
		outcome := RestoreOutcome{Restore: restore, Status: Planned}
		if outcome.Refusal = scope.refusal(restore); outcome.Refusal != "" {
			outcome.Status = Remains
		}
		result.Topics = append(result.Topics, outcome)
	}
	return result
}
