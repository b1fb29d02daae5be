// Package reporttest writes and reads the packed reports of the predictor as plain structs.
package reporttest

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/logs/audit"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// Draft is a report that a test can still change. Its fields mean what those of forecast.Report do.
type Draft struct {
	At            model.Instant
	Pairs         []forecast.Pair
	Partitions    map[model.PartitionKey]logs.Outlook
	Replicas      map[model.PartitionKey]logs.ReplicaOutlook
	Groups        map[string]forecast.GroupOutlook
	UnknownGroups map[string]forecast.Reason
	Audit         audit.Results
	Attention     model.ReadSchedule
	Sample        []model.PairKey
	Losses        []losses.Record
	DroppedLosses []losses.Dropped
	Remembered    remembered.List
}

// Pack returns the report that the draft describes.
func (d Draft) Pack() *forecast.Report {
	return forecast.Report{
		At: d.At, Replicas: d.Replicas, Groups: d.Groups, UnknownGroups: d.UnknownGroups, Audit: d.Audit,
		ReadSchedule: d.Attention, Sample: d.Sample, Losses: d.Losses, DroppedLosses: d.DroppedLosses, Remembered: d.Remembered,
	}.With(d.Pairs, d.Partitions)
}

// Pairs returns all forecasts of a report, in order.
func Pairs(r *forecast.Report) (all []forecast.Pair) {
	for _, f := range r.All() {
		all = append(all, *f)
	}
	return all
}

// Outlook returns the outlook of a partition, which is empty if the report has none.
func Outlook(r *forecast.Report, key model.PartitionKey) logs.Outlook {
	o, _ := r.Outlook(key)
	return o
}
