package simulation

import (
	"slices"
	"testing"

	"kafka-retention-exporter/verdict/plan"
)

func TestPlanHasATopicWithoutAnyCommit(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	refunds := s.AddTopic("refunds", 1, byTime)
	refunds.Partitions[0].Quiet = true
	consumer := s.AddConsumer("billing", refunds)
	consumer.Lazy = true
	s.begin()
	s.Stop(consumer)
	s.Until(20 * second)
	s.Produce(refunds.Partitions[0], 50)
	s.Until(40 * second)
	groupPlan, err := s.lastShown().plan("billing")
	setsRefunds := slices.ContainsFunc(groupPlan.Offsets, func(o plan.PlannedOffset) bool {
		return o.Topic == "refunds" && o.Reason == plan.NoCommitYet && o.Target == 0
	})
	s.expect(err == nil && setsRefunds && groupPlan.Start(plan.Choice{}).Answer == plan.StartWait, "the plan is %+v, with the error %v", groupPlan, err)
}
