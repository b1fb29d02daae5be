package predictor

import "kafka-retention-exporter/model"

// Activity is the evidence on whether a group still uses a committed offset. It is saved in the state file. The zero
// value is an offset in use.
type Activity struct {
	// Inactive is set while the group has had no member and has changed no offset since it was first seen.
	Inactive bool `json:"i,omitempty"`
	// FoundLost is set if the offset was below the log start when first seen. It implies Inactive.
	FoundLost bool `json:"f,omitempty"`
	Abandoned bool `json:"a,omitempty"` // implies Inactive
	Left      bool `json:"l,omitempty"` // kept while the group has no members
}

// observeCommit records a fresh committed offset; previous is the one before it.
func (a *Activity) observeCommit(g *model.Group, previous model.Read[model.Offset], offset model.Offset) {
	switch before, known := previous.Get(); {
	case !known:
		// An external offset source was configured by the operator, so it is in use.
		a.Inactive = !g.HasMembers() && g.Kind != model.KindExternal
	case before != offset:
		*a = Activity{}
	}
}

// groupActivity combines the evidence of all pairs of one group in one poll.
type groupActivity struct {
	active    bool // some pair is not Inactive
	foundLost bool // some pair was found lost, with more unread than transaction markers can explain
	pairs     []topicActivity
}

type topicActivity struct {
	topic    string
	activity *Activity
}

func (s *groupActivity) add(q *pair, part *partition) {
	offset, known := q.position.Get()
	if !known {
		return
	}
	end, _ := part.end.Get()
	s.active = s.active || !q.activity.Inactive
	s.foundLost = s.foundLost || q.activity.FoundLost && end-offset > maxRemainder
	s.pairs = append(s.pairs, topicActivity{part.key.Topic, &q.activity})
}

// apply updates the added pairs and resets s for the next group. A group is abandoned as a whole: otherwise its
// partitions would page one by one as retention reaches them.
func (s *groupActivity) apply(g *model.Group) {
	unused := s.unusedTopics()
	for _, p := range s.pairs {
		switch a := p.activity; {
		case g.HasMembers() && g.Subscribed != nil:
			*a = Activity{Left: hasLeft(g, p.topic)}
		case g.HasMembers() && !g.Rebalancing(): // its members cannot be described
			*a = Activity{Left: a.Left && unused[p.topic]}
		case g.HasMembers() || s.active:
			*a = Activity{Left: unused[p.topic]}
		default:
			a.Abandoned = a.Abandoned || a.FoundLost || s.foundLost
		}
	}
	*s = groupActivity{pairs: s.pairs[:0]}
}

// unusedTopics returns the topics that were left or found lost, and on which no offset has changed since. A topic is
// left as a whole, because the command that cleans up deletes the offsets of all its partitions.
func (s *groupActivity) unusedTopics() (unused map[string]bool) {
	for _, p := range s.pairs {
		if p.activity.Left || p.activity.FoundLost {
			if unused == nil {
				unused = map[string]bool{}
			}
			unused[p.topic] = true
		}
	}
	for _, p := range s.pairs {
		if *p.activity == (Activity{}) {
			delete(unused, p.topic)
		}
	}
	return unused
}
