package rollback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	// maxUnjudged limits the groups that a run asks the exporter about, so that their names fit into one request.
	maxUnjudged = 50
	// The pause between two readings of all groups is a quarter of the time that it has waited, within these bounds.
	shortestCommitPause = 2 * time.Second
	longestCommitPause  = 30 * time.Second
)

var errNotRestored = errors.New("the change was accepted, but a broker still reports the raised limit")

// Executor restores the old limits of raised topics. That deletes records, so it leaves a topic alone unless both a new poll
// and Kafka show that no group needs them. It remembers nothing, and can be repeated.
type Executor struct {
	Kafka  Kafka
	Raises RaiseSource
	Clock  execute.Clock
	// Progress gets a sentence for each wait. It may be nil.
	Progress func(line string)
}

// run is the state of one call of Run.
type run struct {
	Executor
	scope       Scope
	clusterID   string
	latest      Raises
	hasReported bool
	outcomes    map[string]*Outcome
	// open has the sorted topics that are not decided yet.
	open []string
	// partitions and firstLogs have their partitions and logs at the start of the run.
	partitions []model.PartitionKey
	firstLogs  map[model.PartitionKey]execute.Log
	history    map[string]groupHistory
}

// Run restores the topics of a scope for which that is safe.
func (e Executor) Run(ctx context.Context, scope Scope) Result {
	r := &run{Executor: e, scope: scope, outcomes: map[string]*Outcome{}, history: map[string]groupHistory{}}
	err := r.begin(ctx)
	if err == nil && len(r.open) > 0 {
		err = r.awaitPoll(ctx)
	}
	if err == nil && len(r.open) > 0 {
		err = r.restoreAll(ctx)
	}
	return r.finish(err)
}

// begin gets the raised topics, leaves out those that are kept or restored already, and notes where the logs of the others end.
func (r *run) begin(ctx context.Context) (err error) {
	if r.clusterID, err = r.Kafka.ClusterID(ctx); err != nil {
		return fmt.Errorf("cannot reach Kafka: %w", err)
	}
	if r.clusterID == "" {
		return errors.New("the brokers report no cluster ID, so it is unknown whether the exporter watches this cluster")
	}
	if err := r.ask(ctx); err != nil {
		return err
	}
	for _, restore := range r.latest.Restores {
		r.outcomes[restore.Topic] = new(r.scope.outcome(restore))
	}
	isKept := func(topic string) bool { return r.outcomes[topic].Status == execute.Kept }
	r.open = slices.DeleteFunc(slices.Sorted(maps.Keys(r.outcomes)), isKept)
	settings, err := r.readSettings(ctx)
	if err != nil || len(r.open) == 0 {
		return err
	}
	for _, topic := range r.open {
		for n := range settings[topic].Partitions {
			r.partitions = append(r.partitions, model.PartitionKey{Topic: topic, Partition: n})
		}
	}
	err = execute.AwaitKafka(ctx, r.Clock, func() bool {
		r.firstLogs = r.Kafka.Logs(ctx, r.partitions)
		return !slices.ContainsFunc(r.partitions, func(key model.PartitionKey) bool { return execute.IsTransient(r.firstLogs[key].Err) })
	})
	for key, log := range r.firstLogs {
		if log.Err != nil {
			r.settle(key.Topic, execute.Failed, log.Err)
		}
	}
	return err
}

// ask replaces the latest answer, unless the new one must be refused.
func (r *run) ask(ctx context.Context) error {
	raises, err := r.scope.ask(ctx, r.Raises)
	if err != nil {
		return err
	}
	if raises.ClusterID != r.clusterID {
		return execute.OtherCluster(raises.ClusterID, r.clusterID)
	}
	r.latest = raises
	return nil
}

// askAgain is like ask, but gives an exporter that fails, as during a restart, the time for a new poll.
func (r *run) askAgain(ctx context.Context) error {
	if r.ask(ctx) == nil {
		return nil
	}
	return r.awaitPoll(ctx)
}

// awaitPoll waits for the answer of a poll that began after this call.
func (r *run) awaitPoll(ctx context.Context) error {
	r.report("Waiting for the exporter's next poll.")
	ask := func() (started, now model.Instant, _ error) {
		err := r.ask(ctx)
		return r.latest.PollStarted, r.latest.Now, err
	}
	return execute.AwaitNewPoll(ctx, r.Clock, r.latest.Interval, ask, func() bool { return true })
}

// restoreAll restores each open topic as soon as all its checks pass together, and waits for the commits that some lack.
func (r *run) restoreAll(ctx context.Context) error {
	began := r.Clock.Now()
	for round := 0; ; round++ {
		if err := r.restoreProven(ctx); err != nil {
			return err
		}
		waited := r.Clock.Now().Sub(began).Duration()
		if len(r.open) == 0 || waited >= raised.ProofWait.Duration() {
			r.open = nil // Each has its refusal.
			return nil
		}
		if round == 0 {
			r.report(fmt.Sprintf("Waiting up to %s for the groups of %s. %s",
				human.Words(raised.ProofWait), human.Count(len(r.open), "topic"), r.outcomes[r.open[0]].Refusal))
		}
		if err := execute.Sleep(ctx, r.Clock, min(max(waited/4, shortestCommitPause), longestCommitPause)); err != nil {
			return err
		}
		if err := r.askAgain(ctx); err != nil {
			return err
		}
	}
}

// restoreProven restores the open topics that pass three looks in a row, in one request. Only the second asks every group for
// its pending offsets, which is costly. It also takes long, so the third makes sure that no rebalance has begun meanwhile.
func (r *run) restoreProven(ctx context.Context) error {
	var waiting []string
	defer func() { r.open = sortedSet(slices.Concat(r.open, waiting)) }()
	everyGroup := func(string) bool { return true }
	for _, asksPending := range []func(string) bool{r.hadPending, everyGroup, r.hadPending} {
		mustWait, err := r.check(ctx, asksPending)
		if err != nil {
			return err
		}
		waiting = append(waiting, mustWait...)
	}
	return r.alter(ctx, slices.Clone(r.open))
}

func (r *run) hadPending(group string) bool { return r.history[group].hadPending }

// check leaves only those topics open that pass by the latest answer and a new look at Kafka, and returns those that may pass
// later. The limits are read last, so that hardly any time lies between that reading and the change.
func (r *run) check(ctx context.Context, asksPending func(group string) bool) (mustWait []string, _ error) {
	r.takeAnswer()
	if len(r.open) == 0 {
		return nil, nil
	}
	state, groups, err := r.readCluster(ctx, asksPending)
	if err != nil {
		return nil, err
	}
	index := indexGroups(groups, r.open, r.history)
	if names := r.unjudgedGroups(index); len(names) > 0 {
		r.scope.Unjudged = slices.Concat(r.scope.Unjudged, names) // The overrides may exempt them.
		if err := r.askAgain(ctx); err != nil {
			return nil, err
		}
		return r.check(ctx, r.hadPending)
	}
	settings, err := r.readSettings(ctx)
	if err != nil {
		return nil, err
	}
	for _, topic := range slices.Clone(r.open) {
		outcome := r.outcomes[topic]
		refusal, err := checkSettings(outcome.Restore, settings[topic])
		if state.MayExtend(topic, settings[topic].ID) {
			refusal = "protect has extended it, and restores it by itself."
		}
		mayPass := false
		if refusal == "" && err == nil {
			objections := index.objections(outcome.Restore, r.firstLogs)
			objections.excuse(outcome, r.scope.AcceptLoss, slices.Concat(r.latest.EndlessRebalances, index.unsettled))
			refusal, mayPass = objections.refusal()
		}
		switch {
		case err != nil:
			r.settle(topic, execute.Failed, err)
		case refusal != "":
			r.refuse(topic, refusal)
		}
		if mayPass {
			mustWait = append(mustWait, topic)
		}
	}
	return mustWait, nil
}

// unjudgedGroups returns some groups that may read an open topic, and that the exporter has neither judged there nor been asked about.
func (r *run) unjudgedGroups(index groupIndex) (names []string) {
	for _, topic := range r.open {
		names = append(names, unjudged(slices.Concat(index.byTopic[topic], index.pending[topic], index.joining), r.outcomes[topic].Restore)...)
	}
	names = slices.DeleteFunc(sortedSet(names), func(name string) bool { return slices.Contains(r.scope.Unjudged, name) })
	return names[:min(len(names), maxUnjudged-len(r.scope.Unjudged))]
}

// takeAnswer brings the open topics up to date with the latest answer, and refuses those that it does not call safe.
func (r *run) takeAnswer() {
	isListed := map[string]bool{}
	for _, restore := range r.latest.Restores {
		topic := restore.Topic
		isListed[topic] = true
		first := r.outcomes[topic]
		if first != nil && !slices.Contains(r.open, topic) {
			continue
		}
		outcome := r.scope.outcome(restore)
		r.outcomes[topic] = &outcome
		_, hasAllLogs := r.firstLogs[model.PartitionKey{Topic: topic, Partition: restore.Partitions - 1}]
		if outcome.Status != execute.Planned {
			r.close(topic)
		} else if !hasAllLogs {
			r.refuse(topic, "It was raised, or has got partitions, while this command ran."+runAgain)
		}
	}
	for _, topic := range slices.Clone(r.open) {
		if !isListed[topic] {
			r.refuse(topic, "The exporter no longer reports its raise."+runAgain)
		}
	}
}

// readCluster reads protect's state, and all groups on the open topics.
func (r *run) readCluster(ctx context.Context, asksPending func(group string) bool) (state protect.State, groups []Group, err error) {
	partitions := slices.DeleteFunc(slices.Clone(r.partitions), func(key model.PartitionKey) bool {
		_, isOpen := slices.BinarySearch(r.open, key.Topic)
		return !isOpen
	})
	stateTopic := cmp.Or(r.latest.StateTopic, policy.DefaultStateTopic)
	interrupted := execute.AwaitKafka(ctx, r.Clock, func() bool {
		if state, err = r.Kafka.ProtectState(ctx, stateTopic); err != nil {
			err = fmt.Errorf("cannot tell whether protect has extended a topic: %w", err)
		} else if groups, err = r.Kafka.Groups(ctx, partitions, asksPending); err != nil {
			err = fmt.Errorf("cannot see all groups: %w", err)
		}
		return !execute.IsTransient(err)
	})
	return state, groups, cmp.Or(interrupted, err)
}

// readSettings reads the limits of the open topics, and settles those that cannot be read or have their old limits.
func (r *run) readSettings(ctx context.Context) (settings map[string]TopicSettings, _ error) {
	if len(r.open) == 0 {
		return nil, nil
	}
	err := execute.AwaitKafka(ctx, r.Clock, func() bool {
		settings = r.Kafka.Settings(ctx, r.open)
		return !slices.ContainsFunc(r.open, func(topic string) bool { return execute.IsTransient(settings[topic].Err) })
	})
	for _, topic := range slices.Clone(r.open) {
		switch present := settings[topic]; {
		case present.Err != nil:
			r.settle(topic, execute.Failed, present.Err)
		case isRestored(r.outcomes[topic].Restore, present):
			r.settle(topic, execute.Unchanged, nil)
		}
	}
	return settings, err
}

// alter sends the old limits of some topics, and waits until every replica reports them. A request that has failed may take
// effect too.
func (r *run) alter(ctx context.Context, topics []string) error {
	if len(topics) == 0 {
		return nil
	}
	changes := map[string]map[topicconfig.Key]topicconfig.Setting{}
	for _, topic := range topics {
		changes[topic] = oldSettings(r.outcomes[topic].Restore)
	}
	errs := r.Kafka.Alter(ctx, changes)
	var waiting []string
	for _, topic := range topics {
		switch err := errs[topic]; {
		case err == nil:
			r.settle(topic, execute.Unclear, errNotRestored)
		case execute.IsTransient(err):
			r.settle(topic, execute.Unclear, execute.MayTakeEffect(err))
		default:
			r.settle(topic, execute.Failed, err)
			continue
		}
		waiting = append(waiting, topic)
	}
	if len(waiting) == 0 {
		return nil
	}
	return execute.AwaitKafka(ctx, r.Clock, func() bool {
		present := r.Kafka.Settings(ctx, waiting)
		waiting = slices.DeleteFunc(waiting, func(topic string) bool {
			isDone := isRestored(r.outcomes[topic].Restore, present[topic])
			if isDone {
				r.settle(topic, execute.Done, nil)
			}
			return isDone
		})
		return len(waiting) == 0
	})
}

// settle gives a topic a status other than Remains, and takes it from the open ones.
func (r *run) settle(topic string, status execute.Status, err error) {
	r.refuse(topic, "")
	r.outcomes[topic].Status, r.outcomes[topic].Err = status, err
}

// refuse leaves a topic raised, and takes it from the open ones.
func (r *run) refuse(topic, refusal string) {
	r.outcomes[topic].Status, r.outcomes[topic].Refusal = execute.Remains, refusal
	r.close(topic)
}

// close takes a topic from the open ones.
func (r *run) close(topic string) {
	r.open = slices.DeleteFunc(r.open, func(open string) bool { return open == topic })
}

// finish returns the result. err has ended the run, or is nil.
func (r *run) finish(err error) Result {
	result := Result{Executed: true, HasReported: r.hasReported, Part: r.latest.Part, WatchingSince: r.latest.WatchingSince}
	var failed execute.Failures
	for _, topic := range slices.Sorted(maps.Keys(r.outcomes)) {
		outcome := *r.outcomes[topic]
		failed.Add(topic, outcome.Err)
		if slices.Contains(r.open, topic) {
			outcome.Status, outcome.Refusal, outcome.Err = execute.Failed, "", err
		}
		result.Topics = append(result.Topics, outcome)
	}
	if err != nil {
		result.Errors = []error{err}
	}
	result.Errors = append(result.Errors, failed.Errors("restore")...)
	return result
}

func (r *run) report(line string) {
	if r.Progress != nil {
		r.hasReported = true
		r.Progress(line)
	}
}
