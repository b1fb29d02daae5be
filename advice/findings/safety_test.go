package findings_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/advicetest"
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

func firstFix(t *testing.T, all []findings.Finding, kind findings.Kind) string {
	t.Helper()
	for _, f := range all {
		if f.Kind == kind {
			return f.Cure.Commands()[0].ShellLine(shell.NoLogin)
		}
	}
	t.Fatalf("no %v in %+v", kind, all)
	return ""
}

// If broker defaults differ, a suggested retention.ms must be the longest of them.
func TestFixesNeverLowerAnyBrokersRetention(t *testing.T) {
	c := advicetest.Healthy()
	c.Configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceStatic })
	c.Settings[0].RetentionMs, c.Settings[1].RetentionMs = day, hour
	c.Part.Replicas = []model.BrokerID{1, 2, 3}
	c.Part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon)
	s := c.Snapshot()
	third := c.Settings[0]
	third.RetentionMs = 7 * day
	s.Topics["t"].Settings[3] = model.ReadAt(third, noon)
	all := reviewedFindings(s, c.Report(), advice.Lags{"t": {Time: 13 * hour, Group: "g"}}, noon)
	for _, kind := range []findings.Kind{findings.BrokersDisagree, findings.BrokerDefault, findings.RetentionShort, findings.ReplicaAhead} {
		if ms := configValue(t, firstFix(t, all, kind), "retention.ms"); model.Millis(ms) != 7*day {
			t.Errorf("%v: retention.ms=%d", kind, ms)
		}
	}
}

// An unreadable config must not lead to a suggestion of retention.ms=0.
func TestReplicaAheadOfUnreadableSettings(t *testing.T) {
	c := advicetest.Healthy()
	c.Part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon)
	s := c.Snapshot()
	topic := s.Topics["t"]
	topic.Settings, topic.Unreadable = nil, true
	s.Topics["t"] = topic
	if cure := firstFix(t, reviewedFindings(s, c.Report(), nil, noon), findings.ReplicaAhead); !strings.HasPrefix(cure, "# ") {
		t.Errorf("cure %q", cure)
	}
}

// The fix for a small volume must not delete existing records.
func TestSizeLimitThatWouldDelete(t *testing.T) {
	c := advicetest.Healthy()
	c.Configure(func(s *model.Settings) { s.RetentionBytes = 200 * gib })
	c.Part.Size = model.ReadAt(model.SizeRead{Bytes: 95 * gib}, noon)
	if cure := firstFix(t, findingsOf(c), findings.BytesExceedVolume); !strings.HasPrefix(cure, "# more disk") {
		t.Errorf("cure %q", cure)
	}
}

// The first fix deletes a segment, so it must name the groups that have not read it.
func TestFutureTimestampFixNamesAffectedGroups(t *testing.T) {
	c := advicetest.Healthy()
	c.Outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day), NextSegment: model.Known(model.Offset(350))})
	c.Groups["g"].Offsets.Put(c.Part.Key, model.ReadAt(model.Commit{Offset: 150}, noon))
	if cure := firstFix(t, findingsOf(c), findings.FutureTimestamp); !strings.HasSuffix(cure, ", including records that group g has not read") {
		t.Errorf("cure %q", cure)
	}
}

// The finding lasts in each case, although the topic already has the config that its usual fix sets.
func TestNoFixSetsAConfigToTheValueThatItHas(t *testing.T) {
	followerAhead := func(c *advicetest.Cluster) { c.Part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon) }
	for name, c := range map[string]struct {
		kind   findings.Kind
		mutate func(*advicetest.Cluster)
		want   string
	}{
		"retention.ms of the topic": {findings.ReplicaAhead, followerAhead, "# retention.ms needs no change"},
		"retention.ms of all brokers": {findings.ReplicaAhead, func(c *advicetest.Cluster) {
			followerAhead(c)
			c.Configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceStatic })
		}, "# retention.ms needs no change"},
		"retention.ms that a broker has yet to apply": {findings.ReplicaAhead, func(c *advicetest.Cluster) {
			followerAhead(c)
			c.Settings[1].RetentionMs, c.Settings[1].RetentionMsSource = hour, model.SourceDefault
		}, "# retention.ms needs no change"},
		"segment.bytes": {findings.ActiveExceedsCap, func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.RetentionBytes, s.SegmentBytes = 100*mib, 25*mib })
			c.Outlook.Active = model.Known(150 * mib)
		}, "# segment.bytes is small enough already"},
		"segment.ms and segment.bytes": {findings.FutureTimestamp, func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.SegmentMs, s.SegmentBytes = second, mib })
			c.Outlook.Blocker = model.Known(logs.Blocker{Offset: 300, Timestamp: noon.Add(7 * day)})
		}, "# segment.ms and segment.bytes are small enough already"},
		"message.timestamp.type": {findings.OldTimestamps, func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.TimestampType = model.LogAppendTime })
			c.Part.Oldest = model.ReadAt(model.OffsetAndTimestamp{Offset: 100, Timestamp: noon / 1000, Found: true}, noon)
		}, "'retention.ms=-1'"},
	} {
		t.Run(name, func(t *testing.T) {
			broken := advicetest.Healthy()
			c.mutate(broken)
			if fix := firstFix(t, findingsOf(broken), c.kind); !strings.Contains(fix, c.want) {
				t.Errorf("the fix is %q, want %q", fix, c.want)
			}
		})
	}
}
