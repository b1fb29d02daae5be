package advice_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// configValue returns the value that a command sets for a config.
func configValue(t *testing.T, command, name string) int64 {
	t.Helper()
	found := regexp.MustCompile(regexp.QuoteMeta(name) + `=(-?\d+)`).FindStringSubmatch(command)
	if found == nil {
		t.Fatalf("%q does not set %s", command, name)
	}
	n, err := strconv.ParseInt(found[1], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func firstFix(t *testing.T, findings []advice.Finding, kind advice.Kind) string {
	t.Helper()
	for _, f := range findings {
		if f.Kind == kind {
			return f.Cure.Commands()[0].ShellLine(shell.NoLogin)
		}
	}
	t.Fatalf("no %v in %+v", kind, findings)
	return ""
}

// If broker defaults differ, a suggested retention.ms must be the longest of them.
func TestFixesNeverLowerAnyBrokersRetention(t *testing.T) {
	c := healthy()
	c.configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceStatic })
	c.settings[0].RetentionMs, c.settings[1].RetentionMs = day, hour
	c.part.Replicas = []model.BrokerID{1, 2, 3}
	c.part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon)
	s := c.snapshot()
	third := c.settings[0]
	third.RetentionMs = 7 * day
	s.Topics["t"].Settings[3] = model.ReadAt(third, noon)
	findings := reviewedFindings(s, c.report(), advice.Lags{"t": {Time: 13 * hour, Group: "g"}}, noon)
	for _, kind := range []advice.Kind{advice.BrokersDisagree, advice.BrokerDefault, advice.RetentionShort, advice.ReplicaAhead} {
		if ms := configValue(t, firstFix(t, findings, kind), "retention.ms"); model.Millis(ms) != 7*day {
			t.Errorf("%v: retention.ms=%d", kind, ms)
		}
	}
}

// An unreadable config must not lead to a suggestion of retention.ms=0.
func TestReplicaAheadOfUnreadableSettings(t *testing.T) {
	c := healthy()
	c.part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon)
	s := c.snapshot()
	topic := s.Topics["t"]
	topic.Settings, topic.Unreadable = nil, true
	s.Topics["t"] = topic
	if cure := firstFix(t, reviewedFindings(s, c.report(), nil, noon), advice.ReplicaAhead); !strings.HasPrefix(cure, "# ") {
		t.Errorf("cure %q", cure)
	}
}

// The fix for a small volume must not delete existing records.
func TestSizeLimitThatWouldDelete(t *testing.T) {
	c := healthy()
	c.configure(func(s *model.Settings) { s.RetentionBytes = 200 * gib })
	c.part.Size = model.ReadAt(model.SizeRead{Bytes: 95 * gib}, noon)
	if cure := firstFix(t, c.findings(), advice.BytesExceedVolume); !strings.HasPrefix(cure, "# more disk") {
		t.Errorf("cure %q", cure)
	}
}

// The first fix deletes a segment, so it must name the groups that have not read it.
func TestFutureTimestampFixNamesAffectedGroups(t *testing.T) {
	c := healthy()
	c.outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day), NextSegment: model.Known(model.Offset(350))})
	c.groups["g"].Offsets.Put(c.part.Key, model.ReadAt(model.Commit{Offset: 150}, noon))
	if cure := firstFix(t, c.findings(), advice.FutureTimestamp); !strings.HasSuffix(cure, ", including records that group g has not read") {
		t.Errorf("cure %q", cure)
	}
}

// Applying the suggested retention must lose nothing, whenever the next retention check runs.
func TestSmallestSafeRetentionIsSafe(t *testing.T) {
	for _, lag := range []model.Millis{10 * second, 60 * second, 200 * second, 600 * second} {
		l := hourly(reader("g", 950, lag)) // a stopped group
		l.Segments = nil
		for i := range 100 {
			l.Segments = append(l.Segments, model.Segment{Base: model.Offset(10 * i), Size: mib, Largest: noon.Add(-model.Millis(99-i) * lag / 5), HasTimestamp: true})
		}
		ms, _ := advice.WhatIf(propose(t, "retention.ms=604800000"), []forecast.Log{l}, noon).Smallest.RetentionMs.Get()
		l.NextCheck = noon.Add(150 * second) // check timing unknown: half an interval from now
		if out := advice.WhatIf(propose(t, fmt.Sprintf("retention.ms=%d", ms)), []forecast.Log{l}, noon); len(out.Losing) > 0 {
			t.Errorf("lag %v: retention.ms=%d was suggested as safe, but loses %+v", lag, ms, out.Losing)
		}
	}
}

// A segment counts as lost if it expires before the latest possible time of the next retention
// check.
func TestWhatIfAssumesTheLatestCheckTime(t *testing.T) {
	l := hourly(reader("g", 850, hour))
	l.NextCheck = noon.Add(150 * second)
	if out := advice.WhatIf(propose(t, "retention.ms=3800000"), []forecast.Log{l}, noon); len(out.Losing) != 1 {
		t.Errorf("the segment is due in 200 s, the check runs within 300 s, want a loss: %+v", out)
	}
}

// With one record a minute and a retention of one second, the active segment expires between
// records.
func TestWhatIfOfASlowTopic(t *testing.T) {
	l := hourly(reader("slow", 950, hour/2))
	l.Arriving, l.Gap = 300, 60*second
	if out := advice.WhatIf(propose(t, "retention.ms=1000"), []forecast.Log{l}, noon); len(out.Losing) != 1 {
		t.Errorf("%+v", out)
	}
}

// A tiered topic counts with its local retention only.
func TestPlanWithChangesCountsThemOnTheVolumes(t *testing.T) {
	c := healthy()
	c.outlook.ByteRate = model.Known(float64(mib) / 5)
	change, err := advice.ParseChange("retention.ms=8640000000")
	if err != nil {
		t.Fatal(err)
	}
	need := advice.Plan(c.snapshot(), c.report(), model.Select("t"), model.Maybe[float64]{}, []advice.Change{change}, noon)
	if fits, known := need.Volumes[0].Fits().Get(); !known || fits {
		t.Errorf("%d GiB fit into %+v", need.Topics[0].OnDisk/gib, need.Volumes[0])
	}
	whole := need.Topics[0].OnDisk
	c.configure(func(s *model.Settings) { s.Tiered, s.LocalRetentionMs = true, hour })
	if local := advice.Plan(c.snapshot(), c.report(), model.Select("t"), model.Maybe[float64]{}, []advice.Change{change}, noon).Topics[0].OnDisk; local > whole/20 {
		t.Errorf("a tiered topic needs %d GiB on disk, the whole %d", local/gib, whole/gib)
	}
}

// The finding lasts in each case, although the topic already has the config that its usual fix sets.
func TestNoFixSetsAConfigToTheValueThatItHas(t *testing.T) {
	followerAhead := func(c *cluster) { c.part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon) }
	for name, c := range map[string]struct {
		kind   advice.Kind
		mutate func(*cluster)
		want   string
	}{
		"retention.ms of the topic": {advice.ReplicaAhead, followerAhead, "# retention.ms needs no change"},
		"retention.ms of all brokers": {advice.ReplicaAhead, func(c *cluster) {
			followerAhead(c)
			c.configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceStatic })
		}, "# retention.ms needs no change"},
		"retention.ms that a broker has yet to apply": {advice.ReplicaAhead, func(c *cluster) {
			followerAhead(c)
			c.settings[1].RetentionMs, c.settings[1].RetentionMsSource = hour, model.SourceDefault
		}, "# retention.ms needs no change"},
		"segment.bytes": {advice.ActiveExceedsCap, func(c *cluster) {
			c.configure(func(s *model.Settings) { s.RetentionBytes, s.SegmentBytes = 100*mib, 25*mib })
			c.outlook.Active = model.Known(150 * mib)
		}, "# segment.bytes is small enough already"},
		"segment.ms and segment.bytes": {advice.FutureTimestamp, func(c *cluster) {
			c.configure(func(s *model.Settings) { s.SegmentMs, s.SegmentBytes = second, mib })
			c.outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day)})
		}, "# segment.ms and segment.bytes are small enough already"},
		"message.timestamp.type": {advice.OldTimestamps, func(c *cluster) {
			c.configure(func(s *model.Settings) { s.TimestampType = model.LogAppendTime })
			c.part.Oldest = model.ReadAt(model.OffsetAndTimestamp{Offset: 100, Timestamp: noon / 1000, Found: true}, noon)
		}, "'retention.ms=-1'"},
	} {
		t.Run(name, func(t *testing.T) {
			broken := healthy()
			c.mutate(broken)
			if fix := firstFix(t, broken.findings(), c.kind); !strings.Contains(fix, c.want) {
				t.Errorf("the fix is %q, want %q", fix, c.want)
			}
		})
	}
}
