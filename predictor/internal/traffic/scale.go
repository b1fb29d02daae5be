package traffic

import "kafka-retention-exporter/model"

// Scale multiplies all bytes that the forecast remembers by a positive factor. f may be nil.
func (f *Forecast) Scale(factor float64) {
	if f == nil {
		return
	}
	for i := range f.totals {
		f.totals[i] *= float32(factor)
	}
	f.origin *= factor
	f.latest = float64(model.Saturate[int64](factor * f.latest)) // This is rounded like the log's total, which must not be lower.
	f.usual = model.MaybeOf(factor*f.usual.Or(0), f.usual.IsKnown())
	f.pending.bytes *= float32(factor)

	r := &f.recent
	for i := range r.periods {
		r.periods[i].bytes *= float32(factor)
	}
	r.lull.bytes *= float32(factor)
	r.total = model.MaybeOf(model.Saturate[int64](factor*float64(r.total.Or(0))), r.total.IsKnown())
}
