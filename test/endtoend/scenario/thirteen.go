package scenario

import (
	"strconv"
	"time"
)

// recordBytes is the size of a one-record batch: 61 bytes of batch header, 10 of record overhead
// with a one-byte key, and the value.
const (
	valueBytes  = 200
	recordBytes = 61 + 10 + valueBytes
)

// builder builds scenarios whose durations are fractions of the retention.
type builder struct {
	retention   time.Duration
	every       time.Duration // between records
	commitEvery time.Duration // default commit interval
	history     float64       // retentions of history
}

// Length returns how long the Thirteen must run for all their scripted losses to happen.
func Length(retention time.Duration) time.Duration { return 3 * retention }

// Thirteen returns the basic acceptance scenarios. retention must be at least 20 s, and the broker
// must check retention every second. Segments span a tenth of a retention, and topics start with
// 1.2 retentions of history.
func Thirteen(retention time.Duration) []Scenario {
	b := builder{retention: retention, every: max(retention/300, 100*time.Millisecond), commitEvery: max(retention/60, 500*time.Millisecond), history: 1.2}
	return []Scenario{
		b.stopped(), b.slow(), b.healthy(), b.idle(), b.size(), b.both(), b.appendTime(),
		b.backfill(), b.compact(), b.unlimited(), b.deleteRecords(), b.recreated(), b.noCommit(),
	}
}

// of returns a fraction of the retention.
func (b builder) of(fraction float64) time.Duration {
	return time.Duration(fraction * float64(b.retention))
}

// rate returns a fraction of the produce rate, in records per second.
func (b builder) rate(fraction float64) float64 { return fraction / b.every.Seconds() }

// timed returns a scenario with retention.ms, history and a constant produce rate.
func (b builder) timed(name string) Scenario {
	return Scenario{
		Name: name, Rule: ByTime, Retention: b.retention, History: b.of(b.history),
		Producer: Producer{Every: b.every, Size: valueBytes},
		Configs:  map[string]string{"retention.ms": millis(b.retention), "segment.ms": millis(b.retention / 10)},
	}
}

// with adds groups and fills in their defaults.
func (b builder) with(s Scenario, groups ...Group) Scenario {
	for _, g := range groups {
		if g.Every == 0 {
			g.Every = b.commitEvery
		}
		if g.Kind == 0 {
			g.Kind = Memberless
		}
		s.Groups = append(s.Groups, g)
	}
	return s
}

// keepingUp returns a group that consumes everything.
func keepingUp(kind Kind) Group {
	return Group{Name: "follower-" + map[Kind]string{Memberless: "memberless", Classic: "classic", Consumer: "consumer"}[kind], Kind: kind, ConsumptionRate: Keep}
}

// frozen returns a group that never advances.
func (b builder) frozen(behind float64) Group {
	return Group{Name: "frozen", Behind: b.of(behind), Loses: true}
}

// half returns a group that consumes at half the produce rate and pauses after each loss.
func (b builder) half(behind float64) Group {
	return Group{Name: "half", Behind: b.of(behind), ConsumptionRate: b.rate(0.5), Stuck: b.of(1.0 / 15), Loses: true}
}

func (b builder) stopped() Scenario {
	left, stalled := keepingUp(Consumer), keepingUp(Classic)
	left.Name, stalled.Name, left.Loses, stalled.Loses = "left", "stalled", true, true
	s := b.with(b.timed("stopped"), b.frozen(0.5), left, stalled)
	s.Events = []Event{{b.of(0.5), Leave("left")}, {b.of(0.7), ConsumeAt("stalled", 0)}}
	return s
}

func (b builder) slow() Scenario {
	return b.with(b.timed("slow"),
		b.half(0.3),
		Group{Name: "member", Kind: Classic, Behind: b.of(0.4), ConsumptionRate: b.rate(0.6), Loses: true})
}

func (b builder) healthy() Scenario {
	s := b.with(b.timed("healthy"), keepingUp(Memberless), keepingUp(Classic), keepingUp(Consumer))
	for i := range s.Groups {
		s.Groups[i].Healthy = true
	}
	return s
}

func (b builder) idle() Scenario {
	s := b.with(b.timed("idle"), b.frozen(0.1), keepingUp(Memberless))
	s.Events = []Event{{b.of(0.2), StopProducer()}}
	return s
}

// sized returns a scenario whose retention.bytes holds the given fraction of a retention's records.
func (b builder) sized(name string, fraction float64) Scenario {
	s := b.timed(name)
	s.Rule = BySize
	perRetention := float64(b.retention/b.every) * recordBytes
	s.Configs = map[string]string{
		"retention.ms":           "-1",
		"retention.bytes":        strconv.Itoa(int(fraction * perRetention)),
		"internal.segment.bytes": strconv.Itoa(int(perRetention / 10)),
	}
	return s
}

func (b builder) size() Scenario {
	return b.with(b.sized("size", 0.9), b.frozen(0.4),
		b.half(0.2), keepingUp(Memberless))
}

// both sets both limits. retention.bytes applies first, after 0.7 retentions.
func (b builder) both() Scenario {
	s := b.sized("both", 0.7)
	s.Rule = ByBoth
	s.Configs["retention.ms"] = millis(b.retention)
	return b.with(s, b.frozen(0.3), b.half(0.1), keepingUp(Memberless))
}

// appendTime has no history, because LogAppendTime cannot be backdated.
func (b builder) appendTime() Scenario {
	s := b.timed("append-time")
	s.History = 0
	s.Configs["message.timestamp.type"] = "LogAppendTime"
	stops := keepingUp(Memberless)
	stops.Name, stops.Loses = "stops", true
	s = b.with(s, stops, b.half(0), keepingUp(Consumer))
	s.Events = []Event{{b.of(0.3), ConsumeAt("stops", 0)}}
	return s
}

// backfill produces records that are 0.4 retentions old, and one batch that has partly expired.
func (b builder) backfill() Scenario {
	s := b.timed("backfill")
	s.Producer.Late = b.of(0.4)
	stops := keepingUp(Memberless)
	stops.Name, stops.Loses = "stops", true
	s = b.with(s, b.frozen(0.2), stops, keepingUp(Classic))
	s.Events = []Event{{b.of(0.5), Backfill(300, b.of(1.5), b.of(0.5))}, {b.of(0.6), ConsumeAt("stops", 0)}}
	return s
}

func (b builder) compact() Scenario {
	s := b.timed("compact")
	s.Rule = ByNone
	s.Configs["cleanup.policy"] = "compact"
	s = b.with(s, b.frozen(0.5), keepingUp(Memberless))
	s.Groups[0].Loses = false
	return s
}

func (b builder) unlimited() Scenario {
	s := b.timed("unlimited")
	s.Rule = ByNone
	s.Configs["retention.ms"] = "-1"
	s = b.with(s, b.frozen(0.5), keepingUp(Memberless))
	s.Groups[0].Loses = false
	return s
}

func (b builder) deleteRecords() Scenario {
	s := b.with(b.timed("delete-records"), b.frozen(0.3), keepingUp(Memberless))
	s.Events = []Event{{b.of(0.4), DeleteRecordsPast("frozen", 10)}}
	return s
}

// recreated re-creates the topic, which also deletes the frozen group's committed offset.
func (b builder) recreated() Scenario {
	frozen := b.frozen(0.2)
	frozen.Loses = false
	s := b.with(b.timed("recreated"), frozen, keepingUp(Memberless))
	s.Events = []Event{{b.of(0.5), Recreate()}}
	return s
}

func (b builder) noCommit() Scenario {
	silent := keepingUp(Classic)
	silent.Name, silent.Silent = "silent", true
	return b.with(b.timed("no-commit"), silent)
}

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
