package verdict_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// plan judges the cluster, and returns the plan for billing.
func (c *cluster) plan() verdict.GroupPlan {
	c.t.Helper()
	c.after(0)
	return c.planOf("billing")
}

func (c *cluster) planOf(group string) verdict.GroupPlan {
	c.t.Helper()
	plan, err := verdict.NewPlanner(c.input, c.last).Plan(group)
	if err != nil {
		c.t.Fatal(err)
	}
	return plan
}

func startOf(p verdict.GroupPlan) plan.Start { return p.Start(plan.Choice{}) }

func mayStart(p verdict.GroupPlan) bool { return startOf(p).Answer == plan.StartSafe }

// uncommit removes the offset of a pair whose log has the offsets from 100 to 900. The group must read those from first on.
func uncommit(f *forecast.Pair, first model.Offset) {
	f.Position = forecast.Position{Kind: forecast.Assumed, Offset: first, FirstUnread: offsets(first)}
	f.Status, f.Backlog.Offsets = forecast.StatusNeverCommitted, offsets(900-first)
	f.Log.Start, f.Log.End, f.IfStopped.At = offsets(100), offsets(900), never()
}

// commitsOf lists where a choice moves each partition of orders, and why.
func commitsOf(plan verdict.GroupPlan, choice plan.Choice) string {
	commits, undecided := plan.Commits(choice)
	var words []string
	for _, commit := range commits {
		words = append(words, fmt.Sprintf("%d:%s>%d", commit.Partition, commit.Reason, commit.To))
	}
	for _, key := range undecided {
		words = append(words, fmt.Sprintf("%d:?", key.Partition))
	}
	return strings.Join(words, " ")
}

func TestAPlanGivesEachOffsetItsTargetAndReason(t *testing.T) {
	stopUnderKIP848 := func(c *cluster, expires model.Maybe[model.Instant]) {
		c.stop(3 * day).Expiry.At = expires
		c.snapshot.Groups["billing"] = model.Group{Kind: model.KindConsumer, State: "Empty", ProtocolType: "consumer"}
	}
	skip := func(c *cluster) { c.skip(c.pair(), 0, 3*day) }
	passOlder := func(c *cluster) { c.stop(3 * day); uncommit(&c.report.Pairs[1], 500) }
	for name, test := range map[string]struct {
		arrange   func(*cluster)
		overrides string
		choice    plan.Choice
		want      string
		isSafe    bool
	}{
		"valid offsets": {arrange: func(c *cluster) { c.stop(hour) }, isSafe: true},
		"below the log start": {
			arrange: func(c *cluster) { c.fallBehind(hour).Log.Start = offsets(1500) },
			want:    "0:below_log_start>1500 1:kept>1000",
		},
		"expired": {arrange: func(c *cluster) { c.stop(hour); c.expire(c.pair()) }, want: "0:expired>1000 1:kept>1000"},
		"never committed": {
			arrange: func(c *cluster) { c.stop(3 * day); uncommit(&c.report.Pairs[1], 100) },
			want:    "0:kept>1000 1:never_committed>100",
		},
		"older records":            {arrange: passOlder, want: "1:?"},
		"older records, latest":    {arrange: passOlder, choice: plan.Choice{AutoOffsetReset: plan.Latest}, want: "0:kept>1000 1:never_committed>500"},
		"older records, earliest":  {arrange: passOlder, choice: plan.Choice{AutoOffsetReset: plan.Earliest}, want: "0:kept>1000 1:never_committed>100"},
		"an override for latest":   {arrange: passOlder, overrides: "auto_offset_reset: latest", want: "0:kept>1000 1:never_committed>500"},
		"an override for earliest": {arrange: passOlder, overrides: "auto_offset_reset: earliest", want: "0:kept>1000 1:never_committed>100", isSafe: true},
		"one below the log start, before it counts as stopped": {
			arrange: func(c *cluster) {
				f := c.pair()
				f.Log.Start, f.Backlog.Offsets, f.Quality.Reason = offsets(1001), offsets(59), model.Known(forecast.SingleOffsetGap)
			},
			want: "0:below_log_start>1001 1:kept>1000",
		},
		"a skip":               {arrange: skip, isSafe: true},
		"a skip with a rewind": {arrange: skip, choice: plan.Choice{Rewind: true}, want: "0:skipped>2000 1:kept>1000", isSafe: true},
		"due to expire": {
			arrange: func(c *cluster) { stopUnderKIP848(c, c.in(hour)) },
			want:    "0:due_to_expire>1000 1:kept>1000", isSafe: true,
		},
		"far from an expiry":         {arrange: func(c *cluster) { stopUnderKIP848(c, c.in(day)) }, isSafe: true},
		"a commit postpones nothing": {arrange: func(c *cluster) { c.stop(3 * day).Expiry.At = c.in(hour) }, isSafe: true},
		"it seems abandoned": {
			arrange: func(c *cluster) {
				c.fallBehind(hour).Log.Start = offsets(1500)
				c.report.Pairs[0].Status, c.report.Pairs[1].Status = forecast.StatusAbandoned, forecast.StatusAbandoned
			},
			want: "0:below_log_start>1500 1:kept>1000",
		},
	} {
		c := newCluster(t)
		if test.overrides != "" {
			c.configure("[{group: billing, " + test.overrides + "}]")
		}
		test.arrange(c)
		plan := c.plan()
		if got := commitsOf(plan, test.choice); got != test.want || mayStart(plan) != test.isSafe {
			t.Errorf("%s: got %q and %+v, want %q", name, got, startOf(plan), test.want)
		}
	}
}

func TestARewindCountsTheOffsetsThatAreReadTwice(t *testing.T) {
	c := newCluster(t)
	c.skip(c.pair(), 0, hour)
	plan := c.plan()
	if o := plan.Offsets[0]; o.Rereads != 70_000-66_851 || o.RewindUntil != c.in(hour) || len(plan.Raises) != 1 {
		t.Errorf("%+v", plan)
	}
}

func TestOnlyARewindSetsAnOffsetThatTheExporterNoLongerSees(t *testing.T) {
	c := newCluster(t)
	c.fallBehind(hour).Log.Start = offsets(1500)
	c.skip(&c.report.Pairs[1], 0, hour)
	c.report.Pairs = c.report.Pairs[:1]
	p := c.plan()
	without, with := commitsOf(p, plan.Choice{}), commitsOf(p, plan.Choice{Rewind: true})
	if without != "0:below_log_start>1500" || with != without+" 1:skipped>2000" {
		t.Errorf("without a rewind %q, and with one %q", without, with)
	}
}

func TestAPlanRewindsASkipWhereTheGroupNoLongerHasAnOffset(t *testing.T) {
	for name, test := range map[string]struct {
		unconsumed    forecast.Unconsumed
		without, with string
	}{
		"nothing counts as unread": {forecast.NothingUnconsumed(), "", "0:kept>1000 1:skipped>2000"},
		"the whole log counts as unread": {
			forecast.Unconsumed{Offsets: offsets(79_900), Deadline: model.Known(start.Add(7 * day))},
			"0:kept>1000 1:never_committed>66851", "0:kept>1000 1:never_committed>2000",
		},
	} {
		c := newCluster(t)
		f := &c.report.Pairs[1]
		c.skip(f, 0, hour)
		leaveUnconsumed(f, test.unconsumed)
		f.Log.End = offsets(80_000)
		groupPlan := c.plan()
		if without, with := commitsOf(groupPlan, plan.Choice{}), commitsOf(groupPlan, plan.Choice{Rewind: true}); without != test.without || with != test.with {
			t.Errorf("%s: without a rewind %q, and with one %q", name, without, with)
		}
	}
}

func TestAPlanRewindsASkipThatOnlyASampleHasShown(t *testing.T) {
	for _, polledStart := range []model.Offset{500, 2000} {
		c := newCluster(t)
		f := c.pair()
		if polledStart > 1000 {
			c.fallBehind(hour)
		}
		skip := c.skip(f, 1000, hour)
		skip.Updated, skip.JumpedTo = c.now.Add(5000), 70_000
		f.Position.Offset, f.Log.Start = 1000, offsets(polledStart)
		groupPlan := c.plan()
		if got := commitsOf(groupPlan, plan.Choice{Rewind: true}); got != "0:skipped>2000 1:kept>1000" {
			t.Fatalf("with the log start %d, a rewind commits %q", polledStart, got)
		}
		if o := groupPlan.Offsets[0]; o.Committed != offsets(70_000) || o.Rereads != 70_000-66_851 || !c.last[0].Decision.Plan.InGroup.Rewinds {
			t.Errorf("with the log start %d: %+v and %+v", polledStart, o, c.last[0].Decision.Plan)
		}
	}
}

func TestOnlyTheOperatorMovesTheOffsetsOfAShareGroupOrAnExternalStore(t *testing.T) {
	for kind, isSafe := range map[model.GroupKind]bool{model.KindShare: true, model.KindExternal: false} {
		c := newCluster(t)
		c.fallBehind(hour)
		c.snapshot.Groups["billing"] = model.Group{Kind: kind}
		c.report.Pairs[0].Standing.GroupKind, c.report.Pairs[1].Standing.GroupKind = kind, kind
		if plan := c.plan(); len(plan.Offsets) != 0 || len(plan.ByHand) != 1 || len(plan.Raises) != 1 || mayStart(plan) != isSafe {
			t.Errorf("%s: %+v", kind, plan)
		}
	}
}

func TestAPartitionThatAGroupIsNotExpectedToReadIsSetOnlyIfTheGroupJoins(t *testing.T) {
	for _, neverJoined := range []bool{false, true} {
		c := newCluster(t)
		c.stop(hour)
		f := &c.report.Pairs[1]
		*f = forecast.Pair{
			Key: f.Key, Log: f.Log, Status: forecast.StatusNeverCommitted, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
			Standing:   forecast.Standing{NeverJoined: neverJoined},
			Unconsumed: forecast.Unconsumed{Offsets: offsets(800), Deadline: c.in(hour)},
		}
		f.Log.Start, f.Log.End = offsets(100), offsets(900)
		if plan := c.plan(); plan.Moves() == neverJoined || (len(plan.ByHand) == 1) != neverJoined {
			t.Errorf("never joined is %v: %+v", neverJoined, plan)
		}
		for _, a := range c.last[0].Alerts {
			if a.Decision.Plan.InGroup.Moves != (a.Name == verdict.NotConsumed) || a.Reason != "" {
				t.Errorf("%s has the reason %q and %+v", a.Name, a.Reason, a.Decision.Plan.InGroup)
			}
		}
	}
}

// leaveUnconsumed removes the offset of a pair whose log has the offsets from 100 to 900. The group is not expected to read them.
func leaveUnconsumed(f *forecast.Pair, u forecast.Unconsumed) {
	*f = forecast.Pair{
		Key: f.Key, Log: f.Log, Status: forecast.StatusNeverCommitted, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
		Unconsumed: u,
	}
	f.Log.Start, f.Log.End = offsets(100), offsets(900)
}

func TestAPlanSetsAPartitionWithoutACommitWhetherOrNotAnAlertWarnsOfIt(t *testing.T) {
	const set = "0:kept>1000 1:never_committed>891"
	for name, test := range map[string]struct {
		arrange func(*forecast.Pair)
		want    string
	}{
		"the deletion is far off":   {func(*forecast.Pair) {}, set},
		"the group seems abandoned": {func(f *forecast.Pair) { f.Status = forecast.StatusAbandoned }, set},
		"a commit may be on its way": {
			func(f *forecast.Pair) { f.Unconsumed.Deadline, f.Unconsumed.SeenArriving = never(), true }, set,
		},
		"old records that are kept forever": {func(f *forecast.Pair) { f.Unconsumed.Deadline = never() }, ""},
		"nothing is unread":                 {func(f *forecast.Pair) { f.Unconsumed = forecast.NothingUnconsumed() }, ""},
		"the group never joins":             {func(f *forecast.Pair) { f.Standing.NeverJoined = true }, ""},
		"no member subscribes":              {func(f *forecast.Pair) { f.Standing.Unsubscribed = true }, set},
	} {
		c := newCluster(t)
		leaveUnconsumed(&c.report.Pairs[1], forecast.Unconsumed{Offsets: offsets(9), Deadline: c.in(7 * day)})
		test.arrange(&c.report.Pairs[1])
		groupPlan := c.plan()
		got := commitsOf(groupPlan, plan.Choice{AutoOffsetReset: plan.Latest})
		if got != test.want || mayStart(groupPlan) != (test.want == "") || len(c.last[0].Alerts) > 0 {
			t.Errorf("%s: got %q, %+v and the alerts %+v, want %q", name, got, startOf(groupPlan), c.last[0].Alerts, test.want)
		}
	}
}

// mib is what each partition of addTopic gets in a second.
const mib = model.Bytes(1 << 20)

// addTopic adds a full topic with one partition on broker 1, on which a group without members has that much lag.
func (c *cluster) addTopic(group, topic string, limits topicconfig.Limits, lag model.Millis) {
	f := caughtUp(topic, 0)
	f.Key.Group = group
	f.State, f.Status, f.Backlog.Offsets, f.Standing.GroupState = model.Known(forecast.Empty), forecast.StatusStopped, offsets(5000), "Empty"
	f.Backlog.NextTimestamp, f.Backlog.Bytes = c.in(-lag), model.Known(model.Bytes(lag/1000)*mib)
	key := f.Key.PartitionKey
	if c.snapshot.Topics == nil {
		c.report.Pairs, c.snapshot.Topics, c.snapshot.Partitions = nil, map[string]model.Topic{}, model.Partitions{}
		c.snapshot.Brokers = map[model.BrokerID]model.Broker{1: {Dirs: map[string]model.Volume{"/data": {Replicas: map[model.PartitionKey]model.Bytes{}}}}}
	}
	c.report.Pairs = append(c.report.Pairs, f)
	c.snapshot.Groups[group] = model.Group{Name: group, State: "Empty", ProtocolType: "consumer"}
	lifetime := c.setLimits(topic, limits)
	oldest := model.OffsetAndTimestamp{Timestamp: c.now.Add(-lifetime), Found: true}
	c.snapshot.Partitions.Put(key, model.Partition{Leader: 1, Replicas: []model.BrokerID{1}, Oldest: model.ReadAt(oldest, c.now)})
	c.report.Partitions[key] = logs.Outlook{Rose: c.in(0), ByteRate: model.Known(float64(mib))}
	c.snapshot.Brokers[1].Dirs["/data"].Replicas[key] = model.Bytes(lifetime/1000) * mib
}

// setLimits changes the limits of a topic of addTopic, and returns how long it then keeps a record.
func (c *cluster) setLimits(topic string, limits topicconfig.Limits) (lifetime model.Millis) {
	settings := model.Settings{Policy: model.PolicyDelete, RetentionMs: limits.Age, RetentionBytes: limits.Size}
	c.snapshot.Topics[topic] = model.Topic{Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, c.now)}}
	lifetime = limits.Age
	if limits.Size >= 0 {
		lifetime = min(lifetime, model.Millis(limits.Size/mib)*1000)
	}
	for i := range c.report.Pairs {
		if f := &c.report.Pairs[i]; f.Key.Topic == topic {
			oldest := f.Backlog.NextTimestamp.Or(0)
			f.Log.RetentionMs, f.Log.RetentionBytes = model.Known(limits.Age), model.MaybeOf(limits.Size, limits.Size >= 0)
			f.Log.Lifetime, f.Backlog.Used = model.Known(lifetime), model.Known(float64(c.now.Sub(oldest))/float64(lifetime))
			f.AtItsRate.At = model.Known(max(c.now.Add(minute), oldest.Add(lifetime)))
			f.IfStopped.At, f.IfStopped.ByAge = f.AtItsRate.At, model.Known(oldest.Add(limits.Age))
		}
	}
	return lifetime
}

func (c *cluster) setFreeSpace(free model.Bytes) {
	dirs := c.snapshot.Brokers[1].Dirs
	dirs["/data"] = model.Volume{Usable: model.ReadAt(free, c.now), Replicas: dirs["/data"].Replicas}
}

// makeRaises applies the raises of a plan, as the tracker of raises would report them.
func (c *cluster) makeRaises(plan verdict.GroupPlan) {
	for _, r := range plan.Raises {
		c.setLimits(r.Topic(), r.From.After(r.Limits))
		c.input.Changes.Raised = append(c.input.Changes.Raised, r.Topic())
	}
}

func byAge(age model.Millis) topicconfig.Limits {
	return topicconfig.Limits{Age: age, Size: topicconfig.Unlimited}
}

func raisedTopics(plan verdict.GroupPlan) (topics []string) {
	for _, r := range plan.Raises {
		topics = append(topics, r.Topic())
	}
	return topics
}

func TestAPlanRaisesEachTopicThatAlertsOrLosesWithinFourHours(t *testing.T) {
	c := newCluster(t)
	c.configure("[{group: billing, topic: optional, required: false}]")
	c.addTopic("billing", "alerting", byAge(2*day), 36*hour)
	c.addTopic("billing", "long", byAge(7*day), hour)
	c.addTopic("billing", "optional", byAge(hour), hour)
	c.addTopic("billing", "short", byAge(3*hour), 10*minute)
	c.report.Pairs[2].State = model.Known(forecast.Lost)
	groupPlan := c.plan()
	if !slices.Equal(raisedTopics(groupPlan), []string{"alerting", "short"}) || !slices.Equal(groupPlan.LeftOut, []string{"optional"}) || len(groupPlan.Offsets) > 0 {
		t.Errorf("%+v", groupPlan)
	}
	if want := (plan.Start{Answer: plan.StartSafe, Until: c.in(165 * minute), UntilRaised: c.in(9*hour - 15*minute)}); !reflect.DeepEqual(startOf(groupPlan), want) {
		t.Errorf("the start is %+v, want %+v", startOf(groupPlan), want)
	}
	message := c.last[0].Decision.Plan
	if !reflect.DeepEqual(*message.Raise, groupPlan.Raises[0].Raise) || message.InGroup != (plan.StepKinds{OtherRaises: true}) {
		t.Errorf("the message has %+v", message)
	}
	for _, v := range c.last {
		if v.InPlan() != (v.Topic == "alerting" || v.Topic == "short") {
			t.Errorf("InPlan is %v for %s", v.InPlan(), v.Topic)
		}
	}
}

func TestAPlanCoversATopicThatTheGroupSeemsToHaveLeft(t *testing.T) {
	c := newCluster(t)
	c.addTopic("billing", "left", byAge(hour), hour)
	c.addTopic("billing", "long", byAge(7*day), hour)
	f := &c.report.Pairs[0]
	f.Status, f.Unconsumed = forecast.StatusLeft, f.AsUnconsumed()
	groupPlan, left := c.plan(), []string{"left"}
	if !slices.Equal(raisedTopics(groupPlan), left) || !slices.Equal(groupPlan.SeemsLeft, left) {
		t.Errorf("%+v", groupPlan)
	}
}

func TestATopicHasTheSameRaiseInThePlansOfAllGroups(t *testing.T) {
	c := newCluster(t)
	c.addTopic("audit", "orders", byAge(3*hour), 10*minute)
	c.addTopic("billing", "orders", byAge(3*hour), 5*hour)
	if billing, audit := c.plan(), c.planOf("audit"); len(billing.Raises) != 1 || !reflect.DeepEqual(billing.Raises, audit.Raises) {
		t.Errorf("billing has %+v, and audit %+v", billing.Raises, audit.Raises)
	}
}

func TestATopicNeedsNoSecondRaise(t *testing.T) {
	for _, age := range []model.Millis{14 * minute, hour, 6 * hour, 2 * day} {
		for _, size := range []model.Bytes{topicconfig.Unlimited, 512 * mib, 20 * gib} {
			for _, used := range []float64{0.9, 1.15, 1.9, 4} {
				c := newCluster(t)
				limits := topicconfig.Limits{Age: age, Size: size}
				c.addTopic("billing", "orders", limits, 0)
				lifetime := c.pair().Log.Lifetime.Or(0)
				// The lag grows under an open alert, which repeats its first raise for as long as that is enough.
				for _, share := range []float64{0.9, used} {
					c.report.Pairs = nil
					c.addTopic("billing", "orders", limits, model.Millis(share*float64(lifetime)))
					c.after(0)
				}
				c.pair().Losses.Last = c.in(0)
				first := c.plan()
				c.makeRaises(first)
				c.after(10 * minute)
				if second := c.plan(); len(first.Raises) != 1 || len(second.Raises) != 0 || c.last[0].Decision.Plan.Raise != nil {
					t.Errorf("%+v with %.2f used: first %+v, then %+v", limits, used, first.Raises, second.Raises)
				}
			}
		}
	}
}

func TestAllRaisesTogetherTakeAtMostFourFifthsOfTheFreeSpace(t *testing.T) {
	const free = 100 * gib
	c := newCluster(t)
	for i := range 10 {
		c.addTopic([]string{"audit", "billing"}[i/5], fmt.Sprint("t", i), byAge(hour), 55*minute)
	}
	c.report.Partitions[c.report.Pairs[9].Key.PartitionKey] = logs.Outlook{Rose: c.in(0), ByteRate: model.Known(1024.0)}
	c.setFreeSpace(free)
	plans := []verdict.GroupPlan{c.plan(), c.planOf("audit")}
	var extra model.Bytes
	for _, r := range slices.Concat(plans[0].Raises, plans[1].Raises) {
		extra += r.ExtraDisk
		if isSmall := r.Topic() == "t9"; r.Shrunk == isSmall || !r.DiskKnown {
			t.Errorf("%+v", r)
		}
	}
	if extra > free*8/10 || extra < free*7/10 {
		t.Errorf("the raises take %d GiB", extra/gib)
	}

	c.makeRaises(plans[0])
	c.makeRaises(plans[1])
	if second := c.plan(); len(second.Raises) != 0 || len(second.NoRoom) != 4 {
		t.Errorf("a second run has the raises %+v, and no room for %v", second.Raises, second.NoRoom)
	}
}

func TestTheDiskSpaceOfARaise(t *testing.T) {
	tier := func(local model.Millis) func(*cluster) {
		return func(c *cluster) {
			settings := model.Settings{Policy: model.PolicyDelete, RetentionMs: day, RetentionBytes: -1, Tiered: true, LocalRetentionMs: local, LocalRetentionBytes: model.SameAsTotal}
			c.snapshot.Topics["orders"].Settings[1] = model.ReadAt(settings, c.now)
		}
	}
	const twoDays = 2 * 86_400 * mib
	for name, test := range map[string]struct {
		arrange func(*cluster)
		want    model.Bytes
	}{
		"an observed rate":               {func(*cluster) {}, twoDays},
		"a local log with its own limit": {tier(hour), 0},
		"a local log that follows":       {tier(model.SameAsTotal), twoDays},
	} {
		c := newCluster(t)
		c.addTopic("billing", "orders", byAge(day), 23*hour)
		test.arrange(c)
		if r := c.plan().Raises[0]; r.Limits.Age != 3*day || r.ExtraDisk != test.want || r.DiskKnown {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestAGrowthThatWasNotObservedFollowsFromTheSizeAndAgeOfTheLog(t *testing.T) {
	c := newCluster(t)
	c.addTopic("billing", "orders", byAge(day), 23*hour)
	key := c.pair().Key.PartitionKey
	oldest := model.OffsetAndTimestamp{Found: true, Timestamp: c.now.Add(-2 * day)}
	c.report.Partitions[key] = logs.Outlook{}
	c.snapshot.Partitions.Put(key, model.Partition{Leader: 1, Replicas: []model.BrokerID{1}, Oldest: model.ReadAt(oldest, c.now)})
	// The log gets 1.76 GiB in an hour, so that 18 hours fit beside the 48 that it has. That is rounded down to whole days.
	c.setFreeSpace(40 * gib)
	if r := c.plan().Raises[0]; r.Limits.Age != 2*day || !r.Shrunk || r.ExtraDisk != 0 {
		t.Errorf("%+v", r)
	}
}

func TestATopicIsLeftToProtectUnlessThatCannotRaiseIt(t *testing.T) {
	for _, raises := range []bool{true, false} {
		c := newCluster(t)
		c.fallBehind(hour)
		c.input.Cover = func(string, string) plan.Cover { return plan.Cover{Matched: true, Raises: raises} }
		c.input.Changes.Extensions = map[string]plan.Extension{"orders": {
			Original: &forecast.TopicReport{}, Groups: map[string]plan.Protection{"billing": {Until: c.in(3 * day)}},
		}}
		plan := c.plan()
		byHand := len(plan.Raises) == 1 && plan.Raises[0].EndsProtection && c.last[0].Decision.Plan.Raise != nil
		if byHand == raises || (len(plan.LeftToProtect) == 1) != raises {
			t.Errorf("protect raises is %v: %+v", raises, plan)
		}
	}
}

func TestAStartIsSafeNoLongerThanTheProtectionLasts(t *testing.T) {
	c := newCluster(t)
	c.addTopic("billing", "orders", byAge(7*day), day)
	c.input.Changes.Extensions = map[string]plan.Extension{"orders": {
		Original: &forecast.TopicReport{}, Groups: map[string]plan.Protection{"billing": {Until: c.in(day)}},
	}}
	if start := startOf(c.plan()); start.Until != c.in(day) {
		t.Errorf("%+v", start)
	}
}

func TestASafeStartEndsNoLaterThanTheDeadlineOfTheVerdict(t *testing.T) {
	for name, arrange := range map[string]func(*cluster){
		"the end of a protection is unknown": func(c *cluster) {
			original := *c.stop(hour)
			c.stop(3 * day)
			c.input.Changes.Extensions = map[string]plan.Extension{"orders": {Original: &forecast.TopicReport{Pairs: []forecast.Pair{original}}}}
		},
		"skipped records are deleted first": func(c *cluster) { c.skip(c.pair(), 0, hour) },
		"the offsets expire first":          func(c *cluster) { c.stop(3 * day).Expiry.At = c.in(hour) },
	} {
		c := newCluster(t)
		c.report.Pairs[0].IfStopped.At, c.report.Pairs[1].IfStopped.At = c.in(7*day), c.in(7*day)
		arrange(c)
		if start := startOf(c.plan()); start.Answer != plan.StartSafe || start.Until != c.in(hour) || c.last[0].Deadline != c.in(hour) {
			t.Errorf("%s: the start is %+v, and the deadline %v", name, start, c.last[0].Deadline)
		}
	}
}

func TestAPartialPlanCallsNoStartSafe(t *testing.T) {
	for want, arrange := range map[plan.GapReason]func(*cluster){
		plan.OtherSidecars:  func(c *cluster) { c.input.Part.LeadersOf = model.Known[model.BrokerID](1) },
		plan.TopicsExcluded: func(c *cluster) { c.snapshot.Groups["billing"] = model.Group{HasExcludedTopics: true} },
		plan.ReadFailed:     func(c *cluster) { c.hide(forecast.Unreadable) },
		plan.BeyondLogEnd:   func(c *cluster) { c.pair().Quality.Reason = model.Known(forecast.BeyondEnd) },
	} {
		c := newCluster(t)
		arrange(c)
		if plan := c.plan(); len(plan.Gaps) != 1 || !plan.HasGap(want) || mayStart(plan) || wording.GapText(&plan, plan.Gaps[0]) == "" {
			t.Errorf("%s: %+v", want, plan)
		}
	}
}

func TestAPlanWithoutHistorySetsNoOffsetWhereThereIsNoCommit(t *testing.T) {
	c := newCluster(t)
	c.fallBehind(hour).Log.Start = offsets(1500)
	uncommit(&c.report.Pairs[1], 100)
	p := c.plan()
	p.AddGap(plan.NoHistory)
	if got := commitsOf(p, plan.Choice{}); got != "0:below_log_start>1500" {
		t.Error(got)
	}
}

func TestAGroupThatIsNotWatchedHasNoPlan(t *testing.T) {
	c := newCluster(t)
	c.snapshot.GroupsUnwatched = []string{"excluded"}
	c.after(0)
	for group, want := range map[string]error{"excluded": plan.ErrGroupExcluded, "other": plan.ErrNoSuchGroup} {
		if _, err := verdict.NewPlanner(c.input, c.last).Plan(group); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", group, err, want)
		}
	}
}

func TestTheSavedAlertsGrowNoFasterThanTheTopics(t *testing.T) {
	savedSize := func(topics int) (size int) {
		c := newCluster(t)
		for i := range topics {
			c.addTopic("billing", fmt.Sprintf("t%04d", i), byAge(hour), hour)
			c.report.Pairs[i].State = model.Known(forecast.Lost)
		}
		if plan := c.plan(); len(plan.Offsets) != topics || len(plan.Raises) != topics {
			t.Errorf("%d topics have %d offsets and %d raises", topics, len(plan.Offsets), len(plan.Raises))
		}
		for _, record := range verdict.Save(c.last, wording.ToSave) {
			size += len(record)
		}
		return size
	}
	if few, many := savedSize(10), savedSize(1000); many > 100*few {
		t.Errorf("10 topics take %d bytes, and 1,000 take %d", few, many)
	}
}

func TestARestoredAlertShowsNoStoredReset(t *testing.T) {
	const (
		raise = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name ` + "orders --add-config 'retention.ms=3'"
		reset = "kafka-consumer-groups.sh --group billing --topic orders:0 --reset-offsets --to-offset 5 --dry-run"
	)
	for command, want := range map[string]string{raise + "\n" + reset: raise, raise + " && " + reset: raise, reset: ""} {
		alert := map[string]any{"n": verdict.RecordsLost, "s": critical, "x": []string{"It has no members.", "", "Otherwise:", command}, "xn": "Stop it.\nUse --execute."}
		record, _ := json.Marshal(map[string]any{"g": "billing", "t": "orders", "as": []any{alert}})
		d := new(verdict.Judge).Restore([]json.RawMessage{record})[0].Alerts[0].Decision
		message := wording.Message(d, shell.NoLogin)
		if wording.Of(d).Command != want || strings.Contains(message, "--execute") || !strings.Contains(message, verdict.WaitForStatusPage) {
			t.Errorf("%s\nis restored as\n%s", command, message)
		}
	}
}
