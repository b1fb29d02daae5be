package consumer

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// The tables in this file are scenarios; scenario_test.go has their setup and their steps.

// readsSteadily leaves a consumer far behind that commits 60 records in every poll.
var readsSteadily = repeat(1, firstSeen, reads(60, 10), is("advancing"), rateIs(60))

// staysAtLogEnd leaves a consumer that commits in every poll, and is 50 records behind at each.
var staysAtLogEnd = repeat(1, catchesUp, repeat(10, commitsAtLag(50)), yes(keepsUp))

// crashLoop leaves a consumer that reads for 10 minutes in every 40, and so gets a quarter of the records.
var crashLoop = repeat(1, catchesUp, repeat(6, standsStill(60), reads(100, 20)))

func TestFirstSeen(t *testing.T) {
	play(t, []scenario{
		{"with a lag", []step{
			firstSeen, is("starting"), yes(unmoved), no(keepsUp), no(seenTwice), lastActive(0), rateIs(none),
			standsStill(1), yes(unmoved), yes(seenTwice), lastActive(30 * second),
		}},
		{"without a lag", []step{catchesUp, is("starting"), yes(keepsUp), no(unmoved)}},
		{"a rate needs two advances", []step{
			firstSeen,
			commits(60), is("starting"), no(unmoved), rateIs(none), commitIntervalIs(0),
			commits(60), is("advancing"), rateIs(60), commitIntervalIs(30 * second),
		}},
	})
}

func TestKeepingUp(t *testing.T) {
	play(t, []scenario{
		{"a backlog is not keeping up, however fast it shrinks", []step{firstSeen, reads(5000, 10), no(keepsUp)}},
		{"the records of two commit intervals are a normal lag", []step{
			readsSteadily,
			commitsAtLag(210), no(keepsUp),
			commitsAtLag(190), yes(keepsUp),
		}},
		{"a consumer that keeps up may lag a quarter more before it falls behind", []step{
			staysAtLogEnd,
			commitsAtLag(140), commitsAtLag(190), commitsAtLag(240), yes(keepsUp),
			commitsAtLag(260), no(keepsUp), is("advancing"),
			commitsAtLag(240), no(keepsUp),
		}},
		{"with rare commits, the lag must also be normal just before the next one", []step{
			firstSeen, repeat(3, commitsEvery(10, 600)),
			standsStill(9), commitsAtLag(1100), no(keepsUp),
			standsStill(9), commitsAtLag(900), yes(keepsUp),
			standsStill(9), yes(keepsUp),
		}},
		{"the rate after falling behind leaves out the time of keeping up", []step{
			staysAtLogEnd, rateIs(100),
			reads(20, 6), no(keepsUp), rateIs(20),
		}},
		{"the rate follows a lasting change", []step{readsSteadily, reads(60, 20), reads(300, 50), rateIs(300)}},
	})
}

func TestStalling(t *testing.T) {
	play(t, []scenario{
		{"commits in every poll", []step{readsSteadily, stallsInPoll(4), rateIs(none), lastActive(2 * minute)}},
		{"commits every 5 minutes", []step{firstSeen, repeat(5, commitsEvery(10, 600)), stallsInPoll(18)}},
		{"rare commits get at most half of the retention", []step{
			retentionIs(hour), firstSeen, repeat(5, commitsEvery(58, 600)), stallsInPoll(61),
		}},
		{"no commit yet, far from a loss: 5 minutes", []step{firstSeen, stallsInPoll(11)}},
		{"no commit yet, 4 hours from a loss: 45 minutes", []step{unreadRecordsAreOld(20 * hour), firstSeen, stallsInPoll(91)}},
		{"no commit yet, 30 minutes from a loss: half of that", []step{
			unreadRecordsAreOld(23*hour + 30*minute), firstSeen, stallsInPoll(31),
		}},
		{"no commit yet, and the loss time is unknown: 45 minutes", []step{lookupsPending, firstSeen, stallsInPoll(91)}},
		{"no lag, no stall", []step{repeat(30, catchesUp), is("advancing"), yes(keepsUp), lastActive(0)}},
	})
}

func TestResuming(t *testing.T) {
	play(t, []scenario{
		{"the second advance ends a stall, and the rate starts anew", []step{
			readsSteadily, standsStill(5), is("stalled"),
			commits(200), is("stalled"), rateIs(none),
			commits(200), is("advancing"), rateIs(200),
		}},
		{"single advances between long pauses do not end a stall", []step{
			readsSteadily, repeat(2, standsStill(20), commits(60), is("stalled")),
		}},
		{"a jump over deleted records is the first of those two advances", []step{
			readsSteadily, standsStill(5),
			jumpsOverDeleted(90_000), is("stalled"),
			commits(200), is("advancing"), rateIs(200),
		}},
		{"catching up ends a stall at once", []step{readsSteadily, standsStill(5), catchesUp, is("starting"), yes(keepsUp)}},
		{"a stall from the first poll on counts double as a commit interval", []step{
			firstSeen, standsStill(19), is("stalled"), commits(60), commitIntervalIs(20 * minute),
		}},
	})
}

func TestPauses(t *testing.T) {
	play(t, []scenario{
		{"a consumer that commits in every poll pauses when it stalls, and ends its run later", []step{
			readsSteadily, yes(readingInPoll),
			standsStill(3), no(paused), yes(readingInPoll),
			standsStill(1), yes(paused), yes(pausedInPoll), no(readingInPoll), no(runEnded),
			standsStill(4), no(runEnded),
			standsStill(1), yes(runEnded),
			commits(60), no(runEnded), yes(paused), no(pausedInPoll), yes(readingInPoll),
		}},
		{"a consumer without a commit interval pauses before it stalls", []step{
			firstSeen, no(readingInPoll), standsStill(3), no(paused), standsStill(1), yes(paused), is("starting"),
		}},
	})
}

func TestRewinding(t *testing.T) {
	play(t, []scenario{
		{"the new rate is trusted after four polls", []step{
			readsSteadily, no(rewoundWithin(hour)),
			rewinds(5000), is("rewound"), rateIs(none), yes(rewoundWithin(0)),
			reads(500, 3), is("rewound"),
			commits(500), is("advancing"), rateIs(500), yes(rewoundWithin(2 * minute)), no(rewoundWithin(minute)),
		}},
		{"a rewind ends a stall", []step{readsSteadily, standsStill(5), rewinds(100), is("rewound"), lastActive(0)}},
		{"a rewound consumer can stall", []step{readsSteadily, rewinds(100), stallsInPoll(4), is("stalled")}},
		{"catching up ends a rewind at once", []step{readsSteadily, rewinds(100), catchesUp, is("starting")}},
	})
}

func TestMissedPolls(t *testing.T) {
	play(t, []scenario{
		{"failed polls are no pause", []step{readsSteadily, pollsFail(20), stallsInPoll(4)}},
		{"skipped polls are no pause", []step{firstSeen, pollsSkip(20), stallsInPoll(11)}},
		{"a stall that outlasts them keeps its start", []step{
			readsSteadily, standsStill(4), pollsSkip(5), standsStill(1), is("stalled"), lastActive(5 * minute),
		}},
		{"two slow advances after an outage leave the rate alone, but later ones count", []step{
			readsSteadily, pollsFail(20),
			commits(10), is("advancing"), rateIs(60),
			commits(10), rateIs(60),
			reads(10, 20), rateIs(10),
		}},
		{"a slowdown is noticed even if polls keep failing", []step{
			readsSteadily,
			repeat(2, pollsFail(1), commits(20)), rateIs(60),
			repeat(10, pollsFail(1), commits(20)), rateIsBelow(30),
		}},
		{"a jump over deleted records leaves the rate alone", []step{
			readsSteadily, jumpsOverDeleted(90_000), is("advancing"), rateIs(60), commits(60), rateIs(60),
		}},
	})
}

func TestReadsToEnd(t *testing.T) {
	play(t, []scenario{
		{"two commits in a row must reach the previous log end", []step{
			readsSteadily, no(readsToEnd),
			commitsAtLag(100), no(readsToEnd),
			commitsAtLag(100), yes(readsToEnd),
			commitsAtLag(101), no(readsToEnd),
		}},
		{"the next commit must not be overdue", []step{
			staysAtLogEnd, standsStill(1), yes(readsToEnd), standsStill(1), no(readsToEnd),
		}},
		{"the members must not have left", []step{staysAtLogEnd, yes(readsToEnd), membersLeave, catchesUp, no(readsToEnd)}},
	})
}

func TestBatchRuns(t *testing.T) {
	// Each of these takes 2 hours, and reads for the first few polls.
	run := repeat(1, reads(1200, 10), standsStill(230))
	runToEnd := repeat(1, membersJoin, reads(1200, 9), catchesUp, membersLeave, standsStill(230))
	runThatCrashes := repeat(1, membersJoin, reads(1200, 10), membersLeave, standsStill(230))
	runBetweenPolls := repeat(1, commits(12_000), standsStill(239))

	play(t, []scenario{
		{"three regular runs make a schedule", []step{
			firstSeen, run, run, nextRunIn(none), run, nextRunIn(30 * second), runRateIs(50),
		}},
		{"a run may be 15 % of the period and three polls late", []step{
			firstSeen, repeat(3, run), standsStill(40), nextRunIn(-19*minute - 30*second), standsStill(1), nextRunIn(none),
		}},
		{"two runs suffice if the members catch up and leave", []step{
			firstSeen, runToEnd, nextRunIn(none), runToEnd, nextRunIn(30 * second),
		}},
		{"two runs do not suffice if the members leave a backlog", []step{firstSeen, repeat(2, runThatCrashes), nextRunIn(none)}},
		{"a job that comes and goes between two polls has runs, and no commit interval", []step{
			membersLeave, firstSeen, standsStill(5), repeat(3, runBetweenPolls), nextRunIn(30 * second), commitIntervalIs(0),
		}},
		{"the same commits by a member are only a long commit interval", []step{
			firstSeen, standsStill(5), repeat(5, runBetweenPolls), nextRunIn(none), commitIntervalIs(2 * hour),
		}},
		{"a member that commits and leaves was no job between two polls", []step{
			membersLeave, firstSeen, membersJoin, commits(60), standsStill(5), membersLeave, commits(60),
			commitIntervalIs(3 * minute),
		}},
		{"a rewind keeps the schedule, but not the rate over runs", []step{
			firstSeen, repeat(3, run), rewinds(100), nextRunIn(0), runRateIs(none),
		}},
		{"runs that take most of the time are no schedule", []step{
			firstSeen, repeat(4, reads(100, 30), standsStill(20)), nextRunIn(none),
		}},
	})
}

func TestStopStartCycles(t *testing.T) {
	play(t, []scenario{
		{"the rate covers whole cycles, and the usual pause is no stall", []step{
			crashLoop, cycleRateIs(25), standsStill(60), is("advancing"),
		}},
		{"a pause half as long again is a stall", []step{crashLoop, stallsInPoll(95), cycleRateIs(none)}},
		{"keeping up ends the cycles", []step{crashLoop, catchesUp, commitsAtLag(50), cycleRateIs(none)}},
		{"a rewind ends the cycles", []step{crashLoop, rewinds(100), cycleRateIs(none)}},
	})
}

func TestSeedingFromEarlierCommits(t *testing.T) {
	play(t, []scenario{
		{"the rate is known at the first poll", []step{seeded(80, 30*second), firstSeen, is("advancing"), rateIs(80)}},
		{"commits that have ceased say nothing", []step{seeded(80, 10*minute), firstSeen, is("starting"), rateIs(none)}},
		{"a rate from polls is not replaced", []step{readsSteadily, seeded(80, 0), rateIs(60)}},
	})
}

func TestRestoringFromACheckpoint(t *testing.T) {
	play(t, []scenario{
		{"the rate and the commit interval are known at once", []step{
			readsSteadily, exporterRestarts, is("advancing"), yes(seenTwice), rateIs(60), commitIntervalIs(30 * second),
		}},
		{"the time without an exporter is no pause", []step{readsSteadily, exporterRestarts, pollsFail(100), stallsInPoll(4)}},
		{"that also holds before the rate is known", []step{
			firstSeen, commits(60), exporterRestarts, pollsFail(100), standsStill(1), lastActive(30 * second),
		}},
		{"the first poll has no timestamps yet, so it allows for a near loss", []step{
			firstSeen, standsStill(10), exporterRestarts, standsStill(1), is("starting"), standsStill(1), is("stalled"),
		}},
		{"that the members have left", []step{
			membersLeave, firstSeen, standsStill(20), exporterRestarts, commits(12_000), commitIntervalIs(0),
		}},
		{"stop-start cycles", []step{crashLoop, exporterRestarts, cycleRateIs(25)}},
		{"a stall goes on from its start", []step{
			readsSteadily, standsStill(4), exporterRestarts, pollsFail(5), standsStill(1), is("stalled"), lastActive(5 * minute),
		}},
		{"keeping up", []step{staysAtLogEnd, exporterRestarts, yes(keepsUp)}},
		{"a rewind", []step{readsSteadily, rewinds(100), exporterRestarts, is("rewound")}},
		{"an offset that never moved", []step{firstSeen, standsStill(3), exporterRestarts, standsStill(1), yes(unmoved)}},
		{"a batch schedule", []step{
			firstSeen, repeat(3, reads(1200, 10), standsStill(230)), exporterRestarts, nextRunIn(30 * second),
		}},
	})
}

func TestBackdate(t *testing.T) {
	play(t, []scenario{
		{"it brings the stall forward", []step{
			firstSeen, no(backdated), backdatedBy(4 * minute), yes(backdated), lastActive(4 * minute), stallsInPoll(3),
		}},
		{"it never postpones the stall", []step{firstSeen, standsStill(4), backdatedBy(minute), no(backdated), lastActive(2 * minute)}},
		{"an advance ends it", []step{firstSeen, backdatedBy(minute), commits(60), no(backdated), lastActive(0)}},
		{"it does nothing after an advance", []step{firstSeen, commits(60), backdatedBy(hour), no(backdated), lastActive(0)}},
		{"it does nothing without a lag", []step{catchesUp, backdatedBy(hour), no(backdated), lastActive(0)}},
	})
}

func TestWaitUnit(t *testing.T) {
	for _, c := range []struct {
		name                  string
		poll, retention, want model.Millis
	}{
		{"the default poll interval", 30 * second, 24 * hour, 30 * second},
		{"rare polls lengthen the waits", 5 * minute, 24 * hour, 5 * minute},
		{"frequent polls do not shorten them under a long retention", 5 * second, 24 * hour, 30 * second},
		{"nor under a retention of 6 hours", 5 * second, 6 * hour, 30 * second},
		{"a shorter retention shortens them", 5 * second, 2 * hour, 10 * second},
		{"but not below the poll interval", 5 * second, 10 * minute, 5 * second},
	} {
		log := history.New(c.poll)
		log.Configure(settingsWith(c.retention))
		if got := WaitUnit(&log, 0); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestSeedingKeepsThatTheConsumerWasSeenReading(t *testing.T) {
	var earlier []model.Passed
	for i := range model.Millis(10) {
		at := model.Instant(0).Add((i + 1) * pollInterval)
		earlier = append(earlier, model.Passed{At: at, Offset: model.Offset(80 * i), Wait: model.Known(pollInterval)})
	}
	var tracker Tracker
	tracker.MarkReading()
	tracker.Seed(earlier, model.Instant(0).Add(11*pollInterval), pollInterval)
	if !tracker.State().Advancing || !tracker.SeenReading() {
		t.Errorf("advancing: %t, seen reading: %t", tracker.State().Advancing, tracker.SeenReading())
	}
}
