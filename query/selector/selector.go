// Package selector has the parameters owner, group, topic and q, which mean the same on every page, route and command.
package selector

import (
	"net/url"
	"slices"
	"strings"
	"sync"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Selector has the values of the parameters. Any value of a field matches, and an empty field matches all.
type Selector struct {
	Owners, Groups, Topics model.Selection
	// Searches each have words that must all occur in the name of the group or the topic, in any case.
	Searches model.Selection
}

// Params returns the names of the parameters. Each may be repeated.
func Params() []string { return []string{"owner", "group", "topic", "q"} }

// Parse ignores empty values.
func Parse(params url.Values) Selector {
	var searches []string
	for _, search := range params["q"] {
		searches = append(searches, strings.Join(strings.Fields(search), " "))
	}
	return Selector{model.Select(params["owner"]...), model.Select(params["group"]...), model.Select(params["topic"]...), model.Select(searches...)}
}

// Values returns the parameters that Parse reads as s. A group is given as its label value.
func (s Selector) Values() url.Values {
	params := url.Values{"owner": s.Owners, "topic": s.Topics, "q": s.Searches}
	for _, group := range s.Groups {
		params.Add("group", view.AsLabelValue(group))
	}
	return params
}

// IsZero reports whether s selects everything.
func (s Selector) IsZero() bool {
	return len(s.Owners)+len(s.Groups)+len(s.Topics)+len(s.Searches) == 0
}

// MayNeedTopics returns the topics of a poll that the groups and topics of s can select. It returns nil if s names neither.
func (s Selector) MayNeedTopics(poll *model.Snapshot) map[string]bool {
	if len(s.Groups)+len(s.Topics) == 0 {
		return nil
	}
	topics := map[string]bool{}
	add := func(topic string) { topics[topic] = s.Topics.Matches(topic) }
	if len(s.Groups) == 0 {
		for _, topic := range s.Topics {
			add(topic)
		}
		return topics
	}
	for name, g := range poll.Groups {
		if !s.namesGroup(name) {
			continue
		}
		for topic := range g.Offsets.Topics {
			add(topic)
		}
		for topic := range g.Assigned {
			add(topic)
		}
		for topic := range g.Subscribed {
			add(topic)
		}
		if g.Pattern != nil {
			for topic := range poll.Topics {
				add(topic)
			}
		}
	}
	return topics
}

// Choice is what a Selector selects in one result.
type Choice struct {
	Selector
	result *engine.Result
	words  [][]string // It has the words of each search, in lower case.
	read   func() names
}

// names has the groups and the topics of the selected readers.
type names struct{ groups, topics map[string]bool }

// In applies s to a result.
func (s Selector) In(r *engine.Result) *Choice {
	c := &Choice{Selector: s, result: r}
	for _, search := range s.Searches {
		c.words = append(c.words, strings.Fields(strings.ToLower(human.Escape(search))))
	}
	c.read = sync.OnceValue(c.readers)
	return c
}

// HasReader reports whether a group is selected on a topic.
func (c *Choice) HasReader(group, topic string) bool {
	return c.Topics.Matches(topic) && c.HasReaderOnAnyTopic(group, topic)
}

// HasReaderOnAnyTopic is HasReader without the parameter topic, for a group whose topic is unknown and may be any.
func (c *Choice) HasReaderOnAnyTopic(group, topic string) bool {
	if !c.namesGroup(group) || !c.finds(group, topic) {
		return false
	}
	return len(c.Owners) == 0 || c.Owners.Matches(view.LabelValue(c.result.Settings.For(group, topic).Owner))
}

// HasGroup reports whether a group is selected on some topic, or may be.
func (c *Choice) HasGroup(group string) bool {
	return c.HasReaderOnAnyTopic(group, "") || c.read().groups[group]
}

// HasTopic reports whether a selected group reads a topic, or the topic is selected by its own name and owner.
func (c *Choice) HasTopic(topic string) bool {
	if !c.Topics.Matches(topic) {
		return false
	}
	isOwned := len(c.Owners) == 0 || c.Owners.Matches(view.LabelValue(c.result.Settings.TopicOwner(topic)))
	return len(c.Groups) == 0 && isOwned && c.finds("", topic) || c.read().topics[topic]
}

// MayHaveTopic is HasTopic, but also accepts a topic that is not watched, because a selected group may read it.
func (c *Choice) MayHaveTopic(topic string) bool {
	_, isWatched := c.result.Snapshot.Topics[topic]
	return c.HasTopic(topic) || !isWatched && c.Topics.Matches(topic)
}

func (s Selector) namesGroup(group string) bool {
	return s.Groups.Matches(group) || s.Groups.Matches(view.LabelValue(group))
}

// finds reports whether every word of some search occurs in the names, as they are displayed.
func (c *Choice) finds(group, topic string) bool {
	if len(c.words) == 0 {
		return true
	}
	text := strings.ToLower(human.Escape(view.LabelValue(group)) + " " + human.Escape(view.LabelValue(topic)))
	isMissing := func(word string) bool { return !strings.Contains(text, word) }
	return slices.ContainsFunc(c.words, func(words []string) bool { return !slices.ContainsFunc(words, isMissing) })
}

// readers goes by the verdicts, the losses and the remembered offsets.
func (c *Choice) readers() names {
	found := names{map[string]bool{}, map[string]bool{}}
	add := func(group, topic string) {
		if c.HasReader(group, topic) {
			found.groups[group], found.topics[topic] = true, true
		}
	}
	for i := range c.result.Verdicts {
		add(c.result.Verdicts[i].Group, c.result.Verdicts[i].Topic)
	}
	if report := c.result.Report; report != nil {
		for i := range report.Losses {
			add(report.Losses[i].Group, report.Losses[i].Topic)
		}
		for _, g := range report.Remembered.Groups {
			for t := range c.result.Readers().RememberedTopics(c.result.Snapshot, g) {
				add(g.Name, t.Name)
			}
		}
	}
	return found
}
