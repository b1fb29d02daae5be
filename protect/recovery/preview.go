package recovery

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// Options are what the operator has asked for.
type Options struct {
	Group  string
	Rewind bool
	// AutoOffsetReset is verdict.Earliest, verdict.Latest or empty.
	AutoOffsetReset string
	// IgnoreDisk allows a raise although the free disk space is unknown.
	IgnoreDisk bool
}

func (o Options) choice() verdict.Choice {
	return verdict.Choice{Rewind: o.Rewind, AutoOffsetReset: o.AutoOffsetReset}
}

// checkGroup returns an error if an answer is about another group than the operator's.
func (o Options) checkGroup(a Answer) error {
	if a.Plan.Group != o.Group {
		return fmt.Errorf("the exporter has answered with the plan of the group %q", a.Plan.Group)
	}
	return nil
}

// Preview returns what a run would do if Kafka were as the plan says. It sends no request.
func Preview(a Answer, o Options) Result {
	if err := o.checkGroup(a); err != nil {
		return Result{Errors: []error{err}}
	}
	plan := &a.Plan
	r := Result{Answer: a, HasPlan: true}
	for _, planned := range plan.Raises {
		r.Raises = append(r.Raises, decideRaise(planned, TopicLimits{OnLeaders: planned.From, Highest: planned.From}, o))
	}
	r.leaveRaises()

	commits, _ := plan.Commits(o.choice())
	for _, c := range commits {
		r.Offsets = append(r.Offsets, newOffset(c, destination(c, c.LogStart, o), Planned))
	}
	if len(commits) > 0 && plan.HasMembers {
		r.leave(NeedsStop, "The group has members. Stop its consumers before you carry out the plan.")
	}
	isUndecided := r.leaveUndecided(plan, o)
	r.leaveForOperator(plan, o)

	r.Start = Start{Wait: len(commits) > 0 || isUndecided || needsHand(plan), Until: plan.Start.Until}
	r.Start.Safe = plan.Start.Safe && len(plan.Gaps) == 0 && !r.Start.Wait
	return r
}

// leaveUndecided adds the partitions whose target neither the plan nor the options tell, and reports whether there are any.
func (r *Result) leaveUndecided(plan *verdict.GroupPlan, o Options) bool {
	_, keys := plan.Commits(o.choice())
	undecided := map[model.PartitionKey]bool{}
	for _, key := range keys {
		undecided[key] = true
	}
	listed := len(r.Offsets)
	for _, planned := range plan.Offsets {
		offset := Offset{PartitionKey: planned.PartitionKey, From: planned.Committed, Reason: planned.Reason, Status: Remains}
		switch {
		case undecided[planned.PartitionKey]:
			offset.Detail = fmt.Sprintf("%d with earliest, %d with latest", planned.LogStart, planned.Target)
		case !planned.Committed.IsKnown() && plan.HasGap(verdict.NoHistory):
			offset.Detail = "only a running exporter knows whether an offset has expired here"
		default:
			continue
		}
		r.Offsets = append(r.Offsets, offset)
	}
	if len(keys) > 0 {
		r.leave(NeedsAutoOffsetReset, "The right offset on %s depends on the consumers' auto.offset.reset. "+
			"Run this command again with --auto-offset-reset=earliest or --auto-offset-reset=latest.", human.Count(len(keys), "partition"))
	}
	return len(r.Offsets) > listed
}

// leaveForOperator adds the steps of a plan that need a further flag, or that no run can take.
func (r *Result) leaveForOperator(plan *verdict.GroupPlan, o Options) {
	if plan.CanRewind() && !o.Rewind {
		var rereads int64
		for _, planned := range plan.Offsets {
			rereads = model.Sum(rereads, planned.Rereads)
		}
		cost := ""
		if rereads > 0 {
			cost = " and read " + human.Count(rereads, "other record") + " twice,"
		}
		r.leave(NeedsRewind, "The group may have skipped records that are still in Kafka. To go back to them,%s run this command again with --rewind.", cost)
	}
	if len(plan.NoRoom) > 0 {
		r.leave(NeedsOperator, "The disks have no room for a higher retention of %s. Add or free disk space, and run this command again.", list(plan.NoRoom))
	}
	if needsHand(plan) {
		r.leave(NeedsOperator, "This command cannot move the offsets of a share group, or offsets that are stored outside Kafka. The group's status page says how to.")
	}
	if plan.HasGap(verdict.NoHistory) {
		r.leave(NeedsExporter, "Once the exporter runs, run this command again with --from and the address of its status page.")
	}
}

// needsHand reports whether the operator must move an offset that is not a consumer group's commit.
func needsHand(plan *verdict.GroupPlan) bool {
	return len(plan.ByHand) > 0 && (plan.Kind == model.KindShare || plan.Kind == model.KindExternal)
}
