package advice_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

// Each case introduces one problem into the healthy cluster.
func TestFindings(t *testing.T) {
	for _, c := range []struct {
		kind   advice.Kind
		name   string
		mutate func(*cluster)
		cure   string // substring of the first suggested fix
	}{
		{advice.InertRetention, "compact only", func(c *cluster) { c.configure(func(s *model.Settings) { s.Policy = model.PolicyCompact }) }, "--delete-config retention.ms"},
		{advice.InertRetention, "empty policy", func(c *cluster) { c.configure(func(s *model.Settings) { s.Policy = model.PolicyNone }) }, "--delete-config retention.ms"},
		{advice.OutlivesRetention, "segment.ms of a month", func(c *cluster) { c.configure(func(s *model.Settings) { s.SegmentMs = 30 * day }) }, "'segment.ms=21600000'"},
		{advice.OutlivesRetention, "large segments", func(c *cluster) {
			c.configure(func(s *model.Settings) { s.SegmentMs, s.SegmentBytes = 30*day, 200*mib }) // 200 MiB at 1000 B/s are 58 h
		}, "'segment.ms=21600000'"},
		{advice.FutureTimestamp, "a week ahead", func(c *cluster) {
			c.outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day), NextSegment: model.Known(model.Offset(350))})
		}, `"offset":350`},
		{advice.FutureTimestamp, "in the active segment", func(c *cluster) {
			c.outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day)})
		}, "'segment.ms=1000,segment.bytes=1048576' #"},
		{advice.BrokersDisagree, "another default", func(c *cluster) {
			c.configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceStatic })
			c.settings[1].RetentionMs = hour
		}, "'retention.ms=86400000'"},
		{advice.BrokersDisagree, "another default in bytes", func(c *cluster) {
			c.settings[0].RetentionBytes, c.settings[1].RetentionBytes = 10*gib, 20*gib
			c.configure(func(s *model.Settings) { s.RetentionBytesSource = model.SourceStatic })
		}, "retention.bytes=21474836480'"},
		{advice.BrokerDefault, "a default", func(c *cluster) { c.configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceDefault }) }, "'retention.ms=86400000'"},
		{advice.RetentionShort, "in time", func(c *cluster) { c.pairs[0].Backlog.NextTimestamp = model.Known(noon.Add(-13 * hour)) }, "'retention.ms=140400000'"},
		{advice.RetentionShort, "in bytes", func(c *cluster) {
			c.configure(func(s *model.Settings) { s.RetentionBytes = gib })
			c.pairs[0].Backlog.Bytes = model.Known(700 * mib)
		}, "'retention.bytes=3221225472'"},
		{advice.BytesExceedVolume, "beyond the disk", func(c *cluster) { c.configure(func(s *model.Settings) { s.RetentionBytes = 200 * gib }) }, "'retention.bytes="},
		{advice.ActiveExceedsCap, "already", func(c *cluster) {
			c.configure(func(s *model.Settings) { s.RetentionBytes = 100 * mib })
			c.outlook.Active = model.Known(150 * mib)
		}, "'segment.bytes=26214400'"},
		{advice.ActiveExceedsCap, "before it rolls", func(c *cluster) {
			c.configure(func(s *model.Settings) { s.RetentionBytes = 3 * mib }) // 1000 B/s make 3.4 MiB an hour
		}, "'segment.bytes=1048576'"},
		{advice.OldTimestamps, "append observed", func(c *cluster) {
			c.outlook.Rose, c.outlook.Newest = model.Known(noon), model.Known(noon.Add(-2*day))
		}, "'retention.ms=432000000'"},
		{advice.OldTimestamps, "present after a retention check", func(c *cluster) { c.outlook.Newest = model.Known(noon.Add(-2 * day)) }, "'retention.ms="},
		{advice.ReplicaAhead, "follower", func(c *cluster) { c.part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon) }, "keep this leader"},
		{advice.NotApplied, "the default is still in force", func(c *cluster) {
			c.settings[1].RetentionMs, c.settings[1].RetentionMsSource = hour, model.SourceDefault
		}, "restart that broker"},
		{advice.NotApplied, "overdue deletion", func(c *cluster) { c.outlook.Overdue = model.Known(noon.Add(-hour)) }, "log of broker 1"},
		{advice.NotApplied, "an older value is still in force", func(c *cluster) { c.settings[1].RetentionMs = hour }, "HOST_OF_BROKER_2"},
		{advice.Uncovered, "no groups", func(c *cluster) { c.groups = nil; c.pairs = nil }, "--reset-offsets"},
		{advice.Uncovered, "a stale source that reads something else", func(c *cluster) {
			job := model.Group{Name: "job", Kind: model.KindExternal, OffsetsRead: model.ReadAt(struct{}{}, noon)}
			c.groups, c.pairs = map[string]model.Group{"job": job}, nil
			c.problems = []model.Problem{{Stage: model.StageOffsets, Group: "job"}}
		}, "--reset-offsets"},
		{advice.BrokerUnverified, "vendor config", func(c *cluster) { c.unverified = "redpanda.remote.read" }, "--assume.apache-retention"},
		{advice.FilesDisagree, "files begin after the log start", func(c *cluster) {
			c.files = model.LocalBroker{ID: 1, Replicas: differing(model.Difference{Of: model.DifferingStart, Files: 500, Told: 100})}
		}, "--log.dirs"},
		{advice.FilesDisagree, "another size", func(c *cluster) {
			c.files = model.LocalBroker{ID: 1, Replicas: differing(model.Difference{Of: model.DifferingSize, Files: 5, Told: 9})}
		}, "--log.dirs"},
		{advice.ReplicaAhead, "by the follower's own files", func(c *cluster) {
			c.files = model.LocalBroker{ID: 2, Replicas: differing(model.Difference{Of: model.DifferingStart, Files: 500, Told: 100})}
		}, "keep this leader"},
	} {
		t.Run(c.kind.String()+"/"+c.name, func(t *testing.T) {
			broken := healthy()
			c.mutate(broken)
			found := false
			for _, f := range broken.findings() {
				if f.Kind != c.kind {
					if c.kind != advice.RetentionShort && c.kind != advice.BytesExceedVolume && c.kind != advice.BrokersDisagree && c.kind != advice.ActiveExceedsCap && c.kind != advice.InertRetention {
						t.Errorf("unexpected finding %+v", f)
					}
					continue
				}
				found = true
				if f.Topic != "t" || f.Evidence == "" || f.Consequence == "" || len(f.Cure.Commands()) == 0 || !strings.Contains(f.Cure.Commands()[0].ShellLine(shell.NoLogin), c.cure) {
					t.Errorf("%+v, want a cure with %s", f, c.cure)
				}
			}
			if !found {
				t.Errorf("not found in %+v", broken.findings())
			}
		})
	}
}

func TestNoFindingWithoutItsInputs(t *testing.T) {
	for name, mutate := range map[string]func(*cluster){
		"groups could not be read": func(c *cluster) { c.groups = nil; c.problems = []model.Problem{{Stage: model.StageOffsets}} },
		"a group is forbidden": func(c *cluster) {
			c.groups = map[string]model.Group{"x": {Name: "x", Refused: "GROUP_AUTHORIZATION_FAILED"}}
		},
		"external offsets count as a consumer": func(c *cluster) {
			c.groups["g"] = model.Group{Name: "g", Kind: model.KindExternal, OffsetsRead: model.ReadAt(struct{}{}, noon), Offsets: c.groups["g"].Offsets}
		},
		"a source was never read": func(c *cluster) {
			c.groups, c.pairs = map[string]model.Group{"job": {Name: "job", Kind: model.KindExternal}}, nil
			c.problems = []model.Problem{{Stage: model.StageOffsets, Group: "job"}}
		},
		"the other broker's config is stale": func(c *cluster) { c.settings[1] = model.DefaultSettings() },
		"the newest timestamp is unknown":    func(c *cluster) { c.outlook.Newest = model.Maybe[model.Instant]{} },
		"the follower's start was not read":  func(c *cluster) { c.part.FollowerLogStart = nil },
		"the active segment is not known": func(c *cluster) {
			c.configure(func(s *model.Settings) { s.RetentionBytes = 3 * mib })
			c.outlook.Active = model.Maybe[model.Bytes]{}
			c.pairs = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := healthy()
			mutate(c)
			s := c.snapshot()
			if name == "the other broker's config is stale" {
				s.Topics["t"].Settings[2] = model.ReadAt(c.settings[1], noon.Add(-hour))
			}
			if f := reviewedFindings(s, c.report(), nil, noon); len(f) > 0 {
				t.Errorf("%+v", f)
			}
		})
	}
}

func TestARememberedLagCountsAfterTheGroupHasCaughtUp(t *testing.T) {
	c := healthy()
	c.pairs[0].Backlog.NextTimestamp = model.Maybe[model.Instant]{} // it has caught up
	f := reviewedFindings(c.snapshot(), c.report(), advice.Lags{"t": {Time: 20 * hour, Group: "g"}}, noon)
	if len(f) != 1 || f[0].Kind != advice.RetentionShort || !strings.Contains(f[0].Evidence, "20h behind") {
		t.Errorf("%+v", f)
	}
}

func TestALagBeyondTheRetentionNeedNotDouble(t *testing.T) {
	c := healthy()
	f := reviewedFindings(c.snapshot(), c.report(), advice.Lags{"t": {Time: 30 * hour, Group: "g"}}, noon)
	if len(f) != 1 || !strings.HasPrefix(f[0].Consequence, "That is beyond the limit") {
		t.Errorf("%+v", f)
	}
}

func TestLagsDropDeletedTopics(t *testing.T) {
	c := healthy()
	c.pairs[0].Backlog.NextTimestamp = model.Known(noon.Add(-20 * hour))
	s, report := c.snapshot(), c.report()
	history := habitsAfterPoll(nil, s, report)
	if lags := history.CountedLags(); lags["t"].Time != 20*hour {
		t.Fatalf("%+v", lags)
	}
	delete(s.Topics, "t")
	report = report.With(nil, nil)
	report.At = noon.Add(day) // An unlisted topic is kept for a day.
	if after := habitsAfterPoll(history, s, report).CountedLags(); len(after) != 0 {
		t.Errorf("kept %+v", after)
	}
}

func TestEveryKindHasALabel(t *testing.T) {
	labels := map[string]bool{}
	for _, k := range advice.Kinds() {
		labels[k.String()] = true
	}
	if len(labels) != 14 || labels[""] {
		t.Errorf("labels %v", labels)
	}
}

// The task that expires remote segments never looks at cleanup.policy: on a tiered topic the
// empty policy makes nothing inert.
func TestTheEmptyPolicyIsNotInertOnATieredTopic(t *testing.T) {
	c := healthy()
	c.configure(func(s *model.Settings) { s.Policy, s.Tiered = model.PolicyNone, true })
	for _, f := range c.findings() {
		if f.Kind == advice.InertRetention {
			t.Errorf("found %+v", f)
		}
	}
}
