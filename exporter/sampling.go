package exporter

import (
	"context"
	"time"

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
			r.sample(ctx, sampler, s.Report.Sample)
			lastTook = time.Since(began)
		}
	}
}

// observeSamplesOfPoll gives the engine the samples that the source took while a long poll waited. They precede its snapshot.
func (r *Runtime) observeSamplesOfPoll(ctx context.Context, poll *model.Snapshot) {
	sampler, canSample := r.source.(OffsetSampler)
	wasLong := poll.At.Sub(poll.Started) > model.SampleInterval(model.MillisOf(r.cfg.PollInterval))
	if last := r.engine.Last().Report; canSample && wasLong && last != nil && len(last.Sample) > 0 {
		r.sample(ctx, sampler, nil)
	}
}

// sample reads offsets once, and publishes a loss without waiting for the next poll.
func (r *Runtime) sample(ctx context.Context, sampler OffsetSampler, pairs []model.PairKey) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.pollTimeout()/2)
	defer cancel()
	if result := r.engine.ObserveSamples(sampler.SampleOffsets(ctx, r.now, pairs)); result != nil {
		r.publish(r.current.Load().With(result))
		r.saveIfDue()
	}
}
