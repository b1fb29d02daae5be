package exporter

import (
	"context"
	"time"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/protect"
)

// Run polls immediately and then at every interval until ctx ends. Polls that fall due while
// another is running are skipped.
func (r *Runtime) Run(ctx context.Context) {
	began := time.Now()
	ticker := time.NewTicker(r.cfg.PollInterval)
	defer ticker.Stop()
	r.tuneGC(leastGCPercent)
	r.stateFile.Load()
	r.announceLoaded()
	defer func() { r.stateFile.Close(r.engine()) }()
	for ctx.Err() == nil {
		r.poll(ctx, true)
		select { // drop a tick that fired during the poll
		case <-ticker.C:
		default:
		}
		untilNextPoll := r.cfg.PollInterval - time.Since(began)%r.cfg.PollInterval
		r.waitForPoll(ctx, ticker.C, time.Now().Add(untilNextPoll))
	}
}

// poll reads the cluster, runs the engine and publishes its result. It starts again at most once, so that an
// address which alternates between clusters does not stop all results.
func (r *Runtime) poll(parent context.Context, mayRepeat bool) {
	r.collectGarbageOfWrite()
	start := r.clock()
	r.markProgress()
	defer r.markProgress()
	ctx, cancel := context.WithTimeout(parent, r.cfg.pollTimeout())
	defer cancel()

	snapshot := r.source.Poll(ctx, r.now)
	if parent.Err() != nil {
		return // shutting down: cancelled requests say nothing about the cluster
	}
	if snapshot.Reached && r.chooseStateFile(snapshot.ClusterID) {
		r.announceLoaded()
		if mayRepeat && r.isIncomplete(snapshot) {
			r.poll(parent, false)
			return
		}
	}
	if snapshot.Reached {
		r.chooseEngine(snapshot)
		r.stateFile.Restore(r.engine())
	}
	r.observeSamplesOfPoll(snapshot)
	r.alerts.Refresh(r.logger)
	result := r.engine().Step(ctx, engine.Input{Snapshot: snapshot, Settings: r.alerts.Settings(), Protect: r.protectStep(parent)})
	if parent.Err() != nil {
		return
	}
	if snapshot.Reached {
		r.source.Attend(result.Report.ReadSchedule)
	}
	r.pollDuration.Observe(r.clock().Sub(start).Seconds())

	next := r.current.Load().After(result, r.source.Requests())
	next.StateFileFailing, next.OverridesFailing = r.stateFileFailing(), r.overridesFailing()
	r.problemLog.Update(next)
	next.SetupNotes = r.setup.Update(parent, result, r.clock())
	r.lags().Record(result)
	r.publish(next)
	r.alertLog.Update(result, r.view().Login())
	r.responses.Prerender(r.view())
	r.kafkaExporterResponses.Prerender(r.view())
	// The write and the rendering each hold every alert's message in memory, so they must not overlap. The collection comes
	// before the write, whose copy of the state would raise the heap goal.
	r.collectGarbage()
	r.saveIfDue()
}

// protectStep returns nil unless the command is protect. The step has its own time limit, apart from the poll's.
func (r *Runtime) protectStep(ctx context.Context) func(lowering.Poll) *protect.Status {
	if r.controller == nil {
		return nil
	}
	return func(p lowering.Poll) *protect.Status {
		r.markProgress()
		return r.controller.Step(ctx, p)
	}
}

// publish gives a new state to the handlers and the log of losses.
func (r *Runtime) publish(next *view.State) {
	r.current.Store(next)
	if next.Snapshot.Reached {
		r.lossLog.Update(next.Report.Losses, view.RewindCommands(&next.Result))
	}
}

// saveIfDue gives the published state to the state file.
func (r *Runtime) saveIfDue() {
	if s := r.current.Load(); s.Snapshot.Reached {
		isWriting := r.stateFile.SaveIfDue(r.engine(), &s.Result)
		r.hasGarbageOfWrite = r.hasGarbageOfWrite || isWriting
	}
}
