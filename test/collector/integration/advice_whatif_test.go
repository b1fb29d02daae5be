package integration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/query/answers"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// idleTopic holds single-record batches in hourly bursts, the last one an hour ago.
type idleTopic struct {
	name       string
	partitions int32
	configs    map[string]string
	bursts     int
	each       int // records per burst
	size       int
	groups     map[string]int64 // committed offset on every partition
	change     []string
	later      []string // groups that the next retention check spares, and that lose within a day
	losing     int      // expected number of groups that lose records at the next check
	// atLastOffset is a group whose one unread offset may be a marker, or is empty.
	atLastOffset string
}

func idleTopics() []idleTopic {
	hourly := map[string]string{"retention.ms": "-1", "segment.ms": "1800000", "file.delete.delay.ms": "500"}
	small := map[string]string{"retention.ms": "-1", "internal.segment.bytes": "5000", "file.delete.delay.ms": "500"}
	return []idleTopic{
		{name: "by-time", configs: hourly, bursts: 6, each: 8, size: 100, groups: map[string]int64{"slow": 11, "fast": 48}, change: []string{"retention.ms=12600000"}, losing: 1},
		{name: "by-size", configs: small, bursts: 6, each: 10, size: 400, groups: map[string]int64{"slow": 3, "fast": 60}, change: []string{"retention.bytes=12000"}, losing: 1},
		{name: "by-both", configs: hourly, bursts: 6, each: 8, size: 300, groups: map[string]int64{"slow": 9, "middle": 20, "fast": 47}, change: []string{"retention.ms=16200000", "retention.bytes=6000"}, losing: 2, later: []string{"fast"}, atLastOffset: "fast"},
		{name: "many-groups", partitions: 2, configs: hourly, bursts: 6, each: 6, size: 100, groups: map[string]int64{"a": 0, "b": 7, "c": 13, "d": 30}, change: []string{"retention.ms=12600000"}, losing: 3, later: []string{"d"}},
		{name: "one-safe-at-the-edge", configs: hourly, bursts: 6, each: 8, size: 100, groups: map[string]int64{"edge": 24, "before": 23}, later: []string{"edge"}, change: []string{"retention.ms=12600000"}, losing: 1},
		{name: "all-of-it", configs: hourly, bursts: 4, each: 5, size: 100, groups: map[string]int64{"fast": 20, "last": 19}, change: []string{"retention.ms=600000"}, losing: 1, atLastOffset: "last"},
		{name: "nothing", configs: hourly, bursts: 4, each: 5, size: 100, groups: map[string]int64{"slow": 0}, change: []string{"retention.ms=86400000", "segment.bytes=1048576"}, later: []string{"slow"}},
	}
}

func (q idleTopic) create(c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	partitions := max(1, q.partitions)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: q.name, Partitions: partitions, Configs: q.configs}))
	now := time.Now()
	for p := range partitions {
		for burst := range q.bursts {
			for i := range q.each {
				timestamp := now.Add(-time.Duration(q.bursts-burst)*time.Hour + time.Duration(i)*time.Second)
				_, err := c.Produce(ctx, q.name, p, q.size, timestamp)
				c.Must(err)
			}
		}
		for group, at := range q.groups {
			c.Must(c.Commit(ctx, q.name+"-"+group, q.name, p, at))
		}
	}
}

// TestWhatIfAndPlanUnderTraffic depends on a steady producer, so it runs alone.
func TestWhatIfAndPlanUnderTraffic(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	settling := startSettling(t, c)
	loaded := startLoad(t, c)
	loaded.compare(t, c)
	settling.compare(t, c)
}

// TestWhatIfOnIdleTopics runs whatif, applies the changes and compares the deletions.
func TestWhatIfOnIdleTopics(t *testing.T) {
	c := shared(t)
	topics := idleTopics()
	var names []string
	for i := range topics {
		q := &topics[i]
		q.name = c.Name(q.name)
		q.create(c)
		names = append(names, q.name)
	}
	seen := inspect(t, c, names...)
	predicted, before := map[string]answers.Outcome{}, map[string]map[int32]int64{}
	for _, q := range topics {
		predicted[q.name], before[q.name] = whatIf(t, c, seen, q.name, q.change...), sizes(t, c, 1, q.name)
		q.apply(c)
	}
	awaitRetentionCheck(c)
	for _, q := range topics {
		t.Run(strings.TrimPrefix(q.name, c.Name("")), func(t *testing.T) {
			c := c.For(t)
			q.compare(t, c, predicted[q.name], before[q.name])
		})
	}
}

func (q idleTopic) apply(c *kafkatest.Cluster) {
	set := map[string]string{}
	for _, s := range q.change {
		name, value, _ := strings.Cut(s, "=")
		set[name] = value
	}
	c.Must(c.AlterTopic(c.Context(waitTimeout), q.name, set))
}

// awaitRetentionCheck returns when a whole retention check has run with the current topic configs.
// It has three expired records deleted one after the other: the second check lies wholly in between.
func awaitRetentionCheck(c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("probe")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "0"}}))
	truth := sampled(ctx, c, topic)
	for offset := range int64(3) {
		fill(ctx, c, topic, 1)
		movedTo(ctx, c, truth, topic, offset+1)
	}
}

func (q idleTopic) compare(t *testing.T, c *kafkatest.Cluster, predicted answers.Outcome, before map[int32]int64) {
	t.Helper()
	doubtsMarker := len(predicted.Unsure) == 1 && strings.Contains(predicted.Unsure[0], "-"+q.atLastOffset+" may be transaction markers")
	if q.atLastOffset == "" && len(predicted.Unsure) > 0 || q.atLastOffset != "" && !doubtsMarker {
		t.Errorf("unsure: %v", predicted.Unsure)
	}
	after, size := starts(t, c, q.name), sizes(t, c, 1, q.name)
	lost := map[string]string{}
	safe := map[string]bool{}
	for group, committed := range q.groups {
		safe[q.name+"-"+group] = true
		for partition, start := range after {
			if start > committed {
				record := before[partition] / int64(q.bursts*q.each)
				lost[fmt.Sprintf("%s-%s/%d", q.name, group, partition)] = fmt.Sprintf("%d to %d, %d bytes", committed, start, record*(start-committed))
				delete(safe, q.name+"-"+group)
			}
		}
	}
	for _, p := range predicted.Partitions {
		if p.After != after[p.Partition] || p.Bytes != before[p.Partition]-size[p.Partition] {
			t.Errorf("partition %d: predicted log start %d and %d bytes, actual %d and %d", p.Partition, p.After, p.Bytes, after[p.Partition], before[p.Partition]-size[p.Partition])
		}
	}
	claimed := map[string]string{}
	var later []string
	for _, l := range predicted.Losing {
		if l.Cause == "later_check" {
			later = append(later, strings.TrimPrefix(l.Group, q.name+"-"))
			delete(safe, l.Group)
			continue
		}
		claimed[fmt.Sprintf("%s/%d", l.Group, l.Partition)] = fmt.Sprintf("%d to %d, %d bytes", l.From, l.To, l.Bytes)
	}
	if later = slices.Compact(later); !slices.Equal(later, q.later) {
		t.Errorf("groups %v lose later, want %v", later, q.later)
	}
	if !maps.Equal(claimed, lost) {
		t.Errorf("predicted losses %v, actual %v", claimed, lost)
	}
	if want := slices.Sorted(maps.Keys(safe)); !slices.Equal(predicted.Safe, want) {
		t.Errorf("safe groups %v, want %v", predicted.Safe, want)
	}
	if groups := len(q.groups) - len(safe) - len(later); groups != q.losing {
		t.Errorf("%d groups lost records, want %d: %v", groups, q.losing, lost)
	}
}
