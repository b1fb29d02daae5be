package score_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// pagedTrack returns length hours of polls, 5 minutes apart, with a loss at the given hour (0 for
// none). The lag ratio rule fires where pages is true. The horizon is 4 h.
func pagedTrack(length, loss float64, pages func(hour float64) bool) *track.Track {
	return newTrack(every(int(length*12), func(i int, p *track.Poll) {
		p.Loss = never
		if loss > 0 {
			p.Loss = in(hours(loss))
		}
		if pages(float64(i) / 12) {
			p.Seen.Committed = 100 // of 1000
		}
	})...)
}

func hours(h float64) model.Millis { return model.Millis(h * float64(hour)) }

func from(begin float64) func(float64) bool { return func(h float64) bool { return h >= begin } }

func between(spans ...float64) func(float64) bool {
	return func(h float64) bool {
		for i := 0; i < len(spans); i += 2 {
			if h >= spans[i] && h < spans[i+1] {
				return true
			}
		}
		return false
	}
}

func noPages(float64) bool { return false }

// pagesOf returns the scores of the lag ratio rule.
func pagesOf(tracks ...*track.Track) score.Pages {
	return sheetOf(tracks...).Pages[rule("lag ratio > 80 %")]
}

func onset(h float64, t *track.Track) *track.Track {
	t.Onset = in(hours(h))
	return t
}

// firstCommitAt removes the committed offsets before hour h.
func firstCommitAt(h float64, t *track.Track) *track.Track {
	for i := range t.Polls {
		if t.Polls[i].At < begin.Add(hours(h)) {
			t.Polls[i].Seen.Committed = -1
		}
	}
	return t
}

// lostUntil marks the committed offsets before hour h as deleted.
func lostUntil(h float64, t *track.Track) *track.Track {
	for i := range t.Polls {
		if p := &t.Polls[i]; p.At < begin.Add(hours(h)) {
			p.Gone = model.Known(p.At)
		}
	}
	return t
}

func events(t *track.Track, at ...float64) *track.Track {
	for _, h := range at {
		t.Events = append(t.Events, track.Event{At: begin.Add(hours(h)), Cause: track.ConfigChanged})
	}
	return t
}

func TestPagesOfALoss(t *testing.T) {
	const none = -1.0
	for _, c := range []struct {
		what                               string
		track                              *track.Track
		losses                             int
		recall, lead, premature, precision float64
		flaps                              float64
	}{
		{"four hours before", pagedTrack(20, 20, from(16)), 1, 1, 4, 0, 1, 0},
		{"not at all", pagedTrack(20, 20, noPages), 1, 0, none, 0, none, 0},
		{"half an hour before", pagedTrack(20, 20, from(19.5)), 1, 1, 0.5, 0, 1, 0},
		{"less", pagedTrack(20, 20, from(19.6)), 1, 0, none, 0, 1, 0},
		{"eight hours before", pagedTrack(20, 20, from(12)), 1, 1, 8, 0, 1, 0},
		{"more", pagedTrack(20, 20, from(11)), 1, 1, 9, 1, 0, 0},
		{"long before and over", pagedTrack(20, 20, between(1, 2)), 1, 0, none, 0, 0, 0},
		{"three times", pagedTrack(20, 20, between(13, 14, 15, 16, 19, 20)), 1, 1, 7, 0, 1, 2},
		{"after it", pagedTrack(20, 10, between(7, 8, 12, 13)), 1, 1, 3, 0, 1, 0},
		{"polling ends too early", pagedTrack(19.4, 20, noPages), 0, none, none, none, none, 0},
		{"just long enough", pagedTrack(19.5, 20, from(17)), 1, 1, 3, 0, 1, 0},
		{"no time to page", onset(17, pagedTrack(20, 20, from(19))), 0, none, none, none, 1, 0},
		{"just time", onset(15.9, pagedTrack(20, 20, from(19))), 1, 1, 1, 0, 1, 0},
		{"no commit in time to page", firstCommitAt(17, pagedTrack(20, 20, from(19))), 0, none, none, none, 1, 0},
		{"a commit just in time", firstCommitAt(15.9, pagedTrack(20, 20, from(19))), 1, 1, 1, 0, 1, 0},
		{"back on the log too late for a page", lostUntil(17, pagedTrack(20, 20, from(19))), 0, none, none, none, 1, 0},
		{"back on the log just in time", lostUntil(15.9, pagedTrack(20, 20, from(19))), 1, 1, 1, 0, 1, 0},
		{"on before the onset", onset(14, pagedTrack(20, 20, from(13))), 1, 1, 6, 0, 1, 0},
		{"once before the onset, once after", onset(14, pagedTrack(20, 20, between(1, 2, 16, 20))), 1, 1, 4, 0, 0.5, 0},
		{"an event in the last eight hours", events(pagedTrack(20, 20, from(16)), 13), 0, none, none, none, 1, 0},
		{"an event after the page", events(pagedTrack(20, 20, from(16)), 17), 0, none, none, none, none, 0},
		{"an event before, and pages before it", events(pagedTrack(20, 20, between(2, 3, 16, 20)), 10.5), 1, 1, 4, 0, 0.5, 0},
		{"an event within two horizons of a page", events(pagedTrack(20, 20, between(9, 10, 16, 20)), 11), 1, 1, 4, 0, 1, 0},
	} {
		t.Run(c.what, func(t *testing.T) {
			p := pagesOf(c.track)
			if p.Losses != c.losses {
				t.Errorf("%d losses", p.Losses)
			}
			for _, f := range []struct {
				what string
				got  score.Figure
				want float64
			}{
				{"recall", p.Recall, c.recall}, {"premature", p.Premature, c.premature}, {"precision", p.Precision, c.precision},
			} {
				if f.want < 0 {
					isUnknown(t, f.what, f.got)
				} else {
					is(t, f.what, f.got, f.want)
				}
			}
			if c.lead < 0 {
				isUnknown(t, "lead", p.Lead10)
			} else if math.Abs(p.Lead10.Value*24-c.lead) > 1e-5 {
				t.Errorf("lead %v h", p.Lead10.Value*24)
			}
			if c.losses > 0 {
				is(t, "flaps", p.Flaps, c.flaps)
			}
		})
	}
}

func TestFalseAlarms(t *testing.T) {
	// Two tracks of 287 poll intervals. The second page can be scored only if the outcome after the
	// track is known.
	healthy := pagedTrack(24, 0, between(3, 4, 20, 21))
	p := pagesOf(healthy, pagedTrack(24, 0, noPages))
	is(t, "known to lose nothing", p.FalseAlarms, 1000*2/(2*287.0/288))
	for i := range healthy.Polls {
		healthy.Polls[i].Loss = maybe{}
	}
	p = pagesOf(healthy, pagedTrack(24, 0, noPages))
	is(t, "outcome unknown", p.FalseAlarms, 1000*1/(2*287.0/288))
	is(t, "precision", p.Precision, 0)
	healthy.Polls[9*12].Seen.Committed = -1 // six hours after the first page
	isUnknown(t, "precision where the offset expired", pagesOf(healthy).Precision)

	// Before the onset a pair is healthy, a page whose loss follows within two horizons is right.
	p = pagesOf(onset(13, pagedTrack(20, 20, between(1, 2, 12.1, 20))))
	is(t, "before an onset", p.FalseAlarms, 1000/(155.0/288))
	p = pagesOf(events(pagedTrack(24, 0, between(3, 4)), 5))
	is(t, "before an event", p.FalseAlarms, 0)
	p = pagesOf(events(pagedTrack(24, 0, between(3, 4)), 2))
	is(t, "after an event", p.FalseAlarms, 1000/(287.0/288))
}

func TestAWrongPageIsEarlyOnlyIfItsLossFollows(t *testing.T) {
	is(t, "nine hours before", pagesOf(pagedTrack(20, 20, from(11))).Early, 1)
	is(t, "eight hours before", pagesOf(pagedTrack(20, 20, from(12))).Early, 0)
	is(t, "no loss", pagesOf(pagedTrack(24, 0, between(3, 4))).Early, 0)
	is(t, "before the fault", pagesOf(onset(13, pagedTrack(20, 20, between(1, 2)))).Early, 0)
}

// A page for a near miss is wrong, but not a false alarm.
func TestNearMisses(t *testing.T) {
	one := pagedTrack(24, 0, between(3, 4, 10, 11))
	for i := range one.Polls {
		p, left := &one.Polls[i], hours(4.1)
		if h := float64(i) / 12; h >= 2 && h < 5 {
			left = hours(4)
		}
		p.Gone = model.Known(p.At.Add(left))
	}
	p := pagesOf(one)
	is(t, "false alarms", p.FalseAlarms, 1000/(251.0/288)) // in 24 h less three hours and one poll
	is(t, "with near misses", p.NearMisses, 2000/(287.0/288))
	is(t, "precision", p.Precision, 0)
}

// Pages after a loss are not scored, and a group that loses records without a fault is not healthy.
func TestUnscoredPages(t *testing.T) {
	one := pagedTrack(24, 0, between(3, 4))
	for i := range one.Polls {
		one.Polls[i].Gone = in(0)
	}
	p := pagesOf(one)
	isUnknown(t, "precision after a loss", p.Precision)
	p = pagesOf(pagedTrack(20, 20, between(1, 2)))
	isUnknown(t, "false alarms before a loss", p.FalseAlarms)
	is(t, "but the page is wrong", p.Precision, 0)
}

func TestFlapsOfATransientFault(t *testing.T) {
	p := pagesOf(onset(2, pagedTrack(24, 0, between(3, 4, 5, 6, 7, 8))), onset(2, pagedTrack(24, 0, noPages)))
	is(t, "flaps", p.Flaps, 1)
	if p.Losses != 0 {
		t.Errorf("%d losses", p.Losses)
	}
}

func TestBatches(t *testing.T) {
	// Two on time, of which one pages twice.
	good, bad := pagedTrack(24, 0, noPages), pagedTrack(24, 0, between(3, 4, 5, 6))
	good.OnTime, bad.OnTime = true, true
	is(t, "pages on time", pagesOf(good, bad).OnTime, 1)

	// A punctual job loses records at hour 20. Only pages that no loss follows count.
	rare, hasty := pagedTrack(20, 20, from(16)), pagedTrack(20, 20, between(2, 3, 16, 20))
	rare.OnTime, hasty.OnTime = true, true
	is(t, "pages on time with a loss", pagesOf(rare).OnTime, 0)
	is(t, "pages on time long before", pagesOf(hasty).OnTime, 1)

	// A run is skipped at 4, which costs data at 20; the page comes at 8: three quarters are left.
	skipped := onset(4, pagedTrack(20, 20, from(8)))
	skipped.Polls[0].States = []forecast.State{forecast.Batch}
	is(t, "slack", pagesOf(skipped).SlackLeft, 0.75)
	silent := onset(4, pagedTrack(20, 20, noPages))
	silent.Polls[0].States = []forecast.State{forecast.Batch}
	is(t, "slack of silence", pagesOf(silent).SlackLeft, 0)
	before := onset(20, pagedTrack(24, 10, noPages))
	before.Polls[0].States = []forecast.State{forecast.Batch}
	isUnknown(t, "slack with a loss before a run was skipped", pagesOf(before).SlackLeft)
	isUnknown(t, "slack of another fault", pagesOf(onset(4, pagedTrack(20, 20, from(8)))).SlackLeft)

	// The warning counts too. It fires ten minutes after the loss comes within R/2, at hour 8.
	for i := range silent.Polls {
		silent.Polls[i].Said.AtItsRate.At = in(20 * hour)
		silent.Polls[i].Said.Log.Lifetime = model.Known(day)
	}
	is(t, "slack by a warning", sheetOf(silent).Pages[ours].SlackLeft, (12-10.0/60)/16)
}

// The forecast pages by the shipped rule: after two minutes within the horizon.
func TestOwnPages(t *testing.T) {
	one := pagedTrack(20, 20, noPages)
	for i := range one.Polls {
		one.Polls[i].Said.AtItsRate.At = in(20 * hour)
		one.Polls[i].Said.Log.Lifetime = model.Known(day)
	}
	p := sheetOf(one).Pages[ours]
	is(t, "recall", p.Recall, 1)
	// The verdict is critical at hour 16, and the alert fires at the next poll.
	is(t, "lead", p.Lead50, (4-5.0/60)/24)
}

func TestPagesAreNotScoredWithoutForecasts(t *testing.T) {
	compacts, tiered := pagedTrack(20, 20, from(16)), pagedTrack(20, 20, from(16))
	compacts.Compacts = true
	tiered.Settings.Tiered, tiered.Rule = true, track.BySize
	for _, one := range []*track.Track{compacts, tiered} {
		if p := pagesOf(one); p.Losses != 0 || p.Precision.Known() {
			t.Errorf("got %+v", p)
		}
	}
}

func TestALatePageOfASurgeIsMissed(t *testing.T) {
	const loss = 10
	for name, c := range map[string]struct {
		begins float64
		pages  func(float64) bool
		recall float64
	}{
		"a long surge, paged 45 minutes ahead": {4, from(9.25), 1},
		"a long surge, paged 15 minutes ahead": {4, from(9.75), 0},
		"a short surge, paged in its middle":   {9.5, from(9.75), 1},
		"a short surge, paged 5 minutes ahead": {9.5, from(9.9), 0},
		"a page that ended before the surge":   {9.5, between(8, 9), 0},
	} {
		surge := onset(c.begins, pagedTrack(12, loss, c.pages))
		surge.LastingSurge = true
		pages := result(surge).Surges.All.Pages[rule("lag ratio > 80 %")]
		if pages.Losses != 1 || pages.Recall.Value != c.recall {
			t.Errorf("%s: %d losses are due, with a recall of %v", name, pages.Losses, pages.Recall.Value)
		}
	}
}
