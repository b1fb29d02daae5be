package eventlog

import (
	"log/slog"
	"slices"
	"strings"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

// maxSummaryDelay is how many polls the summary waits for one without a timeout. The first polls of
// a large cluster may be incomplete, and would understate the forecasts.
const maxSummaryDelay = 3

// summaryLog logs one line about the cluster, once connected.
type summaryLog struct {
	delayed int
	logged  bool
}

func (l *summaryLog) update(logger *slog.Logger, s *view.State) {
	if l.logged || !s.Snapshot.Reached || s.Report == nil {
		return
	}
	if l.delayed < maxSummaryDelay && slices.ContainsFunc(s.Snapshot.Problems, model.Problem.IsTimeout) {
		l.delayed++
		return
	}
	l.logged = true
	logger.Info("Connected to Kafka", summaryAttributes(s)...)
}

func summaryAttributes(s *view.State) []any {
	c, missing := s.Coverage(), acl.Denied(s.Snapshot.Problems)
	missing.AddHidden(s.Snapshot)
	args := []any{
		"platform", c.Platform, "brokers", c.Brokers, "brokers_up", c.BrokersUp, "topics", c.Topics, "groups", c.Groups,
		"missing_acls", len(missing), "pairs_full", c.Full, "pairs_reduced", c.Reduced, "pairs_none", c.None,
	}
	for _, optional := range []struct{ key, value string }{
		{"reduced_by_basis", c.ByBasis.String()},
		{"none_by_reason", c.ByReason.String()},
		{"unknown_groups", c.UnknownGroups.String()},
		{"named_groups_not_found", view.Truncate(c.NamedNotFound).String()},
		{"platform_lacks", strings.Join(c.Lacks, ", ")},
	} {
		if optional.value != "" {
			args = append(args, optional.key, optional.value)
		}
	}
	return args
}
