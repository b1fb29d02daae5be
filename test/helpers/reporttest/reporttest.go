// Package reporttest writes and reads the packed reports of the predictor as plain structs.
package reporttest

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Draft is a report that a test can still change. Its fields mean what those of predictor.Report do.
type Draft struct {
	At            model.Instant
	Pairs         []predictor.Forecast
	Partitions    map[model.PartitionKey]predictor.Outlook
	Replicas      map[model.PartitionKey]predictor.ReplicaOutlook
	Groups        map[string]predictor.GroupOutlook
	UnknownGroups map[string]predictor.Reason
	Audit         predictor.Audit
	Attention     model.Attention
	Sample        []model.PairKey
	Losses        []predictor.LossRecord
	DroppedLosses []predictor.DroppedLosses
}

// Pack returns the report that the draft describes.
func (d Draft) Pack() *predictor.Report {
	return predictor.Report{
		At: d.At, Replicas: d.Replicas, Groups: d.Groups, UnknownGroups: d.UnknownGroups, Audit: d.Audit,
		Attention: d.Attention, Sample: d.Sample, Losses: d.Losses, DroppedLosses: d.DroppedLosses,
	}.With(d.Pairs, d.Partitions)
}

// Pairs returns all forecasts of a report, in order.
func Pairs(r *predictor.Report) (all []predictor.Forecast) {
	for _, f := range r.All() {
		all = append(all, *f)
	}
	return all
}

// Outlook returns the outlook of a partition, which is empty if the report has none.
func Outlook(r *predictor.Report, key model.PartitionKey) predictor.Outlook {
	o, _ := r.Outlook(key)
	return o
}
