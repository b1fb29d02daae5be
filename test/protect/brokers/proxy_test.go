package brokers

import (
	"bytes"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// write is one of the three writes of a change, in their order.
type write int

const (
	intentCommit write = iota + 1
	configChange
	resultCommit // or any other commit of a topic's record
)

// fault is called before a write reaches the broker, and again before its response reaches the instance. If it returns
// false, the connection is closed instead.
type fault func(in *instance, w write, done bool) bool

// writes is what a proxy has seen.
type writes struct {
	requests []string // the names of all that can change something
	groups   []string // for which it has committed offsets
	// open and committed are the kinds of the present and of the last transaction, or 0 for a heartbeat.
	open, committed write
	commits         int
	records         int // the commits with a topic's record
}

func (in *instance) seen() writes {
	in.s.mu.Lock()
	defer in.s.mu.Unlock()
	return in.writes
}

func (in *instance) wantNoWrites() {
	in.s.t.Helper()
	if requests := in.seen().requests; len(requests) > 0 {
		in.s.t.Errorf("%s sent %v", in.name, requests)
	}
}

func reads(request kmsg.Request) bool {
	switch r := request.(type) {
	case *kmsg.IncrementalAlterConfigsRequest:
		return r.ValidateOnly
	case *kmsg.AddPartitionsToTxnRequest: // without InitProducerID it fails, and doctor tests the ACLs with it
		return true
	case *kmsg.ApiVersionsRequest, *kmsg.MetadataRequest, *kmsg.FindCoordinatorRequest, *kmsg.FetchRequest, *kmsg.OffsetFetchRequest,
		*kmsg.OffsetForLeaderEpochRequest, *kmsg.ListOffsetsRequest, *kmsg.ListGroupsRequest, *kmsg.DescribeGroupsRequest,
		*kmsg.ConsumerGroupDescribeRequest, *kmsg.DescribeConfigsRequest, *kmsg.DescribeLogDirsRequest, *kmsg.DescribeACLsRequest,
		*kmsg.DescribeProducersRequest, *kmsg.DescribeTransactionsRequest, *kmsg.GetTelemetrySubscriptionsRequest:
		return true
	}
	return false
}

func (in *instance) admit(request kmsg.Request) bool {
	<-in.started
	if reads(request) {
		return true
	}
	if w := in.kindOf(request); w != 0 && in.fault != nil && !in.fault(in, w, false) {
		return false
	}
	s := in.s
	s.mu.Lock()
	defer s.mu.Unlock()
	in.writes.requests = append(in.writes.requests, kmsg.NameForKey(request.Key()))
	switch r := request.(type) {
	case *kmsg.ProduceRequest:
		in.noteRecords(r)
	case *kmsg.IncrementalAlterConfigsRequest:
		for _, resource := range r.Resources {
			s.sent = append(s.sent, &change{
				IncrementalAlterConfigsRequestResource: resource, request: r, by: in, sentAt: time.Now(), announced: in.writes.committed == intentCommit,
			})
		}
	case *kmsg.InitProducerIDRequest:
		in.writes.open = 0
	case *kmsg.OffsetCommitRequest:
		if in.writes.groups = append(in.writes.groups, r.Group); !s.policy.restoreOffsets && !s.policy.commitsByDefault {
			s.t.Errorf("%s committed offsets for %s", in.name, r.Group)
		}
	case *kmsg.EndTxnRequest:
	default:
		s.t.Errorf("%s sent %s", in.name, kmsg.NameForKey(request.Key()))
	}
	return true
}

func (in *instance) kindOf(request kmsg.Request) write {
	switch r := request.(type) {
	case *kmsg.IncrementalAlterConfigsRequest:
		if !r.ValidateOnly {
			return configChange
		}
	case *kmsg.EndTxnRequest:
		if r.Commit {
			return in.seen().open
		}
	}
	return 0
}

func (in *instance) noteRecords(r *kmsg.ProduceRequest) {
	for _, topic := range r.Topics {
		for _, p := range topic.Partitions {
			batches := kmsg.FetchResponseTopicPartition{RecordBatches: p.Records}
			decoded, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &batches, kgo.DefaultDecompressor(), nil)
			if decoded.Err != nil {
				in.s.t.Errorf("decode the records of %s: %v", in.name, decoded.Err)
			}
			for _, record := range decoded.Records {
				switch {
				case !bytes.HasPrefix(record.Key, []byte("topic/")):
				case bytes.Contains(record.Value, []byte(`"pending":true`)):
					in.writes.open = intentCommit
				case in.writes.open == 0:
					in.writes.open = resultCommit
				}
			}
		}
	}
}

func (in *instance) edit(request kmsg.Request, response kmsg.Response) bool {
	w := in.kindOf(request)
	in.note(request, response)
	return w == 0 || in.fault == nil || in.fault(in, w, true)
}

func (in *instance) note(request kmsg.Request, response kmsg.Response) {
	s := in.s
	s.mu.Lock()
	defer s.mu.Unlock()
	switch r := response.(type) {
	case *kmsg.DescribeLogDirsResponse:
		s.disk.show(r, s.id)
	case *kmsg.EndTxnResponse:
		if r.ErrorCode == 0 && request.(*kmsg.EndTxnRequest).Commit {
			in.writes.commits++
			if in.writes.open != 0 {
				in.writes.records++
			}
			in.writes.committed, in.writes.open = in.writes.open, 0
		}
	case *kmsg.IncrementalAlterConfigsResponse:
		for _, c := range s.sent {
			for _, resource := range r.Resources {
				if c.request == request && c.ResourceName == resource.ResourceName {
					c.refusal, c.responded = kerr.ErrorForCode(resource.ErrorCode), true
				}
			}
		}
	}
}
