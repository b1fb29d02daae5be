package recovery

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Result says what a run has done, or what a preview would do. Its texts contain names that are not escaped.
type Result struct {
	Executed bool
	// Answer has the last plan that was accepted. HasPlan is false if there was none.
	Answer  Answer
	HasPlan bool

	Raises  []Raise
	Offsets []Offset
	// Remaining has what the operator must do or decide before another run can finish the plan.
	Remaining []Step
	// Errors has each failure once, with the topics or partitions that it concerns.
	Errors []error
	Start  Start
}

// Status says what has become of a raise or an offset. Its values appear in the JSON field "status".
type Status string

// These are the values of a Status.
const (
	Planned   Status = "planned" // Only a preview has it.
	Done      Status = "done"
	Unchanged Status = "unchanged" // Kafka already had the value, or a higher limit.
	Remains   Status = "remains"
	Failed    Status = "failed"
)

// Raise is the outcome of one topic's raise.
type Raise struct {
	Topic string
	// From are the limits before the raise. To has 0 for a limit that stays.
	From, To  topicconfig.Limits
	ExtraDisk model.Bytes // ExtraDisk is for all replicas, and 0 if it is unknown.
	Shrunk    bool        // Shrunk is set if no higher limits fit on the disks.
	Status    Status
	Detail    string // Detail is the reason for Remains and Failed.
}

// Offset is the outcome on one partition.
type Offset struct {
	model.PartitionKey
	// From is unknown if the group had no offset, and To if the target cannot be told.
	From, To model.Maybe[model.Offset]
	Reason   verdict.OffsetReason
	Rereads  int64 // Rereads is how many records a rewind makes the group read twice.
	Status   Status
	Detail   string // Detail is the reason for Remains and Failed.
}

// Step is something that is left for the operator.
type Step struct {
	Need Need
	Text string // Text has whole sentences.
}

// Need is the kind of a Step.
type Need uint8

// These are the values of a Need.
const (
	NeedsAnotherRun Need = iota
	NeedsStop            // The consumers must be stopped.
	NeedsRewind
	NeedsAutoOffsetReset
	NeedsIgnoreDisk
	NeedsExporter // Only the plan of a running exporter is whole.
	NeedsOperator // No run can take the step.
)

// Start says whether to start the consumers. If neither Safe nor Wait is set, the run cannot tell.
type Start struct {
	Safe bool
	// Wait is set if an offset has yet to be committed.
	Wait bool
	// Until is the time by which the consumers must run, by the exporter's clock. It may have passed, and it is unknown if
	// records or offsets may be deleted at any time.
	Until model.Maybe[model.Instant]
}

// These are the exit codes of the command.
const (
	ExitDone      = 0
	ExitRemaining = 1
	ExitUnsure    = 2
)

// Exit returns the exit code of the command.
func (r Result) Exit() int {
	isPartial := len(r.Answer.Plan.Gaps) > 0
	switch {
	case len(r.Errors) > 0, r.Answer.Stale, isPartial && r.Executed:
		return ExitUnsure
	case r.HasPlannedSteps():
		return ExitRemaining
	case isPartial:
		return ExitUnsure
	case len(r.Remaining) > 0:
		return ExitRemaining
	}
	return ExitDone
}

// HasPlannedSteps reports whether a preview lists a raise or an offset.
func (r Result) HasPlannedSteps() bool { return !r.Executed && len(r.Raises)+len(r.Offsets) > 0 }

// Needs reports whether a step of that kind remains.
func (r Result) Needs(need Need) bool {
	return slices.ContainsFunc(r.Remaining, func(s Step) bool { return s.Need == need })
}

// leave adds a remaining step, unless the result already has it.
func (r *Result) leave(need Need, format string, args ...any) {
	if step := (Step{need, fmt.Sprintf(format, args...)}); !slices.Contains(r.Remaining, step) {
		r.Remaining = append(r.Remaining, step)
	}
}

// maxNames is how many topics or partitions a sentence names.
const maxNames = 3

func list(names []string) string { return human.List(names, maxNames) }

func partitionName(key model.PartitionKey) string {
	return fmt.Sprintf("%s-%d", key.Topic, key.Partition)
}

// failures groups the names of topics or partitions by the text of their error, in the order in which those were added.
type failures struct {
	errs  []error
	names map[string][]string
}

func (f *failures) add(name string, err error) {
	if f.names == nil {
		f.names = map[string][]string{}
	}
	text := err.Error()
	if f.names[text] == nil {
		f.errs = append(f.errs, err)
	}
	f.names[text] = append(f.names[text], name)
}

// errors returns one error for each text. action says what has failed, and is followed by the names.
func (f *failures) errors(action string) (errs []error) {
	for _, err := range f.errs {
		errs = append(errs, fmt.Errorf("%s %s: %w", action, list(f.names[err.Error()]), err))
	}
	return errs
}
