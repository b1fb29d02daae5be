package lagexporter

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestTheGaugeOfMembersNamesTheConsumerThatHangs(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c := kafkatest.Start(t, kafkatest.Options{})
	c.Must(c.CreateTopic(t.Context(), kafkatest.Topic{Name: "orders", Partitions: 3}))
	harness.Every(t, time.Second, func(ctx context.Context) error {
		for partition := range int32(3) {
			if _, err := c.Produce(ctx, "orders", partition, 10, time.Now()); err != nil {
				return err
			}
		}
		return nil
	})
	overrides := filepath.Join(t.TempDir(), "overrides.yml")
	c.Must(os.WriteFile(overrides, []byte("overrides: [{group: app, max_lag: 2m}]"), 0o600))
	program := endtoend.RunAt(t, endtoend.Build(t), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), c.Addresses(), nil,
		"--alerts.overrides="+overrides)
	pods, hangsAt := []string{"pod-a", "pod-b", "pod-c"}, time.Now().Add(time.Minute)
	for _, pod := range pods {
		client := c.Client(kgo.ClientID(pod), kgo.ConsumerGroup("app"), kgo.ConsumeTopics("orders"))
		harness.Every(t, time.Second, func(ctx context.Context) error {
			if pod == "pod-b" && time.Now().After(hangsAt) {
				return nil
			}
			return client.PollFetches(ctx).Err()
		})
	}
	harness.SleepUntil(hangsAt.Add(6 * time.Minute))
	page := program.Scrape()
	for _, pod := range pods {
		unread, served := page[`group_member_lag_records{client_id="`+pod+`",consumergroup="app",member_host="127.0.0.1",topic="orders"}`]
		t.Logf("%s has %v unread offsets", pod, unread)
		if hangs := pod == "pod-b"; !served || hangs && unread < 250 || !hangs && unread > 30 {
			t.Errorf("%s has %v unread offsets (served: %t)", pod, unread, served)
		}
	}
}
