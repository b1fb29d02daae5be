package engine

import (
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/unread"
)

// Result is what is known after a poll. It is never modified, so any number of readers may share it.
type Result struct {
	// The next fields, up to SaveNow, describe the last poll, even if that poll failed.

	// Polls is the number of polls so far.
	Polls int64
	// Snapshot is nil before the first poll. Its problems include those of the poll's timestamp lookups.
	Snapshot *model.Snapshot
	// Part is the part of the cluster that this exporter watches. Each output says so unless that is the whole.
	Part model.Part
	// Obstacle is the problem that has left the poll without any group's offsets or any log end, although it reached a broker.
	Obstacle model.Maybe[model.Problem]
	Settings alertconfig.Settings
	// Address is that of [Config].
	Address string
	// History has the alerts that fire, and what has happened to the groups that have warned or paged.
	History history.Record
	// SaveNow asks for the state file to be written soon, because a critical alert or a person's raise of a retention
	// has begun or ended. After a crash, neither fact could be recovered from Kafka.
	SaveNow bool

	// The remaining fields of the struct describe the last poll that reached a broker.

	// cluster is the cluster ID of the first such poll.
	cluster model.Maybe[string]
	// LastSuccess holds the time at which the engine finished the last poll that reached a broker.
	LastSuccess model.Read[struct{}]
	// LastWatched is that time for the last such poll without an Obstacle.
	LastWatched model.Maybe[model.Instant]
	// hasListedGroups is set once every broker has listed its groups in the same poll.
	hasListedGroups bool
	// Report is nil until a poll has reached a broker.
	Report *forecast.Report
	// predictor forecasts a group of Report.Remembered when its plan is asked for. It is nil while there is no such group.
	predictor *lockedPredictor
	// Protection is the status of the automatic retention raises. It is nil unless the protect command is running.
	Protection *protect.Status
	// Interval and MaxAge are as in the Config under which the verdicts were made, and the next two as in their input.
	Interval, MaxAge model.Millis
	lowered          map[string][]plan.Lowering
	endedRaises      map[string]model.Instant
	// Verdicts are sorted by group and topic.
	Verdicts []verdict.Verdict
	// Incidents have the alerts that Prometheus gets in place of those of several verdicts.
	Incidents verdict.Incidents
	// Raises lists the retentions that people have raised while a group was at risk, sorted by topic.
	Raises []raised.Raise
	// KeptRaises lists those whose notice has ended. Only the command rollback knows them.
	KeptRaises []raised.Raise
	// Undone lists the raises that were lowered again although a group needs them, sorted by topic.
	Undone []raised.Undone
	// rebalancingSince has, for each group that the last poll found in a rebalance, since when every poll has.
	rebalancingSince map[string]model.Instant
	Findings         []findings.Finding
	Volumes          []capacity.Volume
	Totals
}

// copyForPoll returns the starting point for the next result: a copy of r with the snapshot, problems and settings of
// the new poll. The copy still has r's forecasts and verdicts.
func (r *Result) copyForPoll(in Input) *Result {
	next := *r
	next.Polls++
	next.Snapshot = in.Snapshot
	next.Part = in.Snapshot.Part()
	next.Obstacle = model.Maybe[model.Problem]{}
	next.Settings = in.Settings
	next.SaveNow = false
	isMetadataFailure := func(p model.Problem) bool { return p.Stage == model.StageMetadata }
	if !in.Snapshot.Reached && !slices.ContainsFunc(in.Snapshot.Problems, isMetadataFailure) {
		next.addProblems(model.Problem{Stage: model.StageMetadata, Cause: "unreachable", Count: 1})
	}
	return &next
}

// Readers returns the rules for which group must read which topic, from the alert settings and protect's status.
func (r *Result) Readers() unread.Requirements {
	return unread.Requirements{Settings: r.Settings, Protected: r.Protection.Protects}
}

// addProblems replaces r's snapshot by a copy that has more problems.
func (r *Result) addProblems(more ...model.Problem) {
	if len(more) > 0 {
		s := *r.Snapshot
		s.Problems = slices.Concat(s.Problems, more)
		r.Snapshot = &s
	}
}

// hasSamePages reports whether both results page for the same groups and topics. A critical verdict is a page.
func (r *Result) hasSamePages(other *Result) bool {
	return slices.Equal(r.criticalGroupTopics(), other.criticalGroupTopics())
}

// criticalGroupTopics returns the group and topic of each critical verdict, in the order of the verdicts.
func (r *Result) criticalGroupTopics() (names []model.ReaderKey) {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; v.Severity == alertconfig.Critical {
			names = append(names, model.ReaderKey{Group: v.Group, Topic: v.Topic})
		}
	}
	return names
}
