package findings_test

import (
	"fmt"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// BenchmarkFindings checks 2,000 topics of 5 partitions, with 500 groups that read 20 topics each.
func BenchmarkFindings(b *testing.B) {
	c := advicetest.Healthy()
	s := c.Snapshot()
	one := s.Topics["t"]
	s.Topics, s.Groups = map[string]model.Topic{}, map[string]model.Group{}
	s.Partitions = model.Partitions{}
	outlooks := map[model.PartitionKey]logs.Outlook{}
	for i := range 2000 {
		name := fmt.Sprint("topic-", i)
		s.Topics[name] = model.Topic{Name: name, Partitions: 5, Settings: one.Settings}
		for p := range int32(5) {
			part := c.Part
			part.Key = model.PartitionKey{Topic: name, Partition: p}
			s.Partitions.Put(part.Key, part)
			outlooks[part.Key] = c.Outlook
		}
	}
	report := c.Report().With(c.Pairs, outlooks)
	for i := range 500 {
		g := model.Group{Name: fmt.Sprint("group-", i), Offsets: &model.Offsets{}}
		for j := range 20 {
			for p := range int32(5) {
				g.Offsets.Put(model.PartitionKey{Topic: fmt.Sprint("topic-", (i*20+j)%2000), Partition: p}, model.ReadAt(model.Commit{}, noon))
			}
		}
		s.Groups[g.Name] = g
	}
	b.ReportAllocs()
	for b.Loop() {
		if f := reviewedFindings(s, report, nil, noon); len(f) != 0 {
			b.Fatalf("%d findings in healthy topics", len(f))
		}
	}
}
