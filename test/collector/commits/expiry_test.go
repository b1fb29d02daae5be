package commits

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

// The offsets of classic, consumer and simple groups must expire soon after the predicted time,
// never before it, and be reported as expired.
func TestOffsetsExpireAsPredicted(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "1000",
	}})
	ctx := c.Context(4 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "kept"}))
	_, err := c.Produce(ctx, "kept", 0, 10, make([]time.Time, 100)...)
	c.Must(err)
	classic := join(ctx, t, c, "classic")
	consumer := join(ctx, t, c, "consumer", kgo.ServerSideBalancer())

	e := &expiries{t: t, w: watch.New(t, c.Addresses(), time.Second), predicted: map[string]model.Instant{}, expired: map[string]model.Instant{}}
	commit := func(offset int64) {
		for group, client := range map[string]*kgo.Client{"classic": classic, "consumer": consumer} {
			c.Must(commitAs(ctx, client, offset))
			t.Logf("%s committed %d at %v", group, offset, watch.Now())
		}
		c.Must(c.Commit(ctx, "simple", "kept", 0, offset))
		e.poll(ctx, 2*time.Second)
	}
	commit(10)
	commit(20)
	for _, group := range []string{"classic", "consumer"} { // simple groups have no members to wait for
		if at, ok := e.last.Report.Groups[group].OffsetsExpire.Get(); !ok || at != model.Forever {
			t.Errorf("%s: expiry is %v (known %v), want never while a member subscribes", group, at, ok)
		}
	}
	e.poll(ctx, 8*time.Second)
	classic.Close()
	consumer.Close()
	for len(e.expired) < 3 && ctx.Err() == nil {
		e.poll(ctx, time.Second)
	}
	e.poll(ctx, 3*time.Second)
	e.check("classic", "consumer", "simple")
}

// expiries tracks each group's predicted and actual offset expiry.
type expiries struct {
	t         *testing.T
	w         *watch.Watch
	last      watch.Sight
	predicted map[string]model.Instant // last finite prediction
	expired   map[string]model.Instant // end of the first poll that saw no offset
}

// poll polls every half second for the given duration.
func (e *expiries) poll(ctx context.Context, length time.Duration) {
	for end := time.Now().Add(length); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
		e.last = e.w.Poll(ctx)
		for _, group := range []string{"classic", "consumer", "simple"} {
			if at, ok := e.last.Report.Groups[group].OffsetsExpire.Get(); ok && at != model.Forever {
				e.predicted[group] = at
			}
			if _, seen := e.expired[group]; !seen && e.reason(group) == forecast.ExpiredPosition {
				e.expired[group] = e.last.Snapshot.At
			}
		}
	}
}

func (e *expiries) reason(group string) forecast.Reason {
	f, ok := e.last.Pair(group, "kept")
	if !ok {
		return 0
	}
	reason, _ := f.Quality.Reason.Get()
	return reason
}

// check compares predicted and actual expiry. The slack covers one poll interval, the coordinator's
// expiry check, and the two polls that confirm that a group is gone.
func (e *expiries) check(groups ...string) {
	const slack = model.Millis(15_000)
	for _, group := range groups {
		predicted, ok := e.predicted[group]
		expired, gone := e.expired[group]
		e.t.Logf("%s: predicted %v, expired %v", group, predicted, expired)
		switch {
		case !ok || !gone:
			e.t.Errorf("%s: expiry predicted: %v, observed: %v", group, ok, gone)
		case expired < predicted:
			e.t.Errorf("%s: offsets expired %d ms before the predicted time", group, predicted.Sub(expired))
		case expired.Sub(predicted) > slack:
			e.t.Errorf("%s: offsets expired %d ms after the predicted time", group, expired.Sub(predicted))
		case e.reason(group) != forecast.ExpiredPosition:
			e.t.Errorf("%s: reason is %v after its offsets expired", group, e.reason(group))
		}
	}
}
