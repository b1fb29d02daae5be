package admin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/model"
)

// LogDirs implements protect.Cluster. It asks the brokers that have a replica of the topics.
func (c *Client) LogDirs(ctx context.Context, topics []string) (dirs []protect.LogDir, first error) {
	if len(topics) == 0 {
		return nil, nil
	}
	m, first := c.metadata(ctx, topics)
	replies := askReplicas[*kmsg.DescribeLogDirsResponse](ctx, c, m, logDirsRequest)
	for _, broker := range slices.Sorted(maps.Keys(replies)) {
		r := replies[broker]
		if r.err == nil {
			r.err = explain(kerr.ErrorForCode(r.response.ErrorCode), acl.DescribeCluster, "")
		}
		if r.err == nil && len(r.response.Dirs) == 0 { // how Kafka before 3.2 denies it
			r.err = &DeniedError{ACL: acl.DescribeCluster}
		}
		if r.err != nil {
			first = cmp.Or(first, r.err)
			continue
		}
		for _, dir := range r.response.Dirs {
			switch {
			case dir.ErrorCode != 0:
				first = cmp.Or(first, fmt.Errorf("a log dir of broker %d is offline", broker))
			case dir.TotalBytes <= 0 || dir.UsableBytes < 0:
				first = cmp.Or(first, fmt.Errorf("broker %d does not report its free space, which needs Kafka 3.3", broker))
			default:
				dirs = append(dirs, logDirOf(m.brokers[broker], dir))
			}
		}
	}
	return dirs, first
}

func logDirsRequest(_ int32, partitions map[string][]int32) kmsg.Request {
	request := kmsg.NewPtrDescribeLogDirsRequest()
	for topic, numbers := range partitions {
		request.Topics = append(request.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: numbers})
	}
	return request
}

func logDirOf(broker kmsg.MetadataResponseBroker, dir kmsg.DescribeLogDirsResponseDir) protect.LogDir {
	out := protect.LogDir{
		Broker: model.BrokerID(broker.NodeID), Host: broker.Host, Path: dir.Dir,
		Total: model.Bytes(dir.TotalBytes), Usable: model.Bytes(dir.UsableBytes), Sizes: map[model.PartitionKey]model.Bytes{},
	}
	for _, topic := range dir.Topics {
		for _, p := range topic.Partitions {
			out.Sizes[model.PartitionKey{Topic: topic.Topic, Partition: p.Partition}] = model.Bytes(p.Size)
		}
	}
	return out
}
