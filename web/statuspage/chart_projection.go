package statuspage

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// projectionChart plots the projected log start, committed offset and high watermark over time.
type projectionChart struct {
	Known    bool
	Label    string
	LogStart string // SVG path of the log start
	Deleted  string // closed SVG path of the area below the log start
	Group    string // SVG path of the committed offset
	End      string // SVG path of the high watermark
	// IntervalX and its width locate the 90% prediction interval. A width of 0 hides it.
	IntervalX, IntervalWidth float64
	Crossing                 *crossing
	Times                    []xLabel
	Ticks                    []yLabel
}

type crossing struct {
	X, Y   float64
	Anchor string
	Text   string
}

// projection extrapolates the three offsets. Times are milliseconds after now; rates are offsets per
// millisecond.
type projection struct {
	log                    forecast.Log
	now                    model.Instant
	committed, consumeRate float64
	end, produceRate       float64
}

func newProjectionChart(f forecast.Pair, log forecast.Log, now model.Instant) projectionChart {
	committed, ok := f.Position.Committed().Get()
	span, finite := timeSpan(f, now)
	if !ok || !finite || view.IsLost(f) || log.Goes == nil {
		return projectionChart{}
	}
	r := projection{log: log, now: now, committed: float64(committed), end: float64(log.Marks.HighWatermark)}
	if rate, ok := f.Pace.Rate.Get(); ok && !readsNothing(f) {
		r.consumeRate = rate / 1000
	}
	if rate, ok := f.Log.ProduceRate.Get(); ok {
		r.produceRate = rate / 1000
	}
	p := axes{start: now, span: span, low: float64(log.Marks.Start)}
	p.high = 1.1*(max(r.committedAt(span), r.logStartAt(span))-p.low) + p.low
	p.high = max(p.high, p.low+1)
	out := projectionChart{Known: true, Times: p.timeTicks(), Ticks: p.offsetTicks()}
	out.LogStart, out.Deleted = r.logStartPaths(p)
	out.Group = p.line(r.committedAt, r.caughtUp(), span)
	if r.end < p.high {
		out.End = p.line(r.endAt, 0, min(span, (p.high-r.end)/r.produceRate))
	}
	out.IntervalX, out.IntervalWidth = p.interval(f)
	out.Crossing = r.crossing(f, p)
	out.Label = projectionLabel(f, now)
	return out
}

func readsNothing(f forecast.Pair) bool {
	state, ok := f.State.Get()
	return ok && (state == forecast.Stalled || state == forecast.Empty)
}

// timeSpan returns the length of the time axis in milliseconds: a little past the loss time, or
// else past the loss time if stopped. It returns false if neither is ahead.
func timeSpan(f forecast.Pair, now model.Instant) (float64, bool) {
	for _, m := range []model.Maybe[model.Instant]{f.AtItsRate.At, f.Stopped()} {
		if at, ok := m.Get(); ok && at != model.Forever && at > now {
			return 1.3 * float64(at.Sub(now)), true
		}
	}
	return 0, false
}

func (r projection) committedAt(after float64) float64 {
	return max(r.committed, min(r.committed+r.consumeRate*after, r.endAt(after)))
}

// caughtUp returns when the group reaches the high watermark.
func (r projection) caughtUp() float64 {
	return (r.end - r.committed) / (r.consumeRate - r.produceRate)
}

func (r projection) endAt(after float64) float64 { return r.end + r.produceRate*after }

// deletionsInSurge returns when each segment of a log is deleted at the latest, if that many bytes arrive each second.
func deletionsInSurge(log forecast.Log, byteRate float64, now model.Instant) []model.Instant {
	deletions := slices.Clone(log.Goes)
	room := float64(log.Settings.RetentionBytes)
	for i := len(deletions) - 1; i >= 0 && byteRate > 0; i-- {
		deletions[i] = min(deletions[i], now.Add(model.Saturate[model.Millis](1000*max(0, room)/byteRate)))
		room -= float64(log.Segments[i].Size)
	}
	return deletions
}

// logStartAt returns the projected log start. Past the existing segments it advances at the produce
// rate.
func (r projection) logStartAt(after float64) float64 {
	at, since := float64(r.log.Marks.Start), 0.0
	for i, deletion := range r.log.Goes {
		if deletion == model.Forever || float64(deletion.Sub(r.now)) > after {
			return at
		}
		_, to := segmentRange(r.log, i)
		at, since = float64(to), float64(deletion.Sub(r.now))
	}
	return at + r.produceRate*(after-since)
}

// logStartPaths returns the step line of the log start and the area below it.
func (r projection) logStartPaths(p axes) (line, area string) {
	var path strings.Builder
	fmt.Fprintf(&path, "M%g %g", p.x(0), p.y(p.low))
	steps := 0
	for i, deletion := range r.log.Goes {
		after := float64(deletion.Sub(r.now))
		if deletion == model.Forever || after > p.span {
			break
		}
		_, to := segmentRange(r.log, i)
		fmt.Fprintf(&path, "H%gV%g", p.x(after), p.y(float64(to)))
		steps++
	}
	if steps == len(r.log.Goes) {
		fmt.Fprintf(&path, "L%g %g", p.x(p.span), p.y(r.logStartAt(p.span)))
	} else {
		fmt.Fprintf(&path, "H%g", p.x(p.span))
	}
	return path.String(), path.String() + fmt.Sprintf("V%gH%gZ", p.y(p.low), p.x(0))
}

// line returns an SVG path that is straight except for one bend.
func (p axes) line(at func(after float64) float64, bend, until float64) string {
	path := fmt.Sprintf("M%g %g", p.x(0), p.y(at(0)))
	if bend > 0 && bend < until {
		path += fmt.Sprintf("L%g %g", p.x(bend), p.y(at(bend)))
	}
	return path + fmt.Sprintf("L%g %g", p.x(until), p.y(at(until)))
}

func (p axes) interval(f forecast.Pair) (x, width float64) {
	earliest, e := f.AtItsRate.Earliest.Get()
	latest, l := f.AtItsRate.Latest.Get()
	if loss, ok := f.AtItsRate.At.Get(); !ok || loss == model.Forever || !e || !l {
		return 0, 0
	}
	x = p.xAt(earliest)
	return x, round(p.xAt(latest) - x)
}

func (r projection) crossing(f forecast.Pair, p axes) *crossing {
	loss, ok := f.AtItsRate.At.Get()
	if !ok || loss == model.Forever || loss <= r.now {
		return nil
	}
	after := float64(loss.Sub(r.now))
	return &crossing{X: p.x(after), Y: p.y(r.committedAt(after)), Anchor: "end", Text: "deletion in " + human.Duration(model.Millis(after))}
}

func (p axes) timeTicks() []xLabel {
	out := []xLabel{{X: p.x(0), Anchor: "start", Text: "now"}}
	step := roundStep(p.span / 5)
	for after := step; after <= p.span*0.92; after += step {
		out = append(out, xLabel{X: p.x(after), Anchor: "middle", Text: human.Duration(model.Millis(after))})
	}
	return out
}

func (p axes) offsetTicks() (out []yLabel) {
	for _, share := range []float64{0, 0.5, 1} {
		o := math.Round(p.low + (p.high-p.low)*share)
		out = append(out, yLabel{Y: p.y(o), Text: human.Int(int64(o))})
	}
	return out
}

func projectionLabel(f forecast.Pair, now model.Instant) string {
	if loss, ok := f.AtItsRate.At.Get(); ok && loss != model.Forever {
		return "The log start passes the committed offset in " + human.Duration(loss.Sub(now)) + "."
	}
	return "At the current rates, the log start does not pass the committed offset." + ifStoppedText(f, now)
}
