package recovery

// This file says what a run or a preview leaves to the operator.

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// Obstacle is the reason why a raise or an offset remains.
type Obstacle uint8

const (
	noObstacle Obstacle = iota
	diskUnknown
	sizeUnknown
	needsUnlimited
	needsLocalLimit
	limitChanged
	raiseIsNew
	consumerRuns
	commitChanged
	heldByTransaction
	dependsOnReset
	needsHistory
)

// obstacles has a clause for each obstacle, and the step against it. The step takes the topics or partitions.
var obstacles = [...]struct {
	detail string
	need   Need
	step   string
}{
	diskUnknown: {
		"the free disk space is unknown", NeedsIgnoreDisk,
		"The brokers do not report their free disk space, so %s will not be raised. If there is room, run this command again with --ignore-disk.",
	},
	sizeUnknown: {
		"the size of the topic is unknown", NeedsIgnoreDisk,
		"The size of %s is unknown, and so is the disk space that a raise takes. If there is room, run this command again with --ignore-disk.",
	},
	needsUnlimited: {
		"a limit would have to be unlimited", NeedsOperator,
		"A limit of %s would have to be unlimited, which this command never sets. Check the disks, and use the command on the group's status page.",
	},
	needsLocalLimit: {
		"local.retention.* would have to change too", NeedsOperator,
		"The brokers accept a raise of %s only with a change of local.retention.*, which this command does not make. Use the command on the group's status page.",
	},
	limitChanged: {"a limit has changed since the exporter read it", NeedsAnotherRun, stillRaises},
	raiseIsNew:   {"it came into the plan during this run", NeedsAnotherRun, stillRaises},
	consumerRuns: {detail: "a consumer runs"}, // Its step depends on what has shown the consumer.
	commitChanged: {
		"the commit has changed since the poll", NeedsAnotherRun,
		"The commit on %s has changed since the exporter's poll. Run this command again.",
	},
	heldByTransaction: {
		"an open transaction holds a newer offset", NeedsAnotherRun,
		"An open transaction holds an offset of the group on %s. Wait for its transaction.timeout.ms, or find and abort it with kafka-transactions.sh. Run this command again then.",
	},
	dependsOnReset: {
		"it depends on auto.offset.reset", NeedsAutoOffsetReset,
		"The right offset on %s depends on the consumers' auto.offset.reset. Run this command again with --auto-offset-reset=earliest or --auto-offset-reset=latest.",
	},
	needsHistory: {detail: "only a running exporter knows whether an offset has expired here"},
}

const stillRaises = "The latest plan still raises %s. Run this command again after the exporter's next poll."

// conclude adds the steps that remain of a plan, the errors of the raises and offsets, and the answer about the start.
func (r *Result) conclude(o Options) {
	var heldUp [len(obstacles)][]string
	var raises, offsets execute.Failures
	for _, raise := range r.Raises {
		heldUp[raise.Obstacle] = append(heldUp[raise.Obstacle], raise.Topic)
		raises.Add(raise.Topic, raise.Err)
	}
	for _, offset := range r.Offsets {
		heldUp[offset.Obstacle] = append(heldUp[offset.Obstacle], offset.Name())
		offsets.Add(offset.Name(), offset.Err)
	}
	for i, obstacle := range obstacles {
		if obstacle.step != "" && heldUp[i] != nil {
			r.leave(obstacle.need, fmt.Sprintf(obstacle.step, execute.List(heldUp[i])))
		}
	}
	r.Errors = append(append(raises.Errors("cannot raise"), offsets.Errors("cannot set the offset on")...), r.Errors...)
	r.leaveForOperator(o)
	// A run commits only after it has seen the offsets stand still, which the exporter may not have noticed yet.
	if slices.ContainsFunc(r.Offsets, func(o Offset) bool { return o.Status == execute.Done }) {
		r.Answer.Plan.IsMoving = false
	}
	r.Start = r.Answer.Plan.Start(o.choice())
}

// leaveForOperator adds the steps of the plan that need a further flag, or that no run can take.
func (r *Result) leaveForOperator(o Options) {
	groupPlan := &r.Answer.Plan
	if groupPlan.CanRewind() && !o.Rewind {
		var rereads int64
		for _, planned := range groupPlan.Offsets {
			rereads = model.Sum(rereads, planned.Rereads)
		}
		cost := ""
		if rereads > 0 {
			cost = " and read " + human.Count(rereads, "other record") + " twice,"
		}
		r.leave(NeedsRewind, "The group may have skipped records that are still in Kafka. To go back to them,"+cost+" run this command again with --rewind.")
	}
	if len(groupPlan.NoRoom) > 0 {
		r.leave(NeedsOperator, "The disks have no room for a higher retention of "+execute.List(groupPlan.NoRoom)+". Add or free disk space, and run this command again.")
	}
	if len(groupPlan.ByHand) > 0 && groupPlan.Kind == model.KindExternal {
		r.leave(NeedsOperator, "This command cannot move offsets that are stored outside Kafka. The group's status page says how to.")
	}
	if groupPlan.HasGap(plan.NoHistory) {
		r.leave(NeedsExporter, "Once the exporter runs, run this command again with --from and the address of its status page.")
	}
}

// undecidedOffsets returns the partitions whose target neither the plan nor the options tell.
func undecidedOffsets(groupPlan *verdict.GroupPlan, o Options) (offsets []Offset) {
	_, keys := groupPlan.Commits(o.choice())
	isUndecided := map[model.PartitionKey]bool{}
	for _, key := range keys {
		isUndecided[key] = true
	}
	for _, planned := range groupPlan.Offsets {
		offset := Offset{PartitionKey: planned.PartitionKey, From: planned.Committed, Reason: planned.Reason}
		switch {
		case isUndecided[planned.PartitionKey]:
			offset.Outcome = remains(dependsOnReset)
		case !planned.Committed.IsKnown() && groupPlan.HasGap(plan.NoHistory):
			offset.Outcome = remains(needsHistory)
		default:
			continue
		}
		offsets = append(offsets, offset)
	}
	return offsets
}
