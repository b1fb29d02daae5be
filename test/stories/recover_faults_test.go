package stories

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/topicconfig"
)

// kafkaCall is the name of a method of recovery.Kafka.
type kafkaCall string

var kafkaCalls = []kafkaCall{"ClusterID", "Limits", "Alter", "Members", "Commits", "Pending", "Logs", "Commit"}

var errNoAnswer = errors.New("the broker does not answer")

// recoverFaults says what goes wrong during the runs of recover.
type recoverFaults struct {
	outages      map[kafkaCall]*callOutage
	deniesRaises bool
	// undoDelay, if positive, is the time after which a raise is undone.
	undoDelay model.Millis
	// commitDelay is known if the next commit times out. It takes effect after that time.
	commitDelay model.Maybe[model.Millis]

	// failed has each call that has failed or timed out.
	failed []kafkaCall
}

// callOutage has the number of calls that still succeed, and of those that then fail.
type callOutage struct{ successes, failures int }

// errorOf counts a call, and returns an error if it fails.
func (f *recoverFaults) errorOf(call kafkaCall) error {
	switch outage := f.outages[call]; {
	case outage == nil || outage.failures == 0:
	case outage.successes > 0:
		outage.successes--
	default:
		outage.failures--
		f.failed = append(f.failed, call)
		return errNoAnswer
	}
	return nil
}

func (s *story) failCalls(args []string) (err error) {
	call, outage := kafkaCall(args[0]), &callOutage{failures: math.MaxInt}
	if !slices.Contains(kafkaCalls, call) {
		return fmt.Errorf("recover makes no call %q", call)
	}
	if s.faults.outages == nil {
		s.faults.outages = map[kafkaCall]*callOutage{}
	}
	s.faults.outages[call] = outage
	if outage.successes, err = strconv.Atoi(args[1]); err == nil && len(args) > 2 {
		outage.failures, err = input.Count(args[2])
	}
	return err
}

func (s *story) undoRaises(args []string) (err error) {
	s.faults.undoDelay, err = duration(args[0])
	return err
}

func (s *story) timeOutCommit(args []string) error {
	delay, err := input.NonNegativeDuration(args[0])
	s.faults.commitDelay = model.Known(model.MillisOf(delay))
	return err
}

func (s *story) purgeAfterPoll(args []string) error {
	if s.Topic(args[0]) == nil {
		return fmt.Errorf("there is no topic %q", args[0])
	}
	isDue := true
	s.exporter.polled = append(s.exporter.polled, func(*engine.Result) {
		if isDue && s.tasks > 0 {
			isDue = false
			s.out.addf("Kafka: %s is purged", args[0])
			s.out.fail(s.purge(args))
		}
	})
	return nil
}

// faultyKafka adds the faults of a story to the requests of recover.
type faultyKafka struct {
	recovery.Kafka
	story  *story
	faults *recoverFaults
}

func (s *story) withFaults(kafka recovery.Kafka) recovery.Kafka {
	return faultyKafka{kafka, s, &s.faults}
}

// sameFor returns a map that has one value for all keys.
func sameFor[K comparable, V any](keys []K, value V) map[K]V {
	all := map[K]V{}
	for _, key := range keys {
		all[key] = value
	}
	return all
}

func (k faultyKafka) ClusterID(ctx context.Context) (string, error) {
	if err := k.faults.errorOf("ClusterID"); err != nil {
		return "", err
	}
	return k.Kafka.ClusterID(ctx)
}

func (k faultyKafka) Limits(ctx context.Context, topics []string) map[string]recovery.TopicLimits {
	if err := k.faults.errorOf("Limits"); err != nil {
		return sameFor(topics, recovery.TopicLimits{Err: err})
	}
	return k.Kafka.Limits(ctx, topics)
}

func (k faultyKafka) Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	topics := slices.Sorted(maps.Keys(changes))
	if k.faults.deniesRaises {
		return sameFor(topics, execute.ErrDenied)
	}
	if err := k.faults.errorOf("Alter"); err != nil {
		return sameFor(topics, err)
	}
	if k.faults.undoDelay > 0 {
		for _, name := range topics {
			k.scheduleUndo(k.story.Topic(name))
		}
	}
	return k.Kafka.Alter(ctx, changes)
}

// scheduleUndo puts the present limits of a topic back after the delay. It leaves them once recover has ended, because no
// answer can allow for a later change.
func (k faultyKafka) scheduleUndo(t *sim.Topic) {
	s, before := k.story, t.Config()
	s.After(k.faults.undoDelay, func() {
		if s.tasks == 0 {
			return
		}
		s.out.addf("Kafka: the raise of %s is undone", t.Name)
		s.out.check.forgetForecasts()
		for _, key := range topicconfig.Keys() {
			s.Set(t, key, before.Setting(before.Overrides, key))
		}
	})
}

func (k faultyKafka) Members(ctx context.Context, group string) (recovery.Members, error) {
	if err := k.faults.errorOf("Members"); err != nil {
		return recovery.Members{}, err
	}
	return k.Kafka.Members(ctx, group)
}

func (k faultyKafka) Commits(ctx context.Context, group string) (map[model.PartitionKey]protect.Commit, error) {
	if err := k.faults.errorOf("Commits"); err != nil {
		return nil, err
	}
	return k.Kafka.Commits(ctx, group)
}

func (k faultyKafka) Pending(ctx context.Context, group string, partitions []model.PartitionKey) ([]model.PartitionKey, error) {
	if err := k.faults.errorOf("Pending"); err != nil {
		return nil, err
	}
	return k.Kafka.Pending(ctx, group, partitions)
}

func (k faultyKafka) Logs(ctx context.Context, partitions []model.PartitionKey) map[model.PartitionKey]execute.Log {
	if err := k.faults.errorOf("Logs"); err != nil {
		return sameFor(partitions, execute.Log{Err: err})
	}
	return k.Kafka.Logs(ctx, partitions)
}

func (k faultyKafka) Commit(ctx context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error {
	partitions := slices.Collect(maps.Keys(commits))
	if err := k.faults.errorOf("Commit"); err != nil {
		return sameFor(partitions, err)
	}
	delay, timesOut := k.faults.commitDelay.Get()
	if !timesOut {
		return k.Kafka.Commit(ctx, group, commits)
	}
	k.faults.commitDelay = model.Maybe[model.Millis]{}
	k.faults.failed = append(k.faults.failed, "Commit")
	sent := maps.Clone(commits)
	if apply := func() { k.Kafka.Commit(ctx, group, sent) }; delay == 0 {
		apply()
	} else {
		k.story.After(delay, apply)
	}
	return sameFor(partitions, context.DeadlineExceeded)
}
