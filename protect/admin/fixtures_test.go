package admin

import (
	"context"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/verdict/topicconfig"
)

// cluster is a fake or a real one. Each test names its own state topic.
type cluster struct {
	*kafkatest.Ops
	addresses []string
	fake      *kfake.Cluster // nil for a real one
	dial      dialFunc       // nil for TCP
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

func newFake(t *testing.T, options ...kfake.Opt) *cluster {
	t.Helper()
	return startFake(t, nil, options...)
}

// newVirtualFake is newFake for a synctest bubble, in which no broker seems slow because the machine is.
func newVirtualFake(t *testing.T, options ...kfake.Opt) *cluster {
	t.Helper()
	network := kfaketest.NewNetwork(t)
	return startFake(t, network.Dial, append(options, kfake.ListenFn(network.Listen))...)
}

func startFake(t *testing.T, dial dialFunc, options ...kfake.Opt) *cluster {
	t.Helper()
	fake := kfaketest.Start(t, append([]kfake.Opt{kfake.NumBrokers(3)}, options...)...)
	ops, err := kafkatest.NewOps(fake.ListenAddrs(), kgo.Dialer(dial))
	must(t, err)
	t.Cleanup(ops.Close)
	return &cluster{ops, fake.ListenAddrs(), fake, dial}
}

func (k *cluster) client(t *testing.T, stateTopic string) *Client {
	t.Helper()
	connector, err := kafkaconn.New(kafkaconn.Config{Brokers: k.addresses, Dial: k.dial, BrokerDeadline: time.Minute, MaxResponseBytes: kafkaconn.DefaultMaxResponseBytes})
	must(t, err)
	c := New(connector, stateTopic)
	t.Cleanup(c.Close)
	return c
}

func (k *cluster) createState(t *testing.T, name string) {
	t.Helper()
	k.createTopic(t, kafkatest.Topic{Name: name, Configs: map[string]string{"cleanup.policy": "compact"}})
}

// createTopic returns when every broker knows the topic. Real brokers learn of it one by one, and a new client asks any of them.
func (k *cluster) createTopic(t *testing.T, topic kafkatest.Topic) {
	t.Helper()
	ctx := within(t, time.Minute)
	must(t, k.CreateTopic(ctx, topic))
	client, err := kgo.NewClient(kgo.SeedBrokers(k.addresses...), kgo.Dialer(k.dial))
	must(t, err)
	defer client.Close()
	for _, broker := range client.SeedBrokers() {
		wait.NoError(t, time.Minute, func() error {
			request := kmsg.NewPtrMetadataRequest()
			request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic.Name}}
			response, err := request.RequestWith(ctx, broker)
			if err != nil {
				return err
			}
			return kerr.ErrorForCode(response.Topics[0].ErrorCode)
		})
	}
}

// acquired returns a client that may commit, and that has read want.
func (k *cluster) acquired(t *testing.T, stateTopic string, want map[string]string) *Client {
	t.Helper()
	c := k.client(t, stateTopic)
	got, err := c.Acquire(within(t, time.Minute))
	if err != nil || !equal(got, want) {
		t.Fatalf("acquired %q, %v; want %q", got, err, want)
	}
	return c
}

// respond replaces the responses of one API.
func respond[R kmsg.Response](k *cluster, key kmsg.Key, fill func(kmsg.Request, R)) {
	k.fake.ControlKey(key.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		k.fake.KeepControl()
		response := request.ResponseKind().(R)
		fill(request, response)
		return response, nil, true
	})
}

// observe calls see before each request is served.
func (k *cluster) observe(see func(kmsg.Request)) {
	k.fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		k.fake.KeepControl()
		see(request)
		return nil, nil, false
	})
}

func refuseAlter(k *cluster, code *kerr.Error, message string) {
	respond(k, kmsg.IncrementalAlterConfigs, func(_ kmsg.Request, r *kmsg.IncrementalAlterConfigsResponse) {
		r.Resources = []kmsg.IncrementalAlterConfigsResponseResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "orders", ErrorCode: code.Code, ErrorMessage: &message}}
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got error %v, want %q", err, text)
	}
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func equal(got map[string][]byte, want map[string]string) bool {
	return maps.EqualFunc(got, want, func(a []byte, b string) bool { return string(a) == b })
}

func awaitLoad(t *testing.T, c *Client, want map[string]string) {
	t.Helper()
	wait.Until(t, time.Minute, "the committed values", func() bool {
		got, err := c.Load(within(t, time.Minute))
		return err == nil && equal(got, want)
	})
}

func one(key, value string) map[string][]byte { return map[string][]byte{key: []byte(value)} }

func override(value int64) topicconfig.Setting {
	return topicconfig.Setting{Value: value, Source: model.SourceTopic}
}

func change(topic string, key topicconfig.Key, to topicconfig.Setting) map[string]map[topicconfig.Key]topicconfig.Setting {
	return map[string]map[topicconfig.Key]topicconfig.Setting{topic: {key: to}}
}
