package engine

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Result is what is known after a poll. It is never modified, so any number of readers may share it.
type Result struct {
	// These describe the last poll, even a failed one. Snapshot is nil before the first.
	Polls    int64
	Snapshot *model.Snapshot
	Problems []model.Problem // those of the snapshot and of the timestamp lookups
	Settings alertconfig.Settings
	// SaveNow is set if a page or a raise began or ended. Neither can be read from Kafka again after a crash.
	SaveNow bool

	// The rest is from the last poll that reached a broker, which ended at LastSuccess. Report is nil before the first.
	LastSuccess model.Read[struct{}]
	Report      *predictor.Report
	Protection  *protect.Status   // nil unless protect runs
	Verdicts    []verdict.Verdict // sorted by group and topic
	Raises      []rollback.Raise  // by people, sorted by topic
	Findings    []advice.Finding
	Volumes     []advice.Volume
	Totals
}

// next returns a copy of r for one more poll.
func (r *Result) next(in Input) *Result {
	next := *r
	next.Polls++
	next.Snapshot, next.Problems = in.Snapshot, problemsOf(in.Snapshot)
	next.Settings, next.SaveNow = in.Settings, false
	return &next
}

// Readers says who must read what.
func (r *Result) Readers() verdict.Readers {
	return verdict.Readers{Settings: r.Settings, Protected: r.Protection.Protects}
}

// problemsOf returns a snapshot's problems. If no broker was reached, they always include a metadata failure.
func problemsOf(s *model.Snapshot) []model.Problem {
	problems := slices.Clip(s.Problems)
	if s.Reached || slices.ContainsFunc(problems, func(p model.Problem) bool { return p.Stage == model.StageMetadata }) {
		return problems
	}
	return append(problems, model.Problem{Stage: model.StageMetadata, Cause: "unreachable", Count: 1})
}

// pagesAs reports whether the same groups and topics are critical in both results.
func (r *Result) pagesAs(other *Result) bool { return slices.Equal(r.critical(), other.critical()) }

func (r *Result) critical() (names []groupTopic) {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; v.Severity == alertconfig.Critical {
			names = append(names, groupTopic{v.Group, v.Topic})
		}
	}
	return names
}
