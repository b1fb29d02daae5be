package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// producers returns the families of traffic patterns.
func producers() []Family {
	const axis = track.ProducerAxis
	return []Family{
		{Name: "const", Axis: axis, Tuned: true, weight: 3, set: flat},
		{Name: "daily", Axis: axis, Tuned: true, weight: 3, set: daily},
		{Name: "weekly", Axis: axis, Tuned: true, weight: 1, set: weekly},
		{Name: "bursts", Axis: axis, Tuned: true, weight: 2, set: bursts},
		{Name: "growth", Axis: axis, Tuned: true, weight: 1, set: growth},
		{Name: "night_idle", Axis: axis, Tuned: true, weight: 1, set: nightIdle},
		{Name: "stops", Axis: axis, Tuned: true, set: stops},
		{Name: "backfill", Axis: axis, Tuned: true, set: backfill},
		{Name: "disorder", Axis: axis, Tuned: true, weight: 1, set: disorder},
		{Name: "future_stamp", Axis: axis, Tuned: true, set: futureTimestamp},
		{Name: "size_step", Axis: axis, Tuned: true, set: sizeStep},
		{Name: "markers", Axis: axis, Tuned: true, weight: 1, set: markers},
	}
}

func flat(d *draw) {
	d.Producer = Producer{Shape: Flat, Noise: d.between(0, 0.4), Drift: 0.15, Stop: model.Forever}
}

func (d *draw) timeOfDay() model.Millis { return model.Millis(d.Int63n(int64(day))) }

// traceShape draws one of the recorded traces for which matches is true, and a starting point in it. The second result
// is false if no trace matches, and otherwise half of the time, so that generated traffic is used too.
func (d *draw) traceShape(matches func(Trace) bool) (Shape, bool) {
	var fit []Trace
	for _, t := range d.traces {
		if matches(t) {
			fit = append(fit, t)
		}
	}
	if len(fit) == 0 || d.oneIn(2) {
		return nil, false
	}
	t := fit[d.Intn(len(fit))]
	return t.From(d.Begin, d.Intn(len(t.Values))), true
}

func slowTrace(t Trace) bool { return t.Step >= 10*minute }
func fastTrace(t Trace) bool { return t.Step < 10*minute }

func daily(d *draw) {
	flat(d)
	if s, ok := d.traceShape(slowTrace); ok {
		d.Producer.Shape = s
		return
	}
	d.Producer.Shape = Daily(d.between(0.3, 0.95), d.timeOfDay())
}

func weekly(d *draw) {
	flat(d)
	if s, ok := d.traceShape(slowTrace); ok {
		d.Producer.Shape = s
		return
	}
	d.Producer.Shape = Weekly(d.between(0.3, 0.9), d.between(0.1, 0.6), d.timeOfDay())
}

func bursts(d *draw) {
	flat(d)
	if s, ok := d.traceShape(fastTrace); ok {
		d.Producer.Shape = s
		return
	}
	d.Producer.Shape = Bursting(30, burstsBetween(d.Rand, d.Begin, d.end().Add(4*d.Retention), d.Retention))
}

func growth(d *draw) {
	flat(d)
	d.Producer.Shape = Growing(0.05, d.Start)
}

func nightIdle(d *draw) {
	flat(d)
	d.Producer.Shape = NightIdle(model.Millis(d.between(3, 10)*float64(hour)), d.timeOfDay())
}

func stops(d *draw) {
	flat(d)
	if d.oneIn(2) {
		daily(d)
	}
	d.Producer.Stop = d.Start.Add(model.Millis(d.between(-0.1, 0.6) * float64(d.Watch)))
	d.event(d.Producer.Stop, track.ProducerStopped)
}

// backfill adds a burst of records with old timestamps.
func backfill(d *draw) {
	flat(d)
	at := d.Start.Add(model.Millis(d.between(-0.2, 0.7) * float64(d.Watch)))
	oldest := at.Add(-d.duration(0.2, 1.5))
	const batches = 120
	for i := range batches {
		step := at.Sub(oldest) / (batches + 1)
		first := oldest.Add(step * model.Millis(i))
		d.Producer.Extras = append(d.Producer.Extras, Extra{
			At: at.Add(model.Millis(i) * second), Records: 1 + d.Intn(400), First: first, Newest: first.Add(step - 1),
		})
	}
	d.event(at, track.Backfill)
}

// disorder backdates a tenth of the writes, so that timestamps are out of order.
func disorder(d *draw) {
	flat(d)
	if d.oneIn(2) {
		daily(d)
	}
	d.Producer.Late, d.Producer.LateBy = 0.1, min(hour, d.Retention/8)
}

// futureTimestamp adds one record whose timestamp is up to an hour ahead. In half of the episodes it is up to three
// retentions ahead, as older brokers allowed.
func futureTimestamp(d *draw) {
	flat(d)
	at := d.Start.Add(model.Millis(d.between(-0.3, 0.6) * float64(d.Watch)))
	ahead := model.Millis(d.between(0.05, 1) * float64(hour))
	if d.oneIn(2) {
		ahead = d.duration(0.2, 3)
	}
	d.Producer.Extras = []Extra{{At: at, Records: 1, First: at.Add(ahead), Newest: at.Add(ahead)}}
	d.event(at, track.FutureTimestamp)
}

// sizeStep makes the records four times larger or smaller from a random time on.
func sizeStep(d *draw) {
	flat(d)
	times := 4.0
	if d.oneIn(2) {
		times = 0.25
	}
	d.Producer.Steps = []SizeStep{{At: d.Start.Add(model.Millis(d.between(-0.3, 0.7) * float64(d.Watch))), Times: times}}
}

// markers adds a transaction marker after each write.
func markers(d *draw) {
	flat(d)
	if d.oneIn(2) {
		daily(d)
	}
	d.Producer.Markers = true
}
