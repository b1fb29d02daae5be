package integration

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestRestart(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	t.Run("a segment without a time index expires by modification time", func(t *testing.T) { lostTimeIndex(t, c.For(t)) })
	t.Run("the broker's own retention may not be 0", func(t *testing.T) { zeroOnTheBroker(t, c.For(t)) })
}

// lostTimeIndex writes two logs with a day-old first segment, and removes one's time index while
// the broker is down.
func lostTimeIndex(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	for _, topic := range []string{"intact", "damaged"} {
		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "-1", "internal.segment.bytes": "1000"}}))
		for _, timestamp := range []time.Time{time.Now().Add(-day), time.Now()} {
			_, err := c.Produce(ctx, topic, 0, 800, timestamp)
			c.Must(err)
		}
	}
	broker := c.Broker(1)
	broker.Stop()
	first := filepath.Join(broker.LogDir(), "damaged-0", "00000000000000000000")
	for _, kept := range []string{".log", ".index"} {
		if _, err := os.Stat(first + kept); err != nil {
			t.Fatal(err)
		}
	}
	c.Must(os.Remove(first + ".timeindex"))
	c.Must(broker.Start(ctx))
	truth := sampled(ctx, c, "intact", "damaged")
	for _, topic := range []string{"damaged", "intact"} {
		c.Must(c.AlterTopic(ctx, topic, map[string]string{"retention.ms": "3600000"}))
	}
	movedTo(ctx, c, truth, "intact", 1)
	time.Sleep(3 * time.Second) // three more retention checks
	if moves := truth.Changes(kafkatest.Key{Topic: "damaged"}); len(moves) > 0 {
		t.Errorf("a recently modified segment was deleted: %+v", moves)
	}
	old := time.Now().Add(-2 * time.Hour)
	c.Must(os.Chtimes(first+".log", old, old))
	movedTo(ctx, c, truth, "damaged", 1)
}

func zeroOnTheBroker(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	broker := c.Broker(1)
	broker.Stop()
	file := filepath.Join(filepath.Dir(broker.LogDir()), "server.properties")
	text, err := os.ReadFile(file)
	c.Must(err)
	before := len(broker.Log())
	c.Must(os.WriteFile(file, append(text, "log.retention.ms=0\n"...), 0o644))
	if err := broker.Start(ctx); err == nil {
		t.Fatal("the broker started with log.retention.ms=0")
	}
	if why := broker.Log()[before:]; !strings.Contains(why, "log.retention.ms must be unlimited (-1) or") {
		t.Errorf("the broker exited for another reason:\n%s", why)
	}
}
