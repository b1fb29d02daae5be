package whatif_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// hourly is a log of ten segments of 100 offsets and 1 MiB, one an hour, the last one active.
func hourly(readers ...forecast.GroupOnLog) forecast.Log {
	s := model.DefaultSettings()
	s.RetentionMs, s.SegmentMs = 7*day, hour
	l := forecast.Log{
		Readers: readers,
		Key:     model.PartitionKey{Topic: "t"}, Leader: model.Known(model.BrokerID(1)), Settings: s, Sized: true, Laid: true,
		Marks: model.Marks{Start: 0, HighWatermark: 1000, End: 1000}, Check: 300 * second, NextCheck: noon.Add(60 * second),
		ByteRate: model.Known(float64(mib) / 3600),
	}
	for i := range 10 {
		l.Segments = append(l.Segments, model.Segment{
			Base: model.Offset(100 * i), Size: mib, Largest: noon.Add(-model.Millis(9-i) * hour), HasTimestamp: true,
		})
	}
	return l
}

func reader(group string, committed model.Offset, lag model.Millis) forecast.GroupOnLog {
	return forecast.GroupOnLog{Group: group, Position: committed, Before: mib * model.Bytes(committed) / 100, Lag: model.Known(lag)}
}

func propose(t *testing.T, changes ...string) whatif.Question {
	t.Helper()
	cluster := advicetest.Healthy()
	cluster.Pairs = nil // Each test gives its log its own readers.
	q := whatif.Question{Topic: "t", Factor: 2, Replicas: map[model.PartitionKey]int{{Topic: "t"}: 3}, Poll: cluster.Poll()}
	for _, text := range changes {
		c, err := advice.ParseChange(text)
		if err != nil {
			t.Fatal(err)
		}
		q.Changes = append(q.Changes, c)
	}
	return q
}

func TestWhatIf(t *testing.T) {
	for name, c := range map[string]struct {
		changes []string
		start   model.Offset
		upTo    model.Instant
		rules   []model.Rule
		losing  map[string]model.Offset // records
		safe    []string
	}{
		"by time":                 {[]string{"retention.ms=16200000"}, 500, noon.Add(-5 * hour), []model.Rule{model.RuleTime}, map[string]model.Offset{"slow": 450}, []string{"edge", "fast"}},
		"by size":                 {[]string{"retention.bytes=4194304"}, 600, noon.Add(-4 * hour), []model.Rule{model.RuleSize}, map[string]model.Offset{"slow": 550, "edge": 100}, []string{"fast"}},
		"both, size deletes more": {[]string{"retention.ms=28800000", "retention.bytes=4194304"}, 600, noon.Add(-4 * hour), []model.Rule{model.RuleSize}, map[string]model.Offset{"slow": 550, "edge": 100}, []string{"fast"}},
		"both, time deletes more": {[]string{"retention.ms=16200000", "retention.bytes=8388608"}, 500, noon.Add(-5 * hour), []model.Rule{model.RuleSize, model.RuleTime}, map[string]model.Offset{"slow": 450}, []string{"edge", "fast"}},
		"nothing":                 {[]string{"retention.ms=86400000"}, 0, 0, nil, nil, []string{"edge", "fast", "slow"}},
		"segments alone":          {[]string{"segment.bytes=1048576", "segment.ms=1000"}, 0, 0, nil, nil, []string{"edge", "fast", "slow"}},
		"all, the active one too": {[]string{"retention.ms=1000"}, 1000, noon, []model.Rule{model.RuleTime}, map[string]model.Offset{"slow": 950, "edge": 500, "fast": 5}, nil},
		"policy compact":          {[]string{"retention.ms=1000", "cleanup.policy=compact"}, 0, 0, nil, map[string]model.Offset{"slow": 950, "edge": 500, "fast": 5}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			l := hourly(reader("slow", 50, 9*hour), reader("edge", 500, 4*hour), reader("fast", 995, 0))
			out := whatif.WhatIf(propose(t, c.changes...), []forecast.Log{l}, noon)
			check := out.Partitions[0]
			if len(out.Unsure) > 0 || check.Start != 0 || check.After != c.start || check.Bytes != mib*model.Bytes(c.start)/100 || check.AllReplicas != 3*check.Bytes || !slices.Equal(check.Rules, c.rules) {
				t.Errorf("%+v, unsure %v", check, out.Unsure)
			}
			if upTo, _ := check.UpTo.Get(); upTo != c.upTo {
				t.Errorf("up to %v, want %v", upTo, c.upTo)
			}
			if check.DiskBack != noon.Add(60*second+60*second) {
				t.Errorf("disk freed at %v", check.DiskBack)
			}
			lost := map[string]model.Offset{}
			for _, l := range out.Losing {
				lost[l.Group] = l.Records()
				if want := mib * model.Bytes(l.Records()) / 100; l.Bytes-want > 1 || want-l.Bytes > 1 { // half a byte in the middle of a segment
					t.Errorf("%s loses %d bytes, want %d", l.Group, l.Bytes, want)
				}
			}
			if len(lost) != len(c.losing) || lost["slow"] != c.losing["slow"] || lost["edge"] != c.losing["edge"] || lost["fast"] != c.losing["fast"] || !slices.Equal(out.Safe, c.safe) {
				t.Errorf("lost %v, safe %v; want %v, %v", lost, out.Safe, c.losing, c.safe)
			}
		})
	}
}

// The largest lag is 31 h. Twice that is 62 h, or about 436 GiB at 2 MiB/s.
func TestSmallestRetention(t *testing.T) {
	l := hourly(reader("a", 900, 2*hour), reader("b", 800, 9*hour))
	l.ByteRate = model.Known(2.0 * float64(mib))
	q := propose(t, "retention.ms=86400000")
	q.Seen = advice.Lag{Time: 31 * hour, Group: "c"}
	small := whatif.WhatIf(q, []forecast.Log{l}, noon).Smallest
	ms, _ := small.RetentionMs.Get()
	bytes, _ := small.RetentionBytes.Get()
	if ms != 62*hour || small.Lag.Group != "c" || bytes/gib != 435 {
		t.Errorf("retention.ms=%d (%s), retention.bytes=%d GiB", ms, small.Lag.Group, bytes/gib)
	}
}

func TestWhatIfCountsAppendsUntilTheNextCheck(t *testing.T) {
	l := hourly(reader("slow", 0, 9*hour))
	l.Arriving = float64(mib) / 60                                                       // 1 MiB more by the check
	out := whatif.WhatIf(propose(t, "retention.bytes=9961472"), []forecast.Log{l}, noon) // 9.5 MiB
	if p := out.Partitions[0]; p.After != 100 {
		t.Errorf("log start after the check %d, want 100", p.After)
	}
}

func TestWhatIfReportsMissingInformation(t *testing.T) {
	for name, mutate := range map[string]func(*forecast.Log){
		"unknown segments": func(l *forecast.Log) { l.Laid = false },
		"no sizes":         func(l *forecast.Log) { l.Sized = false },
		"compacted":        func(l *forecast.Log) { l.Settings.Policy = model.PolicyCompactDelete },
		"tiered":           func(l *forecast.Log) { l.Settings.Tiered = true },
		"no timestamps":    func(l *forecast.Log) { l.Segments[9].HasTimestamp = false },
	} {
		t.Run(name, func(t *testing.T) {
			l := hourly()
			mutate(&l)
			if out := whatif.WhatIf(propose(t, "retention.ms=1000", "retention.bytes=1"), []forecast.Log{l}, noon); len(out.Unsure) == 0 {
				t.Errorf("%+v", out)
			}
		})
	}
	if out := whatif.WhatIf(propose(t, "retention.ms=1"), nil, noon); len(out.Unsure) != 1 {
		t.Errorf("no such topic: %+v", out)
	}
}

func TestParseChangeRejectsInvalidInput(t *testing.T) {
	for _, text := range []string{"retention.ms", "retention.ms=", "retention.ms=-2", "retention.ms=1d", "segment.ms=0", "compression.type=zstd", "cleanup.policy=keep"} {
		if c, err := advice.ParseChange(text); err == nil {
			t.Errorf("ParseChange(%q) = %v, want an error", text, c)
		}
	}
}

func TestCutoffsLookUpTheFirstRetainedRecord(t *testing.T) {
	q := propose(t, "retention.ms=3600000")
	got := whatif.Cutoffs(q.Changes, []forecast.Log{hourly()})
	if len(got) != 1 || got[0].At != noon.Add(60*second-hour) {
		t.Errorf("%+v", got)
	}
}
