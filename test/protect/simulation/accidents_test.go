package simulation

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
)

func (s *incident) lastShown() shown { return s.shown[len(s.shown)-1] }

func (s *incident) stored(key string) []byte { return s.store.asOf(s.Now).values[key] }

// overwrite changes the state topic as something other than protect does. nil deletes a key.
func (s *incident) overwrite(values map[string][]byte) {
	next := maps.Clone(s.store.asOf(s.Now).values)
	maps.Copy(next, values)
	maps.DeleteFunc(next, func(_ string, value []byte) bool { return value == nil })
	s.store.history = append(s.store.history, content{at: s.Now, values: next})
}

func TestOneLargeBatchIsNoRate(t *testing.T) {
	s := newIncident(t, sim.Scale{Retention: day, Poll: 30 * second, Tick: 30 * second, Check: 5 * minute, Segment: hour, Configs: minute, Rate: 0.1}, nil)
	payments, ledger := s.twoTopics()
	s.Set(payments, ms, topicconfig.Setting{})
	s.Brokers[0].Total, s.Brokers[1].Total = 30e9, 30e9
	s.begin()
	s.Until(3 * hour)
	s.Stop(ledger)
	s.Until(20 * hour)
	s.expect(s.orders.Config().Extended() && !payments.Config().Extended(), "only orders should be extended by now")
	s.orders.Rate = 200_000 / 30 // 100 MB in one batch
	s.Until(20*hour + s.Tick)
	s.orders.Rate = s.Rate
	s.Until(30 * hour)
	s.expect(payments.Config().Extended(), "payments is refused its raise")
	s.expectProblems()
}

// An empty partition gets its first records during an extension, shortly before the next raise. Its log is too young for a sustained rate.
func TestYoungLogCountsOnlyWhileItGrows(t *testing.T) {
	for name, keepsGrowing := range map[string]bool{"one batch": false, "a lasting rate": true} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, sim.Scale{Retention: day, Poll: 30 * second, Tick: 30 * second, Check: 5 * minute, Segment: hour, Configs: minute, Rate: 0.1}, nil)
			s.Brokers[0].Total, s.Brokers[1].Total = 30e9, 30e9
			s.Topics, s.Consumers = nil, nil
			s.orders = s.AddTopic("orders", 2, nil)
			s.billing = s.AddConsumer("billing", s.orders)
			empty := s.orders.Partitions[1]
			empty.Quiet = true
			s.begin()
			s.Until(29*hour + 30*minute)
			raises := len(s.writes(s.orders))
			empty.Quiet = false
			empty.ExtraRate = 20_000 / 30 // That is 10 MB in each batch, or 29 GB a day.
			s.Until(s.Elapsed() + s.Tick)
			if !keepsGrowing {
				empty.Quiet, empty.ExtraRate = true, 0
			}
			s.Until(31 * hour)
			s.expect(raises == 1 && (len(s.writes(s.orders)) == 1) == keepsGrowing, "%d raises before those records, and %d after", raises, len(s.writes(s.orders)))
		})
	}
}

func TestSmallExtensionOutlastsAFullDisk(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.begin()
	s.Until(110 * second)
	s.LeaveFree(s.Brokers[0], 0.05)
	s.Until(125 * second)
	s.expect(s.always(113*second, never, pagesFor(s.orders, protect.DiskSpace)), "the lack of space does not page")
	s.Brokers[0].Other = 0
	s.comeBack()
	s.expectExtension(2, 4, protect.Recovered)
	s.expectNothingMissed()
	s.expectCalm()
}

// An instance announces a raise and crashes, so its successor cannot rule out that the raise arrives later.
func TestAWriteInFlightIsRepairedOnce(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	first := s.begin()
	s.faults.boundary = func(p *process, c call, after bool) {
		if p == first && c == alter && !after {
			s.start()
			p.crash()
		}
	}
	s.comeBack()
	announced := sim.Override(s.writes(s.orders, protect.AtRisk)[0].settings[ms].Value)
	s.Write(s.orders, map[topicconfig.Key]topicconfig.Setting{ms: announced})
	s.Until(s.Elapsed() + 3*s.Poll)
	s.expect(!s.orders.Config().Extended(), "the late write is not repaired")
	s.Set(s.orders, ms, announced)
	s.Until(s.Elapsed() + minute)
	s.expect(s.orders.Config().Overrides[ms] == announced.Value, "the operator's value became %v", s.orders.Config().Overrides)
}

func TestStateTopicIsCreatedAgain(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	p := s.begin()
	s.Until(100 * second)
	s.store.history, s.store.epoch = append(s.store.history, content{at: s.Now}), s.store.epoch+1
	s.Until(103 * second)
	s.expect(s.stored("topic/orders") != nil && s.stored("offsets/orders") != nil, "the state topic has %q", s.store.asOf(s.Now).values)
	s.restart(p)
	s.comeBack()
	s.expectExtension(2, 4, protect.Recovered)
	s.expectNothingMissed()
	s.expectProblems()
}

// MirrorMaker 2 copies the state topic of a cluster whose topic of the same name is extended too.
func TestRecordsOfAnotherCluster(t *testing.T) {
	t.Parallel()
	for name, cluster := range map[string]string{"with its ID": "source", "of the first release": ""} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.begin()
			raised := topicconfig.Setting{Value: 7_499, Source: model.SourceTopic}
			copyOver := func() {
				beat, _ := json.Marshal(protect.Heartbeat{Version: 1, Cluster: cluster, Instance: "source", At: s.Now, ValidFor: minute})
				record, _ := json.Marshal(protect.Record{
					Version: 1, Cluster: cluster, TopicID: model.TopicID{9}, Start: s.Now, End: s.Now.Add(hour), At: s.Now, Reason: protect.AtRisk,
					Limits: []protect.Limit{{Key: ms, Original: sim.Override(5_000), Next: raised, Written: []int64{raised.Value}}},
				})
				s.overwrite(map[string][]byte{"heartbeat": beat, "topic/orders": record})
			}
			s.After(s.Poll/2, func() { s.Every(5*s.Poll, copyOver) })
			s.Until(104 * second)
			own, _ := recordOf(s.store.asOf(s.Now).values, s.orders)
			s.expect(own.TopicID == s.orders.Config().ID, "our record is not written again: %s", s.stored("topic/orders"))
			s.comeBack()
			s.expectExtension(2, 4, protect.Recovered)
			s.expect(s.orders.Config().Overrides[ms] == 90_000, "the retention is %v", s.orders.Config().Overrides)
			s.expectNothingMissed()
			s.expectProblems(protect.StateTopic)
			s.expect(!s.lastShown().status.Problems[0].Critical, "it pages")
		})
	}
}

func TestNoProblemWhileTheFirstForecastIsMade(t *testing.T) {
	s := newIncident(t, seconds, byBoth)
	s.Until(10 * second)
	s.Stop(s.billing)
	s.Until(88 * second)
	s.start()
	s.comeBack()
	s.expectProblems()
	s.expect(len(s.writes(s.orders, protect.AtRisk)) > 0, "there was no raise")
}

func TestDeletedOffsetsStayAway(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		deleteAt            []model.Millis
		downFrom, downUntil model.Millis
		commits             int
	}{
		"before they are due":                  {deleteAt: []model.Millis{110 * second}},
		"just after they were committed again": {deleteAt: []model.Millis{131*second + 500}, commits: 1},
		"while no instance runs":               {deleteAt: []model.Millis{110 * second}, downFrom: 105 * second, downUntil: 115 * second},
		"the second time, if the first may have been an expiry": {
			deleteAt: []model.Millis{110 * second, 150 * second}, downFrom: 105 * second, downUntil: 140 * second, commits: 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(true)
			p := s.begin()
			for _, at := range c.deleteAt {
				s.After(at-s.Elapsed(), func() { s.Delete(s.billing) })
			}
			if c.downFrom > 0 {
				s.Until(c.downFrom)
				p.stopping = true
				s.Until(c.downUntil)
				s.start()
			}
			s.Until(300 * second)
			s.expect(s.billing.Offsets == nil && s.checker.counts[recommits] == c.commits, "%d commits, and the offsets %v", s.checker.counts[recommits], s.billing.Offsets)
			s.expectExtension(1, 3, protect.Recovered)
			s.expectCalm()
		})
	}
}

func TestNothingIsCommittedBesideAMember(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(true)
	other := s.AddConsumer("billing", s.AddTopic("refunds", 1, byTime))
	s.begin()
	s.Until(150 * second)
	s.expect(s.billing.HasExpired(0) && s.checker.counts[recommits] == 0, "%d commits", s.checker.counts[recommits])
	s.expectProblems()

	s.Stop(other)
	s.Until(153 * second)
	s.expect(s.billing.HasOffset(0), "the offset is not back after the member has left")
}

func TestACommitSinceThePollStays(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(true)
	var resetTo model.Offset
	s.faults.boundary = func(_ *process, c call, after bool) {
		if c == fetchOffsets && !after && s.billing.HasExpired(0) {
			resetTo = s.billing.Offsets[0] + 100
			s.Reset(s.billing, 0, resetTo)
		}
	}
	s.begin()
	s.Until(150 * second)
	s.expect(resetTo > 0 && s.billing.Offsets[0] == resetTo, "it is at %d after a reset to %d", s.billing.Offsets[0], resetTo)
	s.expect(s.checker.counts[recommits] == 0, "%d commits", s.checker.counts[recommits])
}

// An instance is paused between its first heartbeat of a step and the commit. Its successor commits the offsets, and the
// operator then deletes them.
func TestAReplacedInstanceCommitsNothing(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(true)
	first := s.begin()
	paused := false
	s.faults.boundary = func(p *process, c call, after bool) {
		if p == first && c == commit && after && s.billing.HasExpired(0) && !paused {
			paused = true
			s.start()
			s.After(8*second, func() { s.Delete(s.billing) })
			p.pause(9 * second)
		}
	}
	s.Until(145 * second)
	s.expect(paused && s.billing.Offsets == nil && s.checker.counts[recommits] == 1, "%d commits, and the offsets %v", s.checker.counts[recommits], s.billing.Offsets)
}

// The topic is created again between the poll that finds the offset expired and the commit.
func TestNothingIsCommittedOnANewTopic(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(true)
	recreated := false
	s.faults.boundary = func(p *process, c call, after bool) {
		if c == commit && after && s.billing.HasExpired(0) && !recreated {
			recreated = true
			s.Create(s.orders, byTime)
			p.sleep(200) // The brokers show the new topic by then.
		}
	}
	s.begin()
	s.Until(150 * second)
	s.expect(recreated && s.checker.counts[recommits] == 0, "%d commits", s.checker.counts[recommits])
}

// A consumer with assign() that starts between the expiry and protect's commit goes on from the log end.
func TestDoubtAfterOurCommit(t *testing.T) {
	t.Parallel()
	for name, assigns := range map[string]bool{"none for a member": false, "for a consumer without members": true} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(true)
			s.billing.Assigns = assigns
			s.faults.boundary = func(_ *process, c call, after bool) {
				if c == commitOffsets && after {
					s.Read(s.billing, 1000)
				}
			}
			s.begin()
			s.Until(170 * second)
			inDoubt := s.first(alerts(s.billing, verdict.RecordsLost)) != never
			s.expect(s.billing.Running && inDoubt == assigns && s.orders.Config().Extended() == assigns, "in doubt: %t, extended: %t", inDoubt, s.orders.Config().Extended())
		})
	}
}

func TestCoverage(t *testing.T) {
	t.Parallel()
	const caps = "max_retention_ms: 6m, max_duration: 1h"
	for name, c := range map[string]struct {
		rules, overrides string
		stopped          bool
		want             string // the line that is not covered, or empty
	}{
		"all is covered":       {rules: "{topic: orders, group: billing, " + caps + "}"},
		"by a pattern":         {rules: "{topic: '.*', group: '.*', " + caps + "}"},
		"misspelt in a list":   {rules: "{topic: orders, group: [billing, biling], " + caps + "}", want: "rule 1, group biling: No watched group"},
		"misspelt topic":       {rules: "{topic: [orders, order], group: billing, " + caps + "}", want: "rule 1, topic order: No watched topic"},
		"hidden rule":          {rules: "{topic: '.*', group: '.*', " + caps + "}, {topic: orders, group: billing, " + caps + "}", want: "rule 2: It never applies"},
		"cap without its unit": {rules: "{topic: orders, group: billing, max_retention_ms: 14, max_duration: 1h}", want: "max_retention_ms is only 14ms"},
		"no instance":          {rules: "{topic: orders, group: billing, " + caps + "}", stopped: true, want: "no instance of protect is active"},
		"exempt by its name":   {rules: "{topic: orders, group: billing, " + caps + "}", overrides: "billing", want: "sets required: false"},
		"exempt by a pattern":  {rules: "{topic: orders, group: billing, " + caps + "}", overrides: "bill.*"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			var err error
			if s.policy, err = policy.Decode([]byte("{dry_run: false, rules: [" + c.rules + "]}")); err != nil {
				t.Fatal(err)
			}
			if c.overrides != "" {
				s.settings, _ = alertconfig.NewSettings(alertconfig.Default(), []alertconfig.Override{{Group: c.overrides, Required: new(false)}})
			}
			if s.Until(0); c.stopped {
				s.Stop(s.billing)
			}
			s.Until(80 * second)
			p := s.inspect()
			s.Until(82 * second)
			var gaps string
			for _, line := range p.status.Coverage {
				if !line.Covered {
					gaps += line.Subject() + ": " + line.Detail.String() + "\n"
				}
			}
			exit := query.NewProtectStatus(p.status).Exit
			s.expect(strings.Contains(gaps, c.want) && (gaps == "") == (c.want == "") && (exit == 0) == (c.want == ""), "exit code %d with:\n%s", exit, gaps)
		})
	}
}
