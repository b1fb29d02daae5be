package consumer

import (
	"encoding/json"
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/segments"
)

const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute

	pollInterval   = 30 * second
	writtenPerPoll = 100
	backlog        = 1_000_000
)

// A scenario is a list of steps. It starts with a consumer that no poll has seen yet. The consumer is a million records
// behind, on a partition that keeps records for a day. Polls are 30 seconds apart, and 100 records arrive between two.
type scenario struct {
	name  string
	steps []step
}

// A step is either an event, such as reads or standsStill, or a check, such as is.
type step func(*world)

// world is a partition and its consumer, with the Tracker that watches them.
type world struct {
	t       *testing.T
	step    int // step is the number of the current step, from 1.
	tracker Tracker
	log     history.Log
	bases   segments.Bases
	now     model.Instant
	end     model.Offset
	offset  model.Offset
	flags   Reading // The flags of this Reading are copied to each poll.
}

func play(t *testing.T, scenarios []scenario) {
	t.Helper()
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			w := &world{t: t, log: history.New(pollInterval), now: 1_800_000_000_000, offset: 50_000, end: 50_000 + backlog}
			retentionIs(24 * hour)(w)
			for i, step := range s.steps {
				w.step = i + 1
				step(w)
			}
		})
	}
}

func settingsWith(retention model.Millis) *model.Settings {
	return &model.Settings{Policy: model.PolicyDelete, RetentionMs: retention, RetentionBytes: -1}
}

// tick lets one poll interval pass.
func (w *world) tick() {
	w.now = w.now.Add(pollInterval)
	w.end += writtenPerPoll
}

// poll lets one poll interval pass, in which the committed offset changes by delta, and shows the result to the Tracker.
func (w *world) poll(delta model.Offset) {
	w.tick()
	w.offset = min(w.offset+delta, w.end)
	w.log.ObserveStart(model.ReadAt(model.Offset(0), w.now))
	w.log.ObserveEnd(model.ReadAt(w.end, w.now))
	r := w.flags
	r.At, r.Offset, r.Lag = w.now, w.offset, w.end-w.offset
	w.tracker.Observe(&w.log, &w.bases, r)
	if r.NoMembers {
		w.tracker.ObserveEmptyGroup()
	}
	w.checkInvariants()
}

// checkInvariants checks what the comment on Tracker promises after every poll.
func (w *world) checkInvariants() {
	s := w.tracker.State()
	if s.ActiveAt > w.now {
		w.t.Fatalf("step %d: ActiveAt is in the future", w.step)
	}
	if s.Stalled && (s.KeepsUp || s.Advancing || w.offset == w.end) {
		w.t.Fatalf("step %d: a stalled consumer has the state %+v and a lag of %d", w.step, s, w.end-w.offset)
	}
}

func repeat(times int, steps ...step) step {
	return func(w *world) {
		for range times {
			for _, step := range steps {
				step(w)
			}
		}
	}
}

// The following steps take one or more polls.

func firstSeen(w *world) { w.poll(0) }

func commits(records model.Offset) step { return func(w *world) { w.poll(records) } }

func reads(recordsPerPoll model.Offset, polls int) step {
	return repeat(polls, commits(recordsPerPoll))
}

func standsStill(polls int) step { return repeat(polls, commits(0)) }

func rewinds(records model.Offset) step { return commits(-records) }

func catchesUp(w *world) { w.poll(2 * backlog) }

// commitsAtLag commits the offset that leaves the given lag.
func commitsAtLag(lag model.Offset) step {
	return func(w *world) { w.poll(w.end + writtenPerPoll - lag - w.offset) }
}

// commitsEvery is one commit interval that lasts the given number of polls.
func commitsEvery(polls int, records model.Offset) step {
	return repeat(1, standsStill(polls-1), commits(records))
}

func jumpsOverDeleted(records model.Offset) step {
	return func(w *world) {
		w.flags.AfterLoss = true
		w.poll(records)
		w.flags.AfterLoss = false
	}
}

// pollsFail lets time pass without a word to the Tracker.
func pollsFail(polls int) step { return repeat(polls, (*world).tick) }

// pollsSkip lets time pass in polls that show nothing of the consumer.
func pollsSkip(polls int) step {
	return repeat(polls, (*world).tick, func(w *world) { w.tracker.SkipPoll() })
}

// The following steps take no time.

func membersLeave(w *world) { w.flags.NoMembers = true }

func membersJoin(w *world) { w.flags.NoMembers = false }

func lookupsPending(w *world) { w.flags.Undated = true }

func retentionIs(retention model.Millis) step {
	return func(w *world) { w.log.Configure(settingsWith(retention)) }
}

// unreadRecordsAreOld dates the first unread record at the given time before the next poll.
func unreadRecordsAreOld(age model.Millis) step {
	return func(w *world) {
		w.log.Times().LearnOldest(model.OffsetAndTimestamp{Offset: w.offset, Timestamp: w.now.Add(pollInterval - age), Found: true})
	}
}

func backdatedBy(d model.Millis) step { return func(w *world) { w.tracker.Backdate(w.now.Add(-d)) } }

// seeded passes ten earlier commits to Seed, one per poll interval. The last is the given time ago.
func seeded(recordsPerPoll model.Offset, ago model.Millis) step {
	return func(w *world) {
		var earlier []model.Passed
		for back := 9; back >= 0; back-- {
			earlier = append(earlier, model.Passed{
				At:     w.now.Add(-ago - model.Millis(back)*pollInterval),
				Offset: w.offset - model.Offset(back)*recordsPerPoll,
				Wait:   model.Known(pollInterval),
			})
		}
		w.tracker.Seed(earlier, w.now, pollInterval)
	}
}

// exporterRestarts replaces the Tracker by one that is restored from its encoded checkpoint.
func exporterRestarts(w *world) {
	encoded, err := json.Marshal(w.tracker.Save())
	if err != nil {
		w.t.Fatal(err)
	}
	var saved checkpoint.Consumer
	if err := json.Unmarshal(encoded, &saved); err != nil {
		w.t.Fatal(err)
	}
	w.tracker = Tracker{}
	w.tracker.Restore(&saved, w.now, w.offset)
}

// The following steps are checks.

func check[T comparable](what string, want T, get func(*world) T) step {
	return func(w *world) {
		if got := get(w); got != want {
			w.t.Fatalf("step %d: %s is %v, want %v", w.step, what, got, want)
		}
	}
}

// is checks the state, by the names in the comment on Tracker.
func is(want string) step {
	return check("the state", want, func(w *world) string {
		switch s := w.tracker.State(); {
		case s.Stalled && s.Rewound:
			return "both stalled and rewound"
		case s.Stalled:
			return "stalled"
		case s.Rewound:
			return "rewound"
		case s.Advancing:
			return "advancing"
		}
		return "starting"
	})
}

// stallsInPoll checks that the consumer, if it stands still from now on, is stalled in the nth poll and no sooner.
func stallsInPoll(n int) step {
	return check("the poll in which it stalls", n, func(w *world) int {
		polls := 0
		for !w.tracker.State().Stalled && polls < 10_000 {
			w.poll(0)
			polls++
		}
		return polls
	})
}

// flag is a yes-or-no answer of the Tracker, for the checks yes and no.
type flag struct {
	name string
	get  func(*world) bool
}

func yes(f flag) step { return check(f.name, true, f.get) }

func no(f flag) step { return check(f.name, false, f.get) }

var (
	keepsUp    = flag{"KeepsUp", func(w *world) bool { return w.tracker.State().KeepsUp }}
	unmoved    = flag{"Unmoved", func(w *world) bool { return w.tracker.State().Unmoved }}
	seenTwice  = flag{"SeenTwice", func(w *world) bool { return w.tracker.State().SeenTwice }}
	backdated  = flag{"Backdated", func(w *world) bool { return w.tracker.Backdated() }}
	readsToEnd = flag{"ReadsToEnd", func(w *world) bool { return w.tracker.ReadsToEnd() }}
	paused     = flag{"Paused", func(w *world) bool { return w.tracker.Paused(pollInterval) }}
	runEnded   = flag{"RunEnded", func(w *world) bool { return w.tracker.RunEnded(w.now, pollInterval) }}

	pausedInPoll  = flag{"PausedInPoll", func(w *world) bool { return w.tracker.PausedInPoll(w.now, pollInterval) }}
	readingInPoll = flag{"ReadingInPoll", func(w *world) bool { return w.tracker.ReadingInPoll(w.now, pollInterval) }}
)

func rewoundWithin(d model.Millis) flag {
	return flag{"RewoundSince", func(w *world) bool { return w.tracker.RewoundSince(w.now.Add(-d)) }}
}

func lastActive(ago model.Millis) step {
	return check("the time since ActiveAt", ago, func(w *world) model.Millis { return w.now.Sub(w.tracker.State().ActiveAt) })
}

func commitIntervalIs(want model.Millis) step {
	return check("CommitInterval", want, func(w *world) model.Millis { return w.tracker.CommitInterval() })
}

// none stands for a rate or a period that the Tracker does not know.
const none = -1

func recordsPerPoll(perMs float64, known bool) int {
	if !known {
		return none
	}
	return int(math.Round(perMs * float64(pollInterval)))
}

// rateIs checks the rate of Fit, in records per poll.
func rateIs(want int) step {
	return check("the fitted rate", want, func(w *world) int {
		trend, known := w.tracker.FitTrend(w.now, pollInterval)
		return recordsPerPoll(trend.PerMs, known)
	})
}

// rateIsBelow checks that the rate of Fit is known, and less than limit records per poll.
func rateIsBelow(limit int) step {
	return func(w *world) {
		trend, known := w.tracker.FitTrend(w.now, pollInterval)
		if got := recordsPerPoll(trend.PerMs, known); !known || got >= limit {
			w.t.Fatalf("step %d: the fitted rate is %d, want less than %d", w.step, got, limit)
		}
	}
}

// cycleRateIs checks the rate of CycleTrend, in records per poll.
func cycleRateIs(want int) step {
	return check("the rate over cycles", want, func(w *world) int {
		trend, known := w.tracker.CycleTrend(w.now, pollInterval)
		return recordsPerPoll(trend.PerMs, known)
	})
}

// runRateIs checks RunRate, in records per poll.
func runRateIs(want int) step {
	return check("the rate over runs", want, func(w *world) int {
		perMs, _, known := w.tracker.RunRate()
		return recordsPerPoll(perMs, known)
	})
}

// nextRunIn checks how long from now the next batch run is expected.
func nextRunIn(want model.Millis) step {
	return check("the time until the next run", want, func(w *world) model.Millis {
		schedule, known := w.tracker.BatchSchedule(w.now, pollInterval)
		if !known {
			return none
		}
		expected, _ := schedule.NextRun(pollInterval)
		return expected.Sub(w.now)
	})
}
