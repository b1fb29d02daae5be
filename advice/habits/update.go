package habits

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

const (
	// gapPolls is the time between two polls, in poll intervals, above which it does not count as watched.
	gapPolls = 10
	// keptUnlisted is how long a topic is remembered while the cluster does not list it.
	keptUnlisted = 24 * hour
)

// Update adds one poll to a History. Call Add for each verdict in order, and then Finish.
type Update struct {
	last, next    History
	snapshot      *model.Snapshot
	now           model.Instant
	poll          model.Millis
	mayMissGroups bool
	unknownGroups map[string]forecast.Reason
}

// groupLag is the worst of the forecasts for one group and topic.
type groupLag struct {
	time      reading[model.Millis]
	bytes     reading[model.Bytes]
	period    model.Millis
	waited    model.Millis // This goes by the arrival of the records, whereas time goes by their timestamps.
	isRewound bool
	// A figure is partial if it is unknown or imprecise on some partition.
	partialTime, partialBytes bool
}

// Update begins the history that follows h. poll is the poll interval.
func (h History) Update(s *model.Snapshot, report *forecast.Report, poll model.Millis) *Update {
	now := report.At
	next := make(History, len(s.Topics))
	for name, t := range h {
		listed, exists := s.Topics[name]
		if exists && listed.ID == t.ID || !exists && now.Sub(t.At) < keptUnlisted {
			next[name] = new(*t)
			next[name].Readers = slices.Clone(t.Readers)
			next[name].present = make([]presence, 0, len(t.present))
		}
	}
	mayMissGroups := slices.ContainsFunc(s.Problems, model.Problem.IsOfGroupListing)
	allAreReadable := len(report.UnreadableGroups()) == 0
	for name, listed := range s.Topics {
		if next[name] == nil {
			next[name] = &topic{ID: listed.ID, At: now}
		}
		t := next[name]
		if elapsed := now.Sub(t.At); elapsed > 0 && elapsed <= gapPolls*poll && !mayMissGroups {
			t.Watched += elapsed
		}
		if clockWasSetBack := now < t.At; clockWasSetBack {
			for i := range t.Readers {
				t.Readers[i].forgetAfter(now)
			}
		}
		t.At, t.listsAll = now, !mayMissGroups && allAreReadable
		t.Traffic.add(s, report, listed)
	}
	return &Update{last: h, next: next, snapshot: s, now: now, poll: poll, mayMissGroups: mayMissGroups, unknownGroups: report.UnknownGroups}
}

// Add takes a verdict with the forecasts that it was made from.
func (u *Update) Add(v *verdict.Verdict, pairs []forecast.Pair) {
	t := u.next[v.Topic]
	if t == nil || len(pairs) == 0 {
		return
	}
	group := u.snapshot.Groups[v.Group]
	p := presence{
		group: v.Group, standing: standingOn(&pairs[0], v), watchedFrom: u.watchedFrom(v.Topic, v.Group),
		pauses: u.pauses(&group, pairs), catchesUp: anyPair(pairs, u.catchesUp), hasAlert: v.RetentionAlerts(),
		isRequired: v.Requirement.Required(),
	}
	var lag groupLag
	for i := range pairs {
		f := &pairs[i]
		isAtMarkers := f.Backlog.Markers >= forecast.LikelyMarkers
		if !isAtMarkers {
			u.addBacklog(&p, f)
		}
		if f.Status == forecast.StatusNeverCommitted || f.HasUncommittedBacklog() {
			continue
		}
		standing := standingOn(f, v)
		if !p.hasOffsets || slices.Index(byWeight, standing) > slices.Index(byWeight, p.standing) {
			p.standing = standing
		}
		p.hasOffsets = true
		if standing.IsExpected() && f.Status != forecast.StatusRemainder && !isAtMarkers || standing == readers.Visitor {
			u.addLag(&lag, f, t)
		}
	}
	t.present = append(t.present, p)
	u.remember(v.Topic, p, lag)
}

// watchedFrom returns how long a topic had been watched when a group appeared on it, or 0 if no poll saw that.
func (u *Update) watchedFrom(name, group string) model.Millis {
	t := u.next[name]
	if i, isRemembered := t.indexOf(group); isRemembered {
		return t.Readers[i].WatchedFrom
	}
	last := u.last[name]
	if last == nil || last.ID != t.ID {
		return 0
	}
	before := last.presenceOf(group)
	if isNew := last.listsAll && before.group == ""; isNew {
		return t.Watched
	}
	return before.watchedFrom
}

// addBacklog adds what a pair has yet to read of the log.
func (u *Update) addBacklog(p *presence, f *forecast.Pair) {
	if f.Position.HasExpired() {
		return // Such a group is only named.
	}
	age, bytes := f.RetentionNeededForBacklog(u.now)
	if age > max(p.backlog.Age, threshold.NoisePolls*u.poll) {
		p.backlog.Age, p.oldestOn = age, f.Key.Partition
	}
	if bytes > p.backlog.Size {
		p.backlog.Size, p.largestOn = bytes, f.Key.Partition
	}
}

// addLag adds a pair's lag, including what retention has deleted of it.
func (u *Update) addLag(lag *groupLag, f *forecast.Pair, t *topic) {
	if f.Quality.Reason == model.Known(forecast.Stale) || !f.Position.IsCommitted() {
		lag.partialTime, lag.partialBytes = true, true
		if last := u.last[f.Key.Topic]; last != nil && !f.Position.HasExpired() {
			t.Watched = min(t.Watched, last.Watched)
		}
		return
	}
	lag.partialTime = lag.partialTime || !f.Backlog.Age.IsKnown() || f.Backlog.AgeMargin > 0
	lag.partialBytes = lag.partialBytes || f.Lag().Or(1) > 0 && !f.Backlog.Bytes.IsKnown()
	lag.isRewound = lag.isRewound || f.State == model.Known(forecast.Rewound)
	lag.waited = max(lag.waited, f.Backlog.Age.Or(model.UnlimitedAge))
	age, bytes := f.RetentionNeeded(u.now)
	mayBeOldMarkers := f.Pace.Unmoved && f.Lag().Or(0) <= threshold.MaxMarkers
	if age <= threshold.NoisePolls*u.poll || mayBeOldMarkers {
		return
	}
	if age > lag.time.Value {
		lag.time.Value, lag.time.Partition = age, f.Key.Partition
	}
	if bytes > lag.bytes.Value {
		lag.bytes.Value, lag.bytes.Partition = bytes, f.Key.Partition
	}
	// A group with members also reads at regular times if that is how its topic is written.
	if due, scheduled := f.Pace.RunDueBy.Get(); scheduled && !u.snapshot.Groups[f.Key.Group].HasMembers() {
		pause := due.Sub(f.Pace.ProgressAt.Or(due)) // Two runs give a schedule, but no period yet.
		lag.period = max(lag.period, f.Pace.RunPeriod.Or(pause))
	}
}

// remember adds a group's standing and lag to what is remembered of it.
func (u *Update) remember(name string, p presence, lag groupLag) {
	t := u.next[name]
	i, found := t.indexOf(p.group)
	if found {
		u.updateReader(&t.Readers[i], name, p, lag)
		return
	}
	if u.isCalm(lag) && lag.time.Value == 0 && p.standing != readers.Expired {
		return
	}
	r := reader{Group: p.group, WatchedFrom: p.watchedFrom}
	u.updateReader(&r, name, p, lag)
	// A lag that no lookup has dated leaves nothing to remember, and a topic can have thousands of them.
	if isEmpty := r.forget(t.week()); !isEmpty {
		t.Readers = slices.Insert(t.Readers, i, r)
	}
}

func (u *Update) isCalm(lag groupLag) bool { return lag.waited <= threshold.NoisePolls*u.poll }

// updateReader adds one poll to a reader of the named topic.
func (u *Update) updateReader(r *reader, name string, p presence, lag groupLag) {
	t, last := u.next[name], cmp.Or(u.last[name], &topic{})
	wasAway := r.Standing == readers.Expired || r.Standing == readers.Gone
	if wasAway && !p.hasOffsets {
		return // Its members have yet to commit.
	}
	hasReturned := wasAway && p.standing != readers.Expired && p.standing.IsExpected()
	if hasReturned {
		r.addReturn(u.now, t.week())
	}
	r.Standing, r.SeenAt = p.standing, u.now
	if p.hasAlert {
		r.AlertedAt = u.now
	}

	before := last.presenceOf(p.group)
	isFirstRead := last.listsAll && !before.hasOffsets
	hasJumped := isWellBelow(before.backlog.Age+u.now.Sub(last.At), lag.waited)
	hasReadBacklog := lag.waited <= u.now.Sub(r.ReplaysSince) && p.backlog.Age > before.backlog.Age
	switch {
	case hasJumped && (lag.isRewound || isFirstRead || hasReturned):
		r.ReplaysSince = u.now
	case u.isCalm(lag) && !lag.partialTime, hasReadBacklog:
		r.ReplaysSince = 0
	}
	r.add(lag, u.now, t.week())
}

// rememberRequired adds a reader for each required group that has just vanished from a topic, even if it never lagged.
func (u *Update) rememberRequired(name string, t *topic) {
	last := u.last[name]
	if last == nil || last.ID != t.ID {
		return
	}
	for _, p := range last.present {
		if !p.isRequired || !p.hasOffsets || t.presenceOf(p.group).group != "" {
			continue
		}
		if i, isRemembered := t.indexOf(p.group); !isRemembered {
			t.Readers = slices.Insert(t.Readers, i, reader{Group: p.group, SeenAt: last.At})
		}
	}
}

// Finish returns the new history, without outdated readings and the lags of the groups that need not read.
func (u *Update) Finish(requirementOf func(group, topic string) unread.Requirement) History {
	for name, t := range u.next {
		u.rememberRequired(name, t)
		kept := t.Readers[:0]
		for _, r := range t.Readers {
			isMissed := false
			if _, isListed := u.snapshot.Topics[name]; isListed && r.SeenAt != u.now {
				requirement := requirementOf(r.Group, name)
				r.Standing, r.ReplaysSince = u.standingOfAbsent(&r, requirement), 0
				isMissed = requirement.Required()
			}
			if isEmpty := r.forget(t.week()); (isMissed || !isEmpty) && r.Standing != readers.Exempt {
				kept = append(kept, r)
			}
		}
		t.Readers = kept
	}
	return u.next
}
