package history

import (
	"cmp"
	"slices"
	"sync"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// maxGaps is how many gaps in polling are kept for the groups that warn later.
const maxGaps = 10

// Poll is what a Recorder needs to know about one poll.
type Poll struct {
	Now      model.Instant
	Snapshot *model.Snapshot
	// Report and Verdicts are those of an earlier poll unless the snapshot has reached a broker.
	Report   *forecast.Report
	Verdicts []verdict.Verdict
	// HasWatched is set if the poll has read offsets. It is a gap if no poll does so for longer than LongestPause, unless that is 0.
	HasWatched   bool
	LongestPause model.Millis
	// Raises has the raised retentions, and Undone when a needed raise was undone. Both are by topic.
	Raises map[string]Raise
	Undone map[string]model.Instant
	// Lowered has, by topic, the limits that were lowered lately.
	Lowered map[string][]plan.Lowering
	// RestoredByProtect has the topics whose last change of retention was a restore by protect.
	RestoredByProtect map[string]bool
}

// History is what has happened to one group.
type History struct {
	Group   string
	Entries []Entry // The oldest is first.
	// Incomplete is set if the group may have had an earlier history, which was dropped for lack of room.
	Incomplete bool
}

// NewEntry is an entry that the last poll has made.
type NewEntry struct {
	Group string
	Entry
}

// Record is what a Recorder knows after a poll. It is never modified.
type Record struct {
	At model.Instant // At is the time of the poll.
	// Firing covers all groups, and Histories at most MaxGroups groups. Both are sorted by group.
	Firing    []Firing
	Histories []History
	New       []NewEntry
	// HasDropped is set if a history was dropped for lack of room within MaxAge.
	HasDropped bool
	// Since is the earliest time at which the exporter remembers to have watched the cluster.
	Since model.Maybe[model.Instant]
}

// Of returns the history of a group. It has no entries if none is kept.
func (r *Record) Of(group string) History {
	i, found := slices.BinarySearchFunc(r.Histories, group, func(h History, group string) int { return cmp.Compare(h.Group, group) })
	if !found {
		return History{Group: group, Incomplete: r.HasDropped}
	}
	return r.Histories[i]
}

// HasNewPage reports whether the last poll has made an entry for a page.
func (r *Record) HasNewPage() bool {
	return slices.ContainsFunc(r.New, func(e NewEntry) bool { return e.Kind == Paged })
}

// Recorder turns the polls of one cluster into incidents and histories. The zero value is ready for use. Save may run
// concurrently with Update.
type Recorder struct {
	mu        sync.Mutex
	firing    []Firing
	groups    []*group  // They are sorted by name.
	histories []History // These are the published copies, or nil if groups has changed since.
	// watchedAt is when a poll last read offsets, and droppedAt when a history was last dropped for lack of room.
	watchedAt, droppedAt model.Instant
	updatedAt            model.Instant // This is the time of the last Update.
	// gaps has the latest entries of the kinds Began and Gap.
	gaps []Entry
	// isRestored is set from Restore until the next Update.
	isRestored bool

	losses []losses.Record // These are the records that the groups' sums are of.
	pairs  []forecast.Pair
}

// Update takes a poll that has a report.
func (r *Recorder) Update(p *Poll) Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.followClock(p.Now)
	r.noteGap(p)
	ended := r.updateFiring(p)
	hasAdmitted := r.admit(p.Now)
	var sums map[string]map[string]missed
	if len(r.groups) > 0 && (hasAdmitted || !isSameList(r.losses, p.Report.Losses)) {
		sums = missedByGroup(p.Report.Losses, func(name string) bool { return r.find(name) != nil })
	}
	r.losses = p.Report.Losses

	record := Record{At: p.Now, Firing: r.firing, HasDropped: r.hasDropped(p.Now)}
	if len(r.gaps) > 0 {
		record.Since = model.Known(r.gaps[0].At)
	}
	var b batch
	for _, g := range r.groups {
		b = b[:0]
		r.follow(g, p, ended, sums, &b)
		if len(b) > 0 {
			g.record(b)
			r.histories = nil
		}
		for _, e := range b {
			record.New = append(record.New, NewEntry{g.Group, e})
		}
	}
	r.forgetOld(p.Now)
	record.Histories = r.publish()
	return record
}

// noteGap keeps the time in which no poll has read offsets, once one does again.
func (r *Recorder) noteGap(p *Poll) {
	if !p.HasWatched {
		return
	}
	switch {
	case r.watchedAt == 0:
		r.gaps = append(r.gaps, Entry{Kind: Began, At: p.Snapshot.Started})
	case p.LongestPause > 0 && p.Snapshot.Started.Sub(r.watchedAt) > p.LongestPause:
		r.gaps = append(r.gaps, Entry{Kind: Gap, At: r.watchedAt, Until: p.Snapshot.Started})
	}
	r.gaps = r.gaps[max(0, len(r.gaps)-maxGaps):]
	r.watchedAt = p.Now
}

// updateFiring replaces r.firing, and returns those that have ended.
func (r *Recorder) updateFiring(p *Poll) (ended []Firing) {
	if r.isRestored {
		// Some alerts are not saved, and would else end while they wait again.
		for i := range r.firing {
			r.firing[i].SeenAt = p.Now
		}
		r.isRestored = false
	}
	r.firing, ended = nextFiring(r.firing, p.Verdicts, p.Now)
	return ended
}

// follow adds to b what the poll shows of a group. sums is nil if the losses have not changed.
func (r *Recorder) follow(g *group, p *Poll, ended []Firing, sums map[string]map[string]missed, b *batch) {
	open := firingOf(r.firing, g.Group)
	g.hasAlerts = len(open) > 0
	if g.hasAlerts && g.positions == nil {
		g.positions, g.lost = positions{}, 0
	}
	if sums != nil {
		g.followLosses(sums[g.Group], b)
	}
	g.followLowerings(p, b)
	g.noteRestores(p, b)
	if g.positions == nil {
		return
	}

	verdicts := verdictsOf(p.Verdicts, g.Group)
	for i := range open {
		if open[i].IsPage() {
			g.pagedAt = p.Now
		}
		if open[i].hasChanged() {
			*b = append(*b, open[i].entry(verdicts, p.Now))
		}
	}
	g.noteLowerings(p, verdicts, b)
	g.noteRaises(p, verdicts, b)
	if p.HasWatched {
		g.followPairs(p, verdicts, &r.pairs, b)
	}
	for _, f := range firingOf(ended, g.Group) {
		_, isListed := p.Snapshot.Groups[g.Group]
		stillStopped := isListed && g.positions.anyIsUnread()
		*b = append(*b, Entry{Kind: AlertsEnded, At: p.Now, Owner: f.Owner, StillStopped: stillStopped, GroupIsGone: !isListed})
	}
	g.noteGaps(r.gaps, p.Now, b)
	if !g.hasAlerts && !g.positions.anyStands() {
		g.positions = nil
	}
}

// forgetOld drops the entries that are older than MaxAge, and the groups without entries.
func (r *Recorder) forgetOld(now model.Instant) {
	oldest := now.Add(-MaxAge)
	r.groups = slices.DeleteFunc(r.groups, func(g *group) bool {
		if g.hasAlerts {
			return false
		}
		if g.pagedAt < oldest {
			g.pagedAt = 0
		}
		if kept := entries(g.Entries).since(oldest); len(kept) < len(g.Entries) {
			g.Entries, r.histories = kept, nil
		}
		return len(g.Entries) == 0
	})
}

func (r *Recorder) publish() []History {
	if r.histories == nil {
		for _, g := range r.groups {
			r.histories = append(r.histories, g.History)
		}
	}
	return r.histories
}

func (r *Recorder) find(name string) *group {
	i, found := slices.BinarySearchFunc(r.groups, name, func(g *group, name string) int { return cmp.Compare(g.Group, name) })
	if !found {
		return nil
	}
	return r.groups[i]
}

func (r *Recorder) hasDropped(now model.Instant) bool {
	return r.droppedAt != 0 && now.Sub(r.droppedAt) <= MaxAge
}

// isSameList reports whether two reports share their loss records.
func isSameList(a, b []losses.Record) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}
