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
)

// OutageQuestion asks which retention each topic needs, so that its readers can stop for some time without a loss.
type OutageQuestion struct {
	Outage model.Millis
	Factor float64 // Factor is that of Question.
	Topics model.Selection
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
	// OffsetsExpire is set if the committed offsets of a group that must read would expire in the outage.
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
	named := namedGroups{}
	var watched model.Millis
	for t := range advice.TopicsOf(s, report) {
		raises := overrides{rates: q.Usage(t.Name).Rates}
		if isChosen(t.Name) {
			sizing := sizing{OutageQuestion: q, topic: t, known: q.Usage(t.Name), seesAllGroups: seesAllGroups}
			fit := sizing.fit(s)
			if fit.Fit == TooShort {
				raises.changes = fit.Needs
			}
			out.Topics = append(out.Topics, fit)
			named.add(&sizing)
			out.OffsetsExpire = out.OffsetsExpire || sizing.offsets.AtMost < q.Outage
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
	for _, text := range slices.Sorted(maps.Keys(named)) {
		out.Notes = append(out.Notes, "group "+someNames(named[text])+": "+text)
	}
	return out
}

// namedGroups has the groups to which each note applies.
type namedGroups map[string][]string

// add names the groups of one topic that do not simply read on, or whose offsets expire in the outage.
func (n namedGroups) add(z *sizing) {
	add := func(name, note string) { n[note] = append(n[note], name) }
	for _, r := range z.readers {
		name := human.Name(r.Group)
		switch expires := r.MustRead() && r.offsets.AtMost < z.Outage; {
		case r.WhyItMayRead() != "":
			name += " (survives " + r.Survives.String() + " on " + r.Topic + ")"
			add(name, "it only may read, because "+r.WhyItMayRead()+". If it is retired, set required: false")
		case expires && r.offsets.QuietOn != "":
			add(name+" (on "+r.offsets.QuietOn+")", QuietRemedy)
		case expires:
			add(name, "its committed offsets would expire in such an outage. No topic's retention prevents that: raise offsets.retention.minutes")
		}
	}
	for _, r := range z.known.Readers {
		if slices.Contains([]readers.Standing{readers.FallsBehind, readers.Exempt, readers.Deleted, readers.Gone}, r.Standing) {
			add(human.Name(r.Group), r.Standing.Text())
		}
	}
}

func someNames(groups []string) string {
	const namesShown = 3
	slices.Sort(groups)
	return human.List(slices.Compact(groups), namesShown)
}

func compareFits(a, b TopicFit) int {
	if a.Fit == TooShort && b.Fit == TooShort {
		return cmp.Compare(a.Survives.AtMost, b.Survives.AtMost)
	}
	return cmp.Or(cmp.Compare(a.Fit, b.Fit), cmp.Compare(a.DiskChange.Or(0), b.DiskChange.Or(0)))
}

func unreadableGroups(report *forecast.Report) (out []string) {
	for _, group := range report.UnreadableGroups() {
		out = append(out, fmt.Sprintf("group %s: its topics are unknown (%s)", group, report.UnknownGroups[group]))
	}
	return out
}
