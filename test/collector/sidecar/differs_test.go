package sidecar

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/advice/findings"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

// noneDiffers requires that every replica's files agree with the broker's API.
func noneDiffers(t *testing.T, s watch.Sight) {
	t.Helper()
	local, _ := s.Snapshot.Local.Get()
	for key, r := range local.Replicas {
		if d, ok := r.Differs.Get(); ok {
			t.Errorf("%v differs: %+v", key, d)
		}
	}
}

// In a copy of the log dir, one log is outdated and another lacks its first segment. Both must be
// findings from the third poll on. The broker's own files must cause none.
func TestFilesThatDisagree(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(time.Minute)
	for _, name := range []string{"grows", "begins", "same"} {
		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name, Configs: map[string]string{"internal.segment.bytes": "300"}}))
		for range 3 {
			_, err := c.Produce(ctx, name, 0, record, time.Now())
			c.Must(err)
		}
	}
	dir := filepath.Join(t.TempDir(), "copy")
	c.Must(os.CopyFS(dir, os.DirFS(c.Broker(1).LogDir())))
	_, err := c.Produce(ctx, "grows", 0, record, time.Now())
	c.Must(err)
	c.Must(os.Remove(filepath.Join(dir, "begins-0", "00000000000000000000.log")))

	copied, own := watch.New(t, c.Addresses(), poll, dir), watch.New(t, c.Addresses(), poll, c.Broker(1).LogDir())
	for i := range 4 {
		found := map[string]bool{}
		polled := copied.Poll(ctx)
		reviewed := findings.Review(nil, polled.Snapshot, polled.Report, nil, nil, polled.Report.At)
		for _, f := range reviewed {
			if f.Kind == findings.FilesDisagree {
				found[f.Topic] = true
			}
		}
		if want := i >= 2; found["grows"] != want || found["begins"] != want || found["same"] {
			t.Errorf("poll %d: files disagree in %v", i, found)
		}
		noneDiffers(t, own.Poll(ctx))
		time.Sleep(50 * time.Millisecond) // keeps consecutive reads in different milliseconds
	}
}
