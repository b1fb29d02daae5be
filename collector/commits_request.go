package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// groupCommits is a coordinator's response for one group.
type groupCommits struct {
	name    string
	code    int16
	read    model.Instant
	commits []partitionCommit
}

type partitionCommit struct {
	key    model.PartitionKey
	topic  model.TopicID // zero if the response has only topic names
	code   int16
	commit model.Commit
}

// hasOtherTopicID reports whether the offset belongs to another topic with the same name.
func (c *partitionCommit) hasOtherTopicID(t *model.Topic) bool {
	return c.topic != model.TopicID{} && t != nil && c.topic != t.ID
}

// partitionFilter limits an OffsetFetch to partitions, by group and topic. For a group without an
// entry all offsets are fetched.
type partitionFilter map[string]map[string][]int32

func (f partitionFilter) add(pair model.PairKey) {
	if f[pair.Group] == nil {
		f[pair.Group] = map[string][]int32{}
	}
	f[pair.Group][pair.Topic] = append(f[pair.Group][pair.Topic], pair.Partition)
}

// requestCommits sends OffsetFetch to one coordinator, one request per group if it cannot batch them.
//
// Raw request: kadm routes it through FindCoordinator, and cannot select partitions or give each
// broker its own deadline.
func (f partitionFilter) requestCommits(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]groupCommits, error) {
	if b.versions.Supports(platform.BatchedOffsetFetch) {
		return f.requestCommitsBatched(ctx, b, now, groups)
	}
	requests := make([]kmsg.Request, len(groups))
	for i, name := range groups {
		request := kmsg.NewPtrOffsetFetchRequest()
		request.Group = name
		for topic, partitions := range f[name] {
			request.Topics = append(request.Topics, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: partitions})
		}
		requests[i] = request
	}
	responses, at, err := sendAll[*kmsg.OffsetFetchResponse](ctx, b, now, requests)
	if err != nil {
		return nil, err
	}
	out := make([]groupCommits, len(groups))
	for i, response := range responses {
		out[i] = singleGroupCommits(groups[i], response, at)
	}
	return out, nil
}

// offsetFetchByName caps OffsetFetch below version 10, which returns topic IDs. Names are enough, since a
// topic's offsets are deleted with it.
type offsetFetchByName struct{ *kmsg.OffsetFetchRequest }

// MaxVersion implements kmsg.Request.
func (offsetFetchByName) MaxVersion() int16 { return 9 }

func (f partitionFilter) requestCommitsBatched(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]groupCommits, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	for _, name := range groups {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = name
		for topic, partitions := range f[name] {
			g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: topic, Partitions: partitions})
		}
		request.Groups = append(request.Groups, g)
	}
	response, at, err := send[*kmsg.OffsetFetchResponse](ctx, b, now, offsetFetchByName{request})
	if err != nil {
		return nil, err
	}
	out := make([]groupCommits, 0, len(response.Groups))
	for _, g := range response.Groups {
		n := 0
		for i := range g.Topics {
			n += len(g.Topics[i].Partitions)
		}
		one := groupCommits{name: g.Group, code: g.ErrorCode, read: at, commits: make([]partitionCommit, 0, n)}
		for _, t := range g.Topics {
			for _, c := range t.Partitions {
				one.commits = append(one.commits, commitOf(t.Topic, c.Partition, c.ErrorCode, c.Offset, c.LeaderEpoch))
			}
		}
		out = append(out, one)
	}
	return out, nil
}

// singleGroupCommits converts a response older than version 8.
func singleGroupCommits(group string, response *kmsg.OffsetFetchResponse, at model.Instant) groupCommits {
	one := groupCommits{name: group, code: response.ErrorCode, read: at}
	for _, t := range response.Topics {
		for _, c := range t.Partitions {
			one.commits = append(one.commits, commitOf(t.Topic, c.Partition, c.ErrorCode, c.Offset, c.LeaderEpoch))
		}
	}
	return one
}

func commitOf(topic string, partition int32, code int16, offset int64, epoch int32) partitionCommit {
	return partitionCommit{
		key:    model.PartitionKey{Topic: topic, Partition: partition},
		code:   code,
		commit: model.Commit{Offset: model.Offset(offset), LeaderEpoch: epoch},
	}
}

// requestShareOffsets sends one DescribeShareGroupOffsets. If the broker lacks that API, each group gets
// UNSUPPORTED_VERSION.
//
// Raw request: in kadm one unauthorized group fails the whole call.
func requestShareOffsets(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]groupCommits, error) {
	if !b.versions.Supports(platform.ShareGroupOffsets) {
		out := make([]groupCommits, len(groups))
		for i, name := range groups {
			out[i] = groupCommits{name: name, code: kerr.UnsupportedVersion.Code}
		}
		return out, nil
	}
	request := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
	for _, name := range groups {
		g := kmsg.NewDescribeShareGroupOffsetsRequestGroup()
		g.GroupID, g.Topics = name, nil // all topics
		request.Groups = append(request.Groups, g)
	}
	response, at, err := send[*kmsg.DescribeShareGroupOffsetsResponse](ctx, b, now, request)
	if err != nil {
		return nil, err
	}
	out := make([]groupCommits, 0, len(response.Groups))
	for _, g := range response.Groups {
		one := groupCommits{name: g.GroupID, code: g.ErrorCode, read: at}
		for _, t := range g.Topics {
			for _, s := range t.Partitions {
				c := commitOf(t.Topic, s.Partition, s.ErrorCode, s.StartOffset, s.LeaderEpoch)
				c.topic = t.TopicID
				if response.Version > 0 && s.Lag >= 0 {
					c.commit.Unfinished = model.Known(model.Offset(s.Lag))
				}
				one.commits = append(one.commits, c)
			}
		}
		out = append(out, one)
	}
	return out, nil
}
