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

// Observe updates the peaks after a size read.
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
	if lookback := history.Lookback(l); lookback > 0 && l.AppendedBytes().Span() <= minWindowPolls*poll {
		p.windows.observeTimestamps(l, peakResolution(l), lookback)
	}
}

// ObserveTimestamps raises the peak to the fastest rate that the log's known timestamps imply. Observe does this at each
// size read. Call it directly when an earliest possible deletion time may be computed from new timestamps or settings
// before the next size read.
func (p *Peak) ObserveTimestamps(l *history.Log) {
	if retention.Sized(l.Settings()) && history.Lookback(l) >= l.Poll() {
		bytesPerMs := l.Times().Fastest(peakResolution(l)) * l.Bytes().PerOffset()
		p.fromTimestamps = max(p.fromTimestamps, int64(bytesPerMs*float64(l.Poll())))
	}
}

// peakResolution returns the shortest period over which a rate is derived from record timestamps.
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
		// The bytes of one poll interval may arrive all at once, so the last interval does not count.
		polls := math.Ceil(float64(amount)/perPoll) - 1
		d = model.Saturate[model.Millis](polls * float64(l.Poll()))
	}
	if rate > 0 {
		d = min(d, model.Saturate[model.Millis](float64(amount)/(factor*rate)))
	}
	// The peaks of longer windows may give a tighter bound. Earlier windows do not bound an ongoing surge.
	if _, surges := l.AppendedBytes().Surge(); !surges && p.windows != nil {
		windowSafety := windowFactor * factor / peakFactor
		d = max(d, p.windows.minTime(float64(amount)/windowSafety, rate, l.Poll()))
	}
	return d, true
}

// Save writes the peak per poll and the peaks per window to a checkpoint.
func (p *Peak) Save(c *checkpoint.Partition) {
	c.Most = p.fromSizes
	if w := p.windows; w != nil {
		c.Watched = w.polled
		for _, peak := range w.bytes {
			c.Brief = append(c.Brief, int64(peak))
		}
	}
}

// Restore loads the peaks from a checkpoint. It scales the peak per poll up if the poll interval has grown, and loads
// the peaks per window only if that interval is unchanged.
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
