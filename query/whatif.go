package query

import (
	"context"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

// WhatIfRequest is what the operator asks of whatif.
type WhatIfRequest struct {
	Proposals []whatif.Proposal
	// FromFile is set if the proposals are a change that is to be applied, so that only its own effect counts. Otherwise the
	// question is whether some values suffice.
	FromFile bool
	Factor   float64
	// Outage is what the readers must also survive, or 0.
	Outage model.Millis
	// AcceptLoss has the groups whose unread records the operator gives up, and AcceptNoReader the topics that need no known reader.
	AcceptLoss, AcceptNoReader []string
}

// AskSet returns the request for some changes to one topic, with the default factor.
func AskSet(topic string, changes ...advice.Change) WhatIfRequest {
	return WhatIfRequest{Proposals: []whatif.Proposal{{Topic: topic, Changes: changes}}, Factor: DefaultFactor}
}

// WhatIf returns what the proposals would delete. It is the only query that waits for brokers.
func WhatIf(ctx context.Context, r *engine.Result, now model.Instant, logs *LogReader, request WhatIfRequest) answers.WhatIf {
	var outcomes []whatif.Outcome
	for _, p := range request.Proposals {
		q := whatif.Question{
			Proposal: p, FromFile: request.FromFile, Factor: request.Factor,
			AcceptLoss: request.AcceptLoss, AcceptsNoReader: slices.Contains(request.AcceptNoReader, p.Topic),
		}
		outcomes = append(outcomes, whatIfOn(ctx, r, now, logs, q))
	}
	return answers.NewWhatIf(outcomes, request.Factor, request.FromFile).Surviving(request.Outage)
}

// whatIfOn adds what the exporter knows to the question about one topic, and answers it.
func whatIfOn(ctx context.Context, r *engine.Result, now model.Instant, logs *LogReader, q whatif.Question) whatif.Outcome {
	topic, config := q.Topic, topicConfig(r, q.Topic)
	if q.FromFile && q.ChangesNothing(config) {
		return whatif.Outcome{IsUnchanged: true}
	}
	if r.Report == nil {
		return whatif.WhatIf(q, nil, now)
	}
	if _, isWatched := r.Snapshot.Topics[topic]; !isWatched {
		q.NotFound = logs.lacks(ctx, topic)
		return whatif.WhatIf(q, nil, now)
	}
	if config != nil {
		q.Changes, q.Unsure = config.Resolve(q.Changes, func() []model.Inherited { return logs.inherited(ctx, topic) })
	}
	if q.FromFile && config != nil {
		q.Changes = slices.DeleteFunc(q.Changes, func(c advice.Change) bool { return !config.IsChangedBy(c) })
		if q.ChangesNothing(config) {
			return whatif.Outcome{IsUnchanged: true}
		}
	}
	q.Poll, q.Usage = r.Poll(), r.Habits.Readers(topic, r.Snapshot, r.Report)
	if q.Deletes {
		return whatif.WhatIf(q, nil, now)
	}
	q.Seen = r.Habits.LargestLag(topic)
	q.WithoutMembers = map[string]bool{}
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; v.Topic == topic {
			q.WithoutMembers[v.Group] = !r.Snapshot.Groups[v.Group].HasMembers()
		}
	}
	q.Replicas = whatif.ReplicasOf(r.Snapshot, topic)
	q.Release = whatif.ReleasesOf(r.Snapshot)
	topicLogs, failedLookups := logs.read(ctx, topic, q.Changes, now)
	q.Unsure = append(q.Unsure, failedLookups...)
	return whatif.WhatIf(q, topicLogs, now)
}

// topicConfig returns a topic's config, or nil if no current poll has it.
func topicConfig(r *engine.Result, topic string) *whatif.TopicConfig {
	if r.Report == nil {
		return nil
	}
	return whatif.TopicConfigOf(r.Snapshot, topic)
}

// Configs returns the config of each watched topic, from which a client learns which of its proposals change nothing.
func Configs(r *engine.Result) answers.Configs {
	all := answers.Configs{Topics: map[string]answers.TopicConfig{}}
	if r.Report == nil {
		return all
	}
	for topic := range r.Snapshot.Topics {
		if config := topicConfig(r, topic); config != nil {
			all.Topics[topic] = answers.TopicConfig(*config)
		}
	}
	return all
}
