package probe

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
)

// Denies reports whether the broker at address denies an ACL for the named topic or group. That
// need not exist or be on this broker, because KafkaApis authorizes first. DescribeAcls would need
// an ACL itself, and misses super users and other authorizers.
func (p *Prober) Denies(ctx context.Context, address string, a acl.ACL, name string) (bool, error) {
	request := requestNeeding(a, name)
	if request == nil {
		return false, fmt.Errorf("no request tests %s", a.Name)
	}
	response, err := p.request(ctx, address, request)
	if err != nil {
		return false, fmt.Errorf("%s: %w", kmsg.NameForKey(request.Key()), err)
	}
	codes := errorCodes(response)
	return slices.Contains(codes, kerr.TopicAuthorizationFailed.Code) || slices.Contains(codes, kerr.GroupAuthorizationFailed.Code), nil
}

// requestNeeding returns a request without side effects, or nil. Metadata and FindCoordinator would
// not do: they can create topics.
func requestNeeding(a acl.ACL, name string) kmsg.Request {
	switch a {
	case acl.DescribeTopics:
		request, partition := kmsg.NewPtrListOffsetsRequest(), kmsg.NewListOffsetsRequestTopicPartition()
		partition.Timestamp = -1 // the high watermark
		request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: name, Partitions: []kmsg.ListOffsetsRequestTopicPartition{partition}}}
		return request
	case acl.TopicConfigs:
		return &kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name}}}
	case acl.DescribeGroups:
		return &kmsg.DescribeGroupsRequest{Groups: []string{name}}
	case acl.ReadShardGroup: // joining would take shards from the running exporters
		return &kmsg.HeartbeatRequest{Group: name, MemberID: "not-a-member", Generation: -1}
	}
	return nil
}

func errorCodes(response kmsg.Response) (codes []int16) {
	switch r := response.(type) {
	case *kmsg.ListOffsetsResponse:
		for _, topic := range r.Topics {
			for _, partition := range topic.Partitions {
				codes = append(codes, partition.ErrorCode)
			}
		}
	case *kmsg.DescribeConfigsResponse:
		for _, resource := range r.Resources {
			codes = append(codes, resource.ErrorCode)
		}
	case *kmsg.DescribeGroupsResponse:
		for _, group := range r.Groups {
			codes = append(codes, group.ErrorCode)
		}
	case *kmsg.HeartbeatResponse:
		codes = append(codes, r.ErrorCode)
	}
	return codes
}
