package recovery

// This file finds out whether a consumer of the group runs. One with assign() is no member, so only its commits show it.

import (
	"context"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/wording"
)

// quietTime is how long the commits must stay the same before one is moved. By default, clients commit every 5 s.
const quietTime = 6 * time.Second

const stopAndRepeat = " Stop its consumers, and run this command again."

// groupReading is what the coordinator has shown of the group, unless err is set.
type groupReading struct {
	members Members
	commits map[model.PartitionKey]protect.Commit
	err     error
}

func (r *run) readGroup(ctx context.Context) (g groupReading) {
	if g.members, g.err = r.Kafka.Members(ctx, r.Group); g.err == nil {
		g.commits, g.err = r.Kafka.Commits(ctx, r.Group)
	}
	return g
}

// watch is the first reading of the group, with the commits of the run itself.
type watch struct {
	groupReading
	since model.Instant
}

// beginWatch reads the group. An error counts only if the plan turns out to have offsets.
func (r *run) beginWatch(ctx context.Context) (ok bool) {
	r.watch = watch{r.readGroup(ctx), r.Clock.Now()}
	return !execute.IsTransient(r.watch.err)
}

// awaitQuietTime lets quietTime pass since the first reading of the commits, if the plan has offsets for a group without
// members. It then asks for the plan again, because offsets may have expired meanwhile.
func (r *run) awaitQuietTime(ctx context.Context) error {
	if planned, _ := r.plan().Commits(r.choice()); len(planned) == 0 || r.plan().HasMembers {
		return nil
	}
	if r.watch.err != nil {
		if err := execute.AwaitKafka(ctx, r.Clock, func() bool { return r.beginWatch(ctx) }); err != nil {
			return err
		}
	}
	rest := r.watch.since.Add(model.MillisOf(quietTime)).Sub(r.Clock.Now()).Duration()
	if rest <= 0 || r.watch.err != nil {
		return nil
	}
	r.report("Checking that no consumer still commits.")
	if err := execute.Sleep(ctx, r.Clock, rest); err != nil {
		return err
	}
	return r.askForPlan(ctx)
}

// signOfConsumer says in sentences what a reading of the group shows of a consumer that runs, or returns "".
func (r *run) signOfConsumer(g groupReading) string {
	if g.members.Exist || r.plan().HasMembers {
		return wording.MembersText(r.Group, g.members.Names, g.members.SomeAreStatic)
	}
	for key, commit := range g.commits { // An offset that has expired meanwhile is no sign of a consumer.
		before, existed := r.watch.commits[key]
		own, isOwn := r.written[key]
		if isSame := existed && before == commit || isOwn && own == commit; !isSame {
			return "The group has no members, but its commits still change."
		}
	}
	return ""
}
