package player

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

// KafkaCall is the name of a method of recovery.Kafka.
type KafkaCall string

// KafkaCalls are those that a story can make fail.
var KafkaCalls = []KafkaCall{"ClusterID", "Limits", "Alter", "Members", "Commits", "Pending", "Logs", "Commit"}

var errNoAnswer = errors.New("the broker does not answer")

// recoverFaults says what goes wrong during the runs of recover.
type recoverFaults struct {
	outages      map[KafkaCall]*callOutage
	deniesRaises bool
	// undoDelay, if positive, is the time after which a raise is undone.
	undoDelay model.Millis
	// commitDelay is known if the next commit times out. It takes effect after that time.
	commitDelay model.Maybe[model.Millis]

	// Failed has each call that has failed or timed out.
	Failed []KafkaCall
}

// callOutage has the number of calls that still succeed, and of those that then fail.
type callOutage struct{ successes, failures int }

// errorOf counts a call, and returns an error if it fails.
func (f *recoverFaults) errorOf(call KafkaCall) error {
	switch outage := f.outages[call]; {
	case outage == nil || outage.failures == 0:
	case outage.successes > 0:
		outage.successes--
	default:
		outage.failures--
		f.Failed = append(f.Failed, call)
		return errNoAnswer
	}
	return nil
}

func (s *Story) failCalls(args []string) (err error) {
	call, outage := KafkaCall(args[0]), &callOutage{failures: math.MaxInt}
	if !slices.Contains(KafkaCalls, call) {
		return fmt.Errorf("recover makes no call %q", call)
	}
	if s.Faults.outages == nil {
		s.Faults.outages = map[KafkaCall]*callOutage{}
	}
	s.Faults.outages[call] = outage
	if outage.successes, err = strconv.Atoi(args[1]); err == nil && len(args) > 2 {
		outage.failures, err = input.Count(args[2])
	}
	return err
}

func (s *Story) undoRaises(args []string) (err error) {
	s.Faults.undoDelay, err = ParseDuration(args[0])
	return err
}

func (s *Story) timeOutCommit(args []string) error {
	delay, err := input.NonNegativeDuration(args[0])
	s.Faults.commitDelay = model.Known(model.MillisOf(delay))
	return err
}

func (s *Story) purgeAfterPoll(args []string) error {
	if s.Topic(args[0]) == nil {
		return fmt.Errorf("there is no topic %q", args[0])
	}
	isDue := true
	s.Exporter.Polled = append(s.Exporter.Polled, func(*engine.Result) {
		if isDue && s.Tasks > 0 {
			isDue = false
			s.Out.Addf("Kafka: %s is purged", args[0])
			s.Out.Fail(s.purge(args))
		}
	})
	return nil
}

// faultyKafka adds the faults of a story to the requests of recover.
type faultyKafka struct {
	recovery.Kafka
	story  *Story
	faults *recoverFaults
}

func (s *Story) withFaults(kafka recovery.Kafka) recovery.Kafka {
	return faultyKafka{kafka, s, &s.Faults}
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
		if s.Tasks == 0 {
			return
		}
		s.Out.Addf("Kafka: the raise of %s is undone", t.Name)
		s.Out.Judge.ForgetForecasts()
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
	k.faults.Failed = append(k.faults.Failed, "Commit")
	sent := maps.Clone(commits)
	if apply := func() { k.Kafka.Commit(ctx, group, sent) }; delay == 0 {
		apply()
	} else {
		k.story.After(delay, apply)
	}
	return sameFor(partitions, context.DeadlineExceeded)
}
