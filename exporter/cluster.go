package exporter

import (
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/web/lag"
)

// cluster holds what the exporter has learned from the polls of one cluster. If the bootstrap address leads to another
// one, as in a failover, the whole value is replaced.
type cluster struct {
	engine *engine.Engine
	lags   *lag.History
}

// use begins a cluster with a new engine.
func (r *Runtime) use(e *engine.Engine) {
	r.cluster.Store(&cluster{engine: e, lags: lag.NewHistory(model.MillisOf(r.cfg.PollInterval))})
}

func (r *Runtime) engine() *engine.Engine { return r.cluster.Load().engine }

func (r *Runtime) lags() *lag.History { return r.cluster.Load().lags }

func (r *Runtime) logsWithoutReaders(topic string, now model.Instant) []forecast.Log {
	return r.engine().LogsWithoutReaders(topic, now)
}

// chooseEngine begins a new cluster if the snapshot that is about to be judged needs one. Until then the previous
// cluster keeps its pages, even if the poll that noticed the change is repeated and fails.
func (r *Runtime) chooseEngine(snapshot *model.Snapshot) {
	if r.engine().Accepts(snapshot) {
		return
	}
	r.use(r.engine().Successor(r.newPredictor()))
	if r.controller != nil {
		r.controller.ForgetCluster()
	}
}

func (r *Runtime) newStateFile() *statefile.File {
	file := statefile.New(r.cfg.StateFile, r.logger)
	if r.cfg.CreateStateDirectory {
		file.CreateDirectoryOnWrite()
	}
	return file
}

// chooseStateFile opens the file of the cluster that a poll has reached, and reports whether that replaced what was
// loaded. If the cluster has changed, it first saves the state of the previous one, and waits for the write.
func (r *Runtime) chooseStateFile(id string) (hasLoaded bool) {
	previous := r.stateFile.Cluster()
	if !previous.IsKnown() {
		return r.stateFile.Choose(id)
	}
	if !engine.IsOtherCluster(previous, id) {
		return false
	}
	r.stateFile.Close(r.engine())
	r.stateFile = r.newStateFile()
	r.stateFile.Load()
	r.stateFile.Choose(id)
	r.logger.Warn("Cluster ID has changed", "cluster_id", id, "previous_cluster_id", previous.Or(""), "file", r.stateFile.Path())
	return true
}

// announceLoaded tells the log of losses and the source what the state file holds.
func (r *Runtime) announceLoaded() {
	r.lossLog.MarkLogged(r.stateFile.LoadedLosses())
	r.source.RestoreGroups(r.stateFile.LoadedGroups())
}

// isIncomplete reports whether the first snapshot of a cluster was read with the wrong expectations: the source had
// the topics and groups of the previous cluster, or did not look for a saved group, which would then count as gone.
func (r *Runtime) isIncomplete(first *model.Snapshot) bool {
	followsAnotherCluster := r.current.Load().Report != nil
	isMissing := func(group string) bool { return first.Groups[group].Name == "" }
	return followsAnotherCluster || slices.ContainsFunc(r.stateFile.LoadedGroups(), isMissing)
}
