package collector

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// The special timestamps of ListOffsets (ListOffsetsRequest).
const (
	timeOldest     = 0  // first record that has a timestamp
	timeLatest     = -1 // high watermark
	timeEarliest   = -2 // log start offset
	timeLocalStart = -4 // local log start offset of tiered storage, version 8
)

const detailMissingPartitions = "the response omits requested partitions"

// Replica IDs of ListOffsets. Only the leader serves a consumer; any replica serves the debugging
// ID from its own log.
const (
	replicaConsumer  = -1
	replicaDebugging = -2
)

// readCommitted is the isolation level at which timeLatest returns the last stable offset.
const readCommitted = 1

// offsetResult is the ListOffsets result for one partition. Its values are valid if code is 0.
type offsetResult struct {
	key       model.PartitionKey
	broker    model.BrokerID
	code      int16
	offset    int64
	timestamp int64
	read      model.Instant
}

// offsetWork is one ListOffsets request. A partition that appears twice gets INVALID_REQUEST.
type offsetWork struct {
	replica    int32
	isolation  int8
	topics     []kmsg.ListOffsetsRequestTopic
	partitions []kmsg.ListOffsetsRequestTopicPartition // of all topics, which hold slices of it
	internal   int                                     // how many of them, at the end, are of internalTopics
}

// add requests the first offset at or after a timestamp, which may be a special one. Call it in the order of the keys.
func (w *offsetWork) add(key model.PartitionKey, at int64) {
	if n := len(w.topics); n == 0 || w.topics[n-1].Topic != key.Topic {
		w.topics = append(w.topics, kmsg.ListOffsetsRequestTopic{Topic: key.Topic})
	}
	w.partitions = append(w.partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: key.Partition, CurrentLeaderEpoch: -1, Timestamp: at, MaxNumOffsets: 1})
	t := &w.topics[len(w.topics)-1]
	t.Partitions = w.partitions[len(w.partitions)-len(t.Partitions)-1:]
}

// addInternal is add for a partition of internalTopics. Call it after the watched ones are added.
func (w *offsetWork) addInternal(key model.PartitionKey, at int64) {
	w.add(key, at)
	w.internal++
}

// watched returns the number of watched partitions.
func (w *offsetWork) watched() int { return len(w.partitions) - w.internal }

// scopeOn returns what a failure of the whole request affects. It names no internal topic.
func (w *offsetWork) scopeOn(b *brokerClient) scope {
	if w.watched() == 0 {
		return scope{broker: b}
	}
	return scope{broker: b, topic: w.topics[0].Topic, count: w.watched()}
}

// extension adds partitions of internalTopics to the requests of one round.
type extension func(*poll, map[model.BrokerID]*offsetWork)

// offsetResponse is one broker's ListOffsets response. The zero value has no results.
type offsetResponse struct {
	broker model.BrokerID
	read   model.Instant
	topics []kmsg.ListOffsetsResponseTopic
}

func (r offsetResponse) all(yield func(offsetResult) bool) {
	for _, t := range r.topics {
		for _, one := range t.Partitions {
			key := model.PartitionKey{Topic: t.Topic, Partition: one.Partition}
			if !yield(offsetResult{key: key, broker: r.broker, code: one.ErrorCode, offset: one.Offset, timestamp: one.Timestamp, read: r.read}) {
				return
			}
		}
	}
}

// requestOffsets sends one ListOffsets to one broker.
//
// Raw request: kadm takes whole topics and a single timestamp, and cannot query followers.
func requestOffsets(ctx context.Context, b *brokerClient, now func() model.Instant, w *offsetWork) (offsetResponse, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.ReplicaID, request.IsolationLevel, request.Topics = w.replica, w.isolation, w.topics
	// Brokers apply the timeout only to lookups by time in remote storage (KIP-1075). kgo adds it to the time for which it keeps a
	// connection that hangs.
	timeout := max(0, b.budget)
	if isLookupByTime := w.partitions[0].Timestamp >= 0; isLookupByTime {
		timeout = max(timeout, time.Until(b.waits.longUntil))
	}
	request.TimeoutMillis = int32(timeout.Milliseconds())
	response, at, err := send[*kmsg.ListOffsetsResponse](ctx, b, now, request)
	if err != nil {
		return offsetResponse{}, err
	}
	return offsetResponse{b.id, at, response.Topics}, nil
}

// queryLeaders sends one ListOffsets per leader and calls apply for each successful result. It
// retries once after a leader change or topic deletion, with new metadata, and during an election
// (KIP-207). Remaining errors become problems of the stage. extend may be nil.
func (off *offsetReader) queryLeaders(p *poll, stage model.Stage, parts []*partition, at int64, extend extension, apply func(*partition, offsetResult)) {
	var retries []model.PartitionKey
	refresh := false
	for _, a := range off.queryLeadersOnce(p, stage, parts, at, extend, apply) {
		if leaderMayHaveMoved(a.code) || a.code == kerr.OffsetNotAvailable.Code || a.code == kerr.ReplicaNotAvailable.Code {
			retries = append(retries, a.key)
			refresh = refresh || leaderMayHaveMoved(a.code)
		} else {
			p.problems.addCode(stage, a.code, scope{broker: p.brokers[a.broker], topic: a.key.Topic})
		}
	}
	if refresh {
		off.topology.refresh(p)
	}
	for _, a := range off.queryLeadersOnce(p, stage, off.topology.partitionsOf(retries), at, nil, apply) {
		if leaderMayHaveMoved(a.code) {
			off.topology.invalidate()
		}
		p.problems.addCode(stage, a.code, scope{broker: p.brokers[a.broker], topic: a.key.Topic})
	}
}

// queryLeadersOnce sends one round and returns the results with an error code.
func (off *offsetReader) queryLeadersOnce(p *poll, stage model.Stage, parts []*partition, at int64, extend extension, apply func(*partition, offsetResult)) (failed []offsetResult) {
	work, leaderless := p.byLeader(parts, at)
	if leaderless > 0 {
		p.leaderless[stage] += leaderless
	}
	if extend != nil {
		extend(p, work)
	}
	for _, o := range fanOut(p, work, requestOffsets) {
		if o.err != nil {
			p.problems.add(stage, o.err, o.work.scopeOn(o.broker))
			continue
		}
		responded := 0
		for a := range o.result.all {
			part := off.topology.parts.Get(a.key)
			if part == nil {
				if hasMoved := off.topology.internal.applyOffset(a, at); hasMoved {
					off.topology.invalidate()
				}
				continue
			}
			responded++
			off.topology.noteTopicStatus(a)
			if a.code != 0 {
				failed = append(failed, a)
				continue
			}
			apply(part, a)
		}
		if missing := o.work.watched() - responded; missing > 0 {
			p.problems.addCause(stage, causeMissing, detailMissingPartitions, scope{broker: o.broker, count: missing})
		}
	}
	return failed
}

// queryOnce queries leaders without retrying. A failed request shows in its broker client, and the poll's regular reads
// report the errors of single partitions.
func (p *poll) queryOnce(brokers map[model.BrokerID]*brokerClient, parts []*partition, at int64) map[model.PartitionKey]model.Read[model.Offset] {
	offsets := make(map[model.PartitionKey]model.Read[model.Offset], len(parts))
	work, _ := p.byLeader(parts, at)
	for _, o := range fanOutTo(p, brokers, work, requestOffsets) {
		for a := range o.result.all {
			if a.code == 0 {
				offsets[a.key] = model.ReadAt(model.Offset(a.offset), a.read)
			}
		}
	}
	return offsets
}

// byLeader builds one request per leader and counts the partitions without one.
func (p *poll) byLeader(parts []*partition, at int64) (work map[model.BrokerID]*offsetWork, leaderless int) {
	work = map[model.BrokerID]*offsetWork{}
	for _, part := range parts {
		if p.online(part) {
			p.workFor(work, part.Leader, len(parts)).add(part.Key, at)
		} else {
			leaderless++
		}
	}
	return work, leaderless
}

// workFor returns a broker's request. A new one has room for an even share of total partitions.
func (p *poll) workFor(work map[model.BrokerID]*offsetWork, id model.BrokerID, total int) *offsetWork {
	if work[id] == nil {
		work[id] = &offsetWork{replica: replicaConsumer, partitions: make([]kmsg.ListOffsetsRequestTopicPartition, 0, total/len(p.brokers)+1)}
	}
	return work[id]
}

// leaderMayHaveMoved reports whether an error code of ListOffsets suggests that metadata is out of date.
func leaderMayHaveMoved(code int16) bool {
	switch code {
	case kerr.NotLeaderForPartition.Code, kerr.UnknownTopicOrPartition.Code, kerr.LeaderNotAvailable.Code,
		kerr.UnknownTopicID.Code, kerr.FencedLeaderEpoch.Code, kerr.UnknownLeaderEpoch.Code, kerr.KafkaStorageError.Code:
		return true
	}
	return false
}
