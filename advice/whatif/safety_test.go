package whatif_test

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
)

// Applying the suggested retention must lose nothing, whenever the next retention check runs.
func TestSmallestSafeRetentionIsSafe(t *testing.T) {
	for _, lag := range []model.Millis{10 * second, 60 * second, 200 * second, 600 * second} {
		l := hourly(reader("g", 950, lag)) // a stopped group
		l.Segments = nil
		for i := range 100 {
			l.Segments = append(l.Segments, model.Segment{Base: model.Offset(10 * i), Size: mib, Largest: noon.Add(-model.Millis(99-i) * lag / 5), HasTimestamp: true})
		}
		ms, _ := whatif.WhatIf(propose(t, "retention.ms=604800000"), []forecast.Log{l}, noon).Smallest.RetentionMs.Get()
		l.NextCheck = noon.Add(150 * second) // check timing unknown: half an interval from now
		if out := whatif.WhatIf(propose(t, fmt.Sprintf("retention.ms=%d", ms)), []forecast.Log{l}, noon); len(out.Losing) > 0 {
			t.Errorf("lag %v: retention.ms=%d was suggested as safe, but loses %+v", lag, ms, out.Losing)
		}
	}
}

// A segment counts as lost if it expires before the latest possible time of the next retention
// check.
func TestWhatIfAssumesTheLatestCheckTime(t *testing.T) {
	l := hourly(reader("g", 850, hour))
	l.NextCheck = noon.Add(150 * second)
	if out := whatif.WhatIf(propose(t, "retention.ms=3800000"), []forecast.Log{l}, noon); len(out.Losing) != 1 {
		t.Errorf("the segment is due in 200 s, the check runs within 300 s, want a loss: %+v", out)
	}
}

// With one record a minute and a retention of one second, the active segment expires between
// records.
func TestWhatIfOfASlowTopic(t *testing.T) {
	l := hourly(reader("slow", 950, hour/2))
	l.Arriving, l.Gap = 300, 60*second
	if out := whatif.WhatIf(propose(t, "retention.ms=1000"), []forecast.Log{l}, noon); len(out.Losing) != 1 {
		t.Errorf("%+v", out)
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
			result := answers.NewWhatIf([]whatif.Outcome{whatif.WhatIf(propose(t, c.change), []forecast.Log{l}, noon)}, 2, false)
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
		out := whatif.WhatIf(propose(t, change), []forecast.Log{l}, noon)
		if strings.Contains(strings.Join(texts(out.Unsure), "\n"), "brokers reject") != rejected {
			t.Errorf("%s: %q", change, out.Unsure)
		}
		if out.Smallest.RetentionMs != model.Known(2*hour) || out.Smallest.RetentionBytes != model.Known[model.Bytes](-1) {
			t.Errorf("%s: %+v is below the local limits", change, out.Smallest)
		}
	}
}
