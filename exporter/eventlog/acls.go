package eventlog

import (
	"log/slog"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/engine/view"
)

// aclLog logs each missing ACL once, at the first poll that shows it.
type aclLog struct {
	logged map[acl.ACL]bool // nil until a poll reaches a broker
}

func (l *aclLog) update(logger *slog.Logger, s *view.State) {
	if !s.Snapshot.Reached {
		return
	}
	missing := acl.Denied(s.Snapshot.Problems)
	if l.logged == nil {
		l.logged = map[acl.ACL]bool{}
		missing.AddHidden(s.Snapshot) // later, a topic or group may look hidden only because it is new
	}
	for a, denial := range missing.Sorted() {
		if l.logged[a] {
			continue
		}
		args := []any{"acl", a.Name, "count", denial.Count}
		if len(denial.Names) > 0 {
			args = append(args, "names", view.Truncate(denial.Names))
		}
		logger.Warn("Missing ACL", append(args, "impact", a.Impact)...)
		l.logged[a] = true
	}
}
