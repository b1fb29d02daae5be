package recovery

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Result says what a run has done, or what a preview would do. Its texts contain names that are not escaped.
type Result struct {
	Executed bool
	// Answer has the last plan that was accepted. After a run, the plan has the offsets and limits that Kafka showed at its
	// end. HasPlan is false if there was none.
	Answer  Answer
	HasPlan bool

	// Raises is sorted by topic, and Offsets by topic and partition.
	Raises  []Raise
	Offsets []Offset
	// Remaining has what the operator must do or decide before another run can finish the plan.
	Remaining []Step
	// Notes has sentences about the run that ask for nothing.
	Notes []string
	// Errors has each failure once, with the topics or partitions that it concerns.
	Errors []error
	// Start is the answer of Answer.Plan. Its times are by the exporter's clock.
	Start plan.Start
}

// WithoutPlan returns the result of a run or a preview that got no plan.
func WithoutPlan(executed bool, err error) Result {
	return Result{Executed: executed, Errors: []error{err}, Start: plan.Start{Answer: plan.StartUnknown}}
}

// Outcome is the status of a raise or an offset, with its reason.
type Outcome struct {
	Status execute.Status
	// Obstacle says why it remains. A raise that is done has one if a further limit stays too low.
	Obstacle Obstacle
	// Err is set for Failed and Unclear.
	Err error
}

func remains(o Obstacle) Outcome { return Outcome{Status: execute.Remains, Obstacle: o} }

func failed(err error) Outcome { return Outcome{Status: execute.Failed, Err: err} }

// Detail returns the reason for the status in a clause, or "".
func (o Outcome) Detail() string {
	if o.Err != nil {
		return o.Err.Error()
	}
	return obstacles[o.Obstacle].detail
}

// Raise is the outcome of one topic's raise.
type Raise struct {
	Outcome
	Topic string
	// From are the limits before the raise. To has 0 for a limit that stays.
	From, To  topicconfig.Limits
	ExtraDisk model.Bytes // ExtraDisk is for all replicas, and 0 if it is unknown.
	Shrunk    bool        // Shrunk is set if no higher limits fit on the disks.

	// isTransient is set for a failure after which the run tries again.
	isTransient bool
}

// Offset is the outcome on one partition.
type Offset struct {
	Outcome
	model.PartitionKey
	// From is unknown if the group had no offset, and To if the target cannot be told.
	From, To model.Maybe[model.Offset]
	Reason   plan.OffsetReason
	Rereads  int64 // Rereads is how many records a rewind makes the group read twice.
}

// Stays reports whether the offset keeps its value.
func (o Offset) Stays() bool { return o.From.IsKnown() && o.From == o.To }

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

// Exit returns the exit code of the command.
func (r Result) Exit() int {
	isPartial := len(r.Start.Gaps) > 0
	switch {
	case len(r.Errors) > 0, r.Answer.Stale, isPartial && r.Executed:
		return execute.ExitUnsure
	case r.HasPlannedSteps():
		return execute.ExitRemaining
	case isPartial:
		return execute.ExitUnsure
	case len(r.Remaining) > 0, r.Start.Answer == plan.StartWait:
		return execute.ExitRemaining
	}
	return execute.ExitDone
}

// HasPlannedSteps reports whether a preview lists a raise or an offset.
func (r Result) HasPlannedSteps() bool { return !r.Executed && len(r.Raises)+len(r.Offsets) > 0 }

// Needs reports whether a step of that kind remains.
func (r Result) Needs(need Need) bool {
	return slices.ContainsFunc(r.Remaining, func(s Step) bool { return s.Need == need })
}

// leave adds a remaining step, unless the result already has it.
func (r *Result) leave(need Need, text string) {
	if step := (Step{need, text}); !slices.Contains(r.Remaining, step) {
		r.Remaining = append(r.Remaining, step)
	}
}
