package rollback

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor"
)

// Safety is what lower limits would do to the groups of a topic. All lists are sorted.
type Safety struct {
	// Losing are the groups that would lose records, at once or within the lead time.
	Losing []string
	// Unknown says what cannot be seen.
	Unknown []string
	// Joining are the groups with members that may read the topic and have not committed there. Some never do, so
	// they do not count against Safe.
	Joining []string
}

// Safe reports whether no group would lose records.
func (s Safety) Safe() bool { return len(s.Losing) == 0 && len(s.Unknown) == 0 }

// namesShown is how many groups or reasons Why names.
const namesShown = 3

// Why completes "The old retention is not safe: ". It is empty if it is.
func (s Safety) Why() string {
	switch {
	case len(s.Losing) == 1:
		return "group " + human.Escape(s.Losing[0]) + " would lose records"
	case len(s.Losing) > 1:
		return "groups " + human.Escape(human.List(s.Losing, namesShown)) + " would lose records"
	}
	return human.Escape(human.List(s.Unknown, namesShown))
}

// Judge takes the forecasts of a topic under lower limits. It shares the verdict's exemptions, but judges by the floor:
// neither consumption rates nor the alert settings can make a rollback safe.
func (p *Poll) Judge(topic string, lower *predictor.Report) Safety {
	s := Safety{Unknown: slices.Concat(advice.LeftToOthers(p.Snapshot, topic), advice.Unlisted(p.Snapshot))}
	if len(lower.Partitions) == 0 {
		s.Unknown = append(s.Unknown, "the topic is not watched")
	}
	for group, reason := range p.Report.UnknownGroups {
		switch {
		case p.Readers.Of(p.Snapshot, group, topic).Exempt():
		case reason == predictor.NoCommit:
			s.Joining = append(s.Joining, group)
		default:
			s.Unknown = append(s.Unknown, "the offsets of group "+group+" cannot be read")
		}
	}
	for _, f := range lower.All() {
		p.judgePair(&s, lower, f)
	}
	for _, list := range []*[]string{&s.Losing, &s.Unknown, &s.Joining} {
		slices.Sort(*list)
		*list = slices.Compact(*list)
	}
	return s
}

func (p *Poll) judgePair(s *Safety, lower *predictor.Report, f *predictor.Forecast) {
	group := f.Key.Group
	floor, known := Floor(lower, f).Get()
	if !known {
		floor, known = f.Stopped.Get()
	}
	switch {
	case f.Status == predictor.StatusNeverCommitted && p.Snapshot.Groups[group].HasMembers():
		s.Joining = append(s.Joining, group)
	case !verdict.Reads(f):
	case f.ExpiredUnread.Or(0) > 0:
		s.Unknown = append(s.Unknown, "the offsets of group "+group+" have expired")
	case !p.Fresh(f):
		s.Unknown = append(s.Unknown, "the lag of group "+group+" is unknown")
	case !HalfUsed(f).Or(true):
	case !known:
		s.Unknown = append(s.Unknown, "group "+group+" has no forecast")
	case floor <= lower.At.Add(p.Lead(f, 0)):
		s.Losing = append(s.Losing, group)
	}
}
