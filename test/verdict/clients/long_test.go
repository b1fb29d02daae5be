package clients

import (
	"fmt"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	defaultPoll   = 30 * time.Second
	retention     = 150 * time.Second
	checkInterval = 37 * time.Second
	deletingFor   = 9 * time.Minute
	evaluateEvery = 10 * time.Second
)

// longRun is the suite in real time. Its add methods start groups and register the scenarios that
// drive them. The exporters start after all of those and before the scenarios run.
type longRun struct {
	*suite
	scenarios harness.Scenarios
	oneCheck  time.Time // of the broker's retention checks
	end       time.Time // of deletions

	exporter, full monitor
}

// monitor is an exporter with a Prometheus for each scale of the rules.
type monitor struct {
	*harness.Exporter
	shipped, shortened *prometheus
}

func (r *longRun) startMonitor(name string, flags ...string) monitor {
	e := r.StartExporter(name, flags...)
	return monitor{e, startPrometheus(e, shippedRules, evaluateEvery), startPrometheus(e, shortenedRules, evaluateEvery)}
}

// onBoth runs the same check with default flags and at full detail.
func (r *longRun) onBoth(t *testing.T, check func(*testing.T, monitor)) {
	harness.Scenarios{
		"default": func(t *testing.T) { check(t, r.exporter) },
		"full":    func(t *testing.T) { check(t, r.full) },
	}.Run(t)
}

func TestDefaultFlags(t *testing.T) {
	tier.Full(t)
	kafka := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"log.retention.check.interval.ms": fmt.Sprint(checkInterval.Milliseconds()),
	}})
	r := &longRun{suite: newSuite(t, kafka, 5*time.Second), scenarios: harness.Scenarios{}}
	r.oneCheck = r.addRetiredGroups()
	r.end = time.Now().Add(deletingFor)
	timed := r.addOrdinaryTopic("time", harness.ByTime, 80*time.Second)
	r.addOrdinaryTopic("size", harness.BySize, 55*time.Second)
	r.addPurging(timed)
	r.addDeadConsumers(timed)
	r.addIdleTransactionalTopics()
	r.addDeleteRecords()
	r.addRestart()

	r.exporter, r.full = r.startMonitor("exporter"), r.startMonitor("full", endtoend.FullDetail)
	r.scenarios.Run(t)
	r.AwaitReading(t, r.controls()...)
	r.AwaitRecovery(t, r.Groups)
	r.onBoth(t, r.verifyMonitor)
}

func (r *longRun) verifyMonitor(t *testing.T, m monitor) {
	m.AwaitPolls(t, 2)
	total := r.verify(t, m.Exporter, m.shipped.fired(t), r.Groups, 2*defaultPoll)
	sooner := m.shortened.fired(t)
	for _, g := range r.Groups {
		if g.Role == harness.Healthy {
			sooner.forbid(t, g.Group, isPage)
		}
	}
	t.Logf("%d resets, %d controls", total.resets, len(r.controls()))
	if total.resets < 60 || len(r.controls()) < 30 {
		t.Error("invalid scenario: want at least 60 resets and 30 controls")
	}
}

func (r *longRun) controls() (all []harness.Group) {
	for _, g := range r.Groups {
		if g.Role == harness.Rescued || g.Role == harness.Healthy {
			all = append(all, g)
		}
	}
	return all
}

// addOrdinaryTopic starts a topic whose retention overtakes its slow groups again and again.
func (r *longRun) addOrdinaryTopic(name string, by harness.Limit, backdated time.Duration) *harness.Topic {
	l := r.startTopic(name, by, retention, backdated)
	r.AddLosing(l, harness.AllClients)
	for i, c := range harness.PlainClients {
		if by == harness.BySize { // over both topics, each client gets both variants
			i++
		}
		rare := r.SlowReader(l, c, harness.ResetPolicies[i%2], "minute")
		rare.CommitEvery = time.Minute
		r.Add(harness.Losing, rare)

		buffering := r.SlowReader(l, c, harness.ResetPolicies[i%2], "buffer")
		buffering.Buffer = harness.LargeBuffer
		r.Add(harness.Losing, buffering)

		upToDate := r.TailReader(l, c, "healthy-minute")
		upToDate.CommitEvery = time.Minute
		r.Add(harness.Healthy, upToDate)

		r.addCatchUp(l, c)
		r.addOperatorReset(l, c, i%2 == 0)
	}
	r.scenarios["retention of "+name] = func(t *testing.T) {
		harness.SleepUntil(r.end)
		l.SetRetention(t, harness.KeepAll)
	}
	return l
}

// addCatchUp starts a slow group that speeds up and reaches the log end about 35 s before each deletion.
func (r *longRun) addCatchUp(l *harness.Topic, c harness.Client) {
	g := r.Add(harness.Rescued, r.SlowReader(l, c, harness.Latest, "catch-up"))
	r.rescue(g, l, 38*time.Second, func(t *testing.T, segmentEnd int64) {
		r.Host(c).SetRate(g.Group, harness.Unlimited)
		harness.Await(t, "the segment is deleted", func() bool { return r.Trace.Last().Start[l.Name] >= segmentEnd || time.Now().After(r.end) })
		r.Host(c).SetRate(g.Group, harness.Slow)
	})
}

// addOperatorReset starts a slow group that is reset 20 s before each deletion, to the log end or halfway there.
func (r *longRun) addOperatorReset(l *harness.Topic, c harness.Client, halfway bool) {
	g := r.Add(harness.Rescued, r.SlowReader(l, c, harness.Latest, "operator"))
	r.rescue(g, l, 20*time.Second, func(t *testing.T, segmentEnd int64) {
		target := l.End.Load()
		if halfway {
			target = (segmentEnd + target) / 2
		}
		r.ResetOffset(t, g.Consumer, target)
	})
}

// rescue calls act at a lead time before each deletion that would pass a group's committed offset.
func (r *longRun) rescue(g harness.Group, l *harness.Topic, lead time.Duration, act func(t *testing.T, segmentEnd int64)) {
	r.scenarios[g.Group] = func(t *testing.T) {
		for end := l.SegmentEnd(t, 0); r.expectedDeletion(l, end).Before(r.end.Add(lead)); end = l.SegmentEnd(t, end) {
			harness.SleepUntil(r.expectedDeletion(l, end).Add(-lead))
			if r.Trace.Last().Offset(g.Consumer) < end {
				act(t, end)
			}
		}
	}
}

// expectedDeletion returns the first retention check that can delete the segment below an offset.
func (r *longRun) expectedDeletion(l *harness.Topic, segmentEnd int64) time.Time {
	const uncertainty = 3 * time.Second // of oneCheck and of the segment's size
	due := l.Timestamp(segmentEnd).Add(retention - uncertainty)
	return r.oneCheck.Add(due.Sub(r.oneCheck).Truncate(checkInterval) + checkInterval)
}

// addPurging starts Streams applications that delete records up to their own committed offset.
func (r *longRun) addPurging(l *harness.Topic) {
	for _, seconds := range []int{1, 10, 30} {
		c := r.TailReader(l, harness.StreamsRepartition, fmt.Sprintf("healthy-%ds", seconds))
		c.CommitEvery = time.Duration(seconds) * time.Second
		g := r.Add(harness.Healthy, c)
		r.scenarios[g.Group] = func(t *testing.T) { r.AwaitPurge(t, g) }
	}
}
