package history

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Raise is the raised retention of a topic. The JSON tags are those of the state file.
type Raise struct {
	// At is when it was last changed.
	At        model.Instant `json:"a"`
	Limits    []LimitChange `json:"l"`
	ByProtect bool          `json:"p,omitempty"`
}

// noteRaises adds the entries for the raises that are new, higher or undone on the topics of the group's verdicts.
func (g *group) noteRaises(p *Poll, verdicts []verdict.Verdict, b *batch) {
	if len(p.Raises) == 0 && len(p.Undone) == 0 {
		return
	}
	for i := range verdicts {
		v := &verdicts[i]
		if v.Requirement.Exempt() {
			continue
		}
		g.noteUndone(p, v.Topic, b)
		raise, isRaised := p.Raises[v.Topic]
		last, wasRaised := g.raises[v.Topic]
		if !isRaised || wasRaised && slices.Equal(last.Limits, raise.Limits) {
			continue
		}
		g.raises[v.Topic] = raise
		e := Entry{Kind: Raised, At: raise.At, Topics: oneTopic(v.Topic), Limits: raise.Limits, ByProtect: raise.ByProtect}
		if wasRaised {
			e.Kind, e.At, e.Limits = RaisedAgain, p.Now, raisedFurther(last.Limits, raise.Limits)
		}
		if len(e.Limits) > 0 {
			b.add(e)
		}
	}
}

// raisedFurther returns the limits that are higher than after the last raise.
func raisedFurther(last, next []LimitChange) (changes []LimitChange) {
	for _, change := range next {
		if i := slices.IndexFunc(last, func(c LimitChange) bool { return c.Key == change.Key }); i >= 0 {
			change.From = last[i].To
		}
		if change.Key.KeepsLess(change.From, change.To) {
			changes = append(changes, change)
		}
	}
	return changes
}

// noteUndone adds an entry if a needed raise of the topic was undone, and reports whether it was.
func (g *group) noteUndone(p *Poll, topic string, b *batch) bool {
	at, isUndone := p.Undone[topic]
	if isUndone && at > g.undoneAt[topic] {
		g.undoneAt[topic] = at
		b.add(Entry{Kind: RaiseUndone, At: at, Topics: oneTopic(topic)})
	}
	return isUndone
}

// noteRestores adds the entries for the group's raises that were lowered again.
func (g *group) noteRestores(p *Poll, b *batch) {
	var restored map[string][]LimitChange
	for topic, raise := range g.raises {
		// A raise that is no longer reported may also have become permanent, or its topic may be unreadable.
		if _, isRaised := p.Raises[topic]; isRaised {
			continue
		}
		if changes := raise.loweredIn(p.Snapshot.Topics[topic]); len(changes) > 0 {
			if restored == nil {
				restored = map[string][]LimitChange{}
			}
			restored[topic] = changes
		}
	}
	if restored == nil {
		return
	}
	for _, topic := range slices.Sorted(maps.Keys(restored)) {
		byProtect := g.raises[topic].ByProtect && p.RestoredByProtect[topic]
		delete(g.raises, topic)
		if !g.noteUndone(p, topic, b) {
			b.add(Entry{Kind: Restored, At: p.Now, Topics: oneTopic(topic), Limits: restored[topic], ByProtect: byProtect})
		}
	}
}

// loweredIn returns the raised limits that are lower in a topic's config.
func (r Raise) loweredIn(topic model.Topic) (changes []LimitChange) {
	present, isKnown := topicconfig.LongestOf(topic)
	for _, raised := range r.Limits {
		if value := present.Get(raised.Key); isKnown && raised.Key.KeepsLess(value, raised.To) {
			changes = append(changes, LimitChange{raised.Key, raised.To, value})
		}
	}
	return changes
}
