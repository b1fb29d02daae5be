package random

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestQuietTopics holds random stories on quiet topics to these promises:
//
//   - While the exporter keeps its state, the page of a failed group ends only on a new fact. In these stories, that is
//     the group's return, a record that postpones a deletion, a renewal of its offsets, or a day after their expiry.
//   - If a poll saw the group below the log start or saw its offsets expire, an alert gives the rewind to the records that
//     it skips on its return.
//   - After the return the page ends, and after an operator's reset no alert speaks of a skip.
//   - A healthy group pages only if its offsets are due to expire, as far as its commits show.
//
// With -v it counts the alerts of the healthy groups.
func TestQuietTopics(t *testing.T) {
	var mu sync.Mutex
	var needless alertCount
	judgeSeeds(t, quarterOf(400, 2), func(seed uint64) judgement {
		run := &quietRun{quietScript: newQuietScript(seed)}
		story, err := run.play()
		mu.Lock()
		defer mu.Unlock()
		for _, group := range run.healthy {
			needless.pages += group.pages
			needless.warnings += group.warnings
			t.Logf("seed %d, group %s: %d pages and %d warnings", seed, group.name, group.pages, group.warnings)
		}
		return judgement{run.promise(), story, err}
	})
	t.Logf("the healthy groups had %d pages and %d warnings", needless.pages, needless.warnings)
}

// quietRun is what happened in a random story on a quiet topic.
type quietRun struct {
	*quietScript
	story   *player.Story
	billing *sim.Consumer
	healthy []*healthyGroup
	faults  []error

	// The following fields describe what the present exporter, and those whose state it has, saw of billing.
	pagesFor verdict.Risk // This is NoRisk while billing does not page.
	seen     []seenPartition

	// grewAt is when a poll last found a partition longer than before.
	grewAt model.Instant
	ends   model.Offset // This is the sum of the log ends.
	// rewindsOwed has, by partition, the skip that an alert must mention by now.
	rewindsOwed map[int]sim.Skip
}

// seenPartition is what polls have shown of billing's committed offset on one partition.
type seenPartition struct {
	hadOffset, belowLogStart bool
	expiredAt                model.Instant
}

// play runs the story twice: without an exporter to learn the time of the loss, and then to its end. It returns the text of
// the second run.
func (r *quietRun) play() (string, error) {
	failed, err := untilFirstLoss(r.text())
	if err != nil {
		return r.text(), err
	}
	r.drawReturn(failed.lostAt)
	r.drawExporter()

	r.story, r.rewindsOwed = player.New(), map[int]sim.Skip{}
	r.story.Exporter.FiguresUnchecked = true
	for _, name := range healthyGroups {
		r.healthy = append(r.healthy, &healthyGroup{name: name})
	}
	r.story.Exporter.Polled = append(r.story.Exporter.Polled, r.judgePoll)
	text, err := r.story.Play(r.text())
	if r.pagesFor != verdict.NoRisk {
		r.failf("billing still pages")
	}
	if text == "" {
		text = r.text()
	}
	return text, errors.Join(append(r.faults, err)...)
}

// promise names the kind of story.
func (r *quietRun) promise() string {
	switch {
	case len(r.rewindsOwed) > 0:
		return "a skip on the return"
	case r.resetsFirst:
		return "a reset before the return"
	}
	return "another return"
}

// failf notes a broken promise. Only the first is kept, because most last for many polls.
func (r *quietRun) failf(format string, args ...any) {
	if len(r.faults) == 0 {
		r.faults = append(r.faults, fmt.Errorf("at %s, %s", judges.Clock(r.story.Elapsed()), fmt.Sprintf(format, args...)))
	}
}

func (r *quietRun) judgePoll(result *engine.Result) {
	r.billing = r.story.Consumer("billing", "orders")
	if r.story.Exporter.IsNew(result) {
		r.pagesFor, r.seen = verdict.NoRisk, make([]seenPartition, r.partitions)
	}
	v := player.VerdictOf(result, "billing")
	pages := v.Severity == alertconfig.Critical
	if r.story.Elapsed() < r.returnsAt {
		r.noteTruth()
		if r.pagesFor != verdict.NoRisk && !pages && !r.pageMayEnd() {
			r.failf("the page of billing ends without a new fact")
		}
	} else {
		r.judgeReturn(v)
	}
	r.pagesFor = verdict.NoRisk
	if pages {
		r.pagesFor = v.Risk
	}

	for _, group := range r.healthy {
		if startsPage := group.observe(player.VerdictOf(result, group.name), r.story.Now); startsPage && !r.looksDue(group.name) {
			r.failf("the healthy group %s pages", group.name)
		}
	}
}

// noteTruth notes what the present poll shows of the logs and of billing's offsets.
func (r *quietRun) noteTruth() {
	var ends model.Offset
	for i, p := range r.billing.Topic.Partitions {
		ends += p.Log.End()
		seen := &r.seen[i]
		switch {
		case r.billing.HasOffset(i):
			*seen = seenPartition{hadOffset: true, belowLogStart: r.billing.CommittedOffset(i) < p.Log.Start()}
		case seen.hadOffset && seen.expiredAt == 0:
			seen.expiredAt = r.story.Now
		}
	}
	if ends > r.ends {
		r.ends, r.grewAt = ends, r.story.Now
	}
}

// timeToReact is how long the exporter may take to act on a fact.
const timeToReact = 2 * sim.Minute

// pageMayEnd reports whether there is a new fact on which billing's page may end before its return.
func (r *quietRun) pageMayEnd() bool {
	hasNotFailed := r.story.Elapsed() < r.failsAt+timeToReact
	wasReset := r.resetsFirst && r.story.Elapsed() >= r.returnsAt-waitAfterReset
	switch {
	case hasNotFailed, wasReset:
		return true
	case r.pagesFor == verdict.Retention:
		// A segment is due by its newest record, so a record can postpone its deletion.
		return r.story.Now.Sub(r.grewAt) <= timeToReact && !r.hasLost()
	case r.pagesFor == verdict.OffsetsExpire:
		return r.offsetsAreRenewed() && !r.hasLost()
	case r.pagesFor == verdict.OffsetsExpired:
		return !r.required && slices.ContainsFunc(r.seen, r.expiredADayAgo)
	}
	return false
}

func (r *quietRun) expiredADayAgo(seen seenPartition) bool {
	return seen.expiredAt != 0 && r.story.Now.Sub(seen.expiredAt)+timeToReact >= model.MillisOf(threshold.UnresolvedLoss)
}

// offsetsAreRenewed reports whether no offset with unread records expires within the page threshold.
func (r *quietRun) offsetsAreRenewed() bool {
	for i, p := range r.billing.Topic.Partitions {
		expiresSoon := r.story.ExpiryOf(r.billing, i).Sub(r.story.Now) <= judges.PageThreshold(r.offsetsRetention)
		if expiresSoon && p.Records(r.billing.Offsets[i], p.Log.End()) > 0 {
			return false
		}
	}
	return true
}

// hasLost reports whether retention has deleted a record that billing has not read.
func (r *quietRun) hasLost() bool {
	for i, p := range r.billing.Topic.Partitions {
		if p.Records(r.billing.Offsets[i], p.Log.Start()) > 0 {
			return true
		}
	}
	return false
}

// judgeReturn checks billing's verdict after it has come back.
func (r *quietRun) judgeReturn(v verdict.Verdict) {
	var rewinds map[int]model.Offset
	if slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Reason == "skipped" }) {
		rewinds = r.story.Exporter.RewindsOf(r.billing)
	}
	// Kafka cannot show whether a consumer that never joins has followed a reset.
	resetIsProven := r.resetsFirst && !r.billing.Assigns
	if resetIsProven && len(r.billing.Skipped) == 0 && len(rewinds) > 0 {
		r.failf("an alert says that billing may have skipped records, although it was reset first")
	}
	if r.story.Elapsed() < r.end-timeToReact {
		return
	}
	for i, skip := range r.billing.Skipped {
		p := r.billing.Topic.Partitions[i]
		from := max(skip.From, p.Log.Start())
		wasSeen := r.seen[i].belowLogStart || r.seen[i].expiredAt != 0
		if !wasSeen || skip.To-from <= 2 {
			continue
		}
		r.rewindsOwed[i] = skip
		if to, offered := rewinds[i]; !offered || p.Records(from, to) > 0 {
			r.failf("no alert leads to the rewind to offset %d of partition %d, which billing has skipped", from, i)
		}
	}
}

// looksDue reports whether a healthy group's offset on some partition has not moved for so long that its expiry may page.
// A poll cannot see a commit of an unchanged offset.
func (r *quietRun) looksDue(group string) bool {
	facts := r.story.Out.Judge.Facts[r.story.Consumer(group, "orders")]
	dueFrom := r.offsetsRetention - judges.PageThreshold(r.offsetsRetention) - timeToReact
	return slices.ContainsFunc(facts.Partitions, func(p judges.PartitionFacts) bool { return r.story.Now.Sub(p.MovedAt) >= dueFrom })
}

// alertCount counts how often a verdict became critical, and how often it became a warning that outlasted the wait of its rule.
// One warning that follows another without a break does not count again.
type alertCount struct{ pages, warnings int }

// healthyGroup counts the alerts of a group that loses nothing.
type healthyGroup struct {
	alertCount
	name     string
	severity verdict.Severity
	since    model.Instant // The verdict has had its severity since this time.
	fired    bool
}

// observe takes the group's verdict in one poll, and reports whether a page fires with it.
func (g *healthyGroup) observe(v verdict.Verdict, now model.Instant) (startsPage bool) {
	if v.Severity != g.severity {
		g.severity, g.since, g.fired = v.Severity, now, false
	}
	lasted := now.Sub(g.since).Duration()
	switch {
	case g.fired:
		return false
	case g.severity == alertconfig.Critical:
		g.pages++
		g.fired = true
		return true
	case g.severity == alertconfig.Warning && lasted >= threshold.WarningWait:
		g.warnings++
		g.fired = true
	}
	return false
}
