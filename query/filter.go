package query

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
)

// Filter limits check or the forecasts to some of the groups and topics that an exporter watches. The zero value selects all.
type Filter struct {
	Topics, Groups Patterns
	// GroupNames are selected whatever Groups says.
	GroupNames []string

	// owned limits the selection to these groups and topics, unless it is nil. It also has each group with the topic "".
	owned map[model.ReaderKey]bool
}

// OwnedBy limits a filter to the groups and topics of the verdicts and losses that have one of the owners. Without owners, it
// returns f. ownerOf returns the owner of a group on a topic.
func OwnedBy(f Filter, owners []string, verdicts []verdict.Verdict, losses []*losses.Record, ownerOf func(group, topic string) string) Filter {
	if len(owners) == 0 {
		return f
	}
	f.owned = map[model.ReaderKey]bool{}
	add := func(group, topic string) {
		if slices.Contains(owners, ownerOf(group, topic)) {
			f.owned[model.ReaderKey{Group: group, Topic: topic}] = true
			f.owned[model.ReaderKey{Group: group, Topic: ""}] = true
		}
	}
	for i := range verdicts {
		add(verdicts[i].Group, verdicts[i].Topic)
	}
	for _, loss := range losses {
		add(loss.Group, loss.Topic)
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
	return f.Topics == Patterns{} && f.Groups == Patterns{} && len(f.GroupNames) == 0 && f.owned == nil
}

// Selects reports whether f selects a group and a topic. An empty name is unknown, and may be any.
func (f Filter) Selects(group, topic string) bool {
	if f.owned != nil && group != "" && !f.owned[model.ReaderKey{Group: group, Topic: topic}] {
		return false
	}
	return (group == "" || f.SelectsGroup(group)) && (topic == "" || f.Topics.selects(topic))
}

// SelectsGroup reports whether f selects a group, whose name may be empty.
func (f Filter) SelectsGroup(name string) bool {
	return f.Groups.selects(name) || slices.Contains(f.GroupNames, name)
}

// FilterParams are the query parameters of a filter. topic and group take a name, and the others are like the flags.
// Each may be repeated.
func FilterParams() []string {
	return []string{"topic", "topic.include", "topic.exclude", "group", "group.include", "group.exclude", "group.name"}
}

// Params returns the query parameters that ParseFilter reads as f.
func (f Filter) Params() url.Values {
	params := url.Values{"group.name": f.GroupNames}
	for name, pattern := range f.patterns() {
		if *pattern != nil {
			params.Set(name, (*pattern).String())
		}
	}
	return params
}

func (f *Filter) patterns() map[string]**regexp.Regexp {
	return map[string]**regexp.Regexp{
		"topic.include": &f.Topics.Include, "topic.exclude": &f.Topics.Exclude,
		"group.include": &f.Groups.Include, "group.exclude": &f.Groups.Exclude,
	}
}

// ParseFilter reads FilterParams. Empty values are ignored.
func ParseFilter(params url.Values) (f Filter, err error) {
	values := func(name string) []string {
		return slices.DeleteFunc(slices.Clone(params[name]), func(value string) bool { return value == "" })
	}
	f.GroupNames = values("group.name")
	patterns := f.patterns()
	for _, name := range slices.Sorted(maps.Keys(patterns)) {
		alternatives := values(name)
		if kind, ok := strings.CutSuffix(name, ".include"); ok {
			for _, exact := range values(kind) {
				alternatives = append(alternatives, "^"+regexp.QuoteMeta(exact)+"$")
			}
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
			g.UnknownPartitions = keep(g.UnknownPartitions, func(key *model.PartitionKey) bool { return f.Selects("", key.Topic) })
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
func (f Filter) Findings(all []advice.Finding) []advice.Finding {
	return keep(all, func(finding *advice.Finding) bool { return f.Selects("", finding.Topic) })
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
