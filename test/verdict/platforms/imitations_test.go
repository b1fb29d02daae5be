package platforms

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// imitation describes how a platform's responses differ from Apache Kafka's. None has the vendor's
// host names or cluster ID, so the exporter has to go by behaviour.
type imitation struct {
	product string   // that the exporter should report
	basis   []string // that its forecasts should have

	maxVersions      map[kmsg.Key]int16 // -1 removes the API
	topic, broker    configShape
	logDirsError     *kerr.Error
	remoteLogDir     bool // has the whole log, and the disks a tenth of it
	diskless         bool // log dirs list no replicas
	deniesLogDirs    bool // as Redpanda does without Describe on the cluster
	leadersOnly      bool // for ListOffsets
	hidesEmptyGroups bool
}

// configShape changes the configs of one resource type.
type configShape struct {
	only []string // nil keeps all
	set  map[string]string
	err  *kerr.Error
}

var (
	nominal         = []string{"nominal"}
	basicTopic      = []string{"cleanup.policy", "retention.ms", "retention.bytes", "segment.bytes", "segment.ms", "message.timestamp.type"}
	noConfigs       = configShape{only: []string{}}
	confluentBroker = configShape{set: map[string]string{"confluent.tier.feature": "true"}}
)

var imitations = map[string]imitation{
	"automq": {product: "AutoMQ", broker: configShape{set: map[string]string{"elasticstream.enable": "true"}}},
	"confluent-platform": {
		product: "Confluent Platform", broker: confluentBroker, topic: configShape{set: map[string]string{"confluent.tier.enable": "false"}},
	},
	"confluent-platform-tiered": {
		product: "Confluent Platform", basis: nominal, broker: confluentBroker, topic: configShape{set: map[string]string{"confluent.tier.enable": "true"}},
	},
	"confluent-cloud": {
		product: "Confluent Cloud", basis: nominal, broker: noConfigs, logDirsError: kerr.ClusterAuthorizationFailed, leadersOnly: true,
		topic: configShape{set: map[string]string{"confluent.tier.enable": "true"}},
	},
	"aiven-classic":   {product: "Aiven Inkless", topic: configShape{set: map[string]string{"diskless.enable": "false"}}},
	"aiven-diskless":  diskless("Aiven Inkless", "diskless.enable"),
	"ursa-diskless":   diskless("Ursa for Kafka", "ursa.storage.enable"),
	"redpanda":        redpanda("local"),
	"redpanda-tiered": redpanda("tiered"),
	"msk-serverless": {
		product: "Amazon MSK Serverless", basis: []string{"nominal", "time_only"}, broker: configShape{err: kerr.InvalidRequest}, leadersOnly: true,
		topic:       configShape{set: map[string]string{"retention.bytes": "268435456000"}},
		maxVersions: map[kmsg.Key]int16{kmsg.DescribeLogDirs: -1, kmsg.ListOffsets: 6, kmsg.ListGroups: 4, kmsg.OffsetFetch: 7, kmsg.FindCoordinator: 3},
	},
	"warpstream": {
		product: "an unknown Kafka-compatible service", basis: nominal, broker: noConfigs, leadersOnly: true,
		topic:       configShape{only: []string{"cleanup.policy", "retention.ms", "message.timestamp.type"}},
		maxVersions: map[kmsg.Key]int16{kmsg.DescribeLogDirs: -1},
	},
	"event-hubs": {
		product: "Azure Event Hubs", basis: nominal, broker: configShape{err: kerr.UnknownTopicOrPartition}, leadersOnly: true, hidesEmptyGroups: true,
		topic:       configShape{only: []string{"cleanup.policy", "retention.ms"}},
		maxVersions: map[kmsg.Key]int16{kmsg.DescribeLogDirs: -1, kmsg.Metadata: 5, kmsg.ListGroups: 4, kmsg.OffsetFetch: 7, kmsg.FindCoordinator: 3},
	},
}

func diskless(product, config string) imitation {
	return imitation{product: product, basis: nominal, diskless: true, topic: configShape{set: map[string]string{config: "true"}}}
}

func redpanda(storageMode string) imitation {
	return imitation{
		product: "Redpanda", basis: nominal, broker: noConfigs, remoteLogDir: storageMode != "local", leadersOnly: true,
		topic: configShape{only: basicTopic, set: map[string]string{
			"redpanda.storage.mode": storageMode, "redpanda.remote.read": "false", "redpanda.remote.write": "false", "segment.ms": "1209600000",
		}},
		maxVersions: map[kmsg.Key]int16{kmsg.DescribeLogDirs: 2, kmsg.ListOffsets: 4, kmsg.ListGroups: 4, kmsg.OffsetFetch: 7, kmsg.FindCoordinator: 3},
	}
}

func (m imitation) rewrite(request kmsg.Request, response kmsg.Response) {
	switch r := response.(type) {
	case *kmsg.ApiVersionsResponse:
		m.limitVersions(r)
	case *kmsg.DescribeConfigsResponse:
		shapes := map[kmsg.ConfigResourceType]configShape{kmsg.ConfigResourceTypeTopic: m.topic, kmsg.ConfigResourceTypeBroker: m.broker}
		for i := range r.Resources {
			shapes[r.Resources[i].ResourceType].apply(&r.Resources[i], request.(*kmsg.DescribeConfigsRequest))
		}
	case *kmsg.DescribeLogDirsResponse:
		m.rewriteLogDirs(r)
	case *kmsg.ListGroupsResponse:
		r.Groups = slices.DeleteFunc(r.Groups, func(g kmsg.ListGroupsResponseGroup) bool { return m.hidesEmptyGroups && g.GroupState == "Empty" })
	case *kmsg.ListOffsetsResponse:
		if m.leadersOnly && request.(*kmsg.ListOffsetsRequest).ReplicaID != -1 {
			rejectAll(r)
		}
	}
}

func (m imitation) rewriteLogDirs(r *kmsg.DescribeLogDirsResponse) {
	remote := kmsg.DescribeLogDirsResponseDir{Dir: "remote://bucket"}
	for i := range r.Dirs {
		if m.diskless || m.deniesLogDirs {
			r.Dirs[i].Topics = nil
		}
		if !m.remoteLogDir {
			continue
		}
		for _, topic := range r.Dirs[i].Topics {
			remote.Topics = append(remote.Topics, kmsg.DescribeLogDirsResponseDirTopic{Topic: topic.Topic, Partitions: slices.Clone(topic.Partitions)})
			for j := range topic.Partitions {
				topic.Partitions[j].Size /= 10
			}
		}
	}
	if len(remote.Topics) > 0 || m.remoteLogDir && m.deniesLogDirs {
		r.Dirs = append(r.Dirs, remote)
	}
	if m.logDirsError != nil {
		r.ErrorCode, r.Dirs = m.logDirsError.Code, nil
	}
}

func (m imitation) limitVersions(r *kmsg.ApiVersionsResponse) {
	for i, api := range r.ApiKeys {
		if limit, ok := m.maxVersions[kmsg.Key(api.ApiKey)]; ok {
			r.ApiKeys[i].MaxVersion = min(api.MaxVersion, limit)
		}
	}
	r.ApiKeys = slices.DeleteFunc(r.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool { return api.MaxVersion < 0 })
}

func rejectAll(r *kmsg.ListOffsetsResponse) {
	for _, topic := range r.Topics {
		for i := range topic.Partitions {
			topic.Partitions[i].ErrorCode = kerr.NotLeaderForPartition.Code
		}
	}
}

// apply adds only configs that the request names, as a broker does.
func (s configShape) apply(r *kmsg.DescribeConfigsResponseResource, request *kmsg.DescribeConfigsRequest) {
	if s.err != nil {
		r.ErrorCode, r.Configs = s.err.Code, nil
		return
	}
	r.Configs = slices.DeleteFunc(r.Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool {
		return s.set[c.Name] != "" || s.only != nil && !slices.Contains(s.only, c.Name)
	})
	i := slices.IndexFunc(request.Resources, func(one kmsg.DescribeConfigsRequestResource) bool { return one.ResourceType == r.ResourceType })
	for _, name := range request.Resources[i].ConfigNames {
		if value, ok := s.set[name]; ok {
			r.Configs = append(r.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: kmsg.ConfigSourceDefaultConfig})
		}
	}
}
