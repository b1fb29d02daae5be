package exporter

import (
	"context"
	"time"

	"kafka-retention-exporter/model"
)

// waitForPoll returns when the next poll is due or ctx ends. Meanwhile it samples the offsets of the
// pairs that the last report asks for, as long as a sample would not delay the poll at nextPoll.
func (r *Runtime) waitForPoll(ctx context.Context, due <-chan time.Time, nextPoll time.Time) {
	interval := model.SampleInterval(model.MillisOf(r.cfg.PollInterval)).Duration()
	var lastTook time.Duration
	for {
		var sampleDue <-chan time.Time
		s := r.current.Load()
		hasPairs := s.Report != nil && s.Snapshot.Reached && len(s.Report.Sample) > 0
		if hasPairs && time.Until(nextPoll) > max(interval, lastTook) {
			sampleDue = time.After(interval - lastTook)
		}
		select {
		case <-ctx.Done():
			return
		case <-due:
			return
		case began := <-sampleDue:
			r.sample(ctx, s.Report.Sample)
			lastTook = time.Since(began)
		}
	}
}

// sample reads the offsets of some pairs once.
func (r *Runtime) sample(ctx context.Context, pairs []model.PairKey) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.pollTimeout()/2)
	defer cancel()
	r.observeSamples(r.source.SampleOffsets(ctx, r.now, pairs))
}

// observeSamplesOfPoll gives the engine the samples of a poll that took longer than the time between two samples.
// They precede its snapshot.
func (r *Runtime) observeSamplesOfPoll(poll *model.Snapshot) {
	wasLong := poll.At.Sub(poll.Started) > model.SampleInterval(model.MillisOf(r.cfg.PollInterval))
	if last := r.engine().Last().Report; wasLong && last != nil && len(last.Sample) > 0 {
		r.observeSamples(poll.Samples)
	}
}

// observeSamples publishes a loss that the samples show without waiting for the next poll.
func (r *Runtime) observeSamples(samples []model.OffsetSample) {
	if result := r.engine().ObserveSamples(samples); result != nil {
		r.publish(r.current.Load().With(result))
		r.saveIfDue()
	}
}
