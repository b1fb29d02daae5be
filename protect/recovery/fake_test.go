package recovery

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	hour         = model.Millis(3_600_000)
	pollInterval = 30 * time.Second
	// exporterSkew is how far the exporter's clock is behind that of the run.
	exporterSkew = 5 * hour
	neededAge    = 9 * hour
	logEnd       = 1000
)

var (
	orders0 = model.PartitionKey{Topic: "orders"}
	orders1 = model.PartitionKey{Topic: "orders", Partition: 1}
	clicks0 = model.PartitionKey{Topic: "clicks"}

	billing   = Options{Group: "billing"}
	errKilled = errors.New("killed")
)

// world is a cluster and an exporter in virtual time. The group billing is stopped, and below the log start on orders0.
// Both topics need a raise.
type world struct {
	now        model.Instant
	limits     map[string]topicconfig.Limits
	logStarts  map[model.PartitionKey]model.Offset
	commits    map[model.PartitionKey]protect.Commit
	hasMembers bool
	members    Members
	logEnd     model.Offset
	pending    []model.PartitionKey

	// calls has the name of each call to Kafka, and writes counts those that have changed it.
	calls  []string
	writes int
	// before runs ahead of each call to Kafka, and eachSecond as time passes.
	before     func(call string)
	eachSecond func()
	// killAt is the number of calls after which all calls and waits fail, or 0.
	killAt              int
	alterErrs           map[string]error
	commitErr, groupErr error
	logErrs             map[model.PartitionKey]error
	reportLimits        func(topic string, l *TopicLimits)

	answer   Answer
	nextPoll model.Instant
	// edit changes the answer of each poll.
	edit     func(*Answer)
	askErr   error
	progress []string
}

func newWorld() *world {
	short := topicconfig.Limits{Age: hour, Size: topicconfig.Unlimited}
	return &world{
		now:       model.Instant(1000 * hour),
		limits:    map[string]topicconfig.Limits{"orders": short, "clicks": short},
		logStarts: map[model.PartitionKey]model.Offset{orders0: 100, orders1: 100, clicks0: 100},
		commits: map[model.PartitionKey]protect.Commit{
			orders0: {Offset: 40, Metadata: "a"}, orders1: {Offset: 150, Metadata: "b"}, clicks0: {Offset: 200, Metadata: "c"},
		},
		logEnd: logEnd, before: func(string) {}, eachSecond: func() {}, edit: func(*Answer) {}, reportLimits: func(string, *TopicLimits) {},
	}
}

// run polls if the exporter never has, and then runs the executor.
func (w *world) run(o Options) Result {
	if w.nextPoll == 0 {
		w.poll()
	}
	w.calls, w.writes, w.progress = nil, 0, nil
	report := func(line string) { w.progress = append(w.progress, line) }
	return Executor{Kafka: w, Plans: w, Clock: w, Progress: report}.Run(context.Background(), o)
}

func (w *world) exporterTime() model.Instant { return w.now.Add(-exporterSkew) }

// poll makes a plan by the rules of the real one: it raises what is too short, and lists all offsets if one must move.
func (w *world) poll() {
	at := w.exporterTime()
	groupPlan := verdict.GroupPlan{Group: "billing", At: at, HasMembers: w.hasMembers, Expiry: model.Known(model.Forever)}
	for _, topic := range slices.Sorted(maps.Keys(w.limits)) {
		if present := w.limits[topic]; topicconfig.RetentionMs.KeepsLess(int64(present.Age), int64(neededAge)) {
			groupPlan.Raises = append(groupPlan.Raises, plannedRaise(topic, present, topicconfig.Limits{Age: neededAge}))
		}
		groupPlan.Topics = append(groupPlan.Topics, plan.PlannedTopic{
			Topic: topic, Partitions: w.partitionsOf(topic), Limits: w.limits[topic],
			ResumeBy: model.Known(at.Add(w.limits[topic].Age)), ResumeByIfRaised: model.Known(at.Add(neededAge)),
		})
	}
	for _, key := range []model.PartitionKey{clicks0, orders0, orders1} {
		commit, hasCommit := w.commits[key]
		offset := plan.PlannedOffset{
			PartitionKey: key, Reason: plan.OffsetKept, Committed: model.MaybeOf(commit.Offset, hasCommit),
			LogStart: w.logStarts[key], LogEnd: w.logEnd, Target: max(commit.Offset, w.logStarts[key]),
		}
		if !hasCommit {
			offset.Reason, offset.Target = plan.OffsetExpired, 300
		} else if commit.Offset < offset.LogStart {
			offset.Reason = plan.BelowLogStart
		}
		groupPlan.Offsets = append(groupPlan.Offsets, offset)
	}
	w.answer = Answer{Plan: groupPlan, ClusterID: "c-1", PollStarted: at, Interval: pollInterval}
	w.edit(&w.answer)
	isDue := func(o plan.PlannedOffset) bool { return o.Reason != plan.OffsetKept }
	if !slices.ContainsFunc(w.answer.Plan.Offsets, isDue) {
		w.answer.Plan.Offsets, w.answer.Plan.OtherOffsets = nil, slices.Concat(w.answer.Plan.Offsets, w.answer.Plan.OtherOffsets)
	}
	w.nextPoll = w.now.Add(model.MillisOf(pollInterval))
}

func (w *world) partitionsOf(topic string) (n int32) {
	for key := range w.logStarts {
		if key.Topic == topic {
			n++
		}
	}
	return n
}

func plannedRaise(topic string, from, to topicconfig.Limits) plan.PlannedRaise {
	raise := plan.NewRaise(topic, from, to, false)
	raise.DiskKnown = true
	return plan.PlannedRaise{Raise: raise}
}

// offsetIn returns the plan's entry for a partition, during edit.
func offsetIn(a *Answer, key model.PartitionKey) *plan.PlannedOffset {
	return &a.Plan.Offsets[slices.IndexFunc(a.Plan.Offsets, func(o plan.PlannedOffset) bool { return o.PartitionKey == key })]
}

func (w *world) isKilled() bool { return w.killAt > 0 && len(w.calls) >= w.killAt }

func (w *world) call(name string) error {
	if w.isKilled() {
		return errKilled
	}
	w.before(name)
	w.calls = append(w.calls, name)
	return nil
}

func (w *world) count(call string) (n int) {
	for _, name := range w.calls {
		if name == call {
			n++
		}
	}
	return n
}

func (w *world) Now() model.Instant { return w.now }

func (w *world) Sleep(_ context.Context, d time.Duration) error {
	if w.isKilled() {
		return errKilled
	}
	const tick = 50
	for range model.MillisOf(d) / tick {
		if w.now = w.now.Add(tick); w.now%1000 == 0 {
			w.eachSecond()
		}
		if !w.now.Before(w.nextPoll) {
			w.poll()
		}
	}
	return nil
}

func (w *world) Latest(context.Context) (Answer, error) {
	w.answer.Now = w.exporterTime()
	return w.answer, w.askErr
}

func (w *world) ClusterID(context.Context) (string, error) { return "c-1", w.call("ClusterID") }

func (w *world) Limits(_ context.Context, topics []string) map[string]TopicLimits {
	err := w.call("Limits")
	out := map[string]TopicLimits{}
	for _, topic := range topics {
		limits := TopicLimits{OnLeaders: w.limits[topic], Highest: w.limits[topic], Partitions: w.partitionsOf(topic), Err: err}
		w.reportLimits(topic, &limits)
		out[topic] = limits
	}
	return out
}

func (w *world) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	err := w.call("Alter")
	errs := map[string]error{}
	for topic, settings := range changes {
		if err := errors.Join(err, w.alterErrs[topic]); err != nil {
			errs[topic] = err
			continue
		}
		for key, setting := range settings {
			w.limits[topic] = w.limits[topic].With(key, setting.Value)
		}
		w.writes++
	}
	return errs
}

func (w *world) Members(context.Context, string) (Members, error) {
	err := w.call("Members")
	w.members.Exist = w.hasMembers
	return w.members, errors.Join(err, w.groupErr)
}

func (w *world) Pending(context.Context, string, []model.PartitionKey) ([]model.PartitionKey, error) {
	return w.pending, w.call("Pending")
}

func (w *world) Commits(context.Context, string) (map[model.PartitionKey]protect.Commit, error) {
	err := w.call("Commits")
	return maps.Clone(w.commits), err
}

func (w *world) Logs(_ context.Context, partitions []model.PartitionKey) map[model.PartitionKey]execute.Log {
	err := w.call("Logs")
	out := map[model.PartitionKey]execute.Log{}
	for _, key := range partitions {
		out[key] = execute.Log{Start: w.logStarts[key], End: w.logEnd, Err: errors.Join(err, w.logErrs[key])}
	}
	return out
}

func (w *world) Commit(_ context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error {
	err := errors.Join(w.call("Commit"), w.commitErr)
	if w.hasMembers {
		err = execute.ErrHasMembers
	}
	if group != "billing" {
		panic("a commit for the group " + group)
	}
	errs := map[model.PartitionKey]error{}
	for key, commit := range commits {
		if err != nil {
			errs[key] = err
			continue
		}
		w.commits[key] = commit
		w.writes++
	}
	return errs
}

// wantOffsets compares the commits on orders0, orders1 and clicks0. An offset of -1 stands for none.
func (w *world) wantOffsets(t *testing.T, want ...model.Offset) {
	t.Helper()
	var got []model.Offset
	for _, key := range []model.PartitionKey{orders0, orders1, clicks0} {
		commit, hasCommit := w.commits[key]
		got = append(got, model.MaybeOf(commit.Offset, hasCommit).Or(-1))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the offsets are %v, want %v", got, want)
	}
}

// wantOutcome checks the exit code, the advice about the start, and that the steps or errors contain text.
func wantOutcome(t *testing.T, r Result, exit int, answer plan.StartAnswer, text string) {
	t.Helper()
	all := slices.Clone(r.Notes)
	for _, step := range r.Remaining {
		all = append(all, step.Text)
	}
	for _, err := range r.Errors {
		all = append(all, err.Error())
	}
	if r.Exit() != exit || r.Start.Answer != answer || !strings.Contains(strings.Join(all, "\n"), text) {
		t.Errorf("exit %d and %+v with %q; want exit %d, %s and %q", r.Exit(), r.Start, all, exit, answer, text)
	}
}
