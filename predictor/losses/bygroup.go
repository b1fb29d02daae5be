package losses

import (
	"slices"
	"sort"
)

// OfGroup has some losses of one group, sorted by topic and partition.
type OfGroup []*Record

// ByGroup returns the records that pass a test, for each group.
func ByGroup(records []Record, test func(*Record) bool) map[string]OfGroup {
	byGroup := map[string]OfGroup{}
	for i := range records {
		if loss := &records[i]; test(loss) {
			byGroup[loss.Group] = append(byGroup[loss.Group], loss)
		}
	}
	for _, list := range byGroup {
		slices.SortFunc(list, func(a, b *Record) int { return a.Key().PartitionKey.Compare(b.Key().PartitionKey) })
	}
	return byGroup
}

// OnTopic returns the losses on one topic.
func (l OfGroup) OnTopic(topic string) OfGroup {
	from := sort.Search(len(l), func(i int) bool { return l[i].Topic >= topic })
	to := sort.Search(len(l), func(i int) bool { return l[i].Topic > topic })
	return l[from:to]
}

// OnPartition returns the losses on one partition. The list must have only one topic.
func (l OfGroup) OnPartition(partition int32) OfGroup {
	from := sort.Search(len(l), func(i int) bool { return l[i].Partition >= partition })
	to := sort.Search(len(l), func(i int) bool { return l[i].Partition > partition })
	return l[from:to]
}
