package history

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// MaxGroups is how many groups can have a history.
const MaxGroups = 1000

// claim is a group that has a history or needs one.
type claim struct {
	name     string
	group    *group // It is nil for a group without a history.
	hasPaged bool
	// lastAt is the time of its last entry, or model.Forever while it has an open incident.
	lastAt model.Instant
}

// admit begins a history for each group whose incident has begun or changed, and reports whether there was one. Above
// MaxGroups it drops the groups that have only warned first, and of equal ones those whose incident is longest ago. Among
// open incidents, a group that has a history keeps it.
func (r *Recorder) admit(now model.Instant) bool {
	newcomers := r.newcomers()
	if len(newcomers) == 0 {
		return false
	}
	claims := make([]claim, 0, len(r.groups)+len(newcomers))
	for _, g := range r.groups {
		claims = append(claims, r.claimOf(g))
	}
	claims = append(claims, newcomers...)
	mayLackEarlierEntries := r.hasDropped(now)
	if len(claims) > MaxGroups {
		slices.SortStableFunc(claims, compareClaims)
		claims, r.droppedAt = claims[:MaxGroups], now
	}

	r.groups, r.histories = make([]*group, len(claims)), nil
	for i, c := range claims {
		if c.group == nil {
			c.group = newGroup(c.name)
			c.group.Incomplete = mayLackEarlierEntries
		}
		r.groups[i] = c.group
	}
	slices.SortFunc(r.groups, compareGroups)
	return true
}

// newcomers returns the claims of the groups that need a history.
func (r *Recorder) newcomers() (claims []claim) {
	for i := range r.firing {
		f := &r.firing[i]
		isListed := len(claims) > 0 && claims[len(claims)-1].name == f.Group
		if f.hasChanged() && !isListed && r.find(f.Group) == nil {
			claims = append(claims, claim{name: f.Group, hasPaged: r.pages(f.Group), lastAt: model.Forever})
		}
	}
	return claims
}

func (r *Recorder) claimOf(g *group) claim {
	c := claim{name: g.Group, group: g, hasPaged: g.pagedAt != 0 || r.pages(g.Group), lastAt: model.Forever}
	if isOver := len(firingOf(r.firing, g.Group)) == 0; isOver && len(g.Entries) > 0 {
		c.lastAt = g.Entries[len(g.Entries)-1].end()
	}
	return c
}

// pages reports whether a group has an open page.
func (r *Recorder) pages(name string) bool {
	return slices.ContainsFunc(firingOf(r.firing, name), func(f Firing) bool { return f.IsPage() })
}

// compareClaims puts the stronger claim first.
func compareClaims(a, b claim) int {
	switch {
	case a.hasPaged == b.hasPaged:
		return cmp.Compare(b.lastAt, a.lastAt)
	case a.hasPaged:
		return -1
	}
	return 1
}

func compareGroups(a, b *group) int { return cmp.Compare(a.Group, b.Group) }
