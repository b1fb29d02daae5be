package platform

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func TestFromMetadata(t *testing.T) {
	for _, c := range []struct{ clusterID, host, want string }{
		{"lkc-abc123", "proxy", "Confluent Cloud"},
		{"lkc-OEVBNTcwNTJENDM2Qk", "kafka-1", "Apache Kafka"},
		{"redpanda.0b1c", "kafka-1", "Redpanda"},
		{"", "b0-example.confluent.cloud", "Confluent Cloud"},
		{"", "Example.ServiceBus.windows.net", "Azure Event Hubs"},
		{"", "example.c1.kafka-serverless.eu-west-1.amazonaws.com", "Amazon MSK Serverless"},
		{"", "example.c1.kafka.eu-west-1.amazonaws.com", "Apache Kafka"},
	} {
		if got := FromMetadata(c.clusterID, c.host); got.String() != c.want {
			t.Errorf("%+v: have %v", c, got)
		}
	}
}

func TestMissingACLIsNoSignOfAVendor(t *testing.T) {
	for _, err := range []*kerr.Error{kerr.ClusterAuthorizationFailed, kerr.UnknownServerError} {
		resources := []kmsg.DescribeConfigsResponseResource{
			{ResourceType: kmsg.ConfigResourceTypeBroker, ErrorCode: err.Code},
			{ResourceType: kmsg.ConfigResourceTypeTopic, ErrorCode: kerr.UnknownTopicOrPartition.Code},
		}
		if v, conclusive := FromConfigs(resources, Versions{}); v != (Vendor{}) || conclusive {
			t.Errorf("%s: %v, conclusive %v", err.Message, v, conclusive)
		}
	}
}

func TestVendorTiered(t *testing.T) {
	for _, c := range []struct {
		configs map[string]string
		want    bool
	}{
		{nil, false},
		{map[string]string{"remote.storage.enable": "true"}, false},
		{map[string]string{"confluent.tier.enable": "true"}, true},
		{map[string]string{"redpanda.remote.write": "true"}, true},
		{map[string]string{"redpanda.remote.write": "true", "redpanda.storage.mode": "unset"}, true},
		{map[string]string{"redpanda.remote.write": "true", "redpanda.storage.mode": "local"}, false},
		{map[string]string{"redpanda.remote.write": "false", "redpanda.storage.mode": "unset"}, false},
		{map[string]string{"redpanda.remote.write": "false", "redpanda.storage.mode": "tiered"}, true},
		{map[string]string{"redpanda.storage.mode": "cloud"}, true},
		{map[string]string{"redpanda.storage.mode": "tiered_cloud"}, true},
		{map[string]string{"redpanda.cloud_topic.enabled": "true"}, true},
		{map[string]string{"redpanda.remote.readreplica": "bucket"}, true},
		{map[string]string{"diskless.enable": "TRUE"}, true},
		{map[string]string{"diskless.enable": "true", "remote.storage.enable": "true"}, true},
		{map[string]string{"diskless.enable": "false"}, false},
		{map[string]string{"inkless.enable": "true"}, true},
		{map[string]string{"ursa.storage.enable": "true"}, true},
	} {
		if got := configsWith(completeTopic(), c.configs).VendorTiered(); got != c.want {
			t.Errorf("%v: have %t", c.configs, got)
		}
		for name := range c.configs {
			if !slices.Contains(TopicConfigNames(), name) {
				t.Errorf("%s is not requested", name)
			}
		}
	}
}

func TestDeniesLogDirs(t *testing.T) {
	old := Versions{kversion.V3_1_0()}
	empty, remote := kadm.DescribedLogDir{Dir: "/data"}, kadm.DescribedLogDir{Dir: "remote://"}
	used := kadm.DescribedLogDir{Dir: "/data", Topics: kadm.DescribedLogDirTopics{"orders": {0: {}}}}
	for name, c := range map[string]struct {
		vendor          Vendor
		versions        Versions
		dirs            kadm.DescribedLogDirs
		expects, denied bool
	}{
		"Redpanda, not yet recognized": {dirs: kadm.DescribedLogDirs{"/data": empty, "remote://": remote}, denied: true},
		"Redpanda without remote dir":  {vendor: redpanda, dirs: kadm.DescribedLogDirs{"/data": empty}, expects: true, denied: true},
		"Redpanda without replicas":    {vendor: redpanda, dirs: kadm.DescribedLogDirs{"/data": empty}},
		"Redpanda with replicas":       {vendor: redpanda, dirs: kadm.DescribedLogDirs{"/data": used, "remote://": remote}, expects: true},
		"Kafka 3.1":                    {versions: old, expects: true, denied: true},
		"Kafka 3.1 with a failed disk": {versions: old, dirs: kadm.DescribedLogDirs{"/data": {Err: kerr.KafkaStorageError}}, expects: true},
		"diskless topics":              {vendor: inkless, dirs: kadm.DescribedLogDirs{"/data": empty}, expects: true},
	} {
		if got := c.vendor.DeniesLogDirs(c.dirs, c.versions, c.expects); got != c.denied {
			t.Errorf("%s: have %t", name, got)
		}
	}
}
