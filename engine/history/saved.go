package history

import (
	"encoding/json"
	"maps"
	"slices"
	"unicode/utf8"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// saved is one line of the state file. It is either a group, or else what holds for all groups.
type saved struct {
	WatchedAt model.Instant `json:"w,omitempty"`
	DroppedAt model.Instant `json:"d,omitempty"`
	Gaps      []Entry       `json:"gs,omitempty"`

	Group string `json:"g,omitempty"`
	// RawGroup replaces a name that is not UTF-8, which JSON would change.
	RawGroup    []byte                   `json:"gb,omitempty"`
	Entries     []Entry                  `json:"e,omitempty"`
	Incomplete  bool                     `json:"ic,omitempty"`
	Firing      []savedFiring            `json:"i,omitempty"`
	PagedAt     model.Instant            `json:"pa,omitempty"`
	IsFollowed  bool                     `json:"f,omitempty"`
	Positions   []savedPosition          `json:"ps,omitempty"`
	Missed      map[string]missed        `json:"m,omitempty"`
	Lost        int64                    `json:"l,omitempty"`
	FirstLossAt model.Instant            `json:"la,omitempty"`
	Raises      map[string]Raise         `json:"r,omitempty"`
	UndoneAt    map[string]model.Instant `json:"u,omitempty"`
	Lowered     map[string][]LimitChange `json:"lw,omitempty"`
	GapsUntil   model.Instant            `json:"gu,omitempty"`
}

type savedFiring struct {
	Owner    string            `json:"o,omitempty"`
	Severity verdict.Severity  `json:"s"`
	Alert    verdict.AlertName `json:"n"`
}

type savedPosition struct {
	Topic     string `json:"t"`
	Partition int32  `json:"p"`
	position
}

// Save returns the lines for the state file. Of the incidents, it has those of the groups with a history.
func (r *Recorder) Save() (lines []json.RawMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	add := func(s saved) {
		line, _ := json.Marshal(s) // No field can fail to encode.
		lines = append(lines, line)
	}
	if r.watchedAt != 0 {
		add(saved{WatchedAt: r.watchedAt, DroppedAt: r.droppedAt, Gaps: r.gaps})
	}
	for _, g := range r.groups {
		add(g.toSaved(firingOf(r.firing, g.Group)))
	}
	return lines
}

func (g *group) toSaved(firing []Firing) saved {
	s := saved{
		Group: g.Group, Entries: g.Entries, Incomplete: g.Incomplete, PagedAt: g.pagedAt, IsFollowed: g.positions != nil,
		Missed: g.missed, Lost: g.lost, FirstLossAt: g.firstLossAt, Raises: g.raises, UndoneAt: g.undoneAt, Lowered: g.lowered, GapsUntil: g.gapsUntil,
	}
	if !utf8.ValidString(g.Group) {
		s.Group, s.RawGroup = "", []byte(g.Group)
	}
	for _, f := range firing {
		s.Firing = append(s.Firing, savedFiring{f.Owner, f.Severity, f.Alert})
	}
	for _, key := range slices.SortedFunc(maps.Keys(g.positions), model.PartitionKey.Compare) {
		s.Positions = append(s.Positions, savedPosition{key.Topic, key.Partition, g.positions[key]})
	}
	return s
}

// Restore loads the lines that Save returned, and skips any that it cannot decode. It must be called before the first Update.
func (r *Recorder) Restore(lines []json.RawMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	byName := map[string]saved{}
	for _, line := range lines {
		var s saved
		if json.Unmarshal(line, &s) != nil {
			continue
		}
		if len(s.Entries) > 0 {
			byName[s.Group+string(s.RawGroup)] = s
		} else if s.WatchedAt != 0 {
			r.watchedAt, r.droppedAt, r.gaps = s.WatchedAt, s.DroppedAt, s.Gaps
		}
	}
	r.groups, r.firing, r.histories, r.isRestored = nil, nil, nil, true
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		s := byName[name]
		r.groups = append(r.groups, s.toGroup(name))
		for _, f := range s.Firing {
			r.firing = append(r.firing, Firing{Group: name, Owner: f.Owner, Severity: f.Severity, Alert: f.Alert, Deadline: model.Forever})
		}
	}
}

func (s *saved) toGroup(name string) *group {
	g := newGroup(name)
	g.Entries, g.Incomplete, g.pagedAt = s.Entries, s.Incomplete, s.PagedAt
	g.missed, g.lost, g.firstLossAt, g.gapsUntil = s.Missed, s.Lost, s.FirstLossAt, s.GapsUntil
	maps.Copy(g.raises, s.Raises)
	maps.Copy(g.lowered, s.Lowered)
	maps.Copy(g.undoneAt, s.UndoneAt)
	if s.IsFollowed {
		g.positions = positions{}
		for _, p := range s.Positions {
			g.positions[model.PartitionKey{Topic: p.Topic, Partition: p.Partition}] = p.position
		}
	}
	return g
}
