package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Executor carries out plans.
type Executor struct {
	Kafka Kafka
	Plans Plans
	Clock execute.Clock
	// Progress gets a sentence for each step. It may be nil.
	Progress func(line string)
}

// run is the state of one call of Run.
type run struct {
	Executor
	Options
	result    Result
	clusterID string
	// firstPlan is from before any change. It has the deadlines for a raise that someone undoes.
	firstPlan verdict.GroupPlan

	raises map[string]*Raise
	// inForce has the limits that the leaders last reported, by topic.
	inForce map[string]topicconfig.Limits

	offsets map[model.PartitionKey]*Offset
	watch   watch
	// written has the commits that were sent, and are not known to have been refused or replaced.
	written map[model.PartitionKey]protect.Commit
	// renewedUntil is a lower bound on the expiry of the offsets, once the run has committed them all.
	renewedUntil model.Maybe[model.Instant]
}

// maxFurtherRounds limits how often a run goes back to a newer poll, because Kafka calls for a step that the plan lacked.
const maxFurtherRounds = 2

var errNotSettled = errors.New("the group's offsets or limits in Kafka still differ from the exporter's plan; run this command again after its next poll")

// Run carries out the group's plan as far as it can. It goes on with the offsets if a raise is not made.
func (e Executor) Run(ctx context.Context, o Options) Result {
	r := &run{
		Executor: e, Options: o, result: Result{Executed: true},
		raises: map[string]*Raise{}, inForce: map[string]topicconfig.Limits{},
		offsets: map[model.PartitionKey]*Offset{}, written: map[model.PartitionKey]protect.Commit{},
	}
	if err := r.begin(ctx); err != nil {
		return WithoutPlan(true, err)
	}
	for round := 0; ; round++ {
		err := r.takeSteps(ctx, round)
		seen := r.look(ctx)
		goesOn := err == nil && !r.result.Needs(NeedsStop) && (seen.differs || r.hasFurtherStep(seen))
		if !goesOn || round == maxFurtherRounds {
			return r.finish(seen, err)
		}
	}
}

// begin gets the first plan, and begins to watch the group's commits.
func (r *run) begin(ctx context.Context) (err error) {
	if r.clusterID, err = r.Kafka.ClusterID(ctx); err != nil {
		return fmt.Errorf("cannot reach Kafka: %w", err)
	}
	if err := r.askForPlan(ctx); err != nil {
		return err
	}
	r.firstPlan = *r.plan()
	r.beginWatch(ctx)
	return nil
}

// maxRaiseRounds limits how often a run raises before it commits, if the poll after a raise has put further topics into the plan.
const maxRaiseRounds = 3

// takeSteps makes the raises, and then commits the offsets of a poll after them. Its error ends the run.
func (r *run) takeSteps(ctx context.Context, round int) error {
	hasMembers := r.watch.members.Exist
	mayCommit := !hasMembers && len(r.plan().Offsets) > 0
	needsPoll := round > 0 || mayCommit || hasMembers != r.plan().HasMembers
	for range maxRaiseRounds {
		limitsAreNewer, err := r.raise(ctx)
		if err != nil {
			return err
		}
		if !limitsAreNewer && !needsPoll {
			break
		}
		if err = r.awaitGroupRead(ctx); err == nil {
			err = r.awaitQuietTime(ctx)
		}
		if err != nil {
			return fmt.Errorf("no offset was moved: %w", err)
		}
		needsPoll = false
	}
	return r.moveOffsets(ctx)
}

// hasFurtherStep reports whether the last plan has a raise or an offset that the run can still take.
func (r *run) hasFurtherStep(seen look) bool {
	for topic := range r.dueRaises() {
		if seen.limits[topic].Err == nil {
			return true
		}
	}
	commits, _ := seen.plan.Commits(r.choice())
	return slices.ContainsFunc(commits, func(c plan.Commit) bool { return !r.isSettled(c) && !newOffset(c, c.LogStart, r.Options).Stays() })
}

// finish returns the result, with the answer about the start that the last look at Kafka gives. err has ended the run, or is nil.
func (r *run) finish(seen look, err error) Result {
	result := &r.result
	switch {
	case err != nil:
		seen.plan.AddGap(plan.StalePoll)
		result.Errors = append(result.Errors, err)
	case seen.differs && !result.Needs(NeedsStop):
		result.Errors = append(result.Errors, errNotSettled)
	}
	result.Errors = append(result.Errors, seen.errs...)
	r.addFurtherRaises()
	for _, topic := range slices.Sorted(maps.Keys(r.raises)) {
		result.Raises = append(result.Raises, *r.raises[topic])
	}
	for _, offset := range undecidedOffsets(&seen.plan, r.Options) {
		r.offsets[offset.PartitionKey] = &offset
	}
	for _, offset := range r.offsets {
		result.Offsets = append(result.Offsets, *offset)
	}
	slices.SortFunc(result.Offsets, compareOffsets)
	result.Notes = append(result.Notes, r.renewalNotes()...)
	result.Answer.Plan = seen.plan
	result.conclude(r.Options)
	return *result
}

// askForPlan replaces the run's plan by the latest one, unless that must be refused.
func (r *run) askForPlan(ctx context.Context) error {
	a, err := r.Plans.Latest(ctx)
	switch {
	case err != nil:
		return err
	case a.ClusterID != r.clusterID:
		return execute.OtherCluster(a.ClusterID, r.clusterID)
	case a.Stale || a.Plan.HasGap(plan.StalePoll):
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
