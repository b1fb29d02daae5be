package brokers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// At the normal rate, both limits keep 90 s.
const (
	normalRate = 20 // records per second
	recordSize = 510
	// tick is the interval of batches and of commits.
	tick = 500 * time.Millisecond
	week = 7 * 24 * time.Hour
)

// limit is the config by which a topic deletes.
type limit struct {
	key      string
	original int64
}

var (
	byTime = limit{"retention.ms", 90_000}
	bySize = limit{"retention.bytes", 950_000}
	// byMinute keeps records for as long as the cluster shortOffsets keeps offsets.
	byMinute = limit{"retention.ms", 60_000}
	// byWeek is Kafka's default, under which no scenario needs a raise.
	byWeek = limit{"retention.ms", week.Milliseconds()}
)

func (l limit) capSetting(factor int64) string {
	if l == bySize {
		return fmt.Sprintf("max_retention_bytes: %d", factor*l.original)
	}
	return fmt.Sprintf("max_retention_ms: %ds", factor*l.original/1000)
}

// topic has a replica on every broker. Unless it is quiet, it has one partition.
type topic struct {
	s          *stage
	name       string
	limit      limit
	configs    map[string]string
	partitions int32
	quiet      bool         // it gets records only from write
	unnamed    bool         // by the policy
	rate       atomic.Int64 // records per second
	// stopProducing returns when no batch is in flight.
	stopProducing func()
}

// createTopic takes further configs as pairs of a key and a value. An empty value leaves the key out.
func (s *stage) createTopic(name string, by limit, configs ...string) *topic {
	return s.addTopic(&topic{name: s.name(name), limit: by, partitions: 1}, configs)
}

func (s *stage) createQuietTopic(name string, by limit, partitions int32, configs ...string) *topic {
	return s.addTopic(&topic{name: s.name(name), limit: by, partitions: partitions, quiet: true}, configs)
}

func (s *stage) addTopic(l *topic, configs []string) *topic {
	l.s, l.configs = s, map[string]string{"retention.ms": "-1", "segment.ms": "3000"}
	l.configs[l.limit.key] = fmt.Sprint(l.limit.original)
	for pair := range slices.Chunk(configs, 2) {
		l.configs[pair[0]] = pair[1]
	}
	maps.DeleteFunc(l.configs, func(_, value string) bool { return value == "" })
	l.rate.Store(normalRate)
	l.create()
	s.topics = append(s.topics, l)
	return l
}

func (l *topic) create() {
	l.s.kafka.Must(l.s.kafka.CreateTopic(l.s.t.Context(), kafkatest.Topic{Name: l.name, Partitions: l.partitions, Replicas: l.s.replicas(), Configs: l.configs}))
}

// produce writes in the background. Its client is its own, so that other topics do not delay it.
func (l *topic) produce() {
	ops, err := kafkatest.NewOps(l.s.kafka.Addresses())
	l.s.kafka.Must(err)
	l.stopProducing = l.s.everyTick(func(ctx context.Context) {
		timestamps := slices.Repeat([]time.Time{time.Now()}, perTick(l.rate.Load()))
		if _, err := ops.Produce(ctx, l.name, 0, recordSize, timestamps...); err != nil && ctx.Err() == nil {
			l.s.t.Error(err)
		}
	}, ops.Close)
}

// write adds records to a partition. Each is a batch of its own, so that a consumer buffers at most one.
func (l *topic) write(partition int32, records int) {
	for range records {
		l.writeDated(partition, time.Now())
	}
}

func (l *topic) writeDated(partition int32, timestamp time.Time) {
	_, err := l.s.kafka.Produce(l.s.t.Context(), l.name, partition, recordSize, timestamp)
	l.s.kafka.Must(err)
}

func perTick(rate int64) int { return int(float64(rate) * tick.Seconds()) }

// everyTick calls do in the background until stop is called or the scenario ends, and then calls after.
func (s *stage) everyTick(do func(context.Context), after func()) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		defer after()
		for ticks := time.Tick(tick); ctx.Err() == nil; <-ticks {
			do(ctx)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	s.t.Cleanup(stop)
	return stop
}

// start and end are those of partition 0.
func (l *topic) start() int64 {
	listed, err := l.s.kafka.Admin().ListStartOffsets(l.s.t.Context(), l.name)
	l.s.kafka.Must(err)
	l.s.kafka.Must(listed.Error())
	return listed[l.name][0].Offset
}

func (l *topic) end() int64 { return l.ends()[0].Offset }

func (l *topic) ends() map[int32]kadm.ListedOffset {
	listed, err := l.s.kafka.Admin().ListEndOffsets(l.s.t.Context(), l.name)
	l.s.kafka.Must(err)
	l.s.kafka.Must(listed.Error())
	return listed[l.name]
}

// setting is the value of a limit as a broker reports it.
type setting struct {
	value    int64
	override bool
}

func (l *topic) original() setting {
	_, override := l.configs[l.limit.key]
	return setting{l.limit.original, override}
}

func (l *topic) setting() setting {
	described, err := l.s.kafka.Admin().DescribeTopicConfigs(l.s.t.Context(), l.name)
	l.s.kafka.Must(err)
	l.s.kafka.Must(described[0].Err)
	for _, c := range described[0].Configs {
		if c.Key == l.limit.key {
			value, err := strconv.ParseInt(c.MaybeValue(), 10, 64)
			l.s.kafka.Must(err)
			return setting{value, c.Source == kmsg.ConfigSourceDynamicTopicConfig}
		}
	}
	l.s.t.Fatalf("%s has no %s", l.name, l.limit.key)
	return setting{}
}

func (l *topic) wantSetting(want setting) {
	l.s.t.Helper()
	if got := l.setting(); got != want {
		l.s.t.Errorf("at %.0f s, %s of %s is %+v, want %+v", l.s.now(), l.limit.key, l.name, got, want)
	}
}

// set changes the limit as a person or another tool does.
func (l *topic) set(ctx context.Context, value int64) error {
	return l.s.kafka.AlterTopic(ctx, l.name, map[string]string{l.limit.key: fmt.Sprint(value)})
}
