package collector

import (
	"context"
	"slices"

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

// offsetQuery requests the first offset at or after a timestamp, which may be a special one.
type offsetQuery struct {
	key model.PartitionKey
	at  int64
}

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
	replica   int32
	isolation int8
	queries   []offsetQuery
}

// requestOffsets sends one ListOffsets to one broker.
//
// Raw request: kadm takes whole topics and a single timestamp, and cannot query followers.
func requestOffsets(ctx context.Context, b *brokerClient, now func() model.Instant, w offsetWork) ([]offsetResult, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.ReplicaID, request.IsolationLevel = w.replica, w.isolation
	// Brokers apply it only to lookups in remote storage (KIP-1075).
	request.TimeoutMillis = int32(b.budget.Milliseconds())
	request.Topics = offsetTopics(w.queries)
	response, at, err := send[*kmsg.ListOffsetsResponse](ctx, b, now, request)
	if err != nil {
		return nil, err
	}
	return offsetResults(response, b.id, at), nil
}

// offsetTopics groups queries by topic. It is fastest if they are sorted.
func offsetTopics(queries []offsetQuery) (topics []kmsg.ListOffsetsRequestTopic) {
	all := make([]kmsg.ListOffsetsRequestTopicPartition, len(queries))
	index, from := map[string]int{}, 0
	for i, q := range queries {
		all[i].Default()
		all[i].Partition, all[i].Timestamp = q.key.Partition, q.at
		if i+1 < len(queries) && queries[i+1].key.Topic == q.key.Topic {
			continue
		}
		run := slices.Clip(all[from : i+1])
		from = i + 1
		if t, seen := index[q.key.Topic]; seen {
			topics[t].Partitions = append(topics[t].Partitions, run...)
			continue
		}
		index[q.key.Topic] = len(topics)
		topics = append(topics, kmsg.ListOffsetsRequestTopic{Topic: q.key.Topic, Partitions: run})
	}
	return topics
}

func offsetResults(response *kmsg.ListOffsetsResponse, broker model.BrokerID, at model.Instant) []offsetResult {
	n := 0
	for i := range response.Topics {
		n += len(response.Topics[i].Partitions)
	}
	out := make([]offsetResult, 0, n)
	for _, t := range response.Topics {
		for _, one := range t.Partitions {
			out = append(out, offsetResult{
				key:    model.PartitionKey{Topic: t.Topic, Partition: one.Partition},
				broker: broker, code: one.ErrorCode, offset: one.Offset, timestamp: one.Timestamp, read: at,
			})
		}
	}
	return out
}

// queryLeaders sends one ListOffsets per leader and calls apply for each successful result. It
// retries once after a leader change or topic deletion, with new metadata, and during an election
// (KIP-207). Remaining errors become problems of the stage.
func (off *offsetReader) queryLeaders(p *poll, stage model.Stage, queries []offsetQuery, apply func(*partition, offsetResult)) {
	failed := off.queryLeadersOnce(p, stage, queries, apply)
	if len(failed) == 0 {
		return
	}
	var retries []offsetQuery
	refresh := false
	wanted := map[model.PartitionKey]int64{}
	for _, a := range queries {
		wanted[a.key] = a.at
	}
	for _, f := range failed {
		if r := retryFor(f.code); r != retryNever {
			retries = append(retries, offsetQuery{f.key, wanted[f.key]})
			refresh = refresh || r == retryMoved
			continue
		}
		off.offsetProblem(p, stage, f)
	}
	if refresh {
		off.topology.refresh(p)
	}
	for _, f := range off.queryLeadersOnce(p, stage, retries, apply) {
		off.offsetProblem(p, stage, f)
	}
}

// offsetProblem reports a partition's error and schedules a metadata refresh if its leader may have
// moved.
func (off *offsetReader) offsetProblem(p *poll, stage model.Stage, a offsetResult) {
	if retryFor(a.code) == retryMoved {
		off.topology.invalidate()
	}
	if off.topology.parts.Get(a.key) == nil {
		return // the topic was deleted
	}
	p.problems.addCode(stage, a.code, scope{broker: p.brokers[a.broker], topic: a.key.Topic})
}

// queryLeadersOnce sends one round and returns the results with an error code.
func (off *offsetReader) queryLeadersOnce(p *poll, stage model.Stage, queries []offsetQuery, apply func(*partition, offsetResult)) (failed []offsetResult) {
	work, leaderless := off.byLeader(p, queries)
	if leaderless > 0 {
		p.leaderless[stage] += leaderless
	}
	for _, o := range fanOut(p, work, requestOffsets) {
		if o.err != nil {
			p.problems.add(stage, o.err, scope{broker: o.broker, topic: o.work.queries[0].key.Topic, count: len(o.work.queries)})
			continue
		}
		responded := 0
		for _, a := range o.result {
			part := off.topology.parts.Get(a.key)
			if part == nil {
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
		if missing := len(o.work.queries) - responded; missing > 0 {
			p.problems.addCause(stage, causeMissing, detailMissingPartitions, scope{broker: o.broker, count: missing})
		}
	}
	return failed
}

// queryBestEffort queries leaders without retrying or reporting errors. The poll's regular reads report the
// same ones.
func (off *offsetReader) queryBestEffort(p *poll, queries []offsetQuery) map[model.PartitionKey]model.Read[model.Offset] {
	found := make(map[model.PartitionKey]model.Read[model.Offset], len(queries))
	work, _ := off.byLeader(p, queries)
	for _, o := range fanOut(p, work, requestOffsets) {
		for _, a := range o.result {
			if a.code == 0 {
				found[a.key] = model.ReadAt(model.Offset(a.offset), a.read)
			}
		}
	}
	return found
}

// byLeader builds one request per leader and counts the partitions without one.
func (off *offsetReader) byLeader(p *poll, queries []offsetQuery) (work map[model.BrokerID]offsetWork, leaderless int) {
	work = map[model.BrokerID]offsetWork{}
	for _, a := range queries {
		part := off.topology.parts.Get(a.key)
		if part == nil {
			continue
		}
		if !p.online(part) {
			leaderless++
			continue
		}
		p.addQuery(work, part.Leader, a, len(queries))
	}
	return work, leaderless
}

// addQuery adds one of total queries to the request for a leader.
func (p *poll) addQuery(work map[model.BrokerID]offsetWork, leader model.BrokerID, q offsetQuery, total int) {
	queries := work[leader].queries
	if queries == nil { // assume balanced leaders
		queries = make([]offsetQuery, 0, total/len(p.brokers)+1)
	}
	work[leader] = offsetWork{replica: replicaConsumer, queries: append(queries, q)}
}

// queriesFor returns a query with the given timestamp for each partition.
func queriesFor(parts []*partition, at int64) []offsetQuery {
	queries := make([]offsetQuery, len(parts))
	for i, part := range parts {
		queries[i] = offsetQuery{part.Key, at}
	}
	return queries
}

// retry says whether and how to repeat a ListOffsets in the same poll.
type retry int

const (
	retryNever retry = iota + 1
	retrySame        // transient error on the same leader
	retryMoved       // metadata is out of date
)

func retryFor(code int16) retry {
	switch code {
	case kerr.NotLeaderForPartition.Code, kerr.UnknownTopicOrPartition.Code, kerr.LeaderNotAvailable.Code,
		kerr.UnknownTopicID.Code, kerr.FencedLeaderEpoch.Code, kerr.UnknownLeaderEpoch.Code, kerr.KafkaStorageError.Code:
		return retryMoved
	case kerr.OffsetNotAvailable.Code, kerr.ReplicaNotAvailable.Code:
		return retrySame
	}
	return retryNever
}
