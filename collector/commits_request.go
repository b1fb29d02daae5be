package collector

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// commitResponse yields a coordinator's groups. Each is valid until the next, which reuses its memory.
type commitResponse = iter.Seq[*groupCommits]

// eachGroup returns a commitResponse that has convert fill in one of n groups at a time.
func eachGroup(n int, at model.Instant, convert func(i int, to *groupCommits)) commitResponse {
	return func(yield func(*groupCommits) bool) {
		var one groupCommits
		for i := range n {
			one = groupCommits{read: at, commits: one.commits[:0]}
			convert(i, &one)
			if !yield(&one) {
				return
			}
		}
	}
}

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
func (c *partitionCommit) hasOtherTopicID(part *partition) bool {
	return c.topic != model.TopicID{} && c.topic != part.TopicID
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
func (f partitionFilter) requestCommits(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) (commitResponse, error) {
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
	return eachGroup(len(groups), at, func(i int, to *groupCommits) {
		to.name, to.code = groups[i], responses[i].ErrorCode
		for _, t := range responses[i].Topics {
			for _, c := range t.Partitions {
				to.commits = append(to.commits, commitOf(t.Topic, c.Partition, c.ErrorCode, c.Offset, c.LeaderEpoch))
			}
		}
	}), nil
}

// offsetFetchByName caps OffsetFetch below version 10, which returns topic IDs. Names are enough, since a
// topic's offsets are deleted with it.
type offsetFetchByName struct{ *kmsg.OffsetFetchRequest }

// MaxVersion implements kmsg.Request.
func (offsetFetchByName) MaxVersion() int16 { return 9 }

func (f partitionFilter) requestCommitsBatched(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) (commitResponse, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Groups = make([]kmsg.OffsetFetchRequestGroup, len(groups))
	for i, name := range groups {
		g := &request.Groups[i]
		g.Default()
		g.Group = name
		for topic, partitions := range f[name] {
			g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: topic, Partitions: partitions})
		}
	}
	response, at, err := send[*kmsg.OffsetFetchResponse](ctx, b, now, offsetFetchByName{request})
	if err != nil {
		return nil, err
	}
	return eachGroup(len(response.Groups), at, func(i int, to *groupCommits) {
		g := &response.Groups[i]
		to.name, to.code = g.Group, g.ErrorCode
		// The commits are sorted later, which is quick if their topics are in order.
		slices.SortFunc(g.Topics, func(a, b kmsg.OffsetFetchResponseGroupTopic) int { return strings.Compare(a.Topic, b.Topic) })
		for _, t := range g.Topics {
			for _, c := range t.Partitions {
				to.commits = append(to.commits, commitOf(t.Topic, c.Partition, c.ErrorCode, c.Offset, c.LeaderEpoch))
			}
		}
	}), nil
}

func commitOf(topic string, partition int32, code int16, offset int64, epoch int32) partitionCommit {
	return partitionCommit{
		key:    model.PartitionKey{Topic: topic, Partition: partition},
		code:   code,
		commit: model.Commit{Offset: model.Offset(offset), LeaderEpoch: epoch},
	}
}

// requestShareOffsets sends a DescribeShareGroupOffsets for each group, because Kafka 4.4 takes seconds for one that names
// several. If the broker lacks that API, each group gets UNSUPPORTED_VERSION.
//
// Raw request: in kadm one unauthorized group fails the whole call.
func requestShareOffsets(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) (commitResponse, error) {
	if !b.versions.Supports(platform.ShareGroupOffsets) {
		return eachGroup(len(groups), 0, func(i int, to *groupCommits) { to.name, to.code = groups[i], kerr.UnsupportedVersion.Code }), nil
	}
	requests := make([]kmsg.Request, len(groups))
	for i, name := range groups {
		allTopics := kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: name}
		requests[i] = &kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{allTopics}}
	}
	responses, at, err := sendAll[*kmsg.DescribeShareGroupOffsetsResponse](ctx, b, now, requests)
	if err != nil {
		return nil, err
	}
	responses = slices.DeleteFunc(responses, func(r *kmsg.DescribeShareGroupOffsetsResponse) bool { return len(r.Groups) == 0 })
	return eachGroup(len(responses), at, func(i int, to *groupCommits) {
		response := responses[i]
		g := &response.Groups[0]
		to.name, to.code = g.GroupID, g.ErrorCode
		for _, t := range g.Topics {
			for _, s := range t.Partitions {
				c := commitOf(t.Topic, s.Partition, s.ErrorCode, s.StartOffset, s.LeaderEpoch)
				c.topic = t.TopicID
				if response.Version > 0 && s.Lag >= 0 {
					c.commit.Unfinished = model.Known(model.Offset(s.Lag))
				}
				to.commits = append(to.commits, c)
			}
		}
	}), nil
}
