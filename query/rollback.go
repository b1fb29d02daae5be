package query

import (
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/wording"
)

// Rollback returns the ways back from the selected raises, with the errors of [engine.Result.Restores].
func Rollback(r *engine.Result, now model.Instant, scope rollback.Scope) (answers.Rollback, error) {
	restores, err := r.Restores(scope.Group, scope.Topics, scope.AcceptLoss)
	if err != nil {
		return answers.Rollback{}, err
	}
	for i := range restores {
		restores[i].AddExempt(scope.Unjudged, r.Readers())
	}
	answer := rollback.Raises{
		Restores: restores, Part: wording.PartClause(r.Part), NeedsLogin: r.Snapshot.Secured,
		WatchingSince: r.History.Since, EndlessRebalances: r.EndlessRebalances(),
		ClusterID: r.Snapshot.ClusterID, PollStarted: r.Snapshot.Started, Now: now, Interval: r.Interval.Duration(),
		Stale: r.LastPollFailed() || isTooOld(r, now),
	}
	if r.Protection != nil {
		answer.StateTopic = r.Protection.StateTopic
	}
	return answers.NewRollback(answer), nil
}
