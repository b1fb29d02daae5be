// Package statefile decides when the state file is restored, locked, written, set aside or left alone.
// Each cluster has a file of its own. Package memory defines the format.
package statefile

import (
	"log/slog"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Predictor is the owner of the state that is saved. It must be safe for concurrent use.
type Predictor interface {
	Memory() predictor.Memory
	Recall(predictor.Memory)
}

// saveInterval is the normal time between writes. Losses are written at once, because they cannot be
// read from Kafka again.
const saveInterval = model.Millis(300_000)

// saveIntervalNearLoss applies while a deletion is about to pass a group: inferring a reset after a
// crash needs the group's recent rate. It is every second poll by default.
const saveIntervalNearLoss = model.Millis(45_000)

// File saves the predictor's state and restores it after a restart. File errors are logged once
// and never stop the exporter. It is not safe for concurrent use.
type File struct {
	store   *store
	writer  *writer
	cluster model.Maybe[string] // unknown until a poll has reached a broker

	loaded   *contents // until it is restored
	restored bool      // the file has been restored or rejected
	savedAt  model.Instant
	losses   lossTotals // at the last write
	changed  bool       // a result since then had SaveNow
}

// New returns the File at path without reading it. With an empty path, it saves nothing.
func New(path string, logger *slog.Logger) *File {
	s := &store{configured: path, logger: logger, lock: lock{logger: logger}}
	return &File{store: s, writer: &writer{store: s}}
}

// CreateDirectoryOnWrite makes each write create the file's directory if it is absent. Call it before Load.
func (f *File) CreateDirectoryOnWrite() { f.store.createsDirectory = true }

// lossTotals summarizes a report's losses. Any change triggers a write.
type lossTotals struct {
	offsets int64
	pairs   int // pairs now in state lost
}

// Load reads the file. Call it before the first poll: a large file takes seconds, which must not
// count against a poll's deadline.
func (f *File) Load() {
	if f.store.configured != "" {
		f.store.use(f.store.configured)
		f.loaded = f.store.read()
	}
}

// Follow chooses the file for the cluster that a poll has reached, and reports whether that replaced what was loaded.
// If the cluster has changed, it first saves p as the state of the previous one, and waits for the write.
func (f *File) Follow(p Predictor, cluster string) (hasSwitched bool) {
	previous, hadCluster := f.cluster.Get()
	if hadCluster && (cluster == previous || cluster == "") {
		return false
	}
	f.cluster = model.Known(cluster)
	if hadCluster {
		f.Close(p)
		f.restored, f.savedAt = false, 0
		f.Load()
	}
	hasMoved := f.store.configured != "" && f.store.moveBeside(f.loaded, cluster)
	if hasMoved {
		f.loaded = f.store.read()
	}
	if hadCluster {
		f.store.logger.Warn("Cluster ID has changed", "cluster_id", cluster, "previous_cluster_id", previous, "file", f.store.path)
	}
	return hadCluster || hasMoved
}

// LoadedLosses returns the loss records that Load or Follow read. It returns nil after Restore.
func (f *File) LoadedLosses() []predictor.LossRecord {
	if f.loaded == nil {
		return nil
	}
	return f.loaded.Losses
}

// LoadedGroups returns the groups of the pairs that Load or Follow read. It returns nil after Restore.
func (f *File) LoadedGroups() (names []string) {
	if f.loaded == nil {
		return nil
	}
	for i := range f.loaded.Pairs { // sorted by group
		if name := f.loaded.Pairs[i].Group; i == 0 || name != names[len(names)-1] {
			names = append(names, name)
		}
	}
	return names
}

// Restore passes the loaded state to p. Call it after Follow, and before p observes the first snapshot of that
// cluster. Later calls do nothing.
func (f *File) Restore(p Predictor) {
	if f.store.accept(f.loaded, f.cluster.Or("")) {
		p.Recall(f.loaded.Memory)
	}
	f.restored, f.loaded = true, nil
}

// SaveIfDue starts a background write if one is due. It never waits for the disk.
func (f *File) SaveIfDue(p Predictor, result *engine.Result) {
	report := result.Report
	if report == nil || !f.active() {
		return
	}
	f.changed = f.changed || result.SaveNow
	lost := lossTotals{result.LostOrSkipped, result.PairsBelowLogStart}
	interval := saveInterval
	if len(report.Sample) > 0 {
		interval = saveIntervalNearLoss
	}
	due := f.changed || lost != f.losses || f.savedAt == 0 || report.At.Sub(f.savedAt) >= interval || f.writer.failing()
	if due && f.writer.start(p) {
		f.savedAt, f.losses = report.At, lost
		f.changed = false
	}
}

// Close writes the final state, waits for the write and releases the lock.
func (f *File) Close(p Predictor) {
	f.writer.wait()
	if f.active() && f.savedAt > 0 {
		f.writer.start(p)
		f.writer.wait()
	}
	f.store.lock.release()
}

func (f *File) active() bool { return f.store.configured != "" && f.restored }

// Failing reports whether writes fail; unknown without a state file.
func (f *File) Failing() model.Maybe[bool] {
	if f.store.configured == "" {
		return model.Maybe[bool]{}
	}
	return model.Known(f.writer.failing())
}
