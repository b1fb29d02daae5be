package findings_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// The volumes have 100 GiB.
func TestATieredTopicIsMeasuredByItsLocalLimit(t *testing.T) {
	for name, c := range map[string]struct {
		localAge     model.Millis
		localSize    model.Bytes
		copyDisabled bool
		fix          string // empty without a finding
	}{
		"a small local size":  {-2, gib, false, ""},
		"a local age":         {hour, -2, false, ""},
		"a large local size":  {hour, 500 * gib, false, "'local.retention.bytes=85899345920'"},
		"no local limits":     {-2, -2, false, "'local.retention.bytes=85899345920'"},
		"copying is disabled": {-2, -2, true, "# more disk"},
	} {
		t.Run(name, func(t *testing.T) {
			w := advicetest.Healthy()
			w.Configure(func(s *model.Settings) {
				s.Tiered, s.RetentionBytes = true, 10e12
				s.LocalRetentionMs, s.LocalRetentionBytes, s.RemoteCopyDisabled = c.localAge, c.localSize, c.copyDisabled
			})
			all := findingsOf(w)
			if c.fix == "" && len(all) > 0 || c.fix != "" && !strings.Contains(firstFix(t, all, findings.BytesExceedVolume), c.fix) {
				t.Errorf("%+v, want a fix with %q", all, c.fix)
			}
		})
	}
}

func TestNoSizeLimitIsSuggestedForALogOfUnknownSize(t *testing.T) {
	c := advicetest.Healthy()
	c.Configure(func(s *model.Settings) { s.RetentionBytes = 200 * gib })
	c.Part.Size = model.Read[model.SizeRead]{}
	if fix := firstFix(t, findingsOf(c), findings.BytesExceedVolume); !strings.HasPrefix(fix, "# ") {
		t.Errorf("fix %q", fix)
	}
}

func TestBrokersWithTwoSpellingsOfNoLimitAgree(t *testing.T) {
	c := advicetest.Healthy()
	c.Settings[1].RetentionBytes = math.MaxInt64
	if all := findingsOf(c); len(all) > 0 {
		t.Errorf("%+v", all)
	}
}

// The topic inherits a retention of one day.
func TestPinningADefaultDoesNotUndoARaise(t *testing.T) {
	for name, c := range map[string]struct {
		mutate func(*advicetest.Cluster)
		want   model.Millis
	}{
		"nothing lags": {func(*advicetest.Cluster) {}, day},
		"a group lags": {func(c *advicetest.Cluster) { c.Pairs[0].Backlog.NextTimestamp = model.Known(noon.Add(-20 * hour)) }, 3 * day},
		"an alert suggests a higher limit": {func(c *advicetest.Cluster) {
			c.Pairs[0].Status, c.Pairs[0].AtItsRate.At = forecast.StatusStopped, model.Known(noon.Add(hour))
		}, 3 * day},
		"records are backdated": {func(c *advicetest.Cluster) { c.Outlook.Newest = model.Known(noon.Add(-2 * day)) }, 5 * day},
	} {
		t.Run(name, func(t *testing.T) {
			w := advicetest.Healthy()
			w.Configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceDefault })
			w.Part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon)
			c.mutate(w)
			all := findingsOf(w)
			firstFix(t, all, findings.BrokerDefault)
			for _, f := range all {
				if f.Kind == findings.ReplicaAhead && c.want == day {
					continue // It has no command, because all replicas apply a day already.
				}
				if got := model.Millis(configValue(t, f.Cure.Commands()[0].ShellLine(shell.NoLogin), "retention.ms")); got != c.want {
					t.Errorf("%v suggests retention.ms=%d, want %d", f.Kind, got, c.want)
				}
			}
		})
	}
}

func TestATemporaryLimitIsUndoneTheWayItWasSet(t *testing.T) {
	for source, want := range map[model.ConfigSource]string{model.SourceTopic: "--add-config retention.ms=86400000", model.SourceStatic: "--delete-config retention.ms"} {
		c := advicetest.Healthy()
		c.Configure(func(s *model.Settings) { s.RetentionMsSource = source })
		c.Part.Oldest = model.ReadAt(model.OffsetAndTimestamp{Offset: 100, Found: true}, noon)
		all := findingsOf(c)
		if !slices.ContainsFunc(all, func(f findings.Finding) bool {
			return f.Kind == findings.OldTimestamps && strings.HasSuffix(f.Cure.Commands()[1].ShellLine(shell.NoLogin), want)
		}) {
			t.Errorf("%+v, want %s", all, want)
		}
	}
}
