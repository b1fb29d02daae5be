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
// Each size read, and the record timestamps from before the first poll, can raise the peaks. The peaks per poll never
// fall. The peaks per window exist only while retention.bytes applies, and count after minWindowPolls polls.
type Peak struct {
	fromSizes      int64        // fromSizes is the most bytes that size reads have shown to arrive in one poll interval.
	fromTimestamps int64        // fromTimestamps is the most bytes per poll interval that the record timestamps imply.
	windows        *windowPeaks // windows is nil unless retention.bytes applies.
}

// Observe updates the most bytes seen to arrive per poll interval and per longer window. Call it after each read of the
// log's size.
func (p *Peak) Observe(l *history.Log) {
	poll := l.Poll()
	if appended, covered := l.AppendedBytes().Since(poll); covered > 0 {
		// If the size reads are more than a poll interval apart, their bytes are scaled down to one interval.
		perPoll := float64(appended) * float64(poll) / float64(max(covered, poll))
		p.fromSizes = max(p.fromSizes, int64(math.Ceil(perPoll)))
	}
	if !retention.Sized(l.Settings()) {
		p.windows = nil
		return
	}
	p.ObserveTimestamps(l)
	if p.windows == nil {
		p.windows = &windowPeaks{}
	}
	p.windows.observe(l.AppendedBytes(), poll)
	// While there are only few size reads, the peaks are also derived from the timestamps of older records.
	if lookback := history.Lookback(l); lookback > 0 && l.AppendedBytes().Span() <= minWindowPolls*poll {
		p.windows.observeTimestamps(l, peakResolution(l), lookback)
	}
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

// ForNewTopic returns the peaks for a topic that was deleted and created again. It keeps the peaks per poll, because
// the same producers presumably write to the new topic.
func (p *Peak) ForNewTopic() Peak {
	return Peak{fromSizes: p.fromSizes, fromTimestamps: p.fromTimestamps}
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
	// The most bytes seen in windows of several polls may show that more time is needed. They are not used during a
	// surge, which exceeds all earlier traffic.
	if _, surges := l.AppendedBytes().Surge(); !surges && p.windows != nil {
		// Windows have their own safety factor, windowFactor, which takes the place of peakFactor.
		windowSafety := windowFactor * factor / peakFactor
		d = max(d, p.windows.minTime(float64(amount)/windowSafety, rate, l.Poll()))
	}
	return d, true
}

// Save writes to a checkpoint the most bytes seen in one poll interval (Most), the most bytes seen in a window of each
// length (Brief), and for how long the windows were observed (Watched).
func (p *Peak) Save(c *checkpoint.Partition) {
	c.Most = p.fromSizes
	if w := p.windows; w != nil {
		c.Watched = w.polled
		for _, peak := range w.bytes {
			c.Brief = append(c.Brief, int64(peak))
		}
	}
}

// Restore loads from a checkpoint the most bytes seen in one poll interval (Most), scaled up if that interval has
// grown. If the interval is unchanged, it also loads the most bytes seen in a window of each length (Brief) and for how
// long the windows were observed (Watched).
func (p *Peak) Restore(c *checkpoint.Partition, poll model.Millis) {
	p.fromSizes = max(0, c.Most)
	if c.Poll > 0 && poll > c.Poll {
		scale := math.Ceil(float64(poll) / float64(c.Poll))
		p.fromSizes = int64(min(float64(p.fromSizes)*scale, math.MaxInt64/2))
	}
	if len(c.Brief) == len(windowPolls) && c.Poll == poll {
		p.windows = &windowPeaks{polled: max(0, c.Watched), known: max(0, c.Watched)}
		for i, peak := range c.Brief {
			p.windows.bytes[i] = float32(max(0, peak))
		}
	}
}
