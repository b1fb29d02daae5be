package sim

import (
	"hash/fnv"
	"math"
	"math/rand"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// Plan holds the parameters of one episode.
type Plan struct {
	Family  string
	Axis    track.Axis
	Tuned   bool
	Episode int
	Seed    int64
	// Draws names the family on each of the four axes.
	Draws [4]string

	Retention model.Millis // R: retention.ms, or the time to produce retention.bytes at the mean rate.
	Check     model.Millis // The broker's log.retention.check.interval.ms.
	Backoff   model.Millis // The broker's log.cleaner.backoff.ms.
	Regime    Regime
	Rule      track.Rule
	Settings  model.Settings

	Producer  Producer
	Reader    Reader
	Incidents []Incident
	Exporter  Exporter
	// Replicated adds a follower that runs its own retention checks.
	Replicated bool
	// CheckTiming and FollowerCheckTiming are the times from Begin to the first retention check of the leader and the follower.
	CheckTiming, FollowerCheckTiming model.Millis
	// CheckTakes is the duration of a retention check over all logs. The check reaches this log at a random point.
	CheckTakes model.Millis
	Tiered     bool

	// Begin is when the log is created, Start when the exporter starts, and Watch how long the exporter runs.
	Begin, Start model.Instant
	Watch        model.Millis

	// The remaining fields are copied to the fields of the same names in track.Track.
	Onset        model.Maybe[model.Instant]
	OnTime       bool
	LastingSurge bool
	Events       []track.Event
}

// Regime says why segments roll.
type Regime uint8

// Regimes.
const (
	RolledBySize Regime = iota + 1
	RolledByTime
	Giant // A segment spans more than the retention.
)

// String names the regime.
func (r Regime) String() string {
	return [...]string{"", "size-rolled", "time-rolled", "giant"}[r]
}

// seed returns the seed of one of the episode's independent random sequences; part says which. It hashes the family,
// the run's seed, the episode number and part with the mixing steps of SplitMix64.
func (p *Plan) seed(part int) int64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(p.Family)) // never fails
	x := h.Sum64() ^ uint64(p.Seed)*0x9e3779b97f4a7c15 ^ uint64(p.Episode)*0xbf58476d1ce4e5b9 ^ uint64(part)*0x94d049bb133111eb
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return int64((x ^ x>>31) >> 1)
}

// draw is a Plan under construction, with the random sequence from which the families fill it in.
type draw struct {
	*Plan
	*rand.Rand
	traces []Trace
	// bytes is the volume produced in one retention at the mean rate.
	bytes model.Bytes
	// span is the approximate duration of a segment, as a fraction of the retention.
	span float64
}

// Options apply to all episodes of a run.
type Options struct {
	Seed   int64
	Short  bool // The exporter runs for two retentions instead of three, and polls less often.
	Traces []Trace
}

// Draw plans an episode. The family fixes its own axes, and the other axes are drawn at random.
func Draw(f Family, o Options, episode int) *Plan {
	p := &Plan{Family: f.Name, Axis: f.Axis, Tuned: f.Tuned, Episode: episode, Seed: o.Seed}
	d := &draw{Plan: p, Rand: rand.New(rand.NewSource(p.seed(0))), traces: o.Traces}
	d.scale(o.Short)
	for i, axis := range [...]track.Axis{track.RuleAxis, track.ProducerAxis, track.GroupAxis, track.InfraAxis} {
		entry, fixed := f.fixed(axis)
		if !fixed {
			entry = d.pick(axis)
		}
		p.Draws[i] = entry.Name
		entry.set(d)
		if axis == track.ProducerAxis {
			d.sizeTopic()
		}
	}
	return p
}

// scale draws the retention and the other time scales.
func (d *draw) scale(short bool) {
	d.Retention = []model.Millis{6 * hour, 12 * hour, day, day, day, 2 * day, 3 * day}[d.Intn(7)]
	d.Check, d.Backoff = 300*second, 15*second
	d.CheckTiming = model.Millis(d.Int63n(int64(d.Check)))
	d.FollowerCheckTiming = model.Millis(d.Int63n(int64(d.Check)))
	d.CheckTakes = model.Millis(d.logBetween(20, 2000))
	d.Regime = Regime(d.Episode%3 + 1)
	d.Watch = 3 * d.Retention
	pollsPerRetention := 2880.0 // That is one poll every 30 s if the retention is a day.
	if short {
		d.Watch = 2 * d.Retention
		pollsPerRetention = 288 * math.Pow(10, math.Pow(d.Float64(), 6)) // This is 288 to 2880, and mostly near 288.
	}
	const someDay = model.Instant(1_700_000_000_000)
	d.Start = someDay.Add(model.Millis(d.Int63n(int64(14 * day))))
	d.Begin = d.Start.Add(-d.duration(1, 1.3))
	d.Exporter = Exporter{Poll: model.Millis(float64(d.Retention) / pollsPerRetention), Takes: model.Millis(20 + d.Intn(2000))}
	d.Exporter.Jitter = d.Exporter.Poll / 20
	if d.Intn(3) == 0 {
		d.Exporter.Missed = 0.02 * d.Float64()
	}
}

// duration draws a duration between two fractions of the retention.
func (d *draw) duration(from, to float64) model.Millis {
	return model.Millis(d.between(from, to) * float64(d.Retention))
}

func (d *draw) between(from, to float64) float64 { return from + (to-from)*d.Float64() }

// logBetween draws from a log-uniform distribution.
func (d *draw) logBetween(from, to float64) float64 {
	return from * math.Pow(to/from, d.Float64())
}

func (d *draw) oneIn(n int) bool { return d.Intn(n) == 0 }

// end returns when polling ends.
func (p *Plan) end() model.Instant { return p.Start.Add(p.Watch) }

func (d *draw) event(at model.Instant, c track.Cause) {
	d.Events = append(d.Events, track.Event{At: at, Cause: c})
}

// sizeTopic normalizes the traffic shape to a mean of 1, draws the volume and derives the topic
// config.
func (d *draw) sizeTopic() {
	shape := d.Producer.Shape
	mean := max(1e-9, shape.mean(d.Begin, d.end()))
	d.Producer.Shape = func(t model.Instant) float64 { return shape(t) / mean }
	batches := d.between(3000, 8000)
	perBatch := d.logBetween(1, 60)
	d.Producer.Every = model.Millis(float64(d.Retention) / batches)
	d.Producer.PerMs = batches * perBatch / float64(d.Retention)
	d.Producer.Record = model.Bytes(d.logBetween(100, 4000))
	d.bytes = model.Bytes(batches * (perBatch*float64(d.Producer.Record) + overhead))
	d.limits()
	d.segments()
}

// limits sets retention.ms and retention.bytes according to the plan's Rule.
func (d *draw) limits() {
	s := &d.Settings
	s.RetentionMs, s.RetentionBytes = -1, -1
	switch d.Rule {
	case track.ByTime:
		s.RetentionMs = d.Retention
	case track.BySize:
		s.RetentionBytes = d.bytes
	case track.ByBoth:
		s.RetentionMs = d.Retention
		s.RetentionBytes = model.Bytes(d.between(0.7, 1.3) * float64(d.bytes))
	}
}

// segments sets segment.bytes and segment.ms so that segments roll as the plan's Regime says.
func (d *draw) segments() {
	s := &d.Settings
	const ample = 20 // A limit of this many retentions never rolls a segment.
	s.SegmentMs, s.SegmentBytes = ample*d.Retention, ample*d.bytes
	switch d.Regime {
	case RolledBySize:
		d.span = d.logBetween(1.0/40, 1.0/3)
		s.SegmentBytes = model.Bytes(d.span * float64(d.bytes))
	case RolledByTime:
		d.span = d.logBetween(1.0/40, 1.0/3)
		s.SegmentMs = model.Millis(d.span * float64(d.Retention))
		if d.oneIn(8) {
			s.SegmentJitterMs = s.SegmentMs / 10
		}
	case Giant:
		d.span = d.between(1.02, 1.5)
		s.SegmentMs = model.Millis(d.span * float64(d.Retention))
	}
}
