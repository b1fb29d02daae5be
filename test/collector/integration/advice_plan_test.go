package integration

import (
	"testing"
	"time"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/selector"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// settling is a set of topics with steady traffic that reach their retention limits within seconds.
type settling struct {
	since  time.Time
	topics map[string]map[string]string
	rule   map[string]string
}

const (
	settleTime = 26 * time.Second // until all sizes are in steady state
	watchTime  = 22 * time.Second
)

func startSettling(t *testing.T, c *kafkatest.Cluster) settling {
	s := settling{
		since: time.Now(),
		topics: map[string]map[string]string{
			"settles-by-time": {"retention.ms": "15000", "segment.ms": "2000"},
			"settles-by-size": {"retention.ms": "-1", "retention.bytes": "300000", "segment.ms": "2000"},
			"settles-by-both": {"retention.ms": "15000", "retention.bytes": "250000", "segment.ms": "2000"},
		},
		rule: map[string]string{"settles-by-time": "time", "settles-by-size": "size", "settles-by-both": "size"},
	}
	for topic, configs := range s.topics {
		c.Must(c.CreateTopic(c.Context(waitTimeout), kafkatest.Topic{Name: topic, Configs: configs}))
		produceEvery(t, c, topic, 50*time.Millisecond, 1000)
	}
	return s
}

// compare checks plan against the observed mean and maximum sizes.
func (s settling) compare(t *testing.T, c *kafkatest.Cluster) {
	time.Sleep(time.Until(s.since.Add(settleTime)))
	cluster := inspect(t, c)
	sum, peak, n := map[string]int64{}, map[string]int64{}, int64(0)
	for end := time.Now().Add(watchTime); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for topic := range s.topics {
			size := sizes(t, c, 1, topic)[0]
			sum[topic] += size
			peak[topic] = max(peak[topic], size)
		}
		n++
	}
	for topic := range s.topics {
		t.Run("plan/"+topic, func(t *testing.T) {
			cluster.Select(selector.Selector{Topics: model.Select(topic)})
			plan, err := cluster.Plan(c.Context(waitTimeout), 0, nil, capacity.PlanHorizon.Duration())
			if err != nil || len(plan.Topics) != 1 || len(plan.Topics[0].Partitions) != 1 {
				t.Fatalf("%+v: %v", plan, err)
			}
			p, mean := plan.Topics[0].Partitions[0], float64(sum[topic])/float64(n)
			t.Logf("%s rule: planned mean %d, actual %.0f (%+.1f %%); planned max %d, actual %d; %.0f bytes/s", p.Rule, p.Mean, mean, 100*(float64(p.Mean)/mean-1), p.Most, peak[topic], p.Rate)
			if off := float64(p.Mean)/mean - 1; off > 0.05 || off < -0.05 || p.Rule != s.rule[topic] {
				t.Errorf("by the %s rule, %+.1f %% off", p.Rule, 100*off)
			}
			if float64(peak[topic]) > 1.05*float64(p.Most) || peak[topic] < p.Least {
				t.Errorf("actual max %d; planned max %d, min %d", peak[topic], p.Most, p.Least)
			}
		})
	}
}
