package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// readShareOffsets reads the start offsets of share groups. The group coordinator gets them from the
// share coordinator, which on Kafka 4.4 occasionally takes over two seconds. The request is
// isolated so that other groups are not affected.
func (p *poll) readShareOffsets(work map[model.BrokerID][]string) {
	if len(work) == 0 {
		return
	}
	isolated := p.isolatedBrokers(p.c.config.BrokerDeadline * 3 / 2)
	p.fetchCommits(isolated, work, requestShareOffsets)
	p.noteIsolatedFailures(isolated)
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

// setShareAssignment treats the partitions in which an active share group has state as assigned. That
// includes start offset -1, which lasts until the first acknowledgement.
func (p *poll) setShareAssignment(g *model.Group, response *groupCommits) {
	if !g.HasMembers() {
		return
	}
	g.Assigned, g.Subscribed = map[model.PartitionKey]bool{}, map[string]bool{}
	for _, c := range response.commits {
		if p.parts.Get(c.key) != nil && !c.hasOtherTopicID(p.topics[c.key.Topic]) {
			g.Assigned[c.key], g.Subscribed[c.key.Topic] = true, true
		}
	}
}
