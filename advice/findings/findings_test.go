package findings_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// Each case introduces one problem into the healthy cluster.
func TestFindings(t *testing.T) {
	for _, c := range []struct {
		kind   findings.Kind
		name   string
		mutate func(*advicetest.Cluster)
		cure   string // substring of the first suggested fix
	}{
		{findings.InertRetention, "compact only", func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.Policy = model.PolicyCompact }) }, "--delete-config retention.ms"},
		{findings.InertRetention, "empty policy", func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.Policy = model.PolicyNone }) }, "--delete-config retention.ms"},
		{findings.OutlivesRetention, "segment.ms of a month", func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.SegmentMs = 30 * day }) }, "'segment.ms=21600000'"},
		{findings.OutlivesRetention, "large segments", func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.SegmentMs, s.SegmentBytes = 30*day, 200*mib }) // 200 MiB at 1000 B/s are 58 h
		}, "'segment.ms=21600000'"},
		{findings.FutureTimestamp, "a week ahead", func(c *advicetest.Cluster) {
			c.Outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day), NextSegment: model.Known(model.Offset(350))})
		}, `"offset":350`},
		{findings.FutureTimestamp, "in the active segment", func(c *advicetest.Cluster) {
			c.Outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day)})
		}, "'segment.ms=1000,segment.bytes=1048576' #"},
		{findings.BrokersDisagree, "another default", func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceStatic })
			c.Settings[1].RetentionMs = hour
		}, "'retention.ms=86400000'"},
		{findings.BrokersDisagree, "another default in bytes", func(c *advicetest.Cluster) {
			c.Settings[0].RetentionBytes, c.Settings[1].RetentionBytes = 10*gib, 20*gib
			c.Configure(func(s *model.Settings) { s.RetentionBytesSource = model.SourceStatic })
		}, "retention.bytes=21474836480'"},
		{findings.BrokerDefault, "a default", func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceDefault })
		}, "'retention.ms=86400000'"},
		{findings.RetentionShort, "in time", func(c *advicetest.Cluster) { c.Pairs[0].Backlog.NextTimestamp = model.Known(noon.Add(-13 * hour)) }, "'retention.ms=140400000'"},
		{findings.RetentionShort, "in bytes", func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionBytes = gib })
			c.Pairs[0].Backlog.Bytes = model.Known(700 * mib)
		}, "'retention.bytes=3221225472'"},
		{findings.BytesExceedVolume, "beyond the disk", func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.RetentionBytes = 200 * gib }) }, "'retention.bytes="},
		{findings.ActiveExceedsCap, "already", func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionBytes = 100 * mib })
			c.Outlook.Active = model.Known(150 * mib)
		}, "'segment.bytes=26214400'"},
		{findings.ActiveExceedsCap, "before it rolls", func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionBytes = 3 * mib }) // 1000 B/s make 3.4 MiB an hour
		}, "'segment.bytes=1048576'"},
		{findings.OldTimestamps, "append observed", func(c *advicetest.Cluster) {
			c.Outlook.Rose, c.Outlook.Newest = model.Known(noon), model.Known(noon.Add(-2*day))
		}, "'retention.ms=432000000'"},
		{findings.OldTimestamps, "present after a retention check", func(c *advicetest.Cluster) { c.Outlook.Newest = model.Known(noon.Add(-2 * day)) }, "'retention.ms="},
		{findings.ReplicaAhead, "follower", func(c *advicetest.Cluster) { c.Part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon) }, "keep this leader"},
		{findings.NotApplied, "the default is still in force", func(c *advicetest.Cluster) {
			c.Settings[1].RetentionMs, c.Settings[1].RetentionMsSource = hour, model.SourceDefault
		}, "restart that broker"},
		{findings.NotApplied, "overdue deletion", func(c *advicetest.Cluster) { c.Outlook.Overdue = model.Known(noon.Add(-hour)) }, "log of broker 1"},
		{findings.NotApplied, "an older value is still in force", func(c *advicetest.Cluster) { c.Settings[1].RetentionMs = hour }, "HOST_OF_BROKER_2"},
		{findings.Uncovered, "no groups", func(c *advicetest.Cluster) { c.Groups = nil; c.Pairs = nil }, "--reset-offsets"},
		{findings.Uncovered, "a stale source that reads something else", func(c *advicetest.Cluster) {
			job := model.Group{Name: "job", Kind: model.KindExternal, OffsetsRead: model.ReadAt(struct{}{}, noon)}
			c.Groups, c.Pairs = map[string]model.Group{"job": job}, nil
			c.Problems = []model.Problem{{Stage: model.StageOffsets, Group: "job"}}
		}, "--reset-offsets"},
		{findings.BrokerUnverified, "vendor config", func(c *advicetest.Cluster) { c.Unverified = "redpanda.remote.read" }, "--assume.apache-retention"},
		{findings.FilesDisagree, "files begin after the log start", func(c *advicetest.Cluster) {
			c.Files = model.LocalBroker{ID: 1, Replicas: differing(model.Difference{Of: model.DifferingStart, Files: 500, Told: 100})}
		}, "--log.dirs"},
		{findings.FilesDisagree, "another size", func(c *advicetest.Cluster) {
			c.Files = model.LocalBroker{ID: 1, Replicas: differing(model.Difference{Of: model.DifferingSize, Files: 5, Told: 9})}
		}, "--log.dirs"},
		{findings.ReplicaAhead, "by the follower's own files", func(c *advicetest.Cluster) {
			c.Files = model.LocalBroker{ID: 2, Replicas: differing(model.Difference{Of: model.DifferingStart, Files: 500, Told: 100})}
		}, "keep this leader"},
	} {
		t.Run(c.kind.String()+"/"+c.name, func(t *testing.T) {
			broken := advicetest.Healthy()
			c.mutate(broken)
			found := false
			for _, f := range findingsOf(broken) {
				if f.Kind != c.kind {
					if c.kind != findings.RetentionShort && c.kind != findings.BytesExceedVolume && c.kind != findings.BrokersDisagree && c.kind != findings.ActiveExceedsCap && c.kind != findings.InertRetention {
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
				t.Errorf("not found in %+v", findingsOf(broken))
			}
		})
	}
}

func TestNoFindingWithoutItsInputs(t *testing.T) {
	for name, mutate := range map[string]func(*advicetest.Cluster){
		"groups could not be read": func(c *advicetest.Cluster) { c.Groups = nil; c.Problems = []model.Problem{{Stage: model.StageOffsets}} },
		"a group is forbidden": func(c *advicetest.Cluster) {
			c.Groups = map[string]model.Group{"x": {Name: "x", Refused: "GROUP_AUTHORIZATION_FAILED"}}
		},
		"external offsets count as a consumer": func(c *advicetest.Cluster) {
			c.Groups["g"] = model.Group{Name: "g", Kind: model.KindExternal, OffsetsRead: model.ReadAt(struct{}{}, noon), Offsets: c.Groups["g"].Offsets}
		},
		"a source was never read": func(c *advicetest.Cluster) {
			c.Groups, c.Pairs = map[string]model.Group{"job": {Name: "job", Kind: model.KindExternal}}, nil
			c.Problems = []model.Problem{{Stage: model.StageOffsets, Group: "job"}}
		},
		"the other broker's config is stale": func(c *advicetest.Cluster) { c.Settings[1] = model.DefaultSettings() },
		"the newest timestamp is unknown":    func(c *advicetest.Cluster) { c.Outlook.Newest = model.Maybe[model.Instant]{} },
		"the follower's start was not read":  func(c *advicetest.Cluster) { c.Part.FollowerLogStart = nil },
		"the active segment is not known": func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionBytes = 3 * mib })
			c.Outlook.Active = model.Maybe[model.Bytes]{}
			c.Pairs = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := advicetest.Healthy()
			mutate(c)
			s := c.Snapshot()
			if name == "the other broker's config is stale" {
				s.Topics["t"].Settings[2] = model.ReadAt(c.Settings[1], noon.Add(-hour))
			}
			if f := reviewedFindings(s, c.Report(), nil, noon); len(f) > 0 {
				t.Errorf("%+v", f)
			}
		})
	}
}

func TestARememberedLagCountsAfterTheGroupHasCaughtUp(t *testing.T) {
	c := advicetest.Healthy()
	c.Pairs[0].Backlog.NextTimestamp = model.Maybe[model.Instant]{} // it has caught up
	f := reviewedFindings(c.Snapshot(), c.Report(), advice.Lags{"t": {Time: 20 * hour, Group: "g"}}, noon)
	if len(f) != 1 || f[0].Kind != findings.RetentionShort || !strings.Contains(f[0].Evidence, "20h behind") {
		t.Errorf("%+v", f)
	}
}

func TestALagBeyondTheRetentionNeedNotDouble(t *testing.T) {
	c := advicetest.Healthy()
	f := reviewedFindings(c.Snapshot(), c.Report(), advice.Lags{"t": {Time: 30 * hour, Group: "g"}}, noon)
	if len(f) != 1 || !strings.HasPrefix(f[0].Consequence, "That is beyond the limit") {
		t.Errorf("%+v", f)
	}
}

func TestLagsDropDeletedTopics(t *testing.T) {
	c := advicetest.Healthy()
	c.Pairs[0].Backlog.NextTimestamp = model.Known(noon.Add(-20 * hour))
	s, report := c.Snapshot(), c.Report()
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
	for _, k := range findings.Kinds() {
		labels[k.String()] = true
	}
	if len(labels) != 14 || labels[""] {
		t.Errorf("labels %v", labels)
	}
}

// The task that expires remote segments never looks at cleanup.policy: on a tiered topic the
// empty policy makes nothing inert.
func TestTheEmptyPolicyIsNotInertOnATieredTopic(t *testing.T) {
	c := advicetest.Healthy()
	c.Configure(func(s *model.Settings) { s.Policy, s.Tiered = model.PolicyNone, true })
	for _, f := range findingsOf(c) {
		if f.Kind == findings.InertRetention {
			t.Errorf("found %+v", f)
		}
	}
}
