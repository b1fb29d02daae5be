package recovery

import (
	"context"
	"errors"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
)

// awaitPoll waits for the plan of a poll that began after this call, and for which isShown holds.
func (r *run) awaitPoll(ctx context.Context, isShown func() bool) error {
	if r.plan().HasGap(plan.NoHistory) {
		r.report("Polling the cluster again.")
	} else {
		r.report("Waiting for the exporter's next poll.")
	}
	ask := func() (started, now model.Instant, _ error) {
		err := r.askForPlan(ctx)
		return r.result.Answer.PollStarted, r.result.Answer.Now, err
	}
	return execute.AwaitNewPoll(ctx, r.Clock, r.result.Answer.Interval, ask, isShown)
}

// awaitGroupRead waits for a new poll that has read the group. The exporter keeps the last members and offsets of a group that
// has vanished until a second poll confirms that, and a KIP-848 group with old commits vanishes when its members stop. If no
// poll reads the group, the run goes on with a plan that says so.
func (r *run) awaitGroupRead(ctx context.Context) error {
	isRead := func() bool { return r.watch.members.Exist || !r.plan().HasGap(plan.ReadFailed) }
	if err := r.awaitPoll(ctx, isRead); !errors.Is(err, execute.ErrNotShown) {
		return err
	}
	return nil
}
