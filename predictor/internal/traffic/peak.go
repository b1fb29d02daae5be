package traffic

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Peak bounds how fast bytes can arrive, for the floor under retention.bytes. A mean would be no bound: a producer
// that paused returns at its full rate.
type Peak struct {
	polled  int64        // most bytes seen within one poll
	indexed int64        // the same according to record timestamps
	windows *windowPeaks // nil unless retention.bytes applies
}

// Observe updates the peaks after a size read.
func (p *Peak) Observe(l *history.Log) {
	poll := l.Poll()
	if amount, covered := l.Volume().Since(poll); covered > 0 {
		p.polled = max(p.polled, int64(math.Ceil(float64(amount)*float64(poll)/float64(max(covered, poll)))))
	}
	if !retention.Sized(l.Settings()) {
		p.windows = nil
		return
	}
	p.ObserveTimestamps(l)
	if p.windows == nil {
		p.windows = &windowPeaks{}
	}
	p.windows.observe(l.Volume(), poll)
	if lookback := history.Lookback(l); lookback > 0 && l.Volume().Span() <= minWindowPolls*poll {
		p.windows.observeTimestamps(l, peakResolution(l), lookback)
	}
}

// ObserveTimestamps updates the peak from record timestamps, where the floor cannot wait for the next size read.
func (p *Peak) ObserveTimestamps(l *history.Log) {
	if retention.Sized(l.Settings()) && history.Lookback(l) >= l.Poll() {
		p.indexed = max(p.indexed, int64(l.Times().Fastest(peakResolution(l))*l.Bytes().PerOffset()*float64(l.Poll())))
	}
}

func peakResolution(l *history.Log) model.Millis {
	return max(history.Lookback(l)/indexDivisor, l.Poll())
}

// ForNewTopic returns what still holds after the topic was re-created, presumably for the same producers.
func (p *Peak) ForNewTopic() Peak { return Peak{polled: p.polled, indexed: p.indexed} }

// MinTime returns a time within which amount bytes cannot arrive. rate is another known rate in bytes per
// millisecond, or 0; sparse says that few timestamps are known. ok is false if no traffic was ever seen.
func (p *Peak) MinTime(l *history.Log, amount model.Bytes, rate float64, sparse bool) (d model.Millis, ok bool) {
	factor := peakFactor
	if sparse {
		factor *= sparseFactor
	}
	perPoll := factor * float64(max(p.polled, p.indexed))
	if amount <= 0 || perPoll <= 0 && rate <= 0 {
		return 0, amount <= 0
	}
	d = math.MaxInt64
	if perPoll > 0 { // a poll's bytes may arrive all at once, so the last poll does not count
		d = model.Saturate[model.Millis]((math.Ceil(float64(amount)/perPoll) - 1) * float64(l.Poll()))
	}
	if rate > 0 {
		d = min(d, model.Saturate[model.Millis](float64(amount)/(factor*rate)))
	}
	if _, surges := l.Volume().Surge(); !surges && p.windows != nil { // earlier windows do not bound a surge
		d = max(d, p.windows.minTime(float64(amount)/(windowFactor*factor/peakFactor), rate, l.Poll()))
	}
	return d, true
}

// Save fills in the peaks.
func (p *Peak) Save(c *checkpoint.Partition) {
	c.Most = p.polled
	if w := p.windows; w != nil {
		c.Watched = w.polled
		for _, peak := range w.bytes {
			c.Brief = append(c.Brief, int64(peak))
		}
	}
}

// Restore loads the peaks, scaling them up if the poll interval has grown.
func (p *Peak) Restore(c *checkpoint.Partition, poll model.Millis) {
	p.polled = max(0, c.Most)
	if c.Poll > 0 && poll > c.Poll {
		p.polled = int64(min(float64(p.polled)*math.Ceil(float64(poll)/float64(c.Poll)), math.MaxInt64/2))
	}
	if len(c.Brief) == len(windowPolls) && c.Poll == poll {
		p.windows = &windowPeaks{polled: max(0, c.Watched), known: max(0, c.Watched)}
		for i, peak := range c.Brief {
			p.windows.bytes[i] = float32(max(0, peak))
		}
	}
}
