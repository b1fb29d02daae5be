package predictor_test

import (
	"reflect"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
)

// The result must not depend on the order in which Go iterates over a snapshot's maps.
func TestSamePollsGiveTheSameResult(t *testing.T) {
	run := func() (*forecast.Report, predictor.Saved) {
		p := predictor.New(predictor.Config{Poll: pollInterval})
		var r *forecast.Report
		for at := hour; at < 2*hour; at += pollInterval {
			r = pollDeletingLogs(t, p, at)
		}
		return r, p.Save()
	}
	first, firstState := run()
	again, againState := run()
	if len(first.Losses) < 2 || len(firstState.Errors) == 0 {
		t.Fatalf("%d loss records and %d classes of forecast errors, want some of both", len(first.Losses), len(firstState.Errors))
	}
	if !reflect.DeepEqual(first, again) {
		t.Error("the reports differ")
	}
	if !reflect.DeepEqual(firstState, againState) {
		t.Error("the checkpoints differ")
	}
}

// pollDeletingLogs polls 30 partitions with segments of different lengths, which the same retention
// checks delete. One group has stopped on all of them, and the others have committed only on the first.
func pollDeletingLogs(t *testing.T, p *predictor.Predictor, at model.Millis, others ...string) *forecast.Report {
	const retention = 20 * minute
	logs := make([]*fixture, 30)
	for n := range logs {
		s, segment := newFixture(t, settings(retention, -1, 7*day)), model.Offset(100+23*n)
		expired := model.Offset((at - at%s.checkInterval - retention) / second)
		s.now, s.start, s.end = epoch.Add(at), expired-expired%segment, model.Offset(at/second)
		logs[n] = s
	}
	snap := logs[0].snapshot()
	topic := snap.Topics[key.Topic]
	topic.Partitions = int32(len(logs))
	snap.Topics[key.Topic] = topic
	for n, s := range logs {
		part := s.partition()
		part.Key.Partition = int32(n)
		snap.Partitions.Put(part.Key, part)
		addCommit(snap, "g", part.Key, 3500, s.now)
	}
	for _, group := range others {
		addCommit(snap, group, key, 3400, logs[0].now)
	}
	p.Observe(snap, predictor.Rules{})
	for range 6 {
		for _, q := range p.Lookups(len(logs)) {
			p.Learn([]model.LookupResult{logs[q.Key.Partition].lookUp(q)})
		}
	}
	return p.Report(snap.At)
}
