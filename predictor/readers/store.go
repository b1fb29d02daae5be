package readers

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/rows"
)

// groupOnTopic is a reader: the state of one group on the partitions of one topic. A copy lacks the pairs that are added later.
type groupOnTopic struct {
	group string
	pairs []*pairstate.Pair // pairs is indexed by partition. It is nil where no state is kept.
}

// pair returns the group's state on a partition, or nil.
func (r groupOnTopic) pair(partition int32) *pairstate.Pair {
	if partition < 0 || int(partition) >= len(r.pairs) {
		return nil
	}
	return r.pairs[partition]
}

// all yields the reader's pairs with their partitions, in order.
func (r groupOnTopic) all(yield func(int32, *pairstate.Pair) bool) {
	for partition, pair := range r.pairs {
		if pair != nil && !yield(int32(partition), pair) {
			return
		}
	}
}

// store holds the readers. The zero value is empty. It may have pairs on partitions that are not polled, because an exporter that
// runs beside one broker stops polling a partition whose leader has moved away.
type store struct {
	topics     []topicReaders // topics is sorted by name.
	count      int            // count is the number of pairs.
	withOffset int            // withOffset counts the pairs that had a committed offset in the last poll.
	lastTopic  int            // lastTopic is the position in topics of the last search, which the next one usually repeats.
}

// topicReaders are the readers of one topic, sorted by group.
type topicReaders struct {
	name    string
	readers []groupOnTopic
}

func (t topicReaders) compare(topic string) int { return strings.Compare(t.name, topic) }

// partitions returns an upper bound on how many partitions the topic needs for the pairs of its readers.
func (t topicReaders) partitions() (count int32) {
	for _, r := range t.readers {
		count = max(count, int32(len(r.pairs)))
	}
	return count
}

func (r groupOnTopic) compare(group string) int { return strings.Compare(r.group, group) }

// anyWithoutOffset reports whether some pair had no committed offset in the last poll. Usually all pairs have one, and
// callers can then skip several passes over them.
func (st *store) anyWithoutOffset() bool { return st.withOffset < st.count }

// onTopic returns the readers of a topic, sorted by group.
func (st *store) onTopic(topic string) []groupOnTopic {
	if isRepeated := st.lastTopic < len(st.topics) && st.topics[st.lastTopic].name == topic; isRepeated {
		return st.topics[st.lastTopic].readers
	}
	i, found := slices.BinarySearchFunc(st.topics, topic, topicReaders.compare)
	if !found {
		return nil
	}
	st.lastTopic = i
	return st.topics[i].readers
}

// find returns a reader, which has no pairs if it is not tracked.
func (st *store) find(key model.ReaderKey) groupOnTopic {
	readers := st.onTopic(key.Topic)
	if i, found := slices.BinarySearchFunc(readers, key.Group, groupOnTopic.compare); found {
		return readers[i]
	}
	return groupOnTopic{group: key.Group}
}

func (st *store) findOrAdd(key model.ReaderKey) *groupOnTopic {
	i, found := slices.BinarySearchFunc(st.topics, key.Topic, topicReaders.compare)
	if !found {
		st.topics = slices.Insert(st.topics, i, topicReaders{name: key.Topic})
	}
	topic := &st.topics[i]
	i, found = slices.BinarySearchFunc(topic.readers, key.Group, groupOnTopic.compare)
	if !found {
		if count := len(topic.readers); count == cap(topic.readers) { // Insert would double the list, and it seldom grows again.
			topic.readers = append(make([]groupOnTopic, 0, rows.WithRoom(count)+1), topic.readers...)
		}
		topic.readers = slices.Insert(topic.readers, i, groupOnTopic{group: key.Group})
	}
	return &topic.readers[i]
}

// get returns the state of a pair, or nil if the pair is not tracked.
func (st *store) get(key model.PairKey) *pairstate.Pair {
	return st.find(key.Reader()).pair(key.Partition)
}

// add inserts a pair, unless a pair with that key exists.
func (st *store) add(key model.PairKey, pair *pairstate.Pair) {
	r, partition := st.findOrAdd(key.Reader()), key.Partition
	if missing := int(partition) + 1 - len(r.pairs); missing > 0 {
		r.pairs = append(r.pairs, make([]*pairstate.Pair, missing)...)
	}
	if r.pairs[partition] == nil {
		r.pairs[partition] = pair
		st.count++
	}
}

// onPartition yields the pairs of one partition with the names of their groups, in that order.
func (st *store) onPartition(key model.PartitionKey) iter.Seq2[string, *pairstate.Pair] {
	return func(yield func(string, *pairstate.Pair) bool) {
		for _, r := range st.onTopic(key.Topic) {
			if pair := r.pair(key.Partition); pair != nil && !yield(r.group, pair) {
				return
			}
		}
	}
}

// readers yields the readers, ordered by topic and group.
func (st *store) readers(yield func(model.ReaderKey, groupOnTopic) bool) {
	for _, topic := range st.topics {
		for _, r := range topic.readers {
			if !yield(model.ReaderKey{Group: r.group, Topic: topic.name}, r) {
				return
			}
		}
	}
}

// all yields the pairs, ordered by topic, group and partition.
func (st *store) all(yield func(model.PairKey, *pairstate.Pair) bool) {
	for reader, r := range st.readers {
		for partition, pair := range r.all {
			if !yield(reader.Pair(partition), pair) {
				return
			}
		}
	}
}

// byGroup yields the pairs, ordered by group, topic and partition.
func (st *store) byGroup(yield func(model.PairKey, *pairstate.Pair) bool) {
	var keys []model.ReaderKey
	for key := range st.readers {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, model.ReaderKey.Compare)
	for _, key := range keys {
		for partition, pair := range st.find(key).all {
			if !yield(key.Pair(partition), pair) {
				return
			}
		}
	}
}

// deleteFunc calls del once for each pair, and removes the pair if del returns true. It also removes the readers without pairs.
func (st *store) deleteFunc(del func(model.PairKey, *pairstate.Pair) bool) {
	before := st.count
	for reader, r := range st.readers {
		for partition, pair := range r.all {
			if del(reader.Pair(partition), pair) {
				r.pairs[partition] = nil
				st.count--
			}
		}
	}
	if st.count == before {
		return
	}
	isEmpty := func(r groupOnTopic) bool { return cmp.Or(r.pairs...) == nil }
	for i := range st.topics {
		st.topics[i].readers = slices.DeleteFunc(st.topics[i].readers, isEmpty)
	}
	st.topics = slices.DeleteFunc(st.topics, func(t topicReaders) bool { return len(t.readers) == 0 })
}
