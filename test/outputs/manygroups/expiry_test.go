package manygroups

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict/alertconfig"
)

const week = 7 * 24 * hour

// runs is a cluster on which a job took a new group ID at each run, for a week. Its last run ended at the start. The log
// has one record for each second since its first run.
type runs struct {
	count   int
	started model.Instant
}

func runName(i int) string { return fmt.Sprintf("job-%08x-0000-4000-8000-000000000000", i) }

func (r runs) endOfRun(i int) model.Instant {
	return r.started.Add(-week * model.Millis(r.count-1-i) / model.Millis(r.count))
}

func (r runs) firstSince(at model.Instant) model.OffsetAndTimestamp {
	first := r.started.Add(-week)
	offset := max(0, (at.Sub(first)+999)/1000)
	return model.OffsetAndTimestamp{Offset: model.Offset(offset), Timestamp: first.Add(offset * 1000), Found: true}
}

// poll returns the groups whose offsets have not expired by now.
func (r runs) poll(now model.Instant) *model.Snapshot {
	s := cluster{started: r.started}.Poll(context.Background(), func() model.Instant { return now })
	key, end := model.PartitionKey{Topic: "orders"}, r.firstSince(now).Offset
	settings, _ := s.Topics[key.Topic].Settings[1].Get()
	settings.RetentionMs, settings.SegmentMs = 4*week, week
	s.Topics[key.Topic] = model.Topic{Name: key.Topic, Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, now)}}
	partition := s.Partitions.Get(key)
	partition.LogStart, partition.End, partition.Oldest = model.ReadAt[model.Offset](0, now), model.ReadAt(end, now), model.ReadAt(r.firstSince(0), now)
	partition.Size = model.ReadAt(model.SizeRead{Bytes: 100 * model.Bytes(end), EndBefore: end, EndAfter: end, Still: true}, now)
	s.Partitions = model.PartitionsOf(partition)
	for i := range r.count {
		if now.Sub(r.endOfRun(i)) < week {
			s.Groups[runName(i)] = model.Group{
				Name: runName(i), Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer", OffsetsRead: model.ReadAt(struct{}{}, now),
				Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: r.firstSince(r.endOfRun(i)).Offset}, now)}),
			}
		}
	}
	return s
}

// The exporter polls every three hours, so that a week takes few polls and one falls within the page threshold.
func TestOnlyTheLastOfManyGeneratedGroupsPagesForItsExpiry(t *testing.T) {
	const interval = 3 * hour
	r := runs{count: 300, started: 1_800_000_000_000}
	if tier.IsFull() {
		r.count = 65_000
	}
	now := r.started.Add(hour)
	lookUp := func(_ context.Context, _ func() model.Instant, batch []model.TimestampLookup) (answers []model.LookupResult, _ []model.Problem) {
		for _, q := range batch {
			answer := model.LookupResult{TimestampLookup: q, Asked: now}
			if found := r.firstSince(q.At); found.Timestamp < now {
				answer.OffsetAndTimestamp = found
			}
			answers = append(answers, answer)
		}
		return answers, nil
	}
	e := engine.New(engine.Config{
		Predictor: predictor.New(predictor.Config{Poll: interval, BackgroundLookups: engine.BackgroundLookups}),
		Lookup:    lookUp, Now: func() model.Instant { return now }, Interval: interval, MaxAge: engine.MaxAge(interval),
	})
	paged := map[string]bool{}
	for ; now.Sub(r.started) < week+2*interval; now = now.Add(interval) {
		for _, v := range e.Step(t.Context(), engine.Input{Snapshot: r.poll(now)}).Verdicts {
			if v.Severity == alertconfig.Critical {
				paged[v.Group] = true
			}
		}
	}
	got := slices.Sorted(maps.Keys(paged))
	if want := []string{runName(r.count - 1)}; !slices.Equal(got, want) {
		t.Errorf("%d groups paged, such as %q; want %q", len(got), got[:min(3, len(got))], want)
	}
}
