package rollback

import (
	"context"
	"slices"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
)

// Result says what a rollback has done, or what a preview would do. Its texts contain names that are not escaped.
type Result struct {
	Executed bool
	// HasReported is set if the run has written a line of progress.
	HasReported bool
	// Part is that of [Raises].
	Part string
	// NeedsLogin is that of [Raises], in a dry run.
	NeedsLogin bool
	// WatchingSince is that of [Raises].
	WatchingSince model.Maybe[model.Instant]
	// Topics is sorted by topic.
	Topics []Outcome
	// Errors has each failure once, with the topics that it concerns.
	Errors []error
}

// Outcome says what has become of one raise. Its Refusal is set for the statuses Remains and Kept.
type Outcome struct {
	raised.Restore
	Status execute.Status
	Err    error // Err is set for Failed and Unclear.
}

// Detail returns the reason for the status, or "".
func (o Outcome) Detail() string {
	if o.Err != nil {
		return o.Err.Error()
	}
	return o.Refusal
}

// Exit returns the exit code of the command.
func (r Result) Exit() int {
	isLeft := func(o Outcome) bool {
		return o.Status != execute.Done && o.Status != execute.Unchanged && o.Status != execute.Kept
	}
	switch {
	case len(r.Errors) > 0:
		return execute.ExitUnsure
	case slices.ContainsFunc(r.Topics, isLeft):
		return execute.ExitRemaining
	case r.Part != "":
		return execute.ExitUnsure
	}
	return execute.ExitDone
}

// Preview returns what a rollback would do if Kafka were as the latest poll says. It sends no request to Kafka.
func Preview(ctx context.Context, source RaiseSource, scope Scope) Result {
	raises, err := scope.ask(ctx, source)
	if err != nil {
		return Result{Errors: []error{err}}
	}
	result := Result{Part: raises.Part, NeedsLogin: raises.NeedsLogin, WatchingSince: raises.WatchingSince}
	for _, restore := range raises.Restores {
		result.Topics = append(result.Topics, scope.outcome(restore))
	}
	return result
}
