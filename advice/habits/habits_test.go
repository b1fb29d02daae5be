package habits_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

const (
	hour = model.Millis(3_600_000)
	poll = hour / 10 // Polls an hour apart still count as watching.
)

// watch is an exporter that polls the topic "t" once an hour.
type watch struct {
	habits.History
	now         model.Instant
	id          model.TopicID
	groups      int
	requirement unread.Requirement
}

func (w *watch) snapshot() *model.Snapshot {
	return &model.Snapshot{At: w.now, Topics: map[string]model.Topic{"t": {Name: "t", ID: w.id}}}
}

// see makes one poll for each lag, which is in hours. A negative one is unknown.
func (w *watch) see(lags ...model.Millis) readers.Topic {
	for _, lag := range lags {
		w.now = w.now.Add(hour)
		update := w.Update(w.snapshot(), &forecast.Report{At: w.now}, poll)
		for i := range max(1, w.groups) {
			key := model.PairKey{Group: fmt.Sprintf("g%03d", i), Topic: "t"}
			update.Add(&verdict.Verdict{Group: key.Group, Topic: "t", Requirement: w.requirement}, []forecast.Pair{{
				Key: key, Position: forecast.Position{Kind: forecast.Committed, Offset: 1},
				Backlog: forecast.Backlog{Age: model.MaybeOf(lag*hour, lag >= 0)},
			}})
		}
		w.History = update.Finish(func(string, string) unread.Requirement { return w.requirement })
	}
	return w.Readers("t", w.snapshot(), &forecast.Report{})
}

func TestALagIsUsualFromItsSecondOccasion(t *testing.T) {
	for name, c := range map[string]struct {
		lags           []model.Millis
		usual, largest model.Millis
	}{
		"an outage and a slow recovery": {[]model.Millis{1, 2, 3, 4, 5, 6, 5, 5, 4, 4, 3, 2, 1, 0}, 0, 6},
		"a replay with a short pause":   {[]model.Millis{0, 100, 70, 71, 72, 40, 0}, 0, 100},
		"a poll without the lag":        {[]model.Millis{1, 2, 3, -1, 5, 0}, 0, 5},
		"two outages":                   {[]model.Millis{2, 4, 0, 1, 2, 0}, 2, 4},
		"two peaks that are alike":      {[]model.Millis{6, 0, 1, 2, 3, 4, 5, 0}, 6, 6},
		"a skip and a rewind":           {[]model.Millis{3, 4, 5, 0, 1, 0, 8, 0}, 1, 8},
		"a lag that stays":              {slices.Repeat([]model.Millis{3}, 12), 3, 3},
	} {
		if got := new(watch).see(c.lags...).Readers[0].Time; got.Usual != c.usual*hour || got.Largest != c.largest*hour {
			t.Errorf("%s: got %+v, want %d h and %d h", name, got, c.usual, c.largest)
		}
	}
}

func TestALagAgesOnlyWhileItsTopicIsWatched(t *testing.T) {
	const week = 7 * 24
	var w watch
	w.see(5, 0)
	w.now = w.now.Add(20 * week * hour)
	if got := w.see(0); got.Watched != hour || withHabits(got) != 1 {
		t.Errorf("after a gap: %+v", got)
	}
	if got := w.see(make([]model.Millis, 5*week)...); withHabits(got) != 1 {
		t.Errorf("after five weeks: %+v", got)
	}
	if got := w.see(make([]model.Millis, week)...); withHabits(got) != 0 || got.Watched != 5*week*hour {
		t.Errorf("after six weeks: %+v", got)
	}
}

func TestANewTopicAndAnExemptGroupHaveNoHabit(t *testing.T) {
	var w watch
	w.see(5, 0)
	recreated, exempt := w, w
	recreated.id, exempt.requirement = model.TopicID{1}, unread.ExemptByOverrides
	if got := recreated.see(0); got.Watched != 0 || withHabits(got) != 0 {
		t.Errorf("the new topic has %+v", got)
	}
	if got := exempt.see(0); withHabits(got) != 0 {
		t.Errorf("the exempt group has %+v", got)
	}
	if got := w.see(); withHabits(got) != 1 {
		t.Errorf("an update has changed the earlier history to %+v", got)
	}
}

func TestAHistoryIsRestoredWhole(t *testing.T) {
	w := watch{groups: 250, id: model.TopicID{1}}
	w.see(5, 0, 3, 1)
	if got := habits.Restore(append(w.Save(), []byte("[]"))); !reflect.DeepEqual(got["t"].Readers, w.History["t"].Readers) || !reflect.DeepEqual(got.Save(), w.Save()) {
		t.Errorf("got %+v, want %+v", got["t"], w.History["t"])
	}
}

func withHabits(t readers.Topic) int {
	return len(slices.DeleteFunc(t.Readers, func(r readers.Behavior) bool { return r.Time.Largest == 0 }))
}

// Just after a start, the predictor dates a job's last run by a coarse bound on a timestamp.
func TestAPeriodCountsOnlyIfRecordsHaveWaitedThatLong(t *testing.T) {
	const waited = 270_000
	for period, wantUsual := range map[model.Millis]model.Millis{300_000: 300_000, 844_000: 0, 1_336_000: 0} {
		w := watch{now: model.Instant(hour)}
		update := w.Update(w.snapshot(), &forecast.Report{At: w.now}, 30_000)
		update.Add(&verdict.Verdict{Group: "job", Topic: "t"}, []forecast.Pair{{
			Position: forecast.Position{Kind: forecast.Committed, Offset: 1},
			Backlog:  forecast.Backlog{Age: model.Known[model.Millis](waited)},
			Pace:     forecast.Pace{ProgressAt: model.Known(w.now), RunDueBy: model.Known(w.now.Add(period))},
		}})
		w.History = update.Finish(nil)
		if got := w.see().Readers[0]; got.Period != wantUsual || got.Time.Usual != wantUsual || got.Time.Largest != waited {
			t.Errorf("with a period of %d ms: %+v", period, got)
		}
	}
}

func TestAnUnknownLagTakesNoRoom(t *testing.T) {
	w := watch{groups: 100}
	if listed := len(w.see(-1, -1).Readers); listed != w.groups {
		t.Errorf("%d readers are listed, want %d", listed, w.groups)
	}
	if room := cap(w.History["t"].Readers); room != 0 {
		t.Errorf("the history has room for %d readers, but none to remember", room)
	}
}
