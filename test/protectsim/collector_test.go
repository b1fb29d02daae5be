package protectsim

import (
	"context"
	"slices"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/poll"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// gaps are what a poll fails to read.
type gaps struct {
	topic *topic // its offsets and sizes
	group *group // its committed offsets
	// unlisted is set if that group is not listed either.
	unlisted bool
}

// exporter stands in for the collector, and runs the real predictor and verdicts.
type exporter struct {
	*process
	// plain is set if it watches the cluster as it would be without protect.
	plain     bool
	predictor *predictor.Predictor
	polls     int64
	last      *model.Snapshot
	report    *predictor.Report
	judge     verdict.Judge
	verdicts  []verdict.Verdict
}

func newExporter(p *process, plain bool) *exporter {
	config := predictor.Config{Poll: p.w.poll, ClockTolerance: second, PackReports: true}
	return &exporter{process: p, plain: plain, predictor: predictor.New(config), last: &model.Snapshot{}}
}

func (e *exporter) logOf(p *partition) *model.Log {
	if e.plain {
		return p.plain
	}
	return p.log
}

func (e *exporter) poll(missing gaps) rollback.Poll {
	e.last = e.snapshot(missing)
	step := poll.Step{Predictor: e.predictor, Lookup: e.lookup, Now: e.clock}
	report, _ := step.Run(context.Background(), e.last, poll.Running(e.predictor, e.polls, len(e.last.Partitions))...)
	e.polls, e.report = e.polls+1, report
	return rollback.Poll{Snapshot: e.last, Report: report, Predictor: e.predictor, Interval: e.w.poll}
}

func (e *exporter) evaluate(p rollback.Poll, status *protect.Status) {
	e.verdicts = e.judge.Evaluate(verdict.Input{
		Snapshot: p.Snapshot, Report: p.Report, Grace: 3 * p.Interval, Extensions: status.Extensions(),
	})
}

func (e *exporter) verdictOf(g *group) verdict.Verdict {
	for _, v := range e.verdicts {
		if v.Group == g.name && v.Topic == g.topic.name {
			return v
		}
	}
	return verdict.Verdict{}
}

func (e *exporter) lookup(_ context.Context, now func() model.Instant, batch []model.TimeQuestion) (out []model.TimeAnswer, _ []model.Problem) {
	for _, q := range batch {
		p := e.w.topic(q.Key.Topic).partitions[q.Key.Partition]
		out = append(out, model.TimeAnswer{TimeQuestion: q, Stamped: p.firstSince(e.logOf(p), q.At), Asked: now()})
	}
	return out, nil
}

func (e *exporter) snapshot(missing gaps) *model.Snapshot {
	w, now := e.w, e.clock()
	s := &model.Snapshot{
		Started: now, At: now, Reached: true, Brokers: map[model.BrokerID]model.Broker{}, Topics: map[string]model.Topic{},
		Partitions: map[model.PartitionKey]model.Partition{}, Groups: map[string]model.Group{},
	}
	settings := model.BrokerSettings{CheckInterval: w.check, OffsetsRetention: w.offsetsRetention, OffsetsCheck: w.tick}
	dirs := map[string]model.Volume{"/data": {}}
	for _, b := range w.brokers {
		if !b.down {
			s.Brokers[b.id] = model.Broker{ID: b.id, Up: true, LastAnswer: model.ReadAt(struct{}{}, now), Settings: model.ReadAt(settings, now), Dirs: dirs}
		}
	}
	for _, t := range w.topics {
		s.Topics[t.name] = e.readTopic(t)
		for _, p := range t.partitions {
			s.Partitions[p.key] = e.readPartition(t, p, missing.topic != t)
		}
	}
	for _, g := range w.groups {
		e.readGroup(s, g, missing)
	}
	s.GroupsSeen = len(s.Groups)
	return s
}

func (e *exporter) readTopic(t *topic) model.Topic {
	v := t.config()
	out := model.Topic{Name: t.name, ID: v.id, Partitions: int32(len(t.partitions)), Settings: map[model.BrokerID]model.Read[model.Settings]{}}
	for _, p := range t.partitions {
		read := e.last.Topics[t.name].Settings[p.leader]
		if _, fresh := read.FreshSince(e.clock().Add(-e.w.configs)); !fresh || e.plain || e.last.Topics[t.name].ID != v.id {
			read = model.ReadAt(e.logOf(p).Settings(), e.clock())
		}
		out.Settings[p.leader] = read
	}
	return out
}

func (e *exporter) readPartition(t *topic, p *partition, readable bool) model.Partition {
	out, log, now := e.last.Partitions[p.key], e.logOf(p), e.clock()
	if out.TopicID != t.config().id {
		out = model.Partition{Key: p.key, TopicID: t.config().id, Replicas: p.replicas, LeaderKnown: true}
	}
	out.Leader, out.LeaderEpoch = p.leader, p.epoch
	out.ISR = slices.DeleteFunc(slices.Clone(p.replicas), func(id model.BrokerID) bool { return e.w.brokers[id].down })
	if readable {
		out.LogStart, out.End = model.ReadAt(log.Start(), now), model.ReadAt(log.End(), now)
		out.Size = model.ReadAt(model.SizeRead{Bytes: log.Size(), EndBefore: log.End(), EndAfter: log.End(), LogStart: log.Start(), Still: true}, now)
		out.Oldest = model.ReadAt(p.firstSince(log, 0), now)
	}
	return out
}

func (e *exporter) readGroup(s *model.Snapshot, g *group, missing gaps) {
	out := model.Group{Name: g.name, Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer"}
	if g.members {
		out.State, out.Subscribed = "Stable", map[string]bool{g.topic.name: true}
	}
	last, known := e.last.Groups[g.name]
	switch {
	case missing.group == g && missing.unlisted:
		s.Problems = append(s.Problems, model.Problem{Stage: model.StageGroups, Cause: "COORDINATOR_LOAD_IN_PROGRESS"})
		if known {
			s.Groups[g.name] = last
		}
		return
	case !g.members && !g.committed():
		return
	case missing.group == g:
		s.Problems = append(s.Problems, model.Problem{Stage: model.StageOffsets, Cause: "deadline", Group: g.name})
		out.Offsets, out.OffsetsRead = last.Offsets, last.OffsetsRead
	default:
		out.Offsets, out.OffsetsRead = map[model.PartitionKey]model.Read[model.Commit]{}, model.ReadAt(struct{}{}, s.At)
		for i, offset := range g.offsets {
			if !g.expired {
				out.Offsets[g.topic.partitions[i].key] = model.ReadAt(model.Commit{Offset: offset, LeaderEpoch: -1}, s.At)
			}
		}
	}
	s.Groups[g.name] = out
}
