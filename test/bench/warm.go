package main

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
)

const warmupRounds = 40

// warmUp repeats the exporter's costly requests. Until the JIT has compiled their paths they cost up
// to ten times as much, and the contender that polls first would pay that.
func warmUp(ctx context.Context, l *load, timestamps []time.Time) error {
	offsets, groups := kmsg.NewPtrOffsetFetchRequest(), kmsg.NewPtrDescribeGroupsRequest()
	for g := range l.size.Groups {
		group := kmsg.NewOffsetFetchRequestGroup()
		group.Group = groupName(g)
		offsets.Groups, groups.Groups = append(offsets.Groups, group), append(groups.Groups, group.Group)
	}
	configs, logDirs := kmsg.NewPtrDescribeConfigsRequest(), kmsg.NewPtrDescribeLogDirsRequest()
	for _, t := range l.topics {
		configs.Resources = append(configs.Resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: t.Topic, ConfigNames: collector.TopicConfigNames(),
		})
		logDirs.Topics = append(logDirs.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: t.Topic, Partitions: t.Partitions.Numbers()})
	}
	each := l.size.PartitionsPerTopic
	const latest, earliest = -1, -2
	for round := range warmupRounds {
		// Lookups also cover times before the first record and after the last.
		at := []int64{0, time.Now().UnixMilli(), timestamps[round*len(timestamps)/warmupRounds].UnixMilli()}[min(round%5, 2)]
		for _, request := range []kmsg.Request{
			kmsg.NewPtrMetadataRequest(), kmsg.NewPtrListGroupsRequest(), offsets, groups, configs, logDirs,
			listOffsets(l.topics, each, latest), listOffsets(l.topics, each, earliest), listOffsets(l.topics, each, at),
		} {
			if _, err := l.leader.Request(ctx, request); err != nil {
				return fmt.Errorf("warm up %s: %w", kmsg.NameForKey(request.Key()), err)
			}
		}
	}
	return nil
}

func listOffsets(topics []kadm.TopicDetail, partitionsPerTopic int, timestamp int64) *kmsg.ListOffsetsRequest {
	partitions := make([]kmsg.ListOffsetsRequestTopicPartition, partitionsPerTopic)
	for i := range partitions {
		partitions[i].Partition, partitions[i].Timestamp = int32(i), timestamp
	}
	request := kmsg.NewPtrListOffsetsRequest()
	for _, t := range topics {
		request.Topics = append(request.Topics, kmsg.ListOffsetsRequestTopic{Topic: t.Topic, Partitions: partitions})
	}
	return request
}
