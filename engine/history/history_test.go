package history

import (
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	interval = model.Millis(30_000)
	day      = 24 * 60 * minute

	warning  = alertconfig.Warning
	critical = alertconfig.Critical
)

// rig polls a recorder. Its first poll was an hour ago.
type rig struct {
	recorder *Recorder
	Poll
	last Record
}

func newRig() *rig {
	r := &rig{recorder: &Recorder{}}
	r.Poll = Poll{Now: 1_800_000_000_000, Snapshot: &model.Snapshot{}, Report: &forecast.Report{}, HasWatched: true}
	r.poll()
	r.after(60 * minute)
	return r
}

// after makes a poll some time later. That is no gap unless LongestPause is set.
func (r *rig) after(wait model.Millis, verdicts ...verdict.Verdict) {
	r.Now = r.Now.Add(wait)
	r.Snapshot.Started, r.Verdicts = r.Now, verdicts
	r.last = r.recorder.Update(&r.Poll)
}

func (r *rig) poll(verdicts ...verdict.Verdict) { r.after(interval, verdicts...) }

// endAlerts makes a poll without alerts when the rules no longer hold them.
func (r *rig) endAlerts() { r.after(6 * minute) }

func (r *rig) restart() {
	saved := r.recorder.Save()
	r.recorder = &Recorder{}
	r.recorder.Restore(saved)
}

func (r *rig) kinds(group string) string {
	var kinds []string
	for _, e := range r.last.Of(group).Entries {
		kinds = append(kinds, string(e.Kind))
	}
	return strings.Join(kinds, " ")
}

func (r *rig) wantKinds(t *testing.T, group, want string) {
	t.Helper()
	if got := r.kinds(group); got != want {
		t.Errorf("%s has the entries %q, want %q", group, got, want)
	}
}

func alerting(group string, severity verdict.Severity) verdict.Verdict {
	alert := verdict.Alert{Name: verdict.LossPredicted, Severity: severity, Decision: &verdict.Decision{}}
	return verdict.Verdict{Group: group, Topic: "orders", Alerts: []verdict.Alert{alert}}
}

// storm returns the verdicts of groups that warn, of which every nth pages.
func storm(groups, nth int) []verdict.Verdict {
	verdicts := make([]verdict.Verdict, groups)
	for i := range verdicts {
		verdicts[i] = alerting(fmt.Sprintf("group-%05d", i), warning)
		if i%nth == nth-1 {
			verdicts[i].Alerts[0].Severity = critical
		}
	}
	return verdicts
}

func TestOnlyAWarningOrAPageBeginsAHistory(t *testing.T) {
	r := newRig()
	r.poll(alerting("a", alertconfig.Info), alerting("b", warning), verdict.Verdict{Group: "c", Topic: "orders"})
	r.poll(alerting("b", critical))
	r.after(4*minute, alerting("b", warning))
	r.wantKinds(t, "b", "warned paged")
	r.after(2*minute, alerting("b", warning))
	r.endAlerts()
	r.wantKinds(t, "b", "warned paged page_ended alerts_ended")
	if len(r.last.Histories) != 1 || len(r.last.Firing) != 0 {
		t.Errorf("it has %+v", r.last)
	}
}

func TestAHistoryKeepsItsFirstAndLatestEntries(t *testing.T) {
	r := newRig()
	var times []model.Instant
	for range 100 {
		r.poll(alerting("billing", warning))
		times = append(times, r.Now)
		r.endAlerts()
		times = append(times, r.Now)
		if len(times)%14 == 0 {
			r.restart()
		}
		if kept := r.last.Of("billing").Entries; len(times) <= 50 && len(kept) != len(times) {
			t.Fatalf("of %d entries, it keeps %d", len(times), len(kept))
		}
	}
	kept := r.last.Of("billing").Entries
	var got []model.Instant
	for _, e := range kept {
		got = append(got, e.At)
	}
	if want := slices.Concat(times[:11], times[160:]); !slices.Equal(got, want) {
		t.Fatalf("it keeps the times %v, want %v", got, want)
	}
	if want := (Entry{Kind: Omitted, At: times[10], Until: times[159], Count: 150}); !reflect.DeepEqual(kept[10], want) {
		t.Errorf("the entries between are %+v, want %+v", kept[10], want)
	}
}

func TestAnEntryIsKeptForThirtyDaysOrWhileItsIncidentIsOpen(t *testing.T) {
	r := newRig()
	open := alerting("open", warning)
	r.poll(alerting("ended", critical), open)
	r.after(6*minute, open)
	r.after(20*day, alerting("ended", warning), open)
	r.after(6*minute, open)
	r.after(10*day-20*minute, open)
	r.wantKinds(t, "ended", "paged alerts_ended warned alerts_ended")
	r.after(20*minute, open)
	r.wantKinds(t, "ended", "warned alerts_ended")
	r.after(21*day, open)
	if len(r.last.Histories) != 1 {
		t.Errorf("it keeps %+v", r.last.Histories)
	}
	r.wantKinds(t, "open", "warned")
}

func TestAGapIsAnEntryOfTheIncidentsThatItMayConcern(t *testing.T) {
	r := newRig()
	r.LongestPause = 3 * interval
	r.poll(alerting("earlier", warning))
	for range 12 {
		r.poll()
	}
	open := alerting("open", critical)
	r.poll(open)
	r.restart()
	r.after(2*interval, open)
	from := r.Now
	r.restart()
	r.after(60*minute, open)
	until := r.Now
	r.poll(open, alerting("soon", warning))
	for range 40 {
		r.poll(open)
	}
	r.poll(alerting("later", warning), open)
	for group, want := range map[string]string{"earlier": "warned alerts_ended", "open": "paged gap", "soon": "gap warned alerts_ended", "later": "warned"} {
		r.wantKinds(t, group, want)
	}
	if gap := r.last.Of("open").Entries[1]; gap.At != from || gap.Until != until {
		t.Errorf("the gap is %+v, want it from %v until %v", gap, from, until)
	}
}

func TestAHistorySaysThatTheExporterHadJustStarted(t *testing.T) {
	r := newRig()
	r.recorder = &Recorder{}
	r.poll()
	r.after(2*minute, alerting("billing", critical))
	r.wantKinds(t, "billing", "began paged")
}

func TestLossesFromBeforeTheHistoryKeepTheirTimes(t *testing.T) {
	r := newRig()
	first, last := r.Now.Add(-day), r.Now.Add(-10*minute)
	r.Report = &forecast.Report{Losses: []losses.Record{{Group: "billing", Topic: "orders", Lost: 700, At: first, Updated: last}}}
	r.poll(alerting("billing", critical))
	r.wantKinds(t, "billing", "first_loss began last_loss paged")
	if e := r.last.Of("billing").Entries; e[0].At != first || e[0].Count != 0 || e[2].At != last || e[2].Count != 700 {
		t.Errorf("the entries are %+v", e)
	}
}

func TestEachIncidentHasItsFirstAndLastLoss(t *testing.T) {
	r := newRig()
	for range 2 {
		for range 3 {
			at := r.Now.Add(interval)
			r.Report = &forecast.Report{Losses: append(slices.Clone(r.Report.Losses), losses.Record{Group: "billing", Topic: "orders", Lost: 5, At: at, Updated: at})}
			r.poll(alerting("billing", critical))
			r.restart()
		}
		r.poll()
		r.endAlerts()
	}
	r.wantKinds(t, "billing", "first_loss paged last_loss alerts_ended first_loss paged last_loss alerts_ended")
	if e := r.last.Of("billing").Entries; e[4].Count != 5 || e[6].Count != 15 {
		t.Errorf("the entries are %+v", e)
	}
}

func TestRaisesOneTopicAfterAnotherAreOneEntry(t *testing.T) {
	r := newRig()
	verdicts := make([]verdict.Verdict, 60)
	for i := range verdicts {
		verdicts[i] = alerting("billing", critical)
		verdicts[i].Topic = fmt.Sprintf("t%02d", i)
	}
	r.Raises = map[string]Raise{"of-another-group": {At: r.Now}}
	for _, v := range verdicts {
		r.poll(verdicts...)
		r.Raises[v.Topic] = Raise{At: r.Now, Limits: []LimitChange{{topicconfig.RetentionMs, 1000, 2000}}}
	}
	r.poll(verdicts...)
	r.wantKinds(t, "billing", "paged raised")
	if e := r.last.Of("billing").Entries[1]; e.Topics.Count != 60 || len(e.Topics.Names) != maxNames || e.Until.Sub(e.At) != 59*interval {
		t.Errorf("the entry is %+v", e)
	}
}

func TestARestartChangesNothing(t *testing.T) {
	r := newRig()
	verdicts := []verdict.Verdict{alerting("a\xffb", critical), alerting("a\ufffdb", warning)}
	slices.SortFunc(verdicts, func(a, b verdict.Verdict) int { return a.Key().Compare(b.Key()) })
	r.poll(verdicts...)
	before, saved := r.last.Histories, r.recorder.Save()
	r.recorder = &Recorder{}
	r.recorder.Restore(append(saved, json.RawMessage(`[]`), json.RawMessage(`{"g":"empty"}`), json.RawMessage(`{"e":1}`)))
	r.poll(verdicts...)
	if len(r.last.New) > 0 || len(before) != 2 || !reflect.DeepEqual(r.last.Histories, before) {
		t.Errorf("it has %+v, want %+v", r.last, before)
	}
}

func TestGroupsThatOnlyWarnedGoFirst(t *testing.T) {
	r := newRig()
	r.poll(alerting("paged", critical))
	r.endAlerts()
	r.poll(alerting("warned-first", warning))
	r.endAlerts()
	r.poll(alerting("warned-last", warning))
	r.endAlerts()
	r.restart()

	r.poll(storm(MaxGroups-3, MaxGroups)...)
	if r.last.HasDropped {
		t.Errorf("it has dropped one of %d groups", MaxGroups)
	}
	for i, gone := range []string{"warned-first", "warned-last", fmt.Sprintf("group-%05d", MaxGroups-1)} {
		if i < 2 && r.kinds(gone) == "" {
			t.Errorf("%s is dropped too early", gone)
		}
		r.poll(storm(MaxGroups-2+i, 2*MaxGroups)...)
		if h := r.last.Of(gone); len(h.Entries) > 0 || !h.Incomplete || len(r.last.Histories) != MaxGroups {
			t.Errorf("of %d groups, %s has %+v", len(r.last.Histories), gone, h)
		}
	}
	r.wantKinds(t, "paged", "paged alerts_ended")

	r.poll(storm(MaxGroups, MaxGroups)...)
	if h := r.last.Of(fmt.Sprintf("group-%05d", MaxGroups-1)); r.kinds(h.Group) != "paged" || !h.Incomplete {
		t.Errorf("a group that pages after it was dropped has %+v", h)
	}
}

// stormCost is what the polls of a storm cost.
type stormCost struct {
	allocated, kept, saved uint64 // These are bytes. The first is that of all polls.
	took                   time.Duration
}

// playStorm lets the alerts of many groups begin and end. Of these, 500 page, and have a full history.
func playStorm(t *testing.T, groups int) (cost stormCost) {
	const rounds = 3
	r, verdicts := newRig(), storm(groups, groups/500)
	var before, filled, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	pages := slices.DeleteFunc(slices.Clone(verdicts), func(v verdict.Verdict) bool { return v.Alerts[0].Severity != critical })
	for range 25 {
		r.poll(pages...)
		r.endAlerts()
	}
	runtime.ReadMemStats(&filled)
	began := time.Now()
	for range rounds {
		r.poll(verdicts...)
		if len(r.last.Firing) != groups {
			t.Fatalf("%d of %d groups are firing", len(r.last.Firing), groups)
		}
		if r.poll(verdicts...); len(r.last.New) > 0 {
			t.Fatalf("a poll without a change makes %d entries", len(r.last.New))
		}
		r.endAlerts()
	}
	cost.took = time.Since(began) / (3 * rounds)
	r.poll()
	runtime.GC()
	runtime.ReadMemStats(&after)
	cost.allocated, cost.kept = after.TotalAlloc-filled.TotalAlloc, after.HeapAlloc-min(after.HeapAlloc, before.HeapAlloc)
	for _, line := range r.recorder.Save() {
		cost.saved += uint64(len(line))
	}

	if len(r.last.Histories) != MaxGroups {
		t.Errorf("%d groups have a history", len(r.last.Histories))
	}
	for _, v := range verdicts {
		count := len(r.last.Of(v.Group).Entries)
		if isPage := v.Alerts[0].Severity == critical; count > 51 || isPage && count != 51 {
			t.Fatalf("%s has %d entries", v.Group, count)
		}
	}
	t.Logf("%d groups: %v and %d bytes a poll; %d bytes are kept, and %d saved", groups, cost.took, cost.allocated/(3*rounds), cost.kept, cost.saved)
	return cost
}

func TestTheLimitsHoldFor65000AlertingGroups(t *testing.T) {
	tier.Run(t)
	small, large := playStorm(t, 6500), playStorm(t, 65_000)
	if large.allocated > 10*small.allocated {
		t.Errorf("ten times the groups allocate %d bytes in place of %d", large.allocated, small.allocated)
	}
	if large.kept > small.kept*11/10 || large.saved > small.saved*11/10 {
		t.Errorf("what is kept grows with the groups: %+v, then %+v", small, large)
	}
}

func TestACalmPollAllocatesNothing(t *testing.T) {
	r := newRig()
	calm := storm(2000, 2)
	for i := range calm {
		calm[i].Alerts = nil
	}
	poll := func() { r.poll(calm...) }
	if got := testing.AllocsPerRun(20, poll); got > 0 {
		t.Errorf("without a history, it allocates %v times", got)
	}
	r.Report = &forecast.Report{Losses: []losses.Record{{Group: "group-00001", Topic: "orders", Lost: 5, At: r.Now, Updated: r.Now}}}
	r.poll(storm(2000, 2)...)
	r.endAlerts()
	if got := testing.AllocsPerRun(20, poll); got > 0 || len(r.last.Histories) != MaxGroups {
		t.Errorf("with %d histories, it allocates %v times", len(r.last.Histories), got)
	}
}
