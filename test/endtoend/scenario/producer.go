package scenario

import (
	"context"
	"slices"
	"sync"
	"time"
)

// produce appends at every tick until ctx is done. A late tick keeps its scheduled timestamp.
func (p *runner) produce(ctx context.Context) error {
	next := time.Now()
	for sleepUntil(ctx, next) {
		p.topic.RLock()
		err := p.tick(ctx, next)
		p.topic.RUnlock()
		if err != nil {
			return err
		}
		next = next.Add(p.spec.Producer.Every)
	}
	return nil
}

// tick appends the records scheduled for at.
func (p *runner) tick(ctx context.Context, at time.Time) error {
	n := p.spec.Producer.count(at.Sub(p.zero))
	if n <= 0 {
		return nil
	}
	err := p.append(ctx, slices.Repeat([]time.Time{at.Add(-p.spec.Producer.Late)}, n)...)
	if p.writer != nil && ctx.Err() == nil {
		return nil // a broker restart may abort a transaction; continue with the next
	}
	return err
}

// append writes one batch and records its timestamps.
func (p *runner) append(ctx context.Context, timestamps ...time.Time) error {
	write := p.ops.Produce
	if p.writer != nil {
		write = p.writer.produce
	}
	first, err := write(ctx, p.spec.Name, 0, p.spec.Producer.Size, timestamps...)
	if err != nil {
		return err
	}
	p.history.add(first, timestamps)
	return nil
}

// history holds the timestamps of the produced records.
type history struct {
	mu         sync.Mutex
	timestamps []time.Time // by offset; zero for transaction markers and unacknowledged records
}

func (h *history) add(first int64, timestamps []time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for need := first + int64(len(timestamps)); int64(len(h.timestamps)) < need; {
		h.timestamps = append(h.timestamps, time.Time{})
	}
	copy(h.timestamps[first:], timestamps)
}

// end is the offset after the last record.
func (h *history) end() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return int64(len(h.timestamps))
}

// at returns the timestamp of the first record at or after offset. ok is false if there is none
// yet.
func (h *history) at(offset int64) (timestamp time.Time, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for offset >= 0 && offset < int64(len(h.timestamps)) {
		if !h.timestamps[offset].IsZero() {
			return h.timestamps[offset], true
		}
		offset++
	}
	return time.Time{}, false
}

// since returns the first offset with at least the given timestamp, or the end.
func (h *history) since(timestamp time.Time) int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i, s := range h.timestamps {
		if !s.Before(timestamp) {
			return int64(i)
		}
	}
	return int64(len(h.timestamps))
}

func (h *history) clear() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.timestamps = nil
}
