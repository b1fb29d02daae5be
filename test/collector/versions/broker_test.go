package versions

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

// Each Kafka release deletes a stopped group's unread records, and the forecasts must match.
// Without KRE_FULL=1 only 3.9 runs.
func TestReleaseDeletesAsForecast(t *testing.T) {
	kafkatest.Require(t)
	for _, version := range []string{kafkatest.Kafka28, kafkatest.Kafka36, "3.9.2", "4.0.1", "4.1.2", "4.2.2", "4.3.2", "4.4.0"} {
		t.Run(version, func(t *testing.T) {
			if version != "3.9.2" && os.Getenv("KRE_FULL") != "1" {
				t.Skip("runs with KRE_FULL=1")
			}
			testRelease(t, version)
		})
	}
}

const retention = 10 * time.Second

func testRelease(t *testing.T, version string) {
	c := kafkatest.Start(t, kafkatest.Options{Version: version})
	if kafkatest.UsesZooKeeper(version) {
		time.Sleep(10 * time.Second) // The first deletion is then due after the first retention check.
		t.Run("by size", func(t *testing.T) { testDeletion(t, c.For(t), version, "sized", "retention.bytes", "34000") })
	}
	testDeletion(t, c, version, "aged", "retention.ms", "10000")
}

func testDeletion(t *testing.T, c *kafkatest.Cluster, version, topic, limit, value string) {
	ctx := c.Context(3 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{limit: value, "segment.ms": "1000"}}))
	truth := c.Truth(50*time.Millisecond, kafkatest.Key{Topic: topic})
	w := watch.New(t, c.Addresses(), time.Second)

	producing, stop := context.WithCancel(ctx)
	defer stop()
	go produce(producing, c, topic)
	committed := consumeAndStop(ctx, c, truth, topic)
	observed := watchUntilLost(ctx, t, w, topic)
	c.Must(truth.AwaitSamples(ctx)) // A poll can see a deletion before the next sample does.

	lost, ok := truth.Passed(kafkatest.Key{Topic: topic}, committed)
	if !ok {
		t.Fatalf("offset %d is reported lost but was not deleted", committed)
	}
	checkForecasts(t, observed, lost)
	if got := observed[len(observed)-1].release; !strings.HasPrefix(version, got) || got == "" {
		t.Errorf("Kafka %s is detected as %q", version, got)
	}
}

func produce(ctx context.Context, c *kafkatest.Cluster, topic string) {
	for ctx.Err() == nil {
		if _, err := c.Produce(ctx, topic, 0, 100, time.Now()); err != nil && ctx.Err() == nil {
			c.Must(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// consumeAndStop commits the end offset for a few seconds and returns the last commit.
func consumeAndStop(ctx context.Context, c *kafkatest.Cluster, truth *kafkatest.Truth, topic string) (committed int64) {
	for range 4 {
		time.Sleep(time.Second)
		if s, ok := truth.Last(kafkatest.Key{Topic: topic}); ok {
			committed = s.End
		}
		c.Must(c.Commit(ctx, "stopped", topic, 0, committed))
	}
	return committed
}

// observation is the group's forecast at one poll.
type observation struct {
	at      model.Instant
	release string
	forecast.Pair
}

// watchUntilLost polls until the group's state is lost.
func watchUntilLost(ctx context.Context, t *testing.T, w *watch.Watch, topic string) (observed []observation) {
	t.Helper()
	for end := time.Now().Add(4 * retention); time.Now().Before(end); time.Sleep(time.Second) {
		polled := w.Poll(ctx)
		if len(polled.Snapshot.Problems) > 0 {
			t.Errorf("problems: %+v", polled.Snapshot.Problems)
		}
		f, ok := polled.Pair("stopped", topic)
		if !ok {
			continue
		}
		release, _ := polled.Snapshot.Brokers[1].Version.Get()
		observed = append(observed, observation{polled.Report.At, release, f})
		if state, _ := f.State.Get(); state == forecast.Lost {
			return observed
		}
	}
	t.Fatalf("nothing was lost within %v", 4*retention)
	return nil
}

// checkForecasts requires that no floor is late, that the loss time if stopped is within a segment,
// a retention check and a poll, and that the loss is counted.
func checkForecasts(t *testing.T, observed []observation, lost kafkatest.Change) {
	t.Helper()
	floors, estimates := 0, 0
	for _, s := range observed[:len(observed)-1] {
		if floor, ok := s.IfStopped.Floor.Get(); ok {
			floors++
			if floor > model.InstantOf(lost.Before) {
				t.Errorf("at %v the floor was %v, but the record was deleted before %v", s.at, floor, lost.Before)
			}
		}
		stopped, ok := s.Stopped().Get()
		if left := model.InstantOf(lost.Before).Sub(s.at); !ok || left > model.MillisOf(retention/2) {
			continue
		}
		estimates++
		if off := stopped.Sub(model.InstantOf(lost.After)); off < -3500 || off > 3500 {
			t.Errorf("at %v the loss time if stopped was %v, but the record was deleted after %v", s.at, stopped, lost.After)
		}
	}
	last := observed[len(observed)-1]
	if floors < 3 || estimates < 2 || last.Losses.Lost < 1 {
		t.Errorf("%d floors, %d estimates, %d offsets lost", floors, estimates, last.Losses.Lost)
	}
}
