package cli

import (
	"runtime/debug"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/app"
)

// tuneGC applies app.GCPercent unless GOGC is set.
func tuneGC(env login.Lookup) {
	if _, set := env("GOGC"); !set {
		debug.SetGCPercent(app.GCPercent)
	}
}
