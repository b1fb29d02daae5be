package score

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/backtest/track"
)

// pageTally counts a player's pages in one episode.
type pageTally struct {
	loss, recalled bool
	lead           float32 // lead time of the first page, as a fraction of R; valid if recalled
	premature      bool

	right, wrong int16 // pages whose outcome is known

	fault bool // the episode has a consumer fault
	flaps int16

	faultFree      float64 // time without a fault, as a fraction of R
	faultFreeWrong int16   // wrong pages in that time
	healthy        float64 // the part of that time without a near miss
	falseAlarms    int16   // wrong pages in that part

	onTime      bool // a nightly batch that is never late
	onTimePages int16
	skipped     bool    // a nightly batch that skipped a run
	slackLeft   float32 // fraction of the time from the skipped run to the loss that was left at the first alert
}

// A page counts for recall if it fires at least R/minLeadDivisor before the loss.
const minLeadDivisor = 48

// A surge may be too short for that lead. Its page needs at most the surge's duration over surgeLeadDivisor.
const surgeLeadDivisor = 3

// outcome summarizes what happens to the group in an episode.
type outcome struct {
	polls   int           // number of polls before the first loss
	loss    model.Instant // the first loss
	lost    bool
	onset   model.Instant // start of the fault, or the first poll
	seen    model.Instant // first poll with a committed offset in the log
	faulty  bool
	skipped bool
}

// outcome ignores everything after the first loss.
func (tr *trackScorer) outcome() outcome {
	t := tr.t
	f := outcome{polls: len(t.Polls)}
	if f.polls == 0 {
		return f
	}
	for i := range t.Polls {
		p := &t.Polls[i]
		if at, ok := p.Loss.Get(); ok && at != model.Forever && at > p.At && !isLost(p) {
			f.loss, f.lost = at, true
			break
		}
	}
	f.onset, f.faulty = t.Onset.Get()
	if !f.faulty {
		f.onset = t.Polls[0].At
	}
	for i := 0; i < len(t.Polls) && (i == 0 || t.Polls[i-1].Seen.Committed < 0 || isLost(&t.Polls[i-1])); i++ {
		f.seen = t.Polls[i].At
	}
	if f.lost {
		f.polls = 0
		for f.polls < len(t.Polls) && t.Polls[f.polls].At < f.loss {
			f.polls++
		}
	}
	for i := range t.Polls {
		if t.Polls[i].At < f.onset && f.faulty && slices.Contains(t.Polls[i].States, predictor.Batch) {
			f.skipped = f.lost && f.loss > f.onset // an earlier loss has another cause
			break
		}
	}
	return f
}

// pages scores the pages of all players.
func (tr *trackScorer) pages() []pageTally {
	f := tr.outcome()
	all := make([]pageTally, len(tr.players))
	for player := range all {
		tally := &all[player]
		tr.precision(tally, f, player)
		tr.recall(tally, f, player)
		tr.batch(tally, f, player)
	}
	return all
}

func (tr *trackScorer) horizon() model.Millis { return tr.t.Retention / threshold.PageDivisor }

// precision classifies each new page as right or wrong.
func (tr *trackScorer) precision(tally *pageTally, f outcome, player int) {
	last, on := model.Instant(0), false
	for i := range tr.t.Polls[:f.polls] {
		p := &tr.t.Polls[i]
		faultFree := f.faulty && p.At < f.onset || !f.faulty && !f.lost
		healthy := faultFree && !tr.nearMiss(p)
		if i > 0 {
			tally.faultFree += count(faultFree) * tr.share(p.At.Sub(last))
			tally.healthy += count(healthy) * tr.share(p.At.Sub(last))
		}
		last = p.At
		begins := tr.predictions[i][player].page && !on
		on = tr.predictions[i][player].page
		if !begins || isLost(p) {
			continue
		}
		switch right, scored := tr.pageRight(i); {
		case right && scored:
			tally.right++
		case scored:
			tally.wrong++
			tally.faultFreeWrong += int16(count(faultFree))
			tally.falseAlarms += int16(count(healthy))
		}
	}
}

// nearMiss reports whether the next unread record is deleted within the horizon. If the group reads
// it in time, a page is wrong but not a false alarm.
func (tr *trackScorer) nearMiss(p *track.Poll) bool {
	gone, known := p.Gone.Get()
	return known && gone.Sub(p.At) <= tr.horizon()
}

// pageRight reports whether a loss follows within two horizons.
func (tr *trackScorer) pageRight(i int) (right, scored bool) {
	p := &tr.t.Polls[i]
	until := p.At.Add(2 * tr.horizon())
	at, known := p.Loss.Get()
	if !known {
		at = model.Forever
		if tr.observedUntil[i] < until {
			return false, false
		}
	}
	if tr.t.Disturbed(p.At, min(at, until)) {
		return false, false
	}
	return at <= until, true
}

// usefulPages returns the period in which a page counts for recall.
func (tr *trackScorer) usefulPages(f outcome) (first, last model.Instant) {
	first = f.loss.Add(-2 * tr.horizon())
	lead := tr.t.Retention / minLeadDivisor
	if tr.t.LastingSurge {
		first = max(first, f.onset)
		lead = min(lead, f.loss.Sub(f.onset)/surgeLeadDivisor)
	}
	return first, f.loss.Add(-lead)
}

// pageDue reports whether the episode has a loss that should have been paged by the time last.
func (tr *trackScorer) pageDue(f outcome, last model.Instant) bool {
	if !f.lost || f.polls == 0 {
		return false
	}
	h := tr.horizon()
	foreseeable := tr.t.LastingSurge || f.loss.Sub(max(f.onset, f.seen)) > h
	polledLongEnough := tr.t.Polls[f.polls-1].At >= last.Add(-tr.t.Poll)
	return foreseeable && polledLongEnough && !tr.t.Disturbed(f.loss.Add(-2*h), f.loss)
}

// recall records whether and when the loss was paged, and how often the page flapped.
func (tr *trackScorer) recall(tally *pageTally, f outcome, player int) {
	begin := f.onset
	end := model.Forever
	if f.lost {
		end = f.loss
	}
	for _, e := range tr.t.Events {
		if e.At <= end {
			begin = max(begin, e.At)
		}
	}
	h := tr.horizon()
	first, last := tr.usefulPages(f)
	due := tr.pageDue(f, last)
	tally.loss = due
	tally.fault = due || f.faulty && !f.lost && !tr.t.Disturbed(f.onset, model.Forever)
	edges, on := 0, false
	for i := range tr.t.Polls[:f.polls] {
		p := &tr.t.Polls[i]
		page := tr.predictions[i][player].page
		if page && !on && p.At >= begin || page && edges == 0 && p.At >= begin {
			if edges++; edges == 1 {
				tally.lead = float32(tr.share(f.loss.Sub(p.At)))
			}
		}
		on = page
		if due && page && p.At >= first && p.At <= last {
			tally.recalled = true
		}
	}
	tally.premature = tally.recalled && tally.lead > float32(tr.share(2*h))
	if tally.fault {
		tally.flaps = int16(max(0, edges-1))
	}
}

// cameTrue reports whether a loss is known to follow. Even a punctual job loses records if
// retention.bytes deletes them before its next run.
func (tr *trackScorer) cameTrue(i int) bool {
	right, scored := tr.pageRight(i)
	return right && scored
}

// batch counts wrong pages for a punctual job, and how early a skipped run raises an alert.
func (tr *trackScorer) batch(tally *pageTally, f outcome, player int) {
	tally.onTime = tr.t.OnTime
	tally.skipped = f.skipped && !tr.t.Disturbed(f.onset, f.loss)
	on := false
	for i := range tr.t.Polls[:f.polls] {
		p, s := &tr.t.Polls[i], &tr.predictions[i][player]
		if tally.onTime && s.page && !on && !tr.cameTrue(i) {
			tally.onTimePages++
		}
		on = s.page
		if tally.skipped && p.At >= f.onset && (s.page || s.warn) && tally.slackLeft == 0 {
			tally.slackLeft = float32(f.loss.Sub(p.At)) / float32(f.loss.Sub(f.onset))
		}
	}
}
