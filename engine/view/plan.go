package view

import (
	"kafka-retention-exporter/engine"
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
