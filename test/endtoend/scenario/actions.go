package scenario

import (
	"context"
	"fmt"
	"time"
)

// Action is something that a script does to a topic, its producer or one of its groups.
type Action struct {
	name          string
	kind          Accident
	group         string // empty if it affects the topic
	unforeseeable bool
	recreates     bool
	resumes       bool // a stopped group resumes
	do            func(context.Context, *runner) error
}

// Accident is the kind of an event.
type Accident int

// The kinds of events. ConsumptionRateChanged and later ones affect a single group.
const (
	RecordsDeleted Accident = iota + 1
	TopicRecreated
	TopicConfigured
	ProducerStopped
	Backfilled
	TimestampsMovedAhead
	ConsumptionRateChanged
	MembersChanged
	PositionReset
)

// DeleteRecordsPast raises the log start to the given number of records past a group's last commit.
func DeleteRecordsPast(group string, records int64) Action {
	return Action{name: "delete records", kind: RecordsDeleted, unforeseeable: true, do: func(ctx context.Context, p *runner) error {
		g, err := p.group(group)
		if err != nil {
			return err
		}
		at, ok := g.commits.last()
		if !ok {
			return fmt.Errorf("group %s has no commit to delete past", group)
		}
		return p.ops.DeleteRecords(ctx, p.spec.Name, 0, at+records)
	}}
}

// Recreate deletes and re-creates the topic. The producer and the groups continue on the new one.
func Recreate() Action {
	return Action{name: "re-create topic", kind: TopicRecreated, unforeseeable: true, recreates: true, do: func(ctx context.Context, p *runner) error {
		p.topic.Lock() // blocks produces and commits
		defer p.topic.Unlock()
		if err := p.ops.DeleteTopic(ctx, p.spec.Name); err != nil {
			return err
		}
		if err := p.create(ctx); err != nil {
			return err
		}
		p.createdAt = time.Now()
		p.history.clear()
		for _, g := range p.groups {
			g.seek(0)
		}
		return nil
	}}
}

// Configure changes the topic's config.
func Configure(set map[string]string) Action {
	return Action{name: "configure topic", kind: TopicConfigured, unforeseeable: true, do: func(ctx context.Context, p *runner) error {
		return p.ops.AlterTopic(ctx, p.spec.Name, set)
	}}
}

// StopProducer stops the producer permanently.
func StopProducer() Action {
	return Action{name: "stop producer", kind: ProducerStopped, do: func(_ context.Context, p *runner) error {
		p.stopProducer()
		return nil
	}}
}

// Backfill appends one batch whose timestamps are spread evenly between two ages.
func Backfill(records int, oldest, newest time.Duration) Action {
	return Action{name: "backfill", kind: Backfilled, do: func(ctx context.Context, p *runner) error {
		now := time.Now()
		timestamps := make([]time.Time, records)
		for i := range timestamps {
			age := oldest - time.Duration(i)*(oldest-newest)/time.Duration(records)
			timestamps[i] = now.Add(-age)
		}
		return p.append(ctx, timestamps...)
	}}
}

// TimestampsAhead appends a record with a future timestamp.
func TimestampsAhead(by time.Duration) Action {
	return Action{name: "append a future timestamp", kind: TimestampsMovedAhead, do: func(ctx context.Context, p *runner) error {
		return p.append(ctx, time.Now().Add(by))
	}}
}
