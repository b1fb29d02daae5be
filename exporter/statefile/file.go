package statefile

import (
	"log/slog"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

// saveInterval is the normal time between writes. Losses are written at once, because they cannot be
// read from Kafka again.
const saveInterval = model.Millis(300_000)

// saveIntervalNearLoss applies while a deletion is about to pass a group: inferring a reset after a
// crash needs the group's recent rate. It is every second poll by default.
const saveIntervalNearLoss = model.Millis(45_000)

// File saves the state of one cluster and restores it after a restart. File errors are logged once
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

// Choose names the cluster, once, when a poll has reached it. It reports whether the cluster has a file of its own,
// which then replaces what Load has read.
func (f *File) Choose(cluster string) (hasMoved bool) {
	f.cluster = model.Known(cluster)
	hasMoved = f.store.configured != "" && f.store.moveBeside(f.loaded, cluster)
	if hasMoved {
		f.loaded = f.store.read()
	}
	return hasMoved
}

// Cluster returns the ID that Choose was given.
func (f *File) Cluster() model.Maybe[string] { return f.cluster }

// Path returns the name of the file in use. It must not be called during a write.
func (f *File) Path() string { return f.store.path }

// LoadedLosses returns the loss records that Load or Choose read. It returns nil after Restore.
func (f *File) LoadedLosses() []losses.Record {
	if f.loaded == nil {
		return nil
	}
	return f.loaded.Predictor.Losses
}

// LoadedGroups returns the groups of the pairs that Load or Choose read. It returns nil after Restore.
func (f *File) LoadedGroups() (names []string) {
	if f.loaded == nil {
		return nil
	}
	for i := range f.loaded.Predictor.Pairs { // sorted by group
		if name := f.loaded.Predictor.Pairs[i].Group; i == 0 || name != names[len(names)-1] {
			names = append(names, name)
		}
	}
	return names
}

// Restore passes the loaded state to e. Call it after Choose, and before e gets the first snapshot of that
// cluster. Later calls do nothing.
func (f *File) Restore(e *engine.Engine) {
	if f.store.accept(f.loaded, f.cluster.Or("")) {
		e.Restore(f.loaded.State)
	}
	f.restored, f.loaded = true, nil
}

// SaveIfDue starts a background write if one is due. It never waits for the disk.
func (f *File) SaveIfDue(e *engine.Engine, result *engine.Result) (isWriting bool) {
	report := result.Report
	if report == nil || !f.active() {
		return false
	}
	f.changed = f.changed || result.SaveNow
	lost := lossTotals{result.LostOrSkipped, result.PairsBelowLogStart}
	interval := saveInterval
	if len(report.Sample) > 0 {
		interval = saveIntervalNearLoss
	}
	due := f.changed || lost != f.losses || f.savedAt == 0 || report.At.Sub(f.savedAt) >= interval || f.writer.failing()
	if !due || !f.writer.start(e) {
		return false
	}
	f.savedAt, f.losses = report.At, lost
	f.changed = false
	return true
}

// Close writes the final state, waits for the write and releases the lock.
func (f *File) Close(e *engine.Engine) {
	f.writer.wait()
	if f.active() && f.savedAt > 0 {
		f.writer.start(e)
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
