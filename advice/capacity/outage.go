package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/unread"
)

// OutageQuestion asks which retention each topic needs, so that its readers can stop for some time without a loss.
type OutageQuestion struct {
	Outage model.Millis
	Factor float64 // Factor is that of Question.
	Topics model.Selection
	// ByReader asks for TopicFit.ByReader.
	ByReader bool
	// Poll is the latest one. Its report may be nil.
	Poll *lowering.Poll
	// Usage returns how a topic was written and read in the last weeks.
	Usage func(topic string) readers.Topic
	// Unsettled says, by topic, why it must not be shortened at present.
	Unsettled map[string]string
	// Restores has, for each topic that protect has extended, the changes that will end the extension.
	Restores map[string][]advice.Change
}

// OutagePlan is the answer to an OutageQuestion.
type OutagePlan struct {
	// Topics is in the order of Fit, and then of the shortest outage survived or the largest saving.
	Topics []TopicFit
	// Volumes assume all raises and no saving.
	Volumes []Volume
	// Unread names the brokers whose volumes may be missing.
	Unread []string
	// Unsure says why readers may be missing on any topic.
	Unsure []string
	Notes  []string
	// MayLackReaders is set if some groups or partitions are not watched.
	MayLackReaders bool
	// OffsetsExpire is set if the committed offsets of some reader would expire in the outage.
	OffsetsExpire bool
}

// PlanOutage answers q.
func PlanOutage(q OutageQuestion, s *model.Snapshot, report *forecast.Report, now model.Instant) (out OutagePlan) {
	if s == nil || report == nil {
		return OutagePlan{Unsure: []string{"there is no current poll of the cluster"}}
	}
	out.Unsure = slices.Concat(anyLeftToOthers(s, q.Topics), visibility.Unlisted(s), visibility.IgnoredExternalOffsets(s), unreadableGroups(report))
	seesAllGroups := len(out.Unsure)+len(s.GroupsUnwatched)+len(s.GroupsHidden) == 0
	out.MayLackReaders = !seesAllGroups
	dirs, isChosen := logDirsOf(s), q.Topics.Matcher()
	var expiring []string
	named := map[readers.Standing][]string{}
	var watched model.Millis
	for t := range advice.TopicsOf(s, report) {
		raises := overrides{rates: q.Usage(t.Name).Rates}
		if isChosen(t.Name) {
			sizing := sizing{OutageQuestion: q, topic: t, known: q.Usage(t.Name), seesAllGroups: seesAllGroups}
			fit := sizing.fit(s, now)
			if q.ByReader {
				fit.ByReader = sizing.byReader(report, fit.Keeps.IsKnown())
			}
			if fit.Fit == TooShort {
				raises.changes = fit.Needs
			}
			out.Topics = append(out.Topics, fit)
			expiring = append(expiring, sizing.groupsThatExpire(report)...)
			for _, r := range sizing.known.Readers {
				if r.Standing != readers.Reads {
					named[r.Standing] = append(named[r.Standing], r.Group)
				}
			}
			watched = max(watched, fit.Watched)
		}
		dirs.add(s, t, raises)
	}
	if len(out.Topics) == 0 {
		out.Unsure = append(out.Unsure, "no such topic is known")
	} else {
		out.Unsure = append(out.Unsure, unknownTopics(s, q.Topics)...)
	}
	slices.SortStableFunc(out.Topics, compareFits)
	out.Volumes, out.Unread = dirs.volumes(now), unreadDirs(s, q.Topics)
	out.Notes = []string{advice.WatchedNote(watched)}
	for _, standing := range slices.Sorted(maps.Keys(named)) {
		out.Notes = append(out.Notes, standing.About(someNames(named[standing])))
	}
	out.OffsetsExpire = len(expiring) > 0
	if out.OffsetsExpire {
		out.Notes = append(out.Notes, fmt.Sprintf("the committed offsets of %s would expire in such an outage. No topic's retention prevents that: raise offsets.retention.minutes",
			someNames(expiring)))
	}
	return out
}

func someNames(groups []string) string {
	const namesShown = 3
	slices.Sort(groups)
	return human.List(slices.Compact(groups), namesShown)
}

func compareFits(a, b TopicFit) int {
	if a.Fit == TooShort && b.Fit == TooShort {
		return cmp.Compare(a.Survives.Or(0), b.Survives.Or(0))
	}
	return cmp.Or(cmp.Compare(a.Fit, b.Fit), cmp.Compare(a.DiskChange.Or(0), b.DiskChange.Or(0)))
}

// topicPairs describes the groups that must read a topic.
type topicPairs struct {
	groups  []string // These are sorted.
	unknown string   // This says why the lag of one is unknown.
}

// missingOffset says that a group has unread records on a partition where it has never committed, or returns "". No lag shows
// how long those have waited.
func missingOffset(f *forecast.Pair) string {
	isAtRisk := f.Lag().Or(0) > 0 || f.Unconsumed.Deadline.Or(model.Forever) != model.Forever
	if f.Position.IsCommitted() || !isAtRisk {
		return ""
	}
	return fmt.Sprintf("group %s: it has unread records on %s/%d, and has never committed there", f.Key.Group, f.Key.Topic, f.Key.Partition)
}

func pairsOf(p *lowering.Poll, topic string) (r topicPairs) {
	for pairs := range p.GroupsOn(topic) {
		name, counts := pairs[0].Key.Group, false
		group := p.Group(name, topic)
		for i := range pairs {
			f := &pairs[i]
			if reason := group.Records(f).Reason; !advice.DependsOnOffset(reason) && reason != unread.Uncommitted && reason != unread.Markers {
				continue
			}
			counts = true
			if r.unknown == "" {
				_, doubt := advice.UnknownOffset(f)
				r.unknown = cmp.Or(doubt, missingOffset(f))
			}
		}
		if counts {
			r.groups = append(r.groups, name)
		}
	}
	return r
}

func unreadableGroups(report *forecast.Report) (out []string) {
	for _, group := range report.UnreadableGroups() {
		out = append(out, fmt.Sprintf("group %s: its topics are unknown (%s)", group, report.UnknownGroups[group]))
	}
	return out
}
