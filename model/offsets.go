package model

import (
	"maps"
	"slices"
	"sort"
)

// Offsets holds a group's committed offsets, sorted by topic and partition. A nil pointer is empty, and may be read.
// Snapshots share their Offsets, so only its maker may call Put.
type Offsets struct{ sorted []PartitionOffset }

// PartitionOffset is a group's committed offset on one partition. Each poll makes one for each pair, so the rare fields of its
// commit are behind a pointer.
type PartitionOffset struct {
	Key PartitionKey

	offset Offset
	readAt Instant
	epoch  int32
	isRead bool
	whole  *Commit // whole is nil if the commit has only an offset and a leader epoch.
}

func newPartitionOffset(key PartitionKey, read Read[Commit]) PartitionOffset {
	commit := read.value
	o := PartitionOffset{Key: key, offset: commit.Offset, readAt: read.at, epoch: commit.LeaderEpoch, isRead: read.ok}
	if commit != (Commit{Offset: o.offset, LeaderEpoch: o.epoch}) {
		o.whole = new(commit)
	}
	return o
}

// Offset returns the committed offset.
func (o *PartitionOffset) Offset() Offset { return o.offset }

// Commit returns the commit, with the time at which it was read.
func (o *PartitionOffset) Commit() Read[Commit] {
	if o.whole != nil {
		return Read[Commit]{*o.whole, o.readAt, o.isRead}
	}
	return Read[Commit]{Commit{Offset: o.offset, LeaderEpoch: o.epoch}, o.readAt, o.isRead}
}

// NewOffsets returns an empty list with room for this many offsets.
func NewOffsets(capacity int) *Offsets { return &Offsets{make([]PartitionOffset, 0, capacity)} }

// OffsetsOf returns a map's offsets.
func OffsetsOf(byKey map[PartitionKey]Read[Commit]) *Offsets {
	o := NewOffsets(len(byKey))
	for _, key := range slices.SortedFunc(maps.Keys(byKey), PartitionKey.Compare) {
		o.Put(key, byKey[key])
	}
	return o
}

// List returns the offsets in order. Callers must not modify them.
func (o *Offsets) List() []PartitionOffset {
	if o == nil {
		return nil
	}
	return o.sorted
}

// Len counts the offsets.
func (o *Offsets) Len() int { return len(o.List()) }

// All yields the offsets in order.
func (o *Offsets) All(yield func(PartitionKey, Read[Commit]) bool) {
	for _, offset := range o.List() {
		if !yield(offset.Key, offset.Commit()) {
			return
		}
	}
}

// Topics yields each topic in order, with the offsets on it. Callers must not modify them.
func (o *Offsets) Topics(yield func(string, []PartitionOffset) bool) {
	list := o.List()
	for from, to := 0, 0; from < len(list); from = to {
		topic := list[from].Key.Topic
		for to < len(list) && list[to].Key.Topic == topic {
			to++
		}
		if !yield(topic, list[from:to]) {
			return
		}
	}
}

// Topic returns the offsets on one topic. Callers must not modify them.
func (o *Offsets) Topic(name string) []PartitionOffset {
	list := o.List()
	from := sort.Search(len(list), func(i int) bool { return list[i].Key.Topic >= name })
	to := sort.Search(len(list), func(i int) bool { return list[i].Key.Topic > name })
	return list[from:to]
}

func (o *Offsets) position(key PartitionKey) (i int, found bool) {
	list := o.List()
	return sort.Find(len(list), func(i int) int { return key.Compare(list[i].Key) })
}

// Has reports whether there is an offset on a partition.
func (o *Offsets) Has(key PartitionKey) bool {
	_, found := o.position(key)
	return found
}

// Lookup returns the offset on a partition, and whether there is one.
func (o *Offsets) Lookup(key PartitionKey) (Read[Commit], bool) {
	if i, found := o.position(key); found {
		return o.sorted[i].Commit(), true
	}
	return Read[Commit]{}, false
}

// Get returns the offset on a partition, or one that was never read.
func (o *Offsets) Get(key PartitionKey) Read[Commit] {
	commit, _ := o.Lookup(key)
	return commit
}

// Put adds or replaces an offset. It is quick only if the keys come in order.
func (o *Offsets) Put(key PartitionKey, commit Read[Commit]) {
	offset := newPartitionOffset(key, commit)
	if count := len(o.sorted); count == 0 || o.sorted[count-1].Key.Compare(key) < 0 {
		o.sorted = append(o.sorted, offset)
		return
	}
	if i, found := o.position(key); found {
		o.sorted[i] = offset
	} else {
		o.sorted = slices.Insert(o.sorted, i, offset)
	}
}

// Without returns o, or a copy of it if there are offsets to drop.
func (o *Offsets) Without(drop func(PartitionKey) bool) *Offsets {
	isDropped := func(offset PartitionOffset) bool { return drop(offset.Key) }
	if !slices.ContainsFunc(o.List(), isDropped) {
		return o
	}
	return &Offsets{slices.DeleteFunc(slices.Clone(o.sorted), isDropped)}
}
