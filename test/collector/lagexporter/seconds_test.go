package lagexporter

import (
	"fmt"
	"math"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestLagSecondsAndRates compares the metrics with real consumers, at the default poll interval.
func TestLagSecondsAndRates(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c := kafkatest.Start(t, kafkatest.Options{})
	program := endtoend.RunAt(t, endtoend.Build(t), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), c.Addresses(), nil)
	type reader struct {
		group, topic string
		age          func() time.Duration
		rate         float64
	}
	var readers []reader
	for topic, days := range map[string]int{"week": 7, "month": 30} {
		tr := startTraffic(t, c, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": fmt.Sprint(days * 86_400_000)}})
		add := func(name string, rate float64, lag func(time.Duration) time.Duration) {
			readers = append(readers, reader{topic + name, topic, tr.consume(topic+name, lag), rate})
		}
		add("-healthy", perSecond, func(time.Duration) time.Duration { return 5 * time.Second })
		add("-slow", perSecond/2, func(d time.Duration) time.Duration { return d / 2 })
		add("-stopped", 0, func(d time.Duration) time.Duration { return max(0, d-2*time.Minute) })
	}
	began, worst := time.Now(), map[string]float64{}
	for running := 3 * time.Minute; running <= 12*time.Minute; running += 13 * time.Second {
		harness.SleepUntil(began.Add(running))
		page := program.Scrape()
		check := func(metric, labels string, want, tolerance float64) {
			got, served := page[metric+"{"+labels+"}"]
			worst[metric] = max(worst[metric], math.Abs(got-want))
			if !served || math.Abs(got-want) > tolerance {
				t.Errorf("after %v, %s{%s} is %v (served: %t), want %v", running, metric, labels, got, served, want)
			}
		}
		for _, r := range readers {
			labels, age := fmt.Sprintf("consumergroup=%q,topic=%q", r.group, r.topic), r.age()
			check("group_lag_seconds", labels, age.Seconds(), (2*30*time.Second + age/20).Seconds())
			if isSteady := running > 8*time.Minute; isSteady {
				check("group_read_records_per_second", labels, r.rate, r.rate/10)
				check("topic_written_records_per_second", fmt.Sprintf("topic=%q", r.topic), perSecond, perSecond/10)
			}
		}
	}
	t.Logf("the largest errors: %v", worst)
}
