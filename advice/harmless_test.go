package advice_test

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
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
			w := healthy()
			w.configure(func(s *model.Settings) {
				s.Tiered, s.RetentionBytes = true, 10e12
				s.LocalRetentionMs, s.LocalRetentionBytes, s.RemoteCopyDisabled = c.localAge, c.localSize, c.copyDisabled
			})
			findings := w.findings()
			if c.fix == "" && len(findings) > 0 || c.fix != "" && !strings.Contains(firstFix(t, findings, advice.BytesExceedVolume), c.fix) {
				t.Errorf("%+v, want a fix with %q", findings, c.fix)
			}
		})
	}
}

func TestNoSizeLimitIsSuggestedForALogOfUnknownSize(t *testing.T) {
	c := healthy()
	c.configure(func(s *model.Settings) { s.RetentionBytes = 200 * gib })
	c.part.Size = model.Read[model.SizeRead]{}
	if fix := firstFix(t, c.findings(), advice.BytesExceedVolume); !strings.HasPrefix(fix, "# ") {
		t.Errorf("fix %q", fix)
	}
}

func TestBrokersWithTwoSpellingsOfNoLimitAgree(t *testing.T) {
	c := healthy()
	c.settings[1].RetentionBytes = math.MaxInt64
	if findings := c.findings(); len(findings) > 0 {
		t.Errorf("%+v", findings)
	}
}

// The topic inherits a retention of one day.
func TestPinningADefaultDoesNotUndoARaise(t *testing.T) {
	for name, c := range map[string]struct {
		mutate func(*cluster)
		want   model.Millis
	}{
		"nothing lags": {func(*cluster) {}, day},
		"a group lags": {func(c *cluster) { c.pairs[0].Backlog.NextTimestamp = model.Known(noon.Add(-20 * hour)) }, 3 * day},
		"an alert suggests a higher limit": {func(c *cluster) {
			c.pairs[0].Status, c.pairs[0].AtItsRate.At = forecast.StatusStopped, model.Known(noon.Add(hour))
		}, 3 * day},
		"records are backdated": {func(c *cluster) { c.outlook.Newest = model.Known(noon.Add(-2 * day)) }, 5 * day},
	} {
		t.Run(name, func(t *testing.T) {
			w := healthy()
			w.configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceDefault })
			w.part.FollowerLogStart[2] = model.ReadAt(model.Offset(500), noon)
			c.mutate(w)
			findings := w.findings()
			firstFix(t, findings, advice.BrokerDefault)
			for _, f := range findings {
				if f.Kind == advice.ReplicaAhead && c.want == day {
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
		c := healthy()
		c.configure(func(s *model.Settings) { s.RetentionMsSource = source })
		c.part.Oldest = model.ReadAt(model.OffsetAndTimestamp{Offset: 100, Found: true}, noon)
		findings := c.findings()
		if !slices.ContainsFunc(findings, func(f advice.Finding) bool {
			return f.Kind == advice.OldTimestamps && strings.HasSuffix(f.Cure.Commands()[1].ShellLine(shell.NoLogin), want)
		}) {
			t.Errorf("%+v, want %s", findings, want)
		}
	}
}

func TestWhatIfWithoutAKnownConsumer(t *testing.T) {
	for name, c := range map[string]struct {
		change   string
		readers  []forecast.GroupOnLog
		arriving float64
		unsure   string
		empties  bool
	}{
		"milliseconds meant as days": {"retention.ms=7", nil, 0, "no consumer is known, and the change empties the topic", true},
		"the same under traffic":     {"retention.ms=7", nil, 1e6, "no consumer is known, and the change empties the topic", true},
		"seconds meant as days":      {"retention.ms=7000", nil, 0, "no consumer is known, and the change empties the topic", true},
		"no bytes":                   {"retention.bytes=0", nil, 0, "no consumer is known, and the change empties the topic", true},
		"a lower limit":              {"retention.ms=16200000", nil, 0, "no consumer is known, and the change keeps fewer records", false},
		"compaction":                 {"cleanup.policy=compact", nil, 0, "no consumer is known, and the change keeps fewer records", false},
		"a higher limit":             {"retention.ms=6048000000", nil, 0, "", false},
		"a limit that is none":       {"retention.bytes=9223372036854775807", nil, 0, "", false},
		"a group has read it all":    {"retention.ms=7", []forecast.GroupOnLog{reader("g", 1000, 0)}, 0, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			l := hourly(c.readers...)
			l.Arriving = c.arriving
			result := answers.NewWhatIf([]advice.Outcome{advice.WhatIf(propose(t, c.change), []forecast.Log{l}, noon)}, 2, false)
			var text strings.Builder
			if err := result.Summary(&text, noon); err != nil {
				t.Fatal(err)
			}
			exit := answers.ExitSafe
			if c.unsure != "" {
				exit = answers.ExitUnsure
			}
			if result.Exit != exit || !strings.Contains(text.String(), c.unsure) || strings.Contains(text.String(), "This empties the topic") != c.empties {
				t.Errorf("exit %d, want %d:\n%s", result.Exit, exit, &text)
			}
		})
	}
}

func TestWhatIfNamesChangesThatATieredTopicRejects(t *testing.T) {
	for change, rejected := range map[string]bool{
		"retention.ms=60000": true, "retention.ms=86400000": false, "retention.ms=-1": false,
		"retention.bytes=1000": true, "retention.bytes=-1": false, "cleanup.policy=compact": true,
	} {
		l := hourly(reader("g", 950, second))
		l.Settings.Tiered, l.Settings.LocalRetentionMs, l.Settings.LocalRetentionBytes = true, 2*hour, -1
		out := advice.WhatIf(propose(t, change), []forecast.Log{l}, noon)
		if strings.Contains(strings.Join(texts(out.Unsure), "\n"), "brokers reject") != rejected {
			t.Errorf("%s: %q", change, out.Unsure)
		}
		if out.Smallest.RetentionMs != model.Known(2*hour) || out.Smallest.RetentionBytes != model.Known[model.Bytes](-1) {
			t.Errorf("%s: %+v is below the local limits", change, out.Smallest)
		}
	}
}

// The partition has 100 MiB on each of two replicas.
func TestPlanCountsALogWithoutASteadyStateAtItsPresentSize(t *testing.T) {
	for name, c := range map[string]struct {
		mutate func(*cluster)
		row    string
	}{
		"compacted": {func(c *cluster) { c.configure(func(s *model.Settings) { s.Policy = model.PolicyCompact }) }, "t 1000 bytes none 200 MiB at least 200 MiB"},
		"unlimited": {func(c *cluster) { c.configure(func(s *model.Settings) { s.RetentionMs = -1 }) }, "t 1000 bytes none 200 MiB at least 200 MiB"},
		"the largest retention.ms": {
			func(c *cluster) { c.configure(func(s *model.Settings) { s.RetentionMs = math.MaxInt64 }) }, "t 1000 bytes none 200 MiB at least 200 MiB",
		},
		"an unknown rate": {func(c *cluster) { c.outlook.ByteRate = model.Maybe[float64]{} }, "t unknown unknown 200 MiB at least 200 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			w := healthy()
			c.mutate(w)
			encoded, err := json.Marshal(answers.NewPlan(advice.Plan(w.snapshot(), w.report(), nil, model.Maybe[float64]{}, nil, noon), false))
			if err != nil {
				t.Fatal(err)
			}
			var plan answers.Plan
			if err := json.Unmarshal(encoded, &plan); err != nil {
				t.Fatal(err)
			}
			if size := int64(200 * mib); plan.Cluster != size || plan.Topics[0].OnDisk != size || plan.Topics[0].Now.Or(0) != size || !plan.Topics[0].Incomplete {
				t.Errorf("%s", encoded)
			}
			var text strings.Builder
			if err := plan.Summary(&text, noon); err != nil || !strings.Contains(strings.Join(strings.Fields(text.String()), " "), c.row) {
				t.Errorf("%v, want %q in:\n%s", err, c.row, &text)
			}
		})
	}
}
