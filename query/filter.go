package query

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/query/selector"
)

// Filter limits check, plan or the forecasts to some of the groups and topics that an exporter watches. The zero value selects all.
type Filter struct {
	TopicPatterns, GroupPatterns Patterns
	// GroupNames are selected whatever GroupPatterns says.
	GroupNames []string

	// Selector narrows that further. It takes effect in the filter that In returns.
	selector.Selector

	choice *selector.Choice // It is nil if Selector selects all.
}

// In returns the filter for one result.
func (f Filter) In(r *engine.Result) Filter {
	if !f.Selector.IsZero() {
		f.choice = f.Selector.In(r)
	}
	return f
}

// Patterns selects the names that match Include and not Exclude. A nil pattern has no effect.
type Patterns struct{ Include, Exclude *regexp.Regexp }

func (p Patterns) selects(name string) bool {
	return (p.Include == nil || p.Include.MatchString(name)) && (p.Exclude == nil || !p.Exclude.MatchString(name))
}

// IsZero reports whether nothing is set.
func (f Filter) IsZero() bool {
	return f.TopicPatterns == Patterns{} && f.GroupPatterns == Patterns{} && len(f.GroupNames) == 0 && f.Selector.IsZero()
}

// Selects reports whether f selects a group and a topic. An empty name is unknown, and may be any.
func (f Filter) Selects(group, topic string) bool {
	switch {
	case group != "" && topic != "":
		return f.SelectsReader(group, topic)
	case group != "":
		return f.matchesGroup(group) && (f.choice == nil || f.choice.HasGroup(group))
	}
	return topic == "" || f.TopicPatterns.selects(topic) && (f.choice == nil || f.choice.MayHaveTopic(topic))
}

// SelectsReader is Selects for a group whose name may be the empty one.
func (f Filter) SelectsReader(group, topic string) bool {
	if topic == "" {
		return f.matchesGroup(group) && (f.choice == nil || f.choice.HasReaderOnAnyTopic(group, ""))
	}
	return f.matchesGroup(group) && f.TopicPatterns.selects(topic) && (f.choice == nil || f.choice.HasReader(group, topic))
}

func (f Filter) matchesGroup(name string) bool {
	name = view.LabelValue(name)
	return f.GroupPatterns.selects(name) || slices.Contains(f.GroupNames, name)
}

// topics returns the selected topics of a result, and those that f names although it lacks them. That is nil if f selects all.
// isEmpty is set if it selects none.
func (f Filter) topics(r *engine.Result) (topics model.Selection, isEmpty bool) {
	if f.Selector.IsZero() && f.TopicPatterns == (Patterns{}) || r.Snapshot == nil {
		return f.Topics, false
	}
	f = f.In(r)
	for _, name := range slices.Sorted(maps.Keys(r.Snapshot.Topics)) {
		if f.Selects("", name) && r.Snapshot.Shard.Owns(name) {
			topics = append(topics, name)
		}
	}
	for _, name := range f.Topics {
		if _, exists := r.Snapshot.Topics[name]; !exists || !r.Snapshot.Shard.Owns(name) {
			topics = append(topics, name)
		}
	}
	return topics, len(topics) == 0
}

// FilterParams are the query parameters of a filter. Each may be repeated.
func FilterParams() []string {
	return append(TopicFilterParams(), "group.include", "group.exclude", "group.name")
}

// TopicFilterParams are those of FilterParams that choose topics.
func TopicFilterParams() []string {
	return append(selector.Params(), "topic.include", "topic.exclude")
}

// Params returns the query parameters that ParseFilter reads as f.
func (f Filter) Params() url.Values {
	params := f.Values()
	params["group.name"] = f.GroupNames
	for name, pattern := range f.patterns() {
		if *pattern != nil {
			params.Set(name, (*pattern).String())
		}
	}
	return params
}

func (f *Filter) patterns() map[string]**regexp.Regexp {
	return map[string]**regexp.Regexp{
		"topic.include": &f.TopicPatterns.Include, "topic.exclude": &f.TopicPatterns.Exclude,
		"group.include": &f.GroupPatterns.Include, "group.exclude": &f.GroupPatterns.Exclude,
	}
}

// ParseFilter reads FilterParams. Empty values are ignored.
func ParseFilter(params url.Values) (f Filter, err error) {
	values := func(name string) []string {
		return slices.DeleteFunc(slices.Clone(params[name]), func(value string) bool { return value == "" })
	}
	f.Selector, f.GroupNames = selector.Parse(params), values("group.name")
	// An exact name adds to the patterns and to group.name, if there are any.
	addingTo := map[string]*model.Selection{}
	if len(values("topic.include")) > 0 {
		addingTo["topic.include"] = &f.Topics
	}
	if len(values("group.include"))+len(f.GroupNames) > 0 {
		addingTo["group.include"] = &f.Groups
	}
	patterns := f.patterns()
	for _, name := range slices.Sorted(maps.Keys(patterns)) {
		alternatives := values(name)
		if names := addingTo[name]; names != nil {
			for _, exact := range *names {
				alternatives = append(alternatives, "^"+regexp.QuoteMeta(exact)+"$")
			}
			*names = nil
		}
		*patterns[name], err = anyOf(alternatives)
		if err != nil {
			return Filter{}, fmt.Errorf("%s: %w", name, err)
		}
	}
	return f, nil
}

// anyOf returns a pattern that matches what any of the alternatives does, or nil if there are none.
func anyOf(alternatives []string) (*regexp.Regexp, error) {
	var groups []string
	for _, text := range alternatives {
		_, err := input.PatternSize(text)
		if err != nil {
			return nil, err
		}
		groups = append(groups, "(?:"+text+")")
	}
	return input.Pattern(strings.Join(groups, "|"))
}

// snapshot returns what a collector with this filter would have read.
func (f Filter) snapshot(s *model.Snapshot) *model.Snapshot {
	if s == nil || f.IsZero() {
		return s
	}
	out := *s
	out.Topics, out.Groups = maps.Clone(s.Topics), map[string]model.Group{}
	maps.DeleteFunc(out.Topics, func(name string, _ model.Topic) bool { return !f.Selects("", name) })
	out.Partitions = s.Partitions.Filter(func(key model.PartitionKey) bool { return f.Selects("", key.Topic) })
	for name, g := range s.Groups {
		if f.Selects(name, "") {
			g.UnknownPartitions = keep(g.UnknownPartitions, func(key *model.PartitionKey) bool { return f.SelectsReader(name, key.Topic) })
			out.Groups[name] = g
		}
	}
	out.GroupsSeen = max(s.GroupsSeen, len(s.Groups))
	named := append(keep(s.GroupsNamed, func(name *string) bool { return f.Selects(*name, "") }), f.GroupNames...)
	out.GroupsNamed = slices.Compact(slices.Sorted(slices.Values(named)))
	out.TopicsHidden = keep(s.TopicsHidden, func(name *string) bool { return f.Selects("", *name) })
	out.Problems = keep(s.Problems, func(p *model.Problem) bool { return f.Selects(p.Group, p.Topic) })
	return &out
}

// report returns the selected pairs, losses and unknown groups.
func (f Filter) report(r *forecast.Report) *forecast.Report {
	if r == nil || f.IsZero() {
		return r
	}
	out := r.Only(func(key model.ReaderKey) bool { return f.Selects(key.Group, key.Topic) })
	out.Losses = keep(r.Losses, func(loss *losses.Record) bool { return f.Selects(loss.Group, loss.Topic) })
	out.DroppedLosses = keep(r.DroppedLosses, func(d *losses.Dropped) bool { return f.Selects("", d.Topic) })
	out.UnknownGroups = maps.Clone(r.UnknownGroups)
	maps.DeleteFunc(out.UnknownGroups, func(name string, _ forecast.Reason) bool { return !f.Selects(name, "") })
	return out
}

// Findings returns those on the selected topics.
func (f Filter) Findings(all []findings.Finding) []findings.Finding {
	return keep(all, func(finding *findings.Finding) bool { return f.Selects("", finding.Topic) })
}

// Raises returns those of the selected topics.
func (f Filter) Raises(all []raised.Raise) []raised.Raise {
	return keep(all, func(r *raised.Raise) bool { return f.Selects("", r.Topic) })
}

// keep returns the wanted items in a new slice, which is never nil.
func keep[T any](items []T, wanted func(*T) bool) []T {
	out := []T{}
	for i := range items {
		if wanted(&items[i]) {
			out = append(out, items[i])
		}
	}
	return out
}
