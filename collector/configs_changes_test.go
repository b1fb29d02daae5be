package collector_test

import (
	"maps"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
)

// laggingAndRead polls two topics with three replicas once. A group has an unread record on "lagging" only.
func laggingAndRead(t *testing.T) (*fake, *collector.Collector, func() model.Instant) {
	f := newFake(t)
	for committed, topic := range []string{"lagging", "read"} {
		if _, err := f.admin.CreateTopic(t.Context(), 1, 3, nil, topic); err != nil {
			t.Fatal(err)
		}
		f.produce(topic, 0, 500)
		f.commit("billing", topic, 0, int64(committed))
	}
	c, now := newCollector(t, f.steady()), clock()
	schedule := deferAll(pollOK(t, c, now))
	schedule.SettingsPolls = 2
	c.Attend(schedule)
	return f, c, now
}

func TestChangedSettingsAreReadAtTheNextPollWithLagAndWithinTwoWithout(t *testing.T) {
	f, c, now := laggingAndRead(t)
	for name, applied := range map[string]func(model.Settings) bool{
		"retention.ms":    func(s model.Settings) bool { return s.RetentionMs == 5_000_000 },
		"retention.bytes": func(s model.Settings) bool { return s.RetentionBytes == 5_000_000 },
		"segment.ms":      func(s model.Settings) bool { return s.SegmentMs == 5_000_000 },
	} {
		if _, err := f.admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: name, Value: new("5000000")}}, "lagging", "read"); err != nil {
			t.Fatal(err)
		}
		for polls, topic := range []string{"lagging", "read"} {
			settings := pollOK(t, c, now).Topics[topic].Settings
			for broker := range model.BrokerID(3) {
				if !applied(value(t, "settings", settings[broker])) {
					t.Errorf("%s of %s on broker %d is outdated after %d polls", name, topic, broker, polls+1)
				}
			}
		}
	}
}

func TestUnchangedSettingsAreReadOnlyFromLeadersUntilDenied(t *testing.T) {
	f, c, now := laggingAndRead(t)
	inFourPolls := func(expected map[string]int) {
		t.Helper()
		requested := map[string]int{}
		for range 4 {
			for _, r := range f.watch(func() { poll(t, c, now) }) {
				switch q := r.body.(type) {
				case *kmsg.DescribeConfigsRequest:
					for _, resource := range q.Resources {
						requested[resource.ResourceName]++
					}
				case *kmsg.ListOffsetsRequest:
					requested[offsetsRow(q, false)] += len(q.Topics)
				}
			}
		}
		if !maps.Equal(requested, expected) {
			t.Errorf("requested %v, want %v", requested, expected)
		}
	}
	inFourPolls(map[string]int{"lagging": 4, "read": 2, "ListOffsets -1": 8})
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Err: kerr.TopicAuthorizationFailed, Count: -1})
	inFourPolls(map[string]int{"lagging": 1, "read": 1, "ListOffsets -1": 8})
}

func TestSettingsOfABusyTopicAreReadAtEveryPollOnlyOnceItsGroupLags(t *testing.T) {
	f, c, now := laggingAndRead(t)
	for i, want := range []bool{false, true, false, true, true, true, true} {
		f.produce("read", 0, 500)
		f.commit("billing", "read", 0, int64(min(i+1, 4))) // one record behind, until it stops
		s, got := pollOK(t, c, now), false
		for _, read := range s.Topics["read"].Settings {
			_, fresh := read.FreshSince(s.Started)
			got = got || fresh
		}
		if got != want {
			t.Errorf("poll %d read the settings: %v, want %v", i+1, got, want)
		}
	}
}
