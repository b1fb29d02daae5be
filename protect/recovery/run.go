package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Executor carries out plans.
type Executor struct {
	Kafka Kafka
	Plans Plans
	Clock Clock
	// Progress gets a sentence for each step. It may be nil.
	Progress func(line string)
}

// run is the state of one call of Run.
type run struct {
	Executor
	Options
	result    Result
	clusterID string

	// inForce has the limits that the leaders last reported, by topic.
	inForce       map[string]topicconfig.Limits
	raiseFailures failures

	// watched has the group's commits at watchedSince, or watchErr says why they are unknown.
	watched      map[model.PartitionKey]protect.Commit
	watchedSince model.Instant
	watchErr     error
	members      Members
	// written has the commits that Kafka has accepted and is not known to have lost since.
	written        map[model.PartitionKey]protect.Commit
	offsetFailures failures
}

// Run carries out the group's plan as far as it can. It goes on with the offsets if a raise is not made.
func (e Executor) Run(ctx context.Context, o Options) Result {
	r := &run{
		Executor: e, Options: o, result: Result{Executed: true},
		inForce: map[string]topicconfig.Limits{}, written: map[model.PartitionKey]protect.Commit{},
	}
	err := r.carryOut(ctx)
	r.result.Errors = slices.Concat(r.raiseFailures.errors("cannot raise"), r.offsetFailures.errors("cannot set the offset on"))
	if err != nil {
		r.result.Errors = append(r.result.Errors, err)
	}
	if r.result.HasPlan {
		r.conclude(err == nil)
	}
	return r.result
}

// carryOut takes the steps in order. It returns an error that has ended the run.
func (r *run) carryOut(ctx context.Context) (err error) {
	if r.clusterID, err = r.Kafka.ClusterID(ctx); err != nil {
		return fmt.Errorf("cannot reach Kafka: %w", err)
	}
	if err := r.askForPlan(ctx); err != nil {
		return err
	}
	r.beginWatch(ctx)
	if err := r.raiseUntilPlanIsCurrent(ctx); err != nil {
		return err
	}
	return r.moveOffsets(ctx)
}

// maxRaiseRounds limits how often a run raises, if the poll after a raise has put further topics into the plan.
const maxRaiseRounds = 3

// raiseUntilPlanIsCurrent makes the raises, and leaves the run with a plan from which it can take the offsets.
func (r *run) raiseUntilPlanIsCurrent(ctx context.Context) error {
	plan := r.plan()
	mayCommit := !r.members.Exist && len(plan.Offsets) > 0
	needsPoll := mayCommit || r.members.Exist != plan.HasMembers
	for range maxRaiseRounds {
		limitsAreNewer, err := r.raise(ctx)
		if err != nil {
			return err
		}
		if !limitsAreNewer && !needsPoll {
			return nil
		}
		if err = r.awaitGroupRead(ctx); err == nil {
			err = r.awaitQuietTime(ctx)
		}
		if err != nil {
			return fmt.Errorf("no offset was moved: %w", err)
		}
		needsPoll = false
	}
	return nil
}

// askForPlan replaces the run's plan by the latest one, unless that must be refused.
func (r *run) askForPlan(ctx context.Context) error {
	a, err := r.Plans.Latest(ctx)
	switch {
	case err != nil:
		return err
	case a.ClusterID != r.clusterID:
		return fmt.Errorf("the exporter watches another cluster: its ID is %q, but that of these brokers is %q", a.ClusterID, r.clusterID)
	case a.Stale || a.Plan.HasGap(verdict.StalePoll):
		return errors.New("the exporter's last poll is stale; its status page says why, and without --from this command reads the cluster itself")
	}
	if err := r.checkGroup(a); err != nil {
		return err
	}
	r.result.Answer, r.result.HasPlan = a, true
	return nil
}

func (r *run) plan() *verdict.GroupPlan { return &r.result.Answer.Plan }

func (r *run) report(format string, args ...any) {
	if r.Progress != nil {
		r.Progress(fmt.Sprintf(format, args...))
	}
}

// conclude adds what remains of the last plan, and says whether to start the consumers. finished is false if an error has
// ended the run.
func (r *run) conclude(finished bool) {
	plan, result := r.plan(), &r.result
	if finished {
		r.addFurtherRaises()
	}
	result.leaveRaises()
	hasOpenOffset := slices.ContainsFunc(result.Offsets, func(o Offset) bool { return o.Status != Done })
	hasFurtherOffset := finished && !hasOpenOffset && r.hasUnwrittenMove()
	if hasFurtherOffset {
		result.leave(NeedsAnotherRun, "The latest plan moves further offsets. Run this command again.")
	}
	isUndecided := result.leaveUndecided(plan, r.Options)
	result.leaveForOperator(plan, r.Options)

	result.Start.Until = plan.Start.Until
	if !slices.ContainsFunc(plan.Raises, r.isOpen) && len(plan.Raises) > 0 {
		result.Start.Until = plan.Start.UntilRaised // The exporter has yet to read the new limits.
	}
	commits, _ := plan.Commits(r.choice())
	wasCutShort := !finished && len(commits)+len(r.written) > 0
	result.Start.Wait = hasOpenOffset || hasFurtherOffset || isUndecided || wasCutShort || needsHand(plan)
	// A plan that still moves offsets here is from before the run's last commit, which has moved them all.
	planAgrees := plan.Start.Safe || plan.Moves()
	result.Start.Safe = finished && planAgrees && len(plan.Gaps) == 0 && !result.Start.Wait
}

// hasUnwrittenMove reports whether the plan moves an offset that this run has not committed.
func (r *run) hasUnwrittenMove() bool {
	commits, _ := r.plan().Commits(r.choice())
	return slices.ContainsFunc(commits, func(c verdict.Commit) bool {
		_, isWritten := r.written[c.PartitionKey]
		return !isWritten && (c.Reason.Moves() || isRewind(c, r.Options))
	})
}
