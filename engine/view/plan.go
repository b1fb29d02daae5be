package view

import (
	"slices"
	"sync"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

// Last returns the engine's latest result, at any age.
func (v *View) Last() *engine.Result { return &v.published.Result }

// GroupPlan is [engine.Result.GroupPlan]. The plan is partial if the last poll is too old.
func (v *View) GroupPlan(group string) (verdict.GroupPlan, error) {
	p, err := v.Last().GroupPlan(group)
	if err == nil && !v.Current() {
		p.AddGap(plan.StalePoll)
	}
	return p, err
}

// RewindPlans returns the offsets of each group that has one of these losses and can be rewound, in the order of the losses.
func (v *View) RewindPlans(records []*losses.Record) (plans []verdict.GroupPlan) {
	if len(records) == 0 {
		return nil
	}
	unlisted := map[string]bool{}
	for i := range v.Report.Losses {
		if r := &v.Report.Losses[i]; r.Skip().OffersRewind() {
			unlisted[r.Group] = true
		}
	}
	planner := v.Last().Planner()
	for _, r := range records {
		if !unlisted[r.Group] {
			continue
		}
		delete(unlisted, r.Group)
		if plan := planner.Offsets(r.Group); plan.CanRewind() {
			plans = append(plans, plan)
		}
	}
	return plans
}

// RewindCommands returns a function that gives the dry run of a group's rewind on the partition of one loss, or "" if its plan has
// none there. The function plans each group at most once, and is not safe for concurrent use.
func RewindCommands(result *engine.Result) func(*losses.Record) string {
	planner := sync.OnceValue(func() verdict.Planner { return result.Planner().WithAllSkips() })
	plans := map[string]verdict.GroupPlan{}
	return func(r *losses.Record) string {
		if !r.HasUnreadSkip() {
			return ""
		}
		groupPlan, isPlanned := plans[r.Group]
		if !isPlanned {
			groupPlan = planner().Offsets(r.Group)
			plans[r.Group] = groupPlan
		}
		i, found := slices.BinarySearchFunc(groupPlan.Offsets, r.Key().PartitionKey, plan.PlannedOffset.Compare)
		if !found {
			return ""
		}
		groupPlan.Offsets = groupPlan.Offsets[i : i+1]
		return wording.RewindCommand(groupPlan)
	}
}
