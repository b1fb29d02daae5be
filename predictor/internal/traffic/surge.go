package traffic

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// Window is a period that ends at the latest size read, with its mean bytes per millisecond.
type Window struct {
	Length model.Millis
	PerMs  float64
}

func (p period) window() Window { return Window{model.Millis(p.ms), p.rate()} }

// OverLast returns the rate that the traffic has kept for at least its last so many bytes, or the zero value if fewer are
// known. It is that of the fastest such window, so that a pause between two pulses does not hide a loss.
func (f *Forecast) OverLast(bytes float64) Window {
	if f == nil {
		return Window{}
	}
	return f.recent.fastestWindow(bytes, f.recent.endedLull()).window()
}

// Lasting returns the present rate, for a group that loses records after room more bytes. ok is false unless that rate is
// far above the usual one, or far above what the history predicts for those bytes.
func (f *Forecast) Lasting(l *history.Log, room model.Bytes) (w Window, ok bool) {
	limit, _ := l.Settings().SizeLimit()
	w = f.OverLast(min(float64(room)/2, presentShare*float64(limit)))
	return w, w.PerMs > 0 && (f.exceedsUsual(w) || f.exceedsHistory(l, w, float64(room)))
}

// Surge returns the traffic since it rose, while it is far above both the usual rate and what the history predicts.
func (f *Forecast) Surge(l *history.Log) (w Window, ok bool) {
	limit, _ := l.Settings().SizeLimit()
	present := f.OverLast(presentShare * float64(limit))
	if present.PerMs <= 0 || !f.exceedsUsual(present) || !f.exceedsHistory(l, present, presentShare*float64(limit)) {
		return Window{}, false
	}
	return f.recent.above(present.PerMs / surgeFactor).window(), true
}

func (f *Forecast) exceedsUsual(w Window) bool {
	usual, known := f.usual.Get()
	return known && w.PerMs > surgeFactor*usual
}

func (f *Forecast) exceedsHistory(l *history.Log, w Window, amount float64) bool {
	expected, known := f.timeByHistory(l, int64(amount), history.PriorByteRate(l, f.until))
	return !known || float64(expected) > surgeFactor*amount/w.PerMs
}

// Present returns the shortest window that covers several pulses of a producer, or the time since the last surge ended.
// ok is false if there is none.
func (f *Forecast) Present(l *history.Log) (w Window, ok bool) {
	if f == nil {
		return Window{}, false
	}
	limit, _ := l.Settings().SizeLimit()
	ended := f.recent.endedLull()
	for window := range f.recent.windows {
		if ended.ms > 0 && window.ms > ended.ms {
			return ended.window(), true
		}
		w = window.window()
		if float64(window.bytes) >= presentShare*float64(limit) {
			break
		}
	}
	return w, w.Length > 0
}
