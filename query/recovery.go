package query

import (
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/plan"
)

// Recovery returns the plan for a group, with the errors of [engine.Result.GroupPlan]. gaps are the reasons for a partial plan that
// only the caller knows, such as [verdict.NoHistory].
func Recovery(r *engine.Result, now model.Instant, group string, gaps ...plan.GapReason) (answers.Recovery, error) {
	p, err := r.GroupPlan(group)
	if err != nil {
		return answers.Recovery{}, err
	}
	if isTooOld(r, now) {
		p.AddGap(plan.StalePoll)
	}
	for _, gap := range gaps {
		p.AddGap(gap)
	}
	return answers.NewRecovery(&p, r.Snapshot, r.Interval, now), nil
}

// isTooOld reports whether the last poll that reached a broker is stale.
func isTooOld(r *engine.Result, now model.Instant) bool {
	polled, _ := r.LastSuccess.At()
	return r.MaxAge > 0 && now.Sub(polled) > r.MaxAge
}
