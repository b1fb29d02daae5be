package exporter

import (
	"context"
	"runtime"
	"time"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/poll"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Run polls immediately and then at every interval until ctx ends. Polls that fall due while
// another is running are skipped.
func (r *Runtime) Run(ctx context.Context) {
	ticker := time.NewTicker(r.cfg.PollInterval)
	defer ticker.Stop()
	r.stateFile.Load()
	r.lossLog.MarkLogged(r.stateFile.LoadedLosses())
	if source, ok := r.source.(restoringSource); ok {
		source.RestoreGroups(r.stateFile.LoadedGroups())
	}
	defer r.stateFile.Close(savedState{r})
	for ctx.Err() == nil {
		r.poll(ctx)
		if r.cfg.CollectGarbage {
			runtime.GC() // during a poll two snapshots are alive, which would raise the heap goal
		}
		select { // drop a tick that fired during the poll
		case <-ticker.C:
		default:
		}
		r.waitForPoll(ctx, ticker.C)
	}
}

// poll reads the cluster once, forecasts and publishes the result.
func (r *Runtime) poll(parent context.Context) {
	start := r.clock()
	r.markProgress()
	defer r.markProgress()
	ctx, cancel := context.WithTimeout(parent, r.cfg.pollTimeout())
	defer cancel()

	snap := r.source.Poll(ctx, r.now)
	r.alerts.Refresh(r.logger)
	result := view.Poll{Snapshot: snap, Alerting: r.alerting()}
	if snap.Reached {
		saved := r.stateFile.Restore(r.predictor, snap.ClusterID)
		result.Saved = saved.Verdicts
		r.raises.Restore(saved.Raises)
		step := poll.Step{Predictor: r.predictor, Lookup: r.source.RecordTimes, Now: r.now}
		searches := poll.Running(r.predictor, r.current.Load().Polls, len(snap.Partitions))
		result.Report, result.LookupProblems = step.Run(ctx, snap, searches...)
		r.source.Attend(result.Report.Attention)
		if r.controller != nil {
			r.markProgress()
			result.Protection = r.controller.Step(parent, r.forecasts(snap, result.Report))
		}
		result.Raises = r.trackRaises(&result)
	}
	if parent.Err() != nil {
		return // shutting down: cancelled requests say nothing about the cluster
	}
	r.pollDuration.Observe(r.clock().Sub(start).Seconds())
	result.End, result.Requests, result.StateFileFailing = r.now(), r.source.Requests(), r.stateFile.Failing()
	r.publish(result)
	r.stateFile.SaveIfDue(savedState{r}, result.Report)
}

func (r *Runtime) forecasts(snap *model.Snapshot, report *predictor.Report) rollback.Poll {
	return rollback.Poll{Snapshot: snap, Report: report, Predictor: r.predictor, Interval: model.MillisOf(r.cfg.PollInterval)}
}

func (r *Runtime) publish(result view.Poll) {
	next := r.current.Load().Next(result, r.cfg.Metrics.MaxPairs)
	r.replaceState(next)
	r.problemLog.Update(next)
	if result.Report != nil {
		r.lossLog.Update(result.Report.Losses)
		r.raises.Watch(new(r.forecasts(result.Snapshot, result.Report)), next.LastVerdicts())
	}
	r.responses.Prerender(r.view())
}

// replaceState publishes next. A page that starts or ends is saved at once, so that it outlasts a crash.
func (r *Runtime) replaceState(next *view.State) {
	if last := r.current.Swap(next); !next.PagesAs(last) {
		r.stateFile.MarkChanged()
	}
}

// savedState adds the verdicts and raises to the predictor's checkpoint.
type savedState struct{ r *Runtime }

func (s savedState) Memory() predictor.Memory {
	m := s.r.predictor.Memory()
	m.Verdicts, m.Raises = verdict.Save(s.r.current.Load().LastVerdicts()), s.r.raises.Save()
	return m
}

func (s savedState) Recall(m predictor.Memory) { s.r.predictor.Recall(m) }
