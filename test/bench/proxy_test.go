package main

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestProxyCountsWhatItRelays(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	must(t, err)
	defer cluster.Close()
	p, err := startProxy(cluster.ListenAddrs()[0])
	must(t, err)
	defer p.close()
	client, err := kgo.NewClient(kgo.SeedBrokers(p.address()))
	must(t, err)
	defer client.Close()

	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "orders"}}
	for range 2 {
		response, err := request.RequestWith(t.Context(), client.SeedBrokers()[0])
		must(t, err)
		if len(response.Resources) != 1 || len(response.Resources[0].Configs) == 0 {
			t.Fatalf("no configs in %+v", response)
		}
	}
	if !p.drained() {
		t.Error("a request is in flight after its response")
	}
	if got := p.take(); got.Requests["DescribeConfigs"] != 2 || got.Configs != 2 {
		t.Errorf("counted %+v, want two requests for one topic each", got)
	}
}
