package traffic

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Peak records the fastest traffic that one partition has had. It bounds how fast bytes can arrive, which gives the
// earliest possible deletion time under retention.bytes. A mean rate would be no bound, because a producer that has
// paused returns at its full rate.
//
// Each size read, and the record timestamps from before the first poll, can raise the peaks. They never fall.
type Peak struct {
	fromSizes      int64 // fromSizes is the most bytes that size reads have shown to arrive in one poll interval.
	fromTimestamps int64 // fromTimestamps is the most bytes per poll interval that the record timestamps imply.
}

// Observe updates the most bytes seen to arrive per poll interval. Call it after each read of the log's size.
func (p *Peak) Observe(l *history.Log) {
	poll := l.Poll()
	if appended, covered := l.AppendedBytes().Since(poll); covered > 0 {
		// If the size reads are more than a poll interval apart, their bytes are scaled down to one interval.
		perPoll := float64(appended) * float64(poll) / float64(max(covered, poll))
		p.fromSizes = max(p.fromSizes, int64(math.Ceil(perPoll)))
	}
	p.ObserveTimestamps(l)
}

// ObserveTimestamps raises the peak byte rate to the fastest rate that the log's known record timestamps imply. Observe
// calls it at each size read. Call it also when timestamps or settings change between two size reads, so that the
// earliest possible deletion time does not rest on an outdated peak.
func (p *Peak) ObserveTimestamps(l *history.Log) {
	if retention.Sized(l.Settings()) && history.Lookback(l) >= l.Poll() {
		bytesPerMs := l.Times().Fastest(peakResolution(l)) * l.Bytes().PerOffset()
		p.fromTimestamps = max(p.fromTimestamps, int64(bytesPerMs*float64(l.Poll())))
	}
}

// peakResolution returns the shortest period over which a peak rate is derived from record timestamps: a fixed fraction
// of the time for which the log keeps records, but at least one poll interval.
func peakResolution(l *history.Log) model.Millis {
	return max(history.Lookback(l)/indexDivisor, l.Poll())
}

// MinTime returns the least time that producers need to append amount bytes, if they exceed their peak rate by no more
// than a safety factor. rate is another known rate in bytes per millisecond, or 0. sparse says that few timestamps are
// known, which raises the safety factor. ok is false if no traffic was ever seen.
func (p *Peak) MinTime(l *history.Log, amount model.Bytes, rate float64, sparse bool) (d model.Millis, ok bool) {
	if amount <= 0 {
		return 0, true
	}
	factor := peakFactor
	if sparse {
		factor *= sparseFactor
	}
	perPoll := factor * float64(max(p.fromSizes, p.fromTimestamps))
	if perPoll <= 0 && rate <= 0 {
		return 0, false
	}
	d = math.MaxInt64
	if perPoll > 0 {
		// The bytes of one poll interval may all arrive at its very beginning, so the last interval adds no time.
		polls := math.Ceil(float64(amount)/perPoll) - 1
		d = model.Saturate[model.Millis](polls * float64(l.Poll()))
	}
	if rate > 0 {
		d = min(d, model.Saturate[model.Millis](float64(amount)/(factor*rate)))
	}
	return d, true
}

// Save writes the most bytes seen in one poll interval to a checkpoint.
func (p *Peak) Save(c *checkpoint.Partition) { c.Most = p.fromSizes }

// Restore loads the most bytes seen in one poll interval, and scales them up if that interval has grown.
func (p *Peak) Restore(c *checkpoint.Partition, poll model.Millis) {
	p.fromSizes = max(0, c.Most)
	if c.Poll > 0 && poll > c.Poll {
		scale := math.Ceil(float64(poll) / float64(c.Poll))
		p.fromSizes = int64(min(float64(p.fromSizes)*scale, math.MaxInt64/2))
	}
}
