package collector

import "kafka-retention-exporter/model"

// localState holds the previous read of the log dirs and the mismatches found so far.
type localState struct {
	broker     model.LocalBroker
	at         model.Instant
	mismatches map[model.PartitionKey]mismatch
}

// mismatch counts consecutive comparisons in which a replica's files contradicted the Kafka API.
type mismatch struct {
	count int
	last  model.Difference
}

// minMismatches is the number of consecutive mismatches before one is reported. A single one is normal:
// leaders change, and a follower's retention check runs at another time than its leader's.
const minMismatches = 2

// compareLocal checks the last two reads of the log dirs against the responses received between
// them, and marks replicas that keep differing.
func (p *poll) compareLocal(now model.LocalBroker, at model.Instant) {
	st := &p.c.state.local
	mismatches := map[model.PartitionKey]mismatch{}
	for key, r := range now.Replicas {
		before, part := st.broker.Replicas[key], p.parts.Get(key)
		if before == nil || part == nil || before.TopicID != r.TopicID || part.TopicID != r.TopicID {
			continue
		}
		if start, known := part.LogStart.Get(); known && len(r.Segments) > 0 && r.Segments[0].Base > start {
			part.startDue = true // it has probably advanced
		}
		d := st.mismatches[key]
		if found, compared := compareReplica(before, r, part, now.ID, span{st.at, at}); compared {
			d.count, d.last = d.count+1, found
			if found == (model.Difference{}) {
				d.count = 0
			}
		}
		if d.count > 0 {
			mismatches[key] = d
		}
		if d.count >= minMismatches {
			r.Differs = model.Known(d.last)
		}
	}
	*st = localState{now, at, mismatches}
}

type span struct{ from, to model.Instant }

func (s span) contains(at model.Instant, ok bool) bool { return ok && s.from < at && at < s.to }

// compareReplica returns how the files differ from the responses received between two reads; compared is
// false if none was comparable. The log start offset only rises, so it must be at least the earlier
// read's first segment base. The size must match if both reads agree on it.
func compareReplica(before, after *model.LocalReplica, part *partition, localBroker model.BrokerID, between span) (found model.Difference, compared bool) {
	if len(before.Segments) == 0 || len(after.Segments) == 0 {
		return found, false
	}
	at, ok := part.LogStart.At()
	if between.contains(at, ok) {
		compared = true
		if start, _ := part.LogStart.Get(); before.Segments[0].Base > start {
			return model.Difference{Of: model.DifferingStart, Files: int64(before.Segments[0].Base), Told: int64(start)}, true
		}
	}
	at, ok = part.Size.At()
	if part.Leader != localBroker || before.Size() != after.Size() || before.Segments[0].Base != after.Segments[0].Base || !between.contains(at, ok) {
		return found, compared
	}
	if size, _ := part.Size.Get(); size.Bytes != after.Size() {
		return model.Difference{Of: model.DifferingSize, Files: int64(after.Size()), Told: int64(size.Bytes)}, true
	}
	return found, true
}
