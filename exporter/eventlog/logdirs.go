package eventlog

import (
	"log/slog"

	"kafka-retention-exporter/engine/view"
)

// logDirsLog logs one line when a sidecar has first read segment files, which can be long after it has connected.
type logDirsLog struct{ logged bool }

func (l *logDirsLog) update(logger *slog.Logger, s *view.State) {
	local, _ := s.Snapshot.Local.Get()
	if l.logged || len(local.Replicas) == 0 {
		return
	}
	l.logged = true
	logger.Info("Reading the broker's segment files", "broker", local.ID, "replicas", len(local.Replicas))
}
