package score

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/track"
)

// pageTally counts a player's pages in one episode. A page is right if a loss follows within twice the page threshold.
// Times are fractions of the retention.
type pageTally struct {
	loss      bool    // The episode has a loss for which a page was due.
	recalled  bool    // The page fired in time for that loss.
	lead      float32 // The time from the first page to the loss; valid only if recalled is set.
	premature bool    // The first page came more than twice the page threshold before the loss.

	right, wrong int16 // The numbers of right and wrong pages, among those whose outcome is known.
	early        int16 // The wrong pages whose loss followed later.

	fault bool  // The episode counts for flaps: a page was due, or the group had a fault and lost nothing.
	flaps int16 // How often the page began again after the first time.

	faultFree      float64 // The time in which the group had no fault.
	faultFreeWrong int16   // The wrong pages that began in the faultFree time.
	healthy        float64 // The part of the faultFree time in which no unread record was near its deletion.
	falseAlarms    int16   // The wrong pages that began in the healthy time.

	onTime      bool    // The group is a batch job that is never late.
	onTimePages int16   // The pages for that job that no loss is known to have followed.
	skipped     bool    // The group is a batch job that skipped a run, and then lost records.
	slackLeft   float32 // The share of the time from the skipped run to the loss that was left at the first alert.
}

// minLeadDivisor sets the lead that a page needs to count as in time: the retention divided by it, or 30 minutes of
// a day.
const minLeadDivisor = 48

// surgeLeadDivisor shortens the required lead for a loss that follows a surge quickly. The lead then need not exceed
// the time from the start of the surge to the loss, divided by it.
const surgeLeadDivisor = 3

// outcome summarizes what happens to the group in an episode.
type outcome struct {
	polls   int           // The number of polls before the first loss, or of all polls if there is none.
	loss    model.Instant // The time of the first loss; valid only if lost is set.
	lost    bool
	onset   model.Instant // The start of the fault, or the first poll if there is no fault.
	seen    model.Instant // The first poll at which the committed offset was in the log, or else the last poll.
	faulty  bool          // The group has a fault.
	skipped bool          // The group is a batch job, and it lost records after the onset of its fault.
}

// outcome summarizes the track up to its first loss, and ignores everything after that.
func (tr *trackScorer) outcome() outcome {
	t := tr.t
	o := outcome{polls: len(t.Polls)}
	if o.polls == 0 {
		return o
	}
	o.loss, o.lost = firstLoss(t)
	o.onset, o.faulty = t.Onset.Get()
	if !o.faulty {
		o.onset = t.Polls[0].At
	}
	for i := range t.Polls {
		p := &t.Polls[i]
		o.seen = p.At
		if p.Seen.Committed >= 0 && !isLost(p) {
			break
		}
	}
	if o.lost {
		o.polls = 0
		for o.polls < len(t.Polls) && t.Polls[o.polls].At < o.loss {
			o.polls++
		}
	}
	lostToFault := o.faulty && o.lost && o.loss > o.onset // A loss before the onset has another cause.
	o.skipped = lostToFault && wasBatchBefore(t, o.onset)
	return o
}

// firstLoss returns the first loss that still lay ahead at some poll, so that a page could have announced it.
func firstLoss(t *track.Track) (at model.Instant, found bool) {
	for i := range t.Polls {
		p := &t.Polls[i]
		at, known := p.Loss.Get()
		liesAhead := known && at != model.Forever && at > p.At
		if liesAhead && !isLost(p) {
			return at, true
		}
	}
	return 0, false
}

// wasBatchBefore reports whether the group counted as a batch job at some poll before the given time.
func wasBatchBefore(t *track.Track, before model.Instant) bool {
	for i := range t.Polls {
		if p := &t.Polls[i]; p.At < before && slices.Contains(p.States, forecast.Batch) {
			return true
		}
	}
	return false
}

// faultFreeAt reports whether the group had no fault at a time. A group that loses records without a known onset
// never counts as free of faults.
func (o outcome) faultFreeAt(at model.Instant) bool {
	if o.faulty {
		return at < o.onset
	}
	return !o.lost
}

// pages scores the pages of all players.
func (tr *trackScorer) pages() []pageTally {
	o := tr.outcome()
	all := make([]pageTally, len(tr.players))
	for player := range all {
		tally := &all[player]
		tr.precision(tally, o, player)
		tr.recall(tally, o, player)
		tr.batch(tally, o, player)
	}
	return all
}

// horizon returns the page threshold for the track's retention: a loss within this time should page.
func (tr *trackScorer) horizon() model.Millis { return tr.t.Retention / threshold.PageDivisor }

// precision counts each page of a player as right or wrong, at the poll where it begins. It also adds up the time in
// which the group had no fault, against which false alarms are measured.
func (tr *trackScorer) precision(tally *pageTally, o outcome, player int) {
	var previousPoll model.Instant
	wasPaging := false
	for i := range tr.t.Polls[:o.polls] {
		p := &tr.t.Polls[i]
		faultFree := o.faultFreeAt(p.At)
		healthy := faultFree && !tr.nearMiss(p)
		if i > 0 {
			elapsed := tr.share(p.At.Sub(previousPoll))
			tally.faultFree += count(faultFree) * elapsed
			tally.healthy += count(healthy) * elapsed
		}
		previousPoll = p.At
		paging := tr.predictions[i][player].page
		begins := paging && !wasPaging
		wasPaging = paging
		if !begins || isLost(p) {
			continue
		}
		switch right, scored := tr.pageRight(i); {
		case right && scored:
			tally.right++
		case scored:
			tally.wrong++
			lossFollows := !faultFree && p.Loss.Or(model.Forever) != model.Forever
			tally.early += int16(count(lossFollows))
			tally.faultFreeWrong += int16(count(faultFree))
			tally.falseAlarms += int16(count(healthy))
		}
	}
}

// nearMiss reports whether the next unread record is deleted within the page threshold. If the group reads that record
// in time, a page is wrong but not a false alarm.
func (tr *trackScorer) nearMiss(p *track.Poll) bool {
	gone, known := p.Gone.Get()
	return known && gone.Sub(p.At) <= tr.horizon()
}

// pageRight reports whether a loss follows poll i within twice the page threshold. scored is false if that cannot be
// observed, or if an unpredictable event comes first.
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

// usefulPages returns the period in which a page must fire to count as in time for the episode's loss.
func (tr *trackScorer) usefulPages(o outcome) (first, last model.Instant) {
	first = o.loss.Add(-2 * tr.horizon())
	lead := tr.t.Retention / minLeadDivisor
	if tr.t.LastingSurge {
		first = max(first, o.onset)
		lead = min(lead, o.loss.Sub(o.onset)/surgeLeadDivisor)
	}
	return first, o.loss.Add(-lead)
}

// pageDue reports whether the episode has a loss that should have been paged by the time last.
func (tr *trackScorer) pageDue(o outcome, last model.Instant) bool {
	if !o.lost || o.polls == 0 {
		return false
	}
	horizon := tr.horizon()
	foreseeable := tr.t.LastingSurge || o.loss.Sub(max(o.onset, o.seen)) > horizon
	polledLongEnough := tr.t.Polls[o.polls-1].At >= last.Add(-tr.t.Poll)
	return foreseeable && polledLongEnough && !tr.t.Disturbed(o.loss.Add(-2*horizon), o.loss)
}

// settledFrom returns the time from which pages count for lead and flaps. That is the onset of the fault, or the last
// unpredictable event up to the loss if that is later.
func (tr *trackScorer) settledFrom(o outcome) model.Instant {
	end := model.Forever
	if o.lost {
		end = o.loss
	}
	from := o.onset
	for _, e := range tr.t.Events {
		if e.At <= end {
			from = max(from, e.At)
		}
	}
	return from
}

// recall records whether and when a player paged for the loss, and how often its page flapped.
func (tr *trackScorer) recall(tally *pageTally, o outcome, player int) {
	from := tr.settledFrom(o)
	first, last := tr.usefulPages(o)
	due := tr.pageDue(o, last)
	survivedFault := o.faulty && !o.lost && !tr.t.Disturbed(o.onset, model.Forever)
	tally.loss = due
	tally.fault = due || survivedFault
	starts := 0
	wasPaging := false
	for i := range tr.t.Polls[:o.polls] {
		p := &tr.t.Polls[i]
		paging := tr.predictions[i][player].page
		// A page that already fires at the time from counts as starting then.
		isNew := !wasPaging || starts == 0
		if paging && isNew && p.At >= from {
			starts++
			if starts == 1 {
				tally.lead = float32(tr.share(o.loss.Sub(p.At)))
			}
		}
		wasPaging = paging
		inTime := p.At >= first && p.At <= last
		if due && paging && inTime {
			tally.recalled = true
		}
	}
	tally.premature = tally.recalled && tally.lead > float32(tr.share(2*tr.horizon()))
	if tally.fault {
		tally.flaps = int16(max(0, starts-1))
	}
}

// cameTrue reports whether a loss is known to follow poll i within twice the page threshold. Even a punctual batch job
// loses records if retention.bytes deletes them before its next run.
func (tr *trackScorer) cameTrue(i int) bool {
	right, scored := tr.pageRight(i)
	return right && scored
}

// batch counts a player's wrong pages for a punctual batch job, and records how early a skipped run raises an alert.
func (tr *trackScorer) batch(tally *pageTally, o outcome, player int) {
	tally.onTime = tr.t.OnTime
	tally.skipped = o.skipped && !tr.t.Disturbed(o.onset, o.loss)
	wasPaging := false
	for i := range tr.t.Polls[:o.polls] {
		p := &tr.t.Polls[i]
		predicted := &tr.predictions[i][player]
		pageBegins := predicted.page && !wasPaging
		wasPaging = predicted.page
		if tally.onTime && pageBegins && !tr.cameTrue(i) {
			tally.onTimePages++
		}
		afterSkippedRun := tally.skipped && p.At >= o.onset
		alerts := predicted.page || predicted.warn
		if afterSkippedRun && alerts && tally.slackLeft == 0 {
			tally.slackLeft = float32(o.loss.Sub(p.At)) / float32(o.loss.Sub(o.onset))
		}
	}
}
