package platform

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// Vendor describes a broker implementation. The zero value is Apache Kafka.
type Vendor struct {
	model.Platform
	OwnRetention bool // Apache Kafka's segment rules are not known to apply to any topic
	// OwnGroupHash is set if groups may be mapped to partitions of __consumer_offsets by another hash than Apache
	// Kafka's. Redpanda uses a jump hash of xxHash64 (coordinator_ntp_mapper.h).
	OwnGroupHash bool
}

// fork returns a vendor that runs Apache Kafka's retention code.
func fork(name string, lacks model.Capabilities) Vendor {
	return Vendor{Name: name, Lacks: lacks}
}

// independent returns a vendor with its own storage layer.
func independent(name string, lacks model.Capabilities) Vendor {
	lacks |= model.BrokerConfigs | model.FollowerOffsets | model.LocalStorage
	return Vendor{Name: name, Lacks: lacks, OwnRetention: true, OwnGroupHash: true}
}

func (v Vendor) shownBy(evidence string) Vendor {
	v.Evidence = evidence
	return v
}

var (
	autoMQ            = fork("AutoMQ", model.LocalStorage)
	confluentPlatform = fork("Confluent Platform", 0)
	inkless           = fork("Aiven Inkless", 0)
	ursa              = fork("Ursa for Kafka", 0)
	confluentCloud    = independent("Confluent Cloud", model.LogSizes) // DescribeLogDirs is refused or times out
	eventHubs         = independent("Azure Event Hubs", model.LogSizes|model.EmptyGroups)
	mskServerless     = independent("Amazon MSK Serverless", model.LogSizes)
	redpanda          = independent("Redpanda", 0)
	warpStream        = independent("WarpStream", model.LogSizes)
	unknownVendor     = independent("an unknown Kafka-compatible service", 0)
)

// Redpanda's configs that put a topic in object storage and are not booleans.
const (
	keyRedpandaMode        = "redpanda.storage.mode"
	keyRedpandaReadReplica = "redpanda.remote.readreplica"
)

// vendorConfigs are configs that Apache Kafka does not have. Each is both requested and detected.
var vendorConfigs = []struct {
	name   string
	of     kmsg.ConfigResourceType
	vendor Vendor
	tiers  bool // "true" puts the topic's records in the vendor's object storage
}{
	{"redpanda.remote.read", kmsg.ConfigResourceTypeTopic, redpanda, false},
	{"redpanda.remote.write", kmsg.ConfigResourceTypeTopic, redpanda, true},
	{keyRedpandaMode, kmsg.ConfigResourceTypeTopic, redpanda, false},
	{keyRedpandaReadReplica, kmsg.ConfigResourceTypeTopic, redpanda, false},
	{"redpanda.cloud_topic.enabled", kmsg.ConfigResourceTypeTopic, redpanda, true}, // before storage modes
	{"diskless.enable", kmsg.ConfigResourceTypeTopic, inkless, true},
	{"inkless.enable", kmsg.ConfigResourceTypeTopic, inkless, true}, // its former name
	{"ursa.storage.enable", kmsg.ConfigResourceTypeTopic, ursa, true},
	{"warpstream.compression.type.fetch", kmsg.ConfigResourceTypeTopic, warpStream, false},
	{"confluent.tier.enable", kmsg.ConfigResourceTypeTopic, confluentPlatform, true},
	{"confluent.tier.feature", kmsg.ConfigResourceTypeBroker, confluentPlatform, false},
	{"elasticstream.enable", kmsg.ConfigResourceTypeBroker, autoMQ, false},
}

func vendorConfigNames(of kmsg.ConfigResourceType) (names []string) {
	for _, c := range vendorConfigs {
		if c.of == of {
			names = append(names, c.name)
		}
	}
	return names
}

// VendorTiered reports whether a vendor keeps some or all of a topic's records in object storage. Its own code then
// deletes them, and the size on the broker's disk is not that of the log.
func (c Configs) VendorTiered() bool {
	if bucket := c.get(keyRedpandaReadReplica).text; bucket != "" && bucket != "false" {
		return true
	}
	// A mode overrides redpanda.remote.write. All but local (tiered, cloud, tiered_cloud) use object storage.
	if mode := c.get(keyRedpandaMode).text; mode != "" && mode != "unset" {
		return mode != "local"
	}
	for _, one := range vendorConfigs {
		if one.tiers && strings.EqualFold(c.get(one.name).text, "true") {
			return true
		}
	}
	return false
}

// FromMetadata recognizes a service by its cluster ID or by a broker's advertised host, which need no ACL.
func FromMetadata(clusterID, host string) Vendor {
	const apacheIDLength = 22 // random base64, which may begin with any prefix
	switch host = strings.ToLower(host); {
	case strings.HasPrefix(clusterID, "lkc-") && len(clusterID) < apacheIDLength:
		return confluentCloud.shownBy("cluster ID " + clusterID)
	case strings.HasPrefix(clusterID, "redpanda."):
		return redpanda.shownBy("cluster ID " + clusterID)
	case strings.HasSuffix(host, ".confluent.cloud"):
		return confluentCloud.shownBy("host " + host)
	case strings.HasSuffix(host, ".servicebus.windows.net"):
		return eventHubs.shownBy("host " + host)
	case strings.Contains(host, ".kafka-serverless.") && strings.HasSuffix(host, ".amazonaws.com"):
		return mskServerless.shownBy("host " + host)
	}
	return Vendor{}
}

// FromConfigs recognizes a broker by a DescribeConfigs response. The result is conclusive only if that
// shows whether the broker has Apache Kafka's broker configs.
func FromConfigs(resources []kmsg.DescribeConfigsResponseResource, versions Versions) (v Vendor, conclusive bool) {
	var byBroker Vendor
	for i := range resources {
		r := &resources[i]
		if v.Name == "" {
			v = fromConfigNames(r.Configs)
		}
		if r.ResourceType == kmsg.ConfigResourceTypeBroker {
			byBroker, conclusive = fromBrokerConfig(r, versions)
		}
	}
	switch {
	case v.OwnRetention || !byBroker.OwnRetention:
		return v, conclusive
	case v.Name == confluentPlatform.Name: // which shows its broker configs if self-managed
		return confluentCloud.shownBy(v.Evidence + " and " + byBroker.Evidence), true
	}
	return byBroker, true
}

func fromConfigNames(configs []kmsg.DescribeConfigsResponseResourceConfig) Vendor {
	for _, c := range vendorConfigs {
		for i := range configs {
			if configs[i].Name == c.name && configs[i].Value != nil {
				return c.vendor.shownBy(c.name)
			}
		}
	}
	return Vendor{}
}

// fromBrokerConfig relies on every Apache release returning its retention check interval. A missing
// ACL or a transient error is inconclusive.
func fromBrokerConfig(r *kmsg.DescribeConfigsResponseResource, versions Versions) (v Vendor, conclusive bool) {
	switch r.ErrorCode {
	case 0:
		if !NewConfigs(r.Configs).get(keyCheckInterval).present {
			v = unknownVendor.shownBy("no " + keyCheckInterval)
		}
		return v, true
	case kerr.UnknownTopicOrPartition.Code:
		v = eventHubs
	case kerr.InvalidRequest.Code:
		if v = unknownVendor; !versions.Supports(LogDirs) {
			v = mskServerless
		}
	default:
		return v, false
	}
	return v.shownBy(kerr.TypedErrorForCode(r.ErrorCode).Message + " for broker configs"), true
}
