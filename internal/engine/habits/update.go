package habits

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

const (
	// calmPolls is the lag, in poll intervals, up to which a group counts as not behind.
	calmPolls = 2
	// gapPolls is the time between two polls, in poll intervals, above which it does not count as watched.
	gapPolls = 10
	// keptUnlisted is how long a topic is remembered while the cluster does not list it.
	keptUnlisted = 24 * hour
)

// Update adds one poll to a History. Call Add for each forecast in the order of the report, and then Finish.
type Update struct {
	last, next History
	snapshot   *model.Snapshot
	now        model.Instant
	poll       model.Millis
	lag        groupLag
}

// groupLag is the worst of the forecasts so far for one group and topic.
type groupLag struct {
	group, topic string
	time         reading[model.Millis]
	bytes        reading[model.Bytes]
	period       model.Millis
	// A figure is partial if it is unknown or imprecise on some partition.
	partialTime, partialBytes bool
}

// Update begins the history that follows h. poll is the poll interval.
func (h History) Update(s *model.Snapshot, now model.Instant, poll model.Millis) *Update {
	next := make(History, len(s.Topics))
	for name, t := range h {
		listed, exists := s.Topics[name]
		if exists && listed.ID == t.ID || !exists && now.Sub(t.At) < keptUnlisted {
			next[name] = new(*t)
			next[name].Readers = slices.Clone(t.Readers)
		}
	}
	mayMissGroups := slices.ContainsFunc(s.Problems, model.Problem.IsOfGroupListing)
	for name, listed := range s.Topics {
		if next[name] == nil {
			next[name] = &topic{ID: listed.ID, At: now}
		}
		t := next[name]
		if elapsed := now.Sub(t.At); elapsed > 0 && elapsed <= gapPolls*poll && !mayMissGroups {
			t.Watched += elapsed
		}
		t.At = now
		if hasSizeLimit(listed) {
			t.Traffic.add(s, listed)
		}
	}
	return &Update{last: h, next: next, snapshot: s, now: now, poll: poll}
}

// Add takes the forecast of a group that is not exempt from reading its topic.
func (u *Update) Add(f *predictor.Forecast) {
	t := u.next[f.Key.Topic]
	if t == nil || !verdict.StatusOf(f).Expected() {
		return
	}
	if f.Key.Group != u.lag.group || f.Key.Topic != u.lag.topic {
		u.recordLag()
		u.lag = groupLag{group: f.Key.Group, topic: f.Key.Topic}
	}
	lag := &u.lag
	if f.Reason == model.Known(predictor.Stale) || !f.Position.IsKnown() {
		lag.partialTime, lag.partialBytes = true, true
		if last := u.last[f.Key.Topic]; last != nil && !f.ExpiredUnread.IsKnown() {
			t.Watched = min(t.Watched, last.Watched)
		}
		return
	}
	lag.partialTime = lag.partialTime || !f.Age.IsKnown() || f.AgeMargin > 0
	lag.partialBytes = lag.partialBytes || f.Lag.Or(1) > 0 && !f.Inputs.BytesUnread.IsKnown()
	age, bytes := f.RetentionNeeded(u.now)
	if age <= calmPolls*u.poll {
		return
	}
	if age > lag.time.Value {
		lag.time.Value, lag.time.Partition = age, f.Key.Partition
	}
	if bytes > lag.bytes.Value {
		lag.bytes.Value, lag.bytes.Partition = bytes, f.Key.Partition
	}
	// A group with members also reads at regular times if that is how its topic is written.
	if due, scheduled := f.RunDueBy.Get(); scheduled && !u.snapshot.Groups[f.Key.Group].HasMembers() {
		pause := due.Sub(f.ProgressAt.Or(due)) // Two runs give a schedule, but no period yet.
		lag.period = max(lag.period, f.Inputs.RunPeriod.Or(pause))
	}
}

// recordLag adds u.lag to the reader's peaks.
func (u *Update) recordLag() {
	lag, t := u.lag, u.next[u.lag.topic]
	if t == nil {
		return
	}
	i, found := slices.BinarySearchFunc(t.Readers, lag.group, func(r reader, name string) int { return cmp.Compare(r.Group, name) })
	if !found && lag.time.Value == 0 {
		return
	}
	if !found {
		t.Readers = slices.Insert(t.Readers, i, reader{Group: lag.group})
	}
	r := &t.Readers[i]
	lag.time.At, lag.time.Age, lag.time.Week = u.now, lag.time.Value, t.week()
	lag.bytes.At, lag.bytes.Age, lag.bytes.Week = u.now, lag.time.Value, t.week()
	r.Time.add(lag.time, lag.partialTime)
	r.Bytes.add(lag.bytes, lag.partialTime || lag.partialBytes)
	if lag.period > 0 {
		r.Period = reading[model.Millis]{Value: lag.period, At: u.now, Week: t.week()}
	}
}

// Finish returns the new history, without outdated readings and the groups that need not read.
func (u *Update) Finish(isExempt func(group, topic string) bool) History {
	u.recordLag()
	for name, t := range u.next {
		kept := t.Readers[:0]
		for _, r := range t.Readers {
			if r.Period.isOutdated(t.week()) {
				r.Period = reading[model.Millis]{}
			}
			noTime, noBytes := r.Time.forget(t.week()), r.Bytes.forget(t.week())
			if isForgotten := noTime && noBytes; !isForgotten && !isExempt(r.Group, name) {
				kept = append(kept, r)
			}
		}
		t.Readers = kept
	}
	return u.next
}
