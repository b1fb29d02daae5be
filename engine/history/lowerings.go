package history

import (
	"maps"
	"slices"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// noteLowerings adds an entry for each newly lowered limit on the topics of the group's verdicts.
func (g *group) noteLowerings(p *Poll, verdicts []verdict.Verdict, b *batch) {
	for i := range verdicts {
		topic := verdicts[i].Topic
		if len(p.Lowered[topic]) == 0 || verdicts[i].Requirement.Exempt() {
			continue
		}
		present := topicconfig.ShortestOf(p.Snapshot.Topics[topic])
		e := Entry{Kind: Lowered, Topics: oneTopic(topic)}
		for _, l := range p.Lowered[topic] {
			hasEntry := slices.ContainsFunc(g.lowered[topic], func(c LimitChange) bool { return c.Key == l.Key })
			if !hasEntry && l.Key.KeepsLess(present.Get(l.Key), l.From) {
				e.At, e.Limits = max(e.At, l.At), append(e.Limits, LimitChange{l.Key, l.From, present.Get(l.Key)})
			}
		}
		if len(e.Limits) > 0 {
			g.lowered[topic] = append(g.lowered[topic], e.Limits...)
			b.add(e)
		}
	}
}

// followLowerings adds the entries for later changes of the lowered limits.
func (g *group) followLowerings(p *Poll, b *batch) {
	if len(g.lowered) == 0 {
		return
	}
	for _, topic := range slices.Sorted(maps.Keys(g.lowered)) {
		_, isKnown := topicconfig.LongestOf(p.Snapshot.Topics[topic])
		isExtended := p.Raises[topic].ByProtect || g.raises[topic].ByProtect // protect will bring back the lowered value.
		if isKnown && !isExtended {
			g.followLowering(p, topic, b)
		}
	}
}

func (g *group) followLowering(p *Poll, topic string, b *batch) {
	present := topicconfig.ShortestOf(p.Snapshot.Topics[topic])
	hasRaiseEntry := len(p.Raises[topic].Limits)+len(g.raises[topic].Limits) > 0
	changes := map[Kind][]LimitChange{}
	var stillLow []LimitChange
	for _, l := range g.lowered[topic] {
		value := present.Get(l.Key)
		kind := LoweringUndone
		if l.Key.KeepsLess(value, l.From) {
			kind, stillLow = Raised, append(stillLow, LimitChange{l.Key, l.From, value})
		}
		if l.Key.KeepsLess(value, l.To) {
			kind = Lowered
		}
		if isNews := kind == LoweringUndone || !hasRaiseEntry; isNews && value != l.To {
			changes[kind] = append(changes[kind], LimitChange{l.Key, l.To, value})
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(changes)) {
		b.add(Entry{Kind: kind, At: p.Now, Topics: oneTopic(topic), Limits: changes[kind]})
	}
	g.lowered[topic] = stillLow
	if len(stillLow) == 0 {
		delete(g.lowered, topic)
	}
}
