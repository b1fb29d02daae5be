package simulation

import (
	"slices"
	"testing"

	"kafka-retention-exporter/verdict"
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
	plan, err := s.lastShown().plan("billing")
	setsRefunds := slices.ContainsFunc(plan.Offsets, func(o verdict.PlannedOffset) bool {
		return o.Topic == "refunds" && o.Reason == verdict.NoCommitYet && o.Target == 0
	})
	s.expect(err == nil && setsRefunds && plan.Start(verdict.Choice{}).Answer == verdict.StartWait, "the plan is %+v, with the error %v", plan, err)
}
