package exporter

import (
	"context"
	"time"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/model"
)

// waitForPoll returns when the next poll is due or ctx ends. Meanwhile it samples the offsets of the
// pairs that the last report asks for, as long as a sample would not delay the poll at nextPoll.
func (r *Runtime) waitForPoll(ctx context.Context, due <-chan time.Time, nextPoll time.Time) {
	sampler, canSample := r.source.(OffsetSampler)
	interval := model.SampleInterval(model.MillisOf(r.cfg.PollInterval)).Duration()
	var lastTook time.Duration
	for {
		var sampleDue <-chan time.Time
		s := r.current.Load()
		hasPairs := s.Report != nil && s.Snapshot.Reached && len(s.Report.Sample) > 0
		if canSample && hasPairs && time.Until(nextPoll) > max(interval, lastTook) {
			sampleDue = time.After(interval - lastTook)
		}
		select {
		case <-ctx.Done():
			return
		case <-due:
			return
		case began := <-sampleDue:
			r.sample(ctx, sampler, s)
			lastTook = time.Since(began)
		}
	}
}

// sample reads offsets once, and publishes a loss without waiting for the next poll.
func (r *Runtime) sample(ctx context.Context, sampler OffsetSampler, s *view.State) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.pollTimeout()/2)
	defer cancel()
	if result := r.engine.ObserveSamples(sampler.SampleOffsets(ctx, r.now, s.Report.Sample)); result != nil {
		r.publish(s.With(result))
		r.saveIfDue()
	}
}
