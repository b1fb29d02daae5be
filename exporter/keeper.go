package exporter

import (
	"errors"
	"io/fs"
	"log/slog"

	"kafka-retention-exporter/memory"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// keepEvery is how often at most what was learned is written down without need. What was lost is
// written down at once: no request tells it again.
const keepEvery = model.Millis(300_000)

// keepEveryNearLoss applies while a deletion is about to pass a group: inferring a reset after a
// crash needs the group's recent rate. It is every second poll by default.
const keepEveryNearLoss = model.Millis(45_000)

// keeper writes down what the predictor learned, and gives it back after a restart. Nothing about
// a file stops the exporter: what cannot be read or written is said once, and done without.
type keeper struct {
	path   string // none is kept if empty
	logger *slog.Logger

	found   predictor.Memory // what was in the file, until it is recalled
	damage  memory.Damage
	missing bool // there was nothing to recall
	opened  bool // that is over
	kept    model.Instant
	losses  losses // as of the last memory that was written

	writer *stateWriter
}

func newKeeper(path string, logger *slog.Logger) keeper {
	return keeper{path: path, logger: logger, writer: &stateWriter{path: path, logger: logger}}
}

// losses sums up what must not be forgotten.
type losses struct {
	offsets int64
	pairs   int // that are lost at present
}

func lossesOf(r *predictor.Report) (l losses) {
	for i := range r.Pairs {
		l.offsets += r.Pairs[i].LostOffsets + r.Pairs[i].SkippedOffsets
		if state, ok := r.Pairs[i].State.Get(); ok && state == predictor.Lost {
			l.pairs++
		}
	}
	return l
}

// load reads the file. A large one takes seconds, which are not to be those of a poll.
func (k *keeper) load() {
	if k.path == "" {
		return
	}
	var err error
	k.found, k.damage, err = memory.Load(k.path)
	k.missing = err != nil
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		// Whoever may read it, or can once the disk is well, finds it as it was.
		k.writer.found(fileProtected)
		k.logger.Warn("State file neither used nor overwritten", "file", k.path, "err", err)
	}
}

// recall gives the predictor what was kept of the cluster, before it sees the first poll.
func (k *keeper) recall(p Predictor, cluster string) {
	if k.path == "" || k.opened {
		return
	}
	m, damage := k.found, k.damage
	k.opened, k.found = true, predictor.Memory{}
	switch {
	case k.missing:
		return
	case damage.Header:
		k.writer.found(fileDamaged)
		k.logger.Warn("State file has no usable header: starting a new one", "file", k.path)
		return
	case m.Cluster != cluster:
		k.writer.found(fileProtected)
		k.logger.Warn("State file is of another cluster: neither used nor overwritten", "file", k.path, "cluster_id", m.Cluster, "want", cluster)
		return
	case damage.Any():
		k.logger.Warn("State file is damaged: the rest of it is used", "file", k.path, "lines", damage.Lines, "torn", damage.Torn)
	}
	p.Recall(m)
}

// keep writes down what there is to keep, if it is time to. Polls do not wait for the disk.
func (k *keeper) keep(p Predictor, report *predictor.Report) {
	if report == nil || !k.keeps() {
		return
	}
	lost := lossesOf(report)
	every := keepEvery
	if len(report.Sample) > 0 {
		every = keepEveryNearLoss
	}
	due := lost != k.losses || k.kept == 0 || report.At.Sub(k.kept) >= every || k.writer.failing()
	if due && k.writer.start(p) {
		k.kept, k.losses = report.At, lost
	}
}

// close writes the final state.
func (k *keeper) close(p Predictor) {
	k.writer.wait()
	if k.keeps() && k.kept > 0 {
		k.writer.start(p)
		k.writer.wait()
	}
}

func (k *keeper) keeps() bool { return k.path != "" && k.opened }

// failing reports whether writes fail; unknown without a state file.
func (k *keeper) failing() model.Maybe[bool] {
	if k.path == "" {
		return model.Maybe[bool]{}
	}
	return model.Known(k.writer.failing())
}
