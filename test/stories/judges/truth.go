package judges

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// longestOutdated is for how long a running exporter may keep a message that was true after the facts have changed. It may
// always do so for one poll.
const longestOutdated = 5 * sim.Minute

// watch has the times at which an exporter has read the whole cluster, and those of them that were its first.
type watch struct{ polls, firstPolls []model.Instant }

// TruthCheck compares each figure in the exporter's messages with what has happened in the cluster.
type TruthCheck struct {
	cluster *sim.Cluster
	fail    func(error)
	Needs   *needs
	// Hidden has the groups that the filters of the running exporter exclude.
	Hidden []string

	// Delivery has what has reached a person so far.
	Delivery Delivery

	Facts map[*sim.Consumer]*facts
	pages map[*sim.Consumer]pageFacts
	watch watch
	// messages has the present message of each alert.
	messages map[alertKey]*checkedMessage
	// forecasts are the times left that were stated since changedAt, when the future last changed.
	forecasts []statedTimeLeft
	changedAt model.Instant
	// neededNothing has when a message since changedAt last said that a consumer needs nothing.
	neededNothing map[*sim.Consumer]model.Instant
	// HasUnseenPast is set if old segments may end later than the exporter can know. A time left may then be early.
	HasUnseenPast bool
	// HasDoubtedATool is set once a group has warned that it may have ignored a reset or a rewind.
	HasDoubtedATool bool
	// pairs has what the polls since the last start without a state file could see.
	pairs map[pairID]*WatchedPair
	// uses has the same by group, and hasPolled is set after the first of those polls.
	uses      map[string]use
	hasPolled bool
	// countdowns has the deadlines of the last poll.
	countdowns   map[*sim.Consumer]countdown
	highestRates map[*sim.Topic]float64
}

type alertKey struct {
	consumer       *sim.Consumer
	name           verdict.AlertName
	status, reason string
}

// checkedMessage is the message of an alert.
type checkedMessage struct {
	text   verdict.Text
	claims []claim
	// trueInPoll is the number of the last poll in which all its claims held, or 0 if they never have.
	trueInPoll int
	// forecastAt is when its time left was last added to the forecasts.
	forecastAt model.Instant
}

// NewTruthCheck returns a judge that passes each of its results to fail, also those that are nil.
func NewTruthCheck(c *sim.Cluster, fail func(error)) *TruthCheck {
	return &TruthCheck{
		cluster: c, fail: fail, Needs: newNeeds(c), Facts: map[*sim.Consumer]*facts{}, pages: map[*sim.Consumer]pageFacts{},
		uses:          map[string]use{},
		neededNothing: map[*sim.Consumer]model.Instant{}, pairs: map[pairID]*WatchedPair{}, highestRates: map[*sim.Topic]float64{},
	}
}

// NoteFacts must be called once in each poll interval, whether or not an exporter runs.
func (t *TruthCheck) NoteFacts() {
	for _, c := range t.cluster.Consumers {
		if t.Facts[c] == nil {
			t.Facts[c] = newFacts(c)
		}
		t.noteDeletions(c)
		t.Facts[c].note(t.cluster.Now)
	}
	t.noteRewindDeletions()
	t.failOverdueForecasts()
}

// CheckPoll checks the alerts of a poll that could read the whole cluster.
func (t *TruthCheck) CheckPoll(r *engine.Result) {
	t.watch.polls = append(t.watch.polls, t.cluster.Now)
	if r.Polls == 1 {
		t.watch.firstPolls = append(t.watch.firstPolls, t.cluster.Now)
		t.changedAt = t.cluster.Now // A new exporter has yet to measure the rates.
	}
	for _, f := range t.Facts {
		f.notePoll()
	}
	messages := map[alertKey]*checkedMessage{}
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		for j := range v.Alerts {
			a := &v.Alerts[j]
			key := alertKey{t.cluster.Consumer(v.Group, v.Topic), a.Name, a.Status, a.Reason}
			if key.consumer == nil {
				continue
			}
			m := t.messages[key]
			// ToSave leaves out whether a page follows. That can change in a kept message, whose figures stay as old as they are.
			text := wording.ToSave(a.Decision)
			if a.Decision.Threat.Expiry.Unread > 0 { // ToSave leaves out this figure too.
				withCount := *a.Decision
				withCount.Paging = verdict.PagingUnstated
				text.What = wording.Of(&withCount).What
			}
			if m == nil || m.text != text {
				m = &checkedMessage{text: text, claims: claimsIn(text)}
			}
			messages[key] = m
			t.checkClaims(key, m)
			t.checkDeadlineByAge(key, a, v, r)
			if strings.Contains(m.text.Advice+m.text.Notes, "needs nothing") && t.cluster.Now.Sub(t.changedAt) > TimeToNotice {
				t.neededNothing[key.consumer] = t.cluster.Now
			}
			t.noteForecast(key, m, a, v, r.Report.Losses)
		}
	}
	t.messages = messages
	t.checkCountdowns(r)
}

// checkClaims fails if a new message is untrue, or an older one has been for too long.
func (t *TruthCheck) checkClaims(key alertKey, m *checkedMessage) {
	poll := len(t.watch.polls)
	if configIsUnread := t.cluster.Now.Sub(key.consumer.Topic.Config().At) <= t.cluster.Configs; configIsUnread {
		return
	}
	for _, c := range m.claims {
		c.facts, c.cluster, c.watch = t.Facts[key.consumer], t.cluster, &t.watch
		err := c.check(&c)
		if err == nil {
			continue
		}
		if m.trueInPoll == 0 || model.Millis(poll-m.trueInPoll)*t.cluster.Poll > max(longestOutdated, t.cluster.Poll) {
			t.untrue(key, t.cluster.Now, fmt.Sprintf("%q in %q", c.values, m.text.Why+" "+m.text.What+" "+m.text.Advice+" "+m.text.Notes), err)
		}
		return
	}
	m.trueInPoll = poll
}

// checkDeadlineByAge compares a deadline by age with the time at which the oldest unread record is truly as old as
// retention.ms. The deadline may be later only as far as the floor, which is checked against the deletions.
func (t *TruthCheck) checkDeadlineByAge(key alertKey, a *verdict.Alert, v *verdict.Verdict, r *engine.Result) {
	now, c := t.cluster.Now, key.consumer
	isMeasuring := now.Sub(t.changedAt) <= TimeToNotice
	if a.Decision != v.Decision || !a.Decision.Threat.ByAge || a.Decision.Threat.Extended || isMeasuring {
		return
	}
	if text := wording.Message(a.Decision, shell.NoLogin); certainLoss.MatchString(text) {
		t.untrue(key, now, text, errors.New("its deadline goes by age"))
	}
	stated := a.Deadline.Or(0)
	fitsSkip := func(loss losses.Record) bool { return t.isSkipDueByAge(c, &loss, stated) }
	if a.Decision.Risk == verdict.Skipped && slices.ContainsFunc(r.Report.Losses, fitsSkip) {
		return
	}
	for i := v.From; i < v.To; i++ {
		f := r.Report.Pair(i)
		keepsLastDeadline := f.Quality.Incomplete && !f.Pace.Unmoved // The group's new rate is not known yet.
		if keepsLastDeadline || t.isDueByAge(c, &f, stated) {
			return
		}
	}
	t.untrue(key, now, Clock(stated.Sub(now))+" left", errors.New("no partition's oldest unread record is as old as retention.ms then"))
}

// isDueByAge reports whether a deadline fits the true age of the records on one partition.
func (t *TruthCheck) isDueByAge(c *sim.Consumer, f *forecast.Pair, stated model.Instant) bool {
	p := c.Topic.Partitions[f.Key.Partition]
	committed := p.Log.End()
	if wasDeleted := int(f.Key.Partition) >= len(c.Offsets); !wasDeleted {
		committed = c.CommittedOffset(int(f.Key.Partition))
	}
	position := f.Position.FirstUnread.Or(committed) // A required group may have no offset of its own.
	if unread, expired := f.ExpiredUnread().Get(); expired {
		position = min(position, p.Log.End()-unread) // A member may have skipped them already, without a commit.
	}
	next := max(position, p.Log.Start())
	if next >= p.Log.End() {
		return false
	}
	due, margin := t.dueByAge(p, next), p.Log.Settings().RetentionMs/50
	latest := max(due, f.IfStopped.Floor.Or(0))
	if f.Position.HasExpired() { // It has no floor.
		latest = max(due, f.IfStopped.At.Or(0))
	}
	if segments := p.Log.Segments(); f.IfStopped.ActiveSegmentExpires.IsKnown() && next >= segments[len(segments)-1].Base {
		due = t.dueByAge(p, p.Log.End()-1) // A sidecar sees that the segment lasts as long as its newest record.
		latest = max(latest, due)
	}
	if readRate, reads := f.Pace.Rate.Get(); reads {
		// By then the group has reached a later record. If that has yet to arrive, only a loss can show that the deadline is late.
		latest = model.Forever
		if reached := next + model.Offset(readRate*Seconds(stated.Sub(t.cluster.Now))); reached < p.Log.End() {
			due = t.dueByAge(p, reached)
			latest = max(due.Add(margin), f.IfStopped.Floor.Or(0))
		}
	}
	return due.Add(-margin) <= stated && stated <= latest.Add(t.cluster.Poll)
}

// dueByAge returns when a record is as old as retention.ms, or the present if it is older.
func (t *TruthCheck) dueByAge(p *sim.Partition, record model.Offset) model.Instant {
	return max(t.cluster.Now, p.Timestamp(record).Add(p.Log.Settings().RetentionMs))
}

// isSkipDueByAge reports whether a deadline is no earlier than the age of the first readable record of a skip allows. Its
// deletion shows whether it is late.
func (t *TruthCheck) isSkipDueByAge(c *sim.Consumer, loss *losses.Record, stated model.Instant) bool {
	if loss.Group != c.Group || loss.Topic != c.Topic.Name || loss.Readable.Len() == 0 {
		return false
	}
	p := c.Topic.Partitions[loss.Partition]
	return stated >= t.dueByAge(p, max(loss.Readable.From, p.Log.Start())).Add(-p.Log.Settings().RetentionMs/50)
}

var certainLoss = regexp.MustCompile(`will lose (records|more)|will (also )?be deleted|will delete|retention deletes them`)

func (t *TruthCheck) untrue(key alertKey, at model.Instant, statement string, truth error) {
	t.fail(fmt.Errorf("at %s, %s of %s says %s, but %w", Clock(at.Sub(sim.Epoch)), key.name, key.consumer.Group, statement, truth))
}

// statedTimeLeft is the deadline that an alert gave at some time.
type statedTimeLeft struct {
	key          alertKey
	at, deadline model.Instant
	// isBound is set if the message says that the loss may come later, or not at all.
	isBound bool
	// assumesStop is set if the message says that the group does not read.
	assumesStop bool
	// knowsExpiry is set if the exporter could date the expiry of the offsets. A new one cannot always do that.
	knowsExpiry bool
	// rewind has, by partition, the first offset that the group may have skipped. The time left then ends with the
	// deletion of that offset, even if the group has in fact read it.
	rewind map[int32]model.Offset
}

// rewindIsDeleted reports whether Kafka has deleted a record that the group may have skipped.
func (f statedTimeLeft) rewindIsDeleted() bool {
	for partition, offset := range f.rewind {
		if f.key.consumer.Topic.Partitions[partition].Log.Start() > offset {
			return true
		}
	}
	return false
}

// A time left may be longer than the truth by one of these factors, besides its margin.
const (
	lateByTime = 1.05
	lateBySize = 1.1
)

// The truth may be longer than a time left by one of these factors, besides its margin. They are larger, because an alert
// that comes early loses no records.
const (
	earlyByTime = 1.5
	earlyBySize = 2
)

// isSized reports whether the topic has retention.bytes.
func (f statedTimeLeft) isSized() bool {
	_, sized := f.key.consumer.Topic.Partitions[0].Log.Settings().SizeLimit()
	return sized
}

// longestAllowed returns a time left plus the error of a forecast: a factor, and a margin of two retention checks. Without
// retention.bytes, the margin also has 1 % of retention.ms for the end of a segment that the exporter has not seen roll.
func (f statedTimeLeft) longestAllowed(left model.Millis, byTime, bySize float64) model.Millis {
	margin := 2 * Defaults.Check
	if f.isSized() {
		return model.Millis(bySize*float64(left)) + margin
	}
	retention := f.key.consumer.Topic.Partitions[0].Log.Settings().RetentionMs
	return model.Millis(byTime*float64(left)) + margin + max(0, retention/100)
}

// TimeToNotice is how long a time left may ignore a change. A surge counts as over only after a pause of 15 minutes.
const TimeToNotice = 20 * sim.Minute

// conditionalWords mark a message whose time left assumes the worst.
var conditionalWords = []string{"If it reads no more", "may expire", "may forget", "may be a", "may remove", "protect", "rate is not known", "stale"}

// noteForecast remembers the time left of each new message, and then once an hour. HalfUsed shows the time left of the
// verdict v.
func (t *TruthCheck) noteForecast(key alertKey, m *checkedMessage, a *verdict.Alert, v *verdict.Verdict, losses []losses.Record) {
	now, at := t.cluster.Now, a.Deadline.Or(model.Forever)
	isMeasuring := now.Sub(t.changedAt) <= TimeToNotice
	if at == model.Forever || isMeasuring || now.Sub(m.forecastAt) < sim.Hour {
		return
	}
	m.forecastAt = now
	c, prose := key.consumer, m.text.Why+m.text.What+m.text.Advice+m.text.Notes
	// NotConsumed gives the time left of its own partitions only, and another alert those of the rest.
	if key.name == verdict.NotConsumed && v.Deadline.Or(at) < at {
		return
	}
	if key.name == verdict.HalfUsed {
		prose += wording.Of(v.Decision).What
	}
	// The manual says that a fast clock, or a tool that has moved the group forward, makes an estimated expiry late.
	misledEstimate := (strings.Contains(prose, "may expire") || strings.Contains(prose, "may forget")) && (c.Topic.Delay < 0 || c.Missed > 0)
	if readsSomePartitions := len(t.Facts[c].own()) < len(c.Topic.Partitions); readsSomePartitions || misledEstimate {
		return
	}
	// A deletion by size depends on traffic that has yet to come. Only a page promises not to be far too late about it.
	_, sized := c.Topic.Partitions[0].Log.Settings().SizeLimit()
	if sized && a.Severity != alertconfig.Critical {
		return
	}
	byAge := a.Decision.Threat.ByAge || key.name == verdict.HalfUsed && v.Decision.Threat.ByAge
	isBound := sized || byAge || t.HasUnseenPast || slices.ContainsFunc(conditionalWords, func(words string) bool { return strings.Contains(prose, words) })
	// No poll sees a consumer with assign() or KIP-848 commit an unchanged offset, so the manual calls its expiry a lower bound.
	hasQuietPartition := slices.ContainsFunc(c.Topic.Partitions, func(p *sim.Partition) bool { return p.Quiet })
	mayCommitUnseen := (c.Assigns || c.ByCommit) && (c.Topic.Rate == 0 || hasQuietPartition || t.Facts[c].hasHung)
	isOfExpiry := v.Risk == verdict.OffsetsExpire || a.Decision.Risk == verdict.OffsetsExpire
	isBound = isBound || isOfExpiry && mayCommitUnseen
	assumesStop := a.Decision.Cause == verdict.NoMembers || a.Decision.Cause == verdict.Stalled
	var rewind map[int32]model.Offset
	if key.reason == "skipped" || key.name == verdict.HalfUsed && v.Risk == verdict.Skipped {
		rewind = rewindOf(c, losses)
	}
	t.forecasts = append(t.forecasts, statedTimeLeft{key, now, at, isBound, assumesStop, v.Expiry.IsKnown(), rewind})
}

// rewindOf returns, by partition, the oldest offset in the log that an alert says its group may have skipped.
func rewindOf(c *sim.Consumer, losses []losses.Record) map[int32]model.Offset {
	oldest := map[int32]model.Offset{}
	for _, loss := range losses {
		if loss.Group != c.Group || loss.Topic != c.Topic.Name || !loss.Skip().IsRisk() {
			continue
		}
		from := max(loss.Skipped.From, c.Topic.Partitions[loss.Partition].Log.Start())
		if other, found := oldest[loss.Partition]; !found || from < other {
			oldest[loss.Partition] = from
		}
	}
	return oldest
}

// ForgetForecasts drops the times left that were stated so far. Call it when a command, a schedule or protect
// changes the future.
func (t *TruthCheck) ForgetForecasts() {
	t.forecasts, t.changedAt = nil, t.cluster.Now
	clear(t.neededNothing)
}

// event is something that a time left can be about.
type event int

// These are the events that a deadline can be about.
const (
	UnreadLost     event = iota // Unread records are deleted.
	UnreadExpiry                // A committed offset with unread records expires.
	SkippedLost                 // Records that the consumer has skipped are deleted.
	HarmlessExpiry              // A committed offset without unread records expires.
)

// NoteEvent compares the times left of a consumer with the present, at which an event happens.
func (t *TruthCheck) NoteEvent(c *sim.Consumer, e event) {
	isExcused := e == UnreadLost && t.hasLostOnlyOlderRecords(c) && !t.pages[c].isOwed
	if e == UnreadLost && !isExcused || e == UnreadExpiry {
		t.notePageIsDue(c, e)
	}
	if at, said := t.neededNothing[c]; said && e == UnreadLost {
		t.untrue(alertKey{consumer: c, name: "an alert"}, at, "that it needs nothing", fmt.Errorf("it loses records at %s", Clock(t.cluster.Elapsed())))
	}
	t.forecasts = slices.DeleteFunc(t.forecasts, func(f statedTimeLeft) bool {
		concerned := f.key.consumer == c && (e != SkippedLost || f.key.reason == "skipped")
		isOfSkip := len(f.rewind) > 0 // Another alert has the time until an expiry.
		foreseeable := e != HarmlessExpiry && (e != UnreadExpiry || f.knowsExpiry && !isOfSkip)
		if concerned && foreseeable && (!isExcused || f.key.name == verdict.NotConsumed) {
			t.failIfLate(f)
		}
		return concerned
	})
}

// hasLostOnlyOlderRecords reports whether all deleted records that a consumer has yet to read are from before it appeared, on partitions
// where it has never committed. The manual says that those do not page.
func (t *TruthCheck) hasLostOnlyOlderRecords(c *sim.Consumer) bool {
	for i, offset := range c.Offsets {
		start := c.Topic.Partitions[i].Log.Start()
		isOlder := !c.HasOffset(i) && !c.HasExpired(i) && start <= t.Facts[c].Partitions[i].firstEnd
		if offset < start && !isOlder {
			return false
		}
	}
	return c.IsOutOfRange()
}

// noteRewindDeletions compares a time left with the present, once a record that its group may have skipped is deleted.
func (t *TruthCheck) noteRewindDeletions() {
	for _, f := range t.forecasts {
		if f.rewindIsDeleted() {
			t.failIfLate(f)
		}
	}
	t.forecasts = slices.DeleteFunc(t.forecasts, statedTimeLeft.rewindIsDeleted)
}

// failIfLate fails if a time left was too long for a loss that happens now.
func (t *TruthCheck) failIfLate(f statedTimeLeft) {
	stated, truth := f.deadline.Sub(f.at), t.cluster.Now.Sub(f.at)
	// Under retention.bytes, a new rate is believed once it has lasted for as long as it has yet to last.
	if f.isSized() && f.at.Sub(t.changedAt) < truth {
		return
	}
	if stated > f.longestAllowed(truth, lateByTime, lateBySize) {
		t.untrue(f.key, f.at, Clock(stated)+" left", fmt.Errorf("the loss came after %s", Clock(truth)))
	}
}

// failOverdueForecasts fails if a stated time left has long passed without a loss.
func (t *TruthCheck) failOverdueForecasts() {
	for _, f := range t.forecasts {
		stated, waited := max(0, f.deadline.Sub(f.at)), t.cluster.Now.Sub(f.at)
		if f.isBound || waited <= f.longestAllowed(stated, earlyByTime, earlyBySize) {
			continue
		}
		if hasResumed := f.assumesStop && t.Facts[f.key.consumer].hasMovedSince(f.at); !hasResumed {
			t.untrue(f.key, f.at, Clock(stated)+" left", fmt.Errorf("nothing was lost in %s", Clock(waited)))
		}
	}
}
