package view

import (
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
)

// Last returns the engine's latest result, at any age.
func (v *View) Last() *engine.Result { return &v.published.Result }

// GroupPlan is [engine.Result.GroupPlan]. The plan is partial if the last poll is too old.
func (v *View) GroupPlan(group string) (verdict.GroupPlan, error) {
	plan, err := v.Last().GroupPlan(group)
	if err == nil && !v.Current() {
		plan.AddGap(verdict.StalePoll)
	}
	return plan, err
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
