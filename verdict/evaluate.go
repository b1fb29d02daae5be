package verdict

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/unread"
)

// UnknownPartition is the reason label of ForecastMissing for a partition that an external offset source lists and the
// cluster does not have.
const UnknownPartition = "unknown_partition"

// Input is what verdicts are made from.
type Input struct {
	Snapshot *model.Snapshot
	Report   *forecast.Report
	Settings alertconfig.Settings
	Part     model.Part // Part is the part of the cluster that Snapshot covers.
	// Protected reports whether the policy of protect, which extends retention, covers a group on a topic. Such a group
	// must read the topic. The function may be nil.
	Protected func(group, topic string) bool
	// Cover returns what protect will do for a group on a topic: raise the retention, or commit expired offsets again.
	// The function may be nil.
	Cover func(group, topic string) plan.Cover
	// MaxAge is the age beyond which the inputs of a forecast are stale; with 0, they never are. It is also how long an
	// alert that was restored from the state file outlasts missing committed offsets, because a coordinator that is
	// loading may omit them without an error.
	MaxAge model.Millis
	// Poll is the poll interval.
	Poll model.Millis
	// Address is the URL of the exporter, or "".
	Address string
	// Changes says which retentions were raised or lowered lately.
	Changes plan.Changes
	// Traffic sizes the raises. It may be nil.
	Traffic disks.TrafficOf
	// ForecastRemembered returns the forecasts for a group of Report.Remembered. Only a [Planner] calls it, and it may be nil.
	ForecastRemembered func(*remembered.Group, model.Instant) []forecast.Pair
	// Judged is called with each finished verdict and the forecasts that it was made from, which spares the caller from
	// unpacking them again. For a calm group that is at most threshold.NoisePolls behind, they may be only those of
	// [forecast.Report.AppendWorstPairs]. It must keep neither, and the verdict lacks its raise and its kinds of step.
	// The function may be nil.
	Judged func(*Verdict, []forecast.Pair)

	// skipsUnknownPartitions saves a loop over all groups, for a report on one topic.
	skipsUnknownPartitions bool
}

func (in *Input) snapshot() *model.Snapshot { return cmp.Or(in.Snapshot, &model.Snapshot{}) }

func (in *Input) requirements() unread.Requirements {
	return unread.Requirements{Settings: in.Settings, Protected: in.Protected}
}

// coverOf returns what protect will do for a group on a topic.
func (in *Input) coverOf(group, topic string) plan.Cover {
	if in.Cover == nil {
		return plan.Cover{}
	}
	return in.Cover(group, topic)
}

// Key returns the group and the topic of the verdict.
func (v *Verdict) Key() model.ReaderKey { return model.ReaderKey{Group: v.Group, Topic: v.Topic} }

// sortByKey sorts verdicts by group and then by topic. It is quick if they are sorted already.
func sortByKey(verdicts []Verdict) {
	slices.SortFunc(verdicts, func(a, b Verdict) int { return a.Key().Compare(b.Key()) })
}

// find returns the verdict with the key k, or nil. The verdicts must be sorted by key.
func find(verdicts []Verdict, k model.ReaderKey) *Verdict {
	i, found := sort.Find(len(verdicts), func(i int) int { return k.Compare(verdicts[i].Key()) })
	if !found {
		return nil
	}
	return &verdicts[i]
}

// verdictsOf returns the verdicts of one group. The verdicts must be sorted by key.
func verdictsOf(verdicts []Verdict, group string) []Verdict {
	from := sort.Search(len(verdicts), func(i int) bool { return verdicts[i].Group >= group })
	to := sort.Search(len(verdicts), func(i int) bool { return verdicts[i].Group > group })
	return verdicts[from:to]
}

// SeverityOf returns the severity of a group on a topic, or "" if there is no such verdict. The verdicts must be sorted
// as Evaluate returns them.
func SeverityOf(verdicts []Verdict, group, topic string) Severity {
	if v := find(verdicts, model.ReaderKey{Group: group, Topic: topic}); v != nil {
		return v.Severity
	}
	return ""
}

// evaluation holds the inputs and the caches that all verdicts of one report share.
type evaluation struct {
	in       *Input
	snapshot *model.Snapshot
	report   *forecast.Report
	settings alertconfig.Settings
	readers  unread.Requirements
	now      model.Instant // now is the time of the report.
	past     past
	planner  *plan.Planner
	// groupLosses has, by group, the losses that are recent or whose skipped records can still be read.
	groupLosses map[string]losses.OfGroup
	counted     map[string]losses.OfGroup // This holds the result of countedLosses.
	shared      shared

	// verdicts are those of the report, sorted by key. During an evaluation, the later ones are not judged yet.
	verdicts  []Verdict
	lastStart groupStart
	// judged has the forecasts of the verdict that is being judged, unless it is calm. otherPairs is the buffer for any others.
	judged, otherPairs []forecast.Pair
}

// pairsOf returns the forecasts of a verdict. They are read-only, and valid until the next call.
func (e *evaluation) pairsOf(v *Verdict) []forecast.Pair {
	if isJudged := len(e.judged) > 0 && e.judged[0].Key.Group == v.Group && e.judged[0].Key.Topic == v.Topic; isJudged {
		return e.judged
	}
	e.otherPairs = e.report.AppendPairs(e.otherPairs[:0], v.From, v.To)
	return e.otherPairs
}

// ownedGroup is a group with the owner of some of its topics.
type ownedGroup struct{ group, owner string }

// past is what the earlier reports say about the exporter and about whole groups.
type past struct {
	started     model.Instant       // started is the time of the first report since the exporter started.
	established map[string]bool     // established has the new groups that can no longer be visitors.
	paged       map[ownedGroup]bool // paged has the groups that paged in the last report.
}

func pastOf(started model.Instant, last []Verdict) past {
	p := past{started, map[string]bool{}, map[ownedGroup]bool{}}
	for i := range last {
		v := &last[i]
		if v.established {
			p.established[v.Group] = true
		}
		if v.hasPaged {
			p.paged[ownedGroup{v.Group, v.Owner}] = true
		}
	}
	return p
}

// Judge turns successive reports into verdicts. It holds all that this package remembers between polls: whether an
// alert stays depends on the alert before it, and a message repeats its figures while they are close.
//
// For the Judge, each alert of a group on a topic is in one of four states:
//
//   - Off: the Judge holds nothing about the alert.
//   - Active: the alert is part of a verdict in last. Each Evaluate updates, keeps or ends it; see [lifecycle.alert].
//   - Restored: Restore has put the alert into last from the state file. It is treated like an active alert, but
//     also outlasts missing committed offsets for Input.MaxAge. The first report that updates it makes it active.
//   - Absent: the alert has ended while committed offsets of its partitions were missing. It is in absent, and is not
//     shown. If the offsets return within absentFactor times Input.MaxAge, the alert is judged as if it had never
//     ended. Otherwise it is forgotten. Absent alerts are not saved in the state file.
//
// The invariant is that last is sorted by group and topic, and that Evaluate never modifies verdicts that it has
// returned. Other goroutines can therefore read them while the next report is judged.
//
// The zero value is ready for use. A Judge is not safe for concurrent use.
type Judge struct {
	// last has the verdicts that the latest call of Evaluate or Restore returned.
	last []Verdict
	// absent has the alerts that ended while their committed offsets were missing from the brokers' responses.
	absent map[model.ReaderKey]alerts
	// started is the time of the first report, or 0 before it.
	started model.Instant
	// suggested has, by topic, the raise of the retention that the last messages suggested.
	suggested map[string]*plan.Raise
	// incidents say which alerts of last are served as alerts about a whole group.
	incidents Incidents
}

// IsAtRisk reports whether the last verdict on any topic of a group has paged, or has warned of a deletion.
func (j *Judge) IsAtRisk(group string) bool {
	return slices.ContainsFunc(verdictsOf(j.last, group), func(v Verdict) bool { return v.Severity == alertconfig.Critical || v.RetentionAlerts() })
}

// Evaluate returns a verdict for each group and topic, sorted by both, and remembers them. The caller must not modify
// them. It returns nil without a report.
func (j *Judge) Evaluate(in Input) []Verdict {
	if in.Report == nil {
		return nil
	}
	e := j.judge(&in)
	j.suggested = e.completePlans(j.suggested)
	j.incidents = newIncidentFolder(e).follow(j.incidents, j.last, e.verdicts)
	return j.remember(e.verdicts)
}

// EvaluateWithoutPlans is Evaluate for a caller that only asks which alerts there are. It takes half the time in an incident.
// The verdicts lack their raises and their kinds of step, and there are none for partitions that do not exist. in must have a report.
func (j *Judge) EvaluateWithoutPlans(in Input) []Verdict {
	in.skipsUnknownPartitions = true
	return j.remember(j.judge(&in).verdicts)
}

// judge decides the alerts of each group and topic.
func (j *Judge) judge(in *Input) *evaluation {
	e := j.beginEvaluation(in)
	j.forgetAbsent(e.now.Add(-absentFactor * in.MaxAge))
	verdicts := e.blankVerdicts(j.last)
	for i := range verdicts {
		v := &verdicts[i]
		v.Requirement = e.readers.Of(in.Snapshot, v.Group, v.Topic)
	}
	e.verdicts = verdicts

	// The loop reuses s, d and e.judged for every verdict, to avoid allocations.
	var s situation
	var d decider
	for i := range verdicts {
		v := &verdicts[i]
		last := find(j.last, v.Key())
		forecasts := e.pairsToJudge(v, j.hasPastAlerts(last, v.Key()))
		v.lag = e.lagOn(forecasts, v.Requirement)
		v.use = useOf(forecasts)
		if v.Requirement.Exempt() {
			v.Deadline = never()
		} else {
			j.loadSituation(&s, e, v, last, forecasts)
			d.decide(&s, v)
			j.rememberAbsent(&s, v.Alerts)
		}
		if in.Judged != nil {
			in.Judged(v, forecasts)
		}
	}
	return e
}

// remember returns the verdicts that have something to show, and keeps them for the next report.
func (j *Judge) remember(verdicts []Verdict) []Verdict {
	// From == To means that the report has no partition for the verdict.
	hasNothingToShow := func(v Verdict) bool { return v.From == v.To && len(v.Alerts) == 0 }
	j.last = slices.DeleteFunc(verdicts, hasNothingToShow)
	return j.last
}

// hasPastAlerts reports whether a group has alerts on a topic that may stay or resume. last is its last verdict, or nil.
func (j *Judge) hasPastAlerts(last *Verdict, key model.ReaderKey) bool {
	return last != nil && len(last.Alerts) > 0 || len(j.absent[key]) > 0
}

// loadSituation overwrites s with all that the verdict v depends on, and reuses the lists of s. last may be nil.
func (j *Judge) loadSituation(s *situation, e *evaluation, v, last *Verdict, forecasts []forecast.Pair) {
	extension := e.in.Changes.Extensions[v.Topic]
	*s = situation{
		evaluation: e, ReaderKey: v.Key(), required: v.Requirement.Required(), losses: e.groupLosses[v.Group].OnTopic(v.Topic),
		extended: extension.Original != nil, protection: extension.Groups[v.Group], maxLag: e.settings.MaxLag(v.Group, v.Topic),
		pairs: s.pairs[:0],
	}
	s.cover = e.in.coverOf(v.Group, v.Topic)
	if last != nil {
		s.previous, s.lastPage, v.course = last.Alerts, last.lastPage, last.course
	}
	s.trackDepartures(v, last)
	s.loadPairs(extension, forecasts)
	j.resumeAbsent(s)
}

// beginEvaluation returns the shared state for judging one report. The first call also sets j.started.
func (j *Judge) beginEvaluation(in *Input) *evaluation {
	j.started = cmp.Or(j.started, in.Report.At)
	e := &evaluation{
		in: in, snapshot: in.snapshot(), report: in.Report, settings: in.Settings, readers: in.requirements(), now: in.Report.At,
		past: pastOf(j.started, j.last), planner: in.newPlanner(), shared: newShared(),
	}
	e.groupLosses = e.currentLosses()
	return e
}

// loadPairs sets s.pairs to the forecasts for the partitions of a verdict. If protect has raised the retention, those are the
// forecasts under the original one. Values older than Input.MaxAge are unknown.
func (s *situation) loadPairs(extension plan.Extension, forecasts []forecast.Pair) {
	cutoff := s.now.Add(-s.in.MaxAge)
	for i := range forecasts {
		f := extension.OriginalOf(&forecasts[i])
		if s.in.MaxAge != 0 && f.HasStaleParts(s.now, cutoff) {
			f = new(f.WithoutStale(s.now, cutoff))
		}
		s.pairs = append(s.pairs, f)
	}
}

// blankVerdicts returns a verdict, not yet judged, for each group and topic that has partitions in the report, or may
// have partitions that could not be read. The result is sorted by key. previous are the verdicts of the last report.
func (e *evaluation) blankVerdicts(previous []Verdict) []Verdict {
	count := 0
	for range e.report.Readers() {
		count++
	}
	verdicts := make([]Verdict, 0, count)
	for reader := range e.report.Readers() {
		verdicts = append(verdicts, Verdict{Group: reader.Key.Group, Topic: reader.Key.Topic, From: reader.From, To: reader.To})
	}
	sortByKey(verdicts)

	withoutPairs := map[model.ReaderKey]bool{}
	include := func(k model.ReaderKey) {
		if find(verdicts, k) == nil {
			withoutPairs[k] = true
		}
	}
	for _, group := range e.report.UnreadableGroups() {
		include(model.ReaderKey{Group: group})
	}
	if !e.in.skipsUnknownPartitions {
		for name, group := range e.snapshot.Groups {
			for _, partition := range group.UnknownPartitions {
				include(model.ReaderKey{Group: name, Topic: partition.Topic})
			}
		}
	}
	// A previous alert may have to stay although the report lacks its partitions. That applies only while the group
	// belongs to this exporter's shard and passes the group filters.
	for i := range previous {
		v := &previous[i]
		alertedOnTopic := len(v.Alerts) > 0 && v.Topic != ""
		if alertedOnTopic && e.snapshot.WatchesGroup(v.Group) {
			include(v.Key())
		}
	}
	if len(withoutPairs) == 0 {
		return verdicts
	}
	for k := range withoutPairs {
		verdicts = append(verdicts, Verdict{Group: k.Group, Topic: k.Topic})
	}
	sortByKey(verdicts)
	return verdicts
}
