package collector_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// A tiny request quota is reported as throttling, keeps the old values, and stops being reported
// when removed.
func TestRealBrokerThatThrottles(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(3 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders"}))
	_, err := c.Produce(ctx, "orders", 0, 100, time.Now())
	c.Must(err)
	c.Must(c.Commit(ctx, "billing", "orders", 0, 0))
	config := collector.Default()
	config.Brokers = c.Addresses()
	// The throttle time is at most one quota window, a second.
	config.BrokerDeadline = 500 * time.Millisecond
	source := newCollector(t, config)
	pollFor(ctx, t, source, "a complete poll", func(s *model.Snapshot) bool { return len(s.Problems) == 0 && allEndsFresh(s, "orders") })

	quota := func(remove bool) {
		id := config.ClientID
		altered, err := c.Admin().AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &id}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "request_percentage", Value: 0.001, Remove: remove}},
		}})
		c.Must(err)
		for _, one := range altered {
			c.Must(one.Err)
		}
	}
	quota(false)
	hasCause := func(s *model.Snapshot, cause string) (found bool) {
		for _, p := range s.Problems {
			found = found || p.Cause == cause
		}
		return found
	}
	s := pollFor(ctx, t, source, "throttling", func(s *model.Snapshot) bool { return hasCause(s, "throttled") })
	value(t, "commit", s.Groups["billing"].Offsets.Get(key("orders", 0)))
	value(t, "end", s.Partitions.Get(key("orders", 0)).End)
	if took := s.At.Sub(s.Started); took > 2*model.MillisOf(config.BrokerDeadline)+5000 {
		t.Errorf("the poll took %d ms", took)
	}

	quota(true)
	pollFor(ctx, t, source, "a complete poll without the quota", func(s *model.Snapshot) bool { return len(s.Problems) == 0 && allEndsFresh(s, "orders") })
}
