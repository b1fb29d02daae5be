package verdict_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

const (
	minute = model.Millis(60_000)
	hour   = 60 * minute
	day    = 24 * hour
	start  = model.Instant(1_800_000_000_000)

	none     = verdict.Severity("")
	warning  = alertconfig.Warning
	critical = alertconfig.Critical
)

// cluster has the group billing on two partitions of orders, which keeps records and offsets for a week.
type cluster struct {
	t        *testing.T
	now      model.Instant
	snapshot model.Snapshot
	report   reporttest.Draft
	settings alertconfig.Settings
	judge    verdict.Judge
	last     []verdict.Verdict
	// input has the fields of the next input that the others do not give.
	input verdict.Input
}

func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{t: t, now: start}
	c.snapshot.Groups = map[string]model.Group{"billing": {Name: "billing", Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer"}}
	c.report = reporttest.Draft{
		Pairs:      []forecast.Pair{caughtUp("orders", 0), caughtUp("orders", 1)},
		Groups:     map[string]forecast.GroupOutlook{"billing": {OffsetsRetention: 7 * day}},
		Partitions: map[model.PartitionKey]logs.Outlook{},
	}
	return c
}

func caughtUp(topic string, partition int32) forecast.Pair {
	return forecast.Pair{
		Key:      model.PairKey{Group: "billing", PartitionKey: model.PartitionKey{Topic: topic, Partition: partition}},
		State:    model.Known(forecast.CaughtUp),
		Standing: forecast.Standing{SeenReading: true, GroupState: "Stable", GroupKind: model.KindClassic},
		Position: forecast.Position{Kind: forecast.Committed, Offset: 1000}, Backlog: forecast.Backlog{Offsets: offsets(0), Used: model.Known(0.0)},
		AtItsRate: forecast.Loss{At: never()}, Expiry: forecast.Expiry{At: never()},
		IfStopped: logs.Deletion{Rule: model.Known(logs.ByTime)},
		Log:       logs.Facts{RetentionMs: model.Known(7 * day), Lifetime: model.Known(7 * day), ProduceRate: model.Known(50.0)},
	}
}

func offsets(n model.Offset) model.Maybe[model.Offset] { return model.Known(n) }

func never() model.Maybe[model.Instant] { return model.Known(model.Forever) }

func (c *cluster) in(d model.Millis) model.Maybe[model.Instant] { return model.Known(c.now.Add(d)) }

func (c *cluster) pair() *forecast.Pair { return &c.report.Pairs[0] }

// stop leaves the first partition without members, that long before its loss.
func (c *cluster) stop(left model.Millis) *forecast.Pair {
	f := c.pair()
	f.State, f.Status, f.Standing.GroupState = model.Known(forecast.Empty), forecast.StatusStopped, "Empty"
	f.Backlog.Offsets, f.AtItsRate.At, f.IfStopped.At = offsets(5000), c.in(left), c.in(left)
	c.snapshot.Groups["billing"] = model.Group{Name: "billing", State: "Empty", ProtocolType: "consumer"}
	return f
}

// lag makes the first partition read more slowly than is written.
func (c *cluster) lag(loss model.Maybe[model.Instant]) *forecast.Pair {
	f := c.pair()
	f.State, f.Backlog.Offsets, f.AtItsRate.At, f.Pace.RecentRead = model.Known(forecast.Progressing), offsets(5000), loss, model.Known(10.0)
	return f
}

// hide takes the first partition's forecast away.
func (c *cluster) hide(reason forecast.Reason) {
	*c.pair() = forecast.Pair{
		Key: c.pair().Key, Status: c.pair().Status, Quality: forecast.Quality{Reason: model.Known(reason), Incomplete: true},
	}
}

func (c *cluster) configure(overrides string) {
	c.t.Helper()
	file, err := alertconfig.Decode([]byte(overrides))
	if err == nil {
		c.settings, err = alertconfig.NewSettings(alertconfig.Default(), file.Overrides)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// after returns the first verdict that much later.
func (c *cluster) after(d model.Millis) verdict.Verdict {
	c.now = c.now.Add(d)
	c.report.At = c.now
	c.input.Snapshot, c.input.Report, c.input.Settings, c.input.MaxAge = &c.snapshot, c.report.Pack(), c.settings, 90_000
	c.last = c.judge.Evaluate(c.input)
	if len(c.last) == 0 {
		return verdict.Verdict{}
	}
	return c.last[0]
}

func (c *cluster) expect(after model.Millis, want verdict.Severity) verdict.Verdict {
	c.t.Helper()
	v := c.after(after)
	if v.Severity != want {
		c.t.Errorf("after %v the severity is %q, want %q: %+v", c.now.Sub(start).Duration(), v.Severity, want, v)
	}
	return v
}

func (c *cluster) restart() {
	c.judge = verdict.Judge{}
	c.last = c.judge.Restore(verdict.Save(c.last, wording.ToSave))
}

// skip records that the group has jumped over 64,851 offsets of a pair.
func (c *cluster) skip(f *forecast.Pair, lost int64, readableFor model.Millis) *losses.Record {
	f.Losses.Last, f.Position.Offset = c.in(0), 70_000
	skipped := losses.OffsetRange{From: 2000, To: 66_851}
	c.report.Losses = append(c.report.Losses, losses.Record{
		Group: f.Key.Group, Topic: f.Key.Topic, Partition: f.Key.Partition, At: c.now, Updated: c.now, Lost: lost,
		Skipped: skipped, Readable: skipped, ReadableUntil: c.in(readableFor),
	})
	return &c.report.Losses[len(c.report.Losses)-1]
}

// fallBehind puts the first partition below the log start.
func (c *cluster) fallBehind(nextDeletion model.Millis) *forecast.Pair {
	f := c.stop(0)
	f.State, f.Backlog.Used = model.Known(forecast.Lost), model.Known(1.0)
	c.report.Partitions[f.Key.PartitionKey] = logs.Outlook{NextDeletion: c.in(nextDeletion)}
	return f
}

// expire removes the committed offset of a pair.
func (c *cluster) expire(f *forecast.Pair) {
	*f = forecast.Pair{
		Key: f.Key, Log: f.Log, Standing: f.Standing,
		Position: forecast.Position{LooksUnused: f.Position.LooksUnused, Kind: forecast.Expired, Offset: 1000},
		Quality:  forecast.Quality{Reason: model.Known(forecast.ExpiredPosition)}, Backlog: forecast.Backlog{Offsets: offsets(5000)},
		Expiry: forecast.Expiry{At: c.in(0)}, IfStopped: logs.Deletion{At: c.in(3 * day)},
	}
}
