package compressed

import (
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/backtest/track"
	kafkatest "kafka-retention-exporter/test/kafka"
	"kafka-retention-exporter/test/scenario"
)

// episode is a part of a pair's run with a single outcome.
type episode struct {
	from, to model.Instant
	resumed  bool // it ends because the script resumes the group
}

// tracks splits a pair's polls into episodes. It returns none for a group that never commits or a
// topic without deletion.
func tracks(r *scenario.Record, polls []track.Poll, seed int64, number int) []*track.Track {
	if r.Group.Silent || r.Scenario.Rule == scenario.ByNone || len(polls) == 0 {
		return nil
	}
	truth := truthOf(r)
	polls = slices.Clone(polls)
	for i := range polls {
		truth.labelDeletion(&polls[i])
		// A past loss pages for longer than the run lasts, and would count as a forecast in the next episode.
		polls[i].Said.LastLost = model.Maybe[model.Instant]{}
	}
	truth.labelSurges(polls)
	var all []*track.Track
	for i, e := range truth.episodes(polls) {
		t := &track.Track{
			Family: r.Scenario.Name, Axis: track.GroupAxis, Episode: 100*number + i, Seed: seed,
			Rule: ruleOf(r), Retention: model.MillisOf(r.Scenario.Retention), Check: model.MillisOf(r.Check), Poll: model.MillisOf(r.PollEvery),
			Settings: settingsOf(r), Onset: truth.onset(e), Events: truth.events(e),
		}
		t.Compacts = t.Settings.Policy.Compacts()
		for _, p := range polls {
			if p.At >= e.from && p.At < e.to {
				truth.labelLoss(&p, e)
				t.Polls = append(t.Polls, p)
			}
		}
		if len(t.Polls) > 1 {
			all = append(all, t)
		}
	}
	return all
}

// episodes starts a new episode whenever the script resumes the group or it recovers from a loss. A
// recovery within half a retention of the episode's start does not count, because a group near the
// log start loses records repeatedly.
func (t *truth) episodes(polls []track.Poll) []episode {
	first, last := polls[0].At, polls[len(polls)-1].At.Add(1)
	cuts := []episode{}
	for _, f := range t.losses {
		if f.to != model.Forever {
			cuts = append(cuts, episode{to: f.to})
		}
	}
	for _, h := range t.record.Happened {
		if h.Mends && t.affectsGroup(h) {
			cuts = append(cuts, episode{to: model.InstantOf(h.Begin), resumed: true})
		}
	}
	slices.SortFunc(cuts, func(a, b episode) int { return int(a.to.Sub(b.to)) })
	var all []episode
	from := first
	for _, c := range append(cuts, episode{to: last}) {
		soon := c.to.Sub(from) < model.MillisOf(t.record.Scenario.Retention)/2
		if c.to > from && c.to <= last && (c.resumed || c.to == last || !soon) {
			c.from = from
			all = append(all, c)
			from = c.to
		}
	}
	return all
}

func (t *truth) affectsGroup(h scenario.Happening) bool { return h.Group == t.record.Group.Name }

// onset returns when the group's fault began in an episode.
func (t *truth) onset(e episode) model.Maybe[model.Instant] {
	for _, h := range t.record.Happened {
		at := model.InstantOf(h.Begin)
		if t.affectsGroup(h) && !h.Mends && h.Kind != scenario.PositionReset && at >= e.from && at < e.to {
			return model.Known(at)
		}
	}
	return model.Maybe[model.Instant]{}
}

// healthy reports whether the group is scripted as healthy, or keeps up and has no fault from this
// episode on.
func (t *truth) healthy(e episode) bool {
	g := t.record.Group
	if !g.Healthy && g.Pace != scenario.Keep {
		return false
	}
	return g.Healthy || !t.onset(episode{from: e.from, to: model.Forever}).IsKnown()
}

// events returns the unforeseeable events in an episode and the minute before it.
func (t *truth) events(e episode) []track.Event {
	causes := map[scenario.Accident]track.Cause{
		scenario.RecordsDeleted: track.RecordsDeleted, scenario.TopicRecreated: track.Recreated, scenario.TopicConfigured: track.ConfigChanged,
		scenario.ProducerStopped: track.ProducerStopped, scenario.Backfilled: track.Backfill, scenario.StampedAhead: track.FutureStamp,
		scenario.PositionReset: track.Reset,
	}
	var all []track.Event
	for _, h := range t.record.Happened {
		cause, ok := causes[h.Kind]
		if at := t.effectiveAt(h); ok && (h.Group == "" || t.affectsGroup(h)) && at < e.to && at >= e.from.Add(-60_000) {
			all = append(all, track.Event{At: at, Cause: cause})
		}
	}
	return all
}

// effectiveAt returns when an event took effect. DeleteRecords and re-creation count at the
// observed log start change. A config change counts no later than the next advance, whose sampling
// window may contain it.
func (t *truth) effectiveAt(h scenario.Happening) model.Instant {
	begin := model.InstantOf(h.Begin)
	next := slices.IndexFunc(t.record.Moves, func(c kafkatest.Change) bool { return c.Before.After(h.Begin) })
	if next < 0 {
		return begin
	}
	move := t.record.Moves[next]
	switch h.Kind {
	case scenario.RecordsDeleted, scenario.TopicRecreated:
		if move.After.Before(h.End) {
			return advanceTime(move)
		}
	case scenario.TopicConfigured:
		return min(begin, advanceTime(move))
	}
	return begin
}

// labelDeletion sets the time at which the poll's committed offset was deleted.
func (t *truth) labelDeletion(p *track.Poll) {
	if p.Seen.Committed < 0 {
		return
	}
	read, ok := p.Said.PositionAt.Get()
	if !ok {
		read = p.At
	}
	p.Gone = t.deletionTime(p.Seen.Committed, read, p.Said.Floor)
}

// labelLoss sets the group's true loss time and state for a poll.
func (t *truth) labelLoss(p *track.Poll, e episode) {
	if p.Seen.Committed < 0 {
		return
	}
	f, loses := t.nextLoss(p.At)
	switch {
	case loses && f.from < e.to:
		p.Loss = model.Known(f.from)
	case e.resumed || t.healthy(e):
		p.Loss = model.Known(model.Forever)
	}
	if p.Seen.Committed < p.Seen.Start || lostDuringPoll(p) {
		p.States = []predictor.State{predictor.Lost}
	}
}

// lostDuringPoll reports whether the committed offset was deleted between the start of the poll and
// its log start read. The exporter then reports a loss, and its floor is not a prediction.
func lostDuringPoll(p *track.Poll) bool {
	state, _ := p.Said.State.Get()
	seen, _ := p.Said.Loss.Get()
	deleted, known := p.Gone.Get()
	return state == predictor.Lost && known && deleted <= seen
}

func ruleOf(r *scenario.Record) track.Rule {
	return map[scenario.Rule]track.Rule{scenario.ByTime: track.ByTime, scenario.BySize: track.BySize, scenario.ByBoth: track.ByBoth}[r.Scenario.Rule]
}

// settingsOf returns the scenario's initial retention config.
func settingsOf(r *scenario.Record) model.Settings {
	number := func(name string, byDefault int64) int64 {
		if n, err := strconv.ParseInt(r.Scenario.Configs[name], 10, 64); err == nil {
			return n
		}
		return byDefault
	}
	s := model.Settings{Policy: model.PolicyDelete}
	if strings.Contains(r.Scenario.Configs["cleanup.policy"], "compact") {
		s.Policy = model.PolicyCompactDelete
	}
	s.RetentionMs, s.RetentionBytes = model.Millis(number("retention.ms", -1)), model.Bytes(number("retention.bytes", -1))
	return s
}
