package recovery

import (
	"context"
	"fmt"
	"slices"

	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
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

func (o Options) choice() plan.Choice {
	return plan.Choice{Rewind: o.Rewind, AutoOffsetReset: o.AutoOffsetReset}
}

// checkGroup returns an error if an answer is about another group than the operator's.
func (o Options) checkGroup(a Answer) error {
	if a.Plan.Group != o.Group {
		return fmt.Errorf("the exporter has answered with the plan of the group %q", a.Plan.Group)
	}
	return nil
}

// Preview returns what a run would do if Kafka were as the latest plan says. It sends no request to Kafka.
func Preview(ctx context.Context, plans Plans, o Options) Result {
	a, err := plans.Latest(ctx)
	if err == nil {
		err = o.checkGroup(a)
	}
	if err != nil {
		return WithoutPlan(false, err)
	}
	plan := &a.Plan
	r := Result{Answer: a, HasPlan: true, Offsets: undecidedOffsets(plan, o)}
	for _, planned := range plan.Raises {
		r.Raises = append(r.Raises, decideRaise(planned, TopicLimits{OnLeaders: planned.From, Highest: planned.From}, o))
	}
	commits, _ := plan.Commits(o.choice())
	for _, c := range commits {
		r.Offsets = append(r.Offsets, newOffset(c, c.LogStart, o))
	}
	leaveOutStaying(r.Offsets, plan)
	slices.SortFunc(r.Offsets, compareOffsets)
	if len(commits) > 0 && plan.HasMembers {
		r.leave(NeedsStop, wording.MembersText(plan.Group, nil, false)+" Stop its consumers before you carry out the plan.")
	}
	r.conclude(o)
	return r
}
