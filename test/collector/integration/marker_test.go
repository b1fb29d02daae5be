package integration

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

// Each group misses one offset in a log of single-record transactions. Kafka's API cannot show
// whether that was a record or a marker. The log files can, even after the segment is deleted.
func TestMarkerIsNoLoss(t *testing.T) {
	c := shared(t)
	ctx := c.Context(waitTimeout)
	within, between := c.Name("within"), c.Name("between")
	onRecord, onMarker := c.Name("on.record"), c.Name("on.marker")
	for name, segment := range map[string]string{within: "1000000", between: "400"} {
		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name, Configs: map[string]string{"retention.ms": "-1", "internal.segment.bytes": segment}}))
		transactions(ctx, c, name, 4) // records at even offsets, markers at odd ones
	}
	remote := newWatch(t, c)
	withFiles := newWatch(t, c, c.Broker(1).LogDir())

	// DeleteRecords within a segment, which stays.
	c.Must(c.Commit(ctx, onRecord, within, 0, 2))
	c.Must(c.Commit(ctx, onMarker, within, 0, 1))
	withFiles.Poll(ctx)
	remote.Poll(ctx)
	c.Must(c.DeleteRecords(ctx, within, 0, 2))
	notLost(ctx, t, withFiles, onMarker, within)
	if reason := reasonOf(ctx, t, remote, onMarker, within); reason != forecast.SingleOffsetGap {
		t.Errorf("without files the gap at a marker is %v", reason)
	}
	c.Must(c.DeleteRecords(ctx, within, 0, 3))
	if f := settledForecast(ctx, t, withFiles, onRecord, within); f.Losses.Lost != 1 || !f.AtItsRate.At.IsKnown() {
		t.Errorf("a record is deleted: %d lost, %+v", f.Losses.Lost, f)
	}
	if f := settledForecast(ctx, t, remote, onRecord, within); f.Losses.Lost != 0 {
		t.Errorf("without files: %d lost", f.Losses.Lost)
	}

	// Delete a whole segment that ends with the marker.
	c.Must(c.Commit(ctx, onMarker, between, 0, 1))
	withFiles.Poll(ctx)
	c.Must(c.DeleteRecords(ctx, between, 0, 2))
	awaitGone(ctx, t, filepath.Join(c.Broker(1).LogDir(), between+"-0", "00000000000000000000.log"))
	notLost(ctx, t, withFiles, onMarker, between)
}

// transactions commits n transactions of one record each.
func transactions(ctx context.Context, c *kafkatest.Cluster, topic string, n int) {
	cl := c.Client(kgo.TransactionalID(topic), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DefaultProduceTopic(topic))
	for i := range int64(n) {
		c.Must(cl.BeginTransaction())
		c.Must(cl.ProduceSync(ctx, &kgo.Record{Value: make([]byte, 200)}).FirstErr())
		c.Must(cl.EndTransaction(ctx, kgo.TryCommit))
		awaitEnd(ctx, c, topic, 2*(i+1))
	}
}

// settledForecast polls twice, so that the files and the API show the same log start.
func settledForecast(ctx context.Context, t *testing.T, w *watch.Watch, group, topic string) forecast.Pair {
	t.Helper()
	w.Poll(ctx)
	return pair(ctx, t, w, group, topic)
}

func reasonOf(ctx context.Context, t *testing.T, w *watch.Watch, group, topic string) forecast.Reason {
	t.Helper()
	reason, _ := settledForecast(ctx, t, w, group, topic).Quality.Reason.Get()
	return reason
}

func notLost(ctx context.Context, t *testing.T, w *watch.Watch, group, topic string) {
	t.Helper()
	f := settledForecast(ctx, t, w, group, topic)
	state, _ := f.State.Get()
	if reason, _ := f.Quality.Reason.Get(); f.Losses.Lost != 0 || state == forecast.Lost || reason == forecast.SingleOffsetGap || !f.Stopped().IsKnown() {
		t.Errorf("%s on %s: %d lost, state %v, reason %v, loss time if stopped %v", group, topic, f.Losses.Lost, state, reason, f.Stopped())
	}
}

func awaitGone(ctx context.Context, t *testing.T, path string) {
	t.Helper()
	for ctx.Err() == nil {
		if _, err := os.Stat(path); os.IsNotExist(err) {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatalf("%s was not deleted", path)
}
