package admin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
)

// LogDirs returns the log directories, with their free space, of the brokers that have a replica of the topics. It
// leaves out the brokers and directories that fail, and returns the first such error along with the other directories.
// LogDirs implements [protect.Cluster].
func (c *Client) LogDirs(ctx context.Context, topics []string) (dirs []protect.LogDir, firstErr error) {
	if len(topics) == 0 {
		return nil, nil
	}
	m, firstErr := c.metadata(ctx, topics)
	replies := askReplicas[*kmsg.DescribeLogDirsResponse](ctx, c, m, logDirsRequest)
	for _, broker := range slices.Sorted(maps.Keys(replies)) {
		r := replies[broker]
		if r.err == nil {
			r.err = explain(kerr.ErrorForCode(r.response.ErrorCode), acl.DescribeCluster, "")
		}
		if r.err == nil && len(r.response.Dirs) == 0 {
			// Before Kafka 3.2, a broker denies the request with an empty list and no error code.
			r.err = &DeniedError{ACL: acl.DescribeCluster}
		}
		if r.err != nil {
			firstErr = cmp.Or(firstErr, r.err)
			continue
		}
		for _, dir := range r.response.Dirs {
			switch {
			case dir.ErrorCode != 0:
				firstErr = cmp.Or(firstErr, fmt.Errorf("a log dir of broker %d is offline", broker))
			case dir.TotalBytes <= 0 || dir.UsableBytes < 0:
				firstErr = cmp.Or(firstErr, fmt.Errorf("broker %d does not report its free space, which needs Kafka 3.3", broker))
			default:
				dirs = append(dirs, logDirOf(m.brokers[broker], dir))
			}
		}
	}
	return dirs, firstErr
}

// logDirsRequest returns a DescribeLogDirs request for the given partitions by topic. It ignores the broker ID.
func logDirsRequest(_ int32, partitions map[string][]int32) kmsg.Request {
	request := kmsg.NewPtrDescribeLogDirsRequest()
	for topic, numbers := range partitions {
		request.Topics = append(request.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: numbers})
	}
	return request
}

// logDirOf converts one directory of a DescribeLogDirs response into a protect.LogDir.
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
