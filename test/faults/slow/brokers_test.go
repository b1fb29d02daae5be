package slow

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/tier"
)

const (
	badBroker = 2
	interval  = 30 * time.Second
	never     = 24 * time.Hour
)

// besideBadBroker is what happened to the groups that do not depend on the last of three brokers.
type besideBadBroker struct {
	pagedAt []time.Duration
	// polls has the times at which the first broker was asked for its groups, which is once in each poll.
	polls   int
	lookups int
}

// playBesideBadBroker stops some groups and lets others be overtaken, on every broker. The delay applies from a time on.
func playBesideBadBroker(t *testing.T, d delay, from time.Duration) (out besideBadBroker) {
	inWorld(t, 3, func(w *world) {
		const elsewhere = "on-bad-broker"
		w.addTopic(elsewhere, badBroker, map[string]string{"retention.ms": "3600000", "segment.ms": "300000"})
		stopped := []*consumer{w.addConsumer("stops-by-time", byTime, 1), w.addConsumer("stops-by-size", bySize, 0)}
		overtaken, healthy := w.addConsumer("overtaken", byTime, 0), w.addConsumer("healthy", bySize, 1)
		overtaken.perStep = 2
		w.addConsumer("bad-leader", elsewhere, 0).perStep = 2
		w.addConsumer("bad-coordinator", byTime, badBroker).perStep = 2
		w.runUntil(10 * time.Minute)
		if from == 0 {
			w.setDelay(onBroker(badBroker, d))
		}
		w.startExporter()
		w.runUntil(from)
		w.setDelay(onBroker(badBroker, d))
		w.runUntil(20 * time.Minute)
		stopped[0].perStep, stopped[1].perStep = 0, 0
		counted := time.Now()
		w.onStep = func() {
			page := w.scrape()
			if !page.isUp() || !page.has("group_lag_records", healthy.label()) || !page.has("group_lag_records", stopped[0].label()) {
				t.Fatalf("at %v, up is %t, or a group has no lag:\n%s", time.Since(w.began), page.isUp(), w.log.String())
			}
		}
		w.runUntil(100 * time.Minute)

		w.wantListed(overtaken)
		if healthy.hasPaged {
			t.Error("the healthy group has paged")
		}
		for _, c := range stopped {
			w.wantPageInTime(c)
			out.pagedAt = append(out.pagedAt, c.pagedAt)
		}
		out.polls = len(w.answers(func(a answer) bool { return a.broker == 0 && a.key == kmsg.ListGroups && a.askedAt.After(counted) }))
		out.lookups = len(w.answers(func(a answer) bool { return a.broker == 0 && a.isLookup }))
	})
	return out
}

func TestOneBadBrokerOfThree(t *testing.T) {
	tier.Full(t)
	control := playBesideBadBroker(t, everything(0), 0)
	for name, d := range map[string]delay{
		"2s": everything(2 * time.Second), "4s": everything(4 * time.Second), "8s": everything(8 * time.Second), "frozen": everything(never),
		"slow lookups": lookups(2 * time.Second), "hanging lookups": lookups(never),
		"hanging sizes": only(kmsg.DescribeLogDirs, never), "hanging configs": only(kmsg.DescribeConfigs, never),
	} {
		for _, from := range []time.Duration{0, 15 * time.Minute} {
			t.Run(fmt.Sprint(name, " from ", from), func(t *testing.T) {
				t.Parallel()
				got := playBesideBadBroker(t, d, from)
				for i, at := range got.pagedAt {
					if at > control.pagedAt[i]+2*interval {
						t.Errorf("a page comes at %v, and otherwise at %v", at, control.pagedAt[i])
					}
				}
				if got.polls < control.polls-1 || got.lookups < control.lookups*9/10 {
					t.Errorf("a good broker sees %d polls and %d lookups, and otherwise %d and %d", got.polls, got.lookups, control.polls, control.lookups)
				}
			})
		}
	}
}

func TestFrozenBrokerCostsOneLongPoll(t *testing.T) {
	inWorld(t, 3, func(w *world) {
		w.addConsumer("billing", byTime, 0)
		w.startExporter()
		w.runUntil(5 * time.Minute)
		w.setDelay(onBroker(badBroker, everything(never)))
		w.runUntil(15 * time.Minute)
		page := w.scrape()
		polls, _ := page.value("poll_duration_seconds_count")
		short, _ := page.value("poll_duration_seconds_bucket", `le="10"`)
		if polls < 30 || polls-short > 1 {
			t.Errorf("%v of %v polls took over 10 s", polls-short, polls)
		}
	})
}

func TestUpBesideABadBroker(t *testing.T) {
	for name, c := range map[string]struct {
		coordinators []int32
		bad          int
		from         time.Duration
		isUp         bool
	}{
		"no group":                              {nil, badBroker, 2 * time.Minute, true},
		"it coordinates some groups":            {[]int32{0, badBroker}, badBroker, 0, true},
		"it coordinates every group":            {[]int32{badBroker}, badBroker, 2 * time.Minute, false},
		"it has never listed the only group":    {[]int32{badBroker}, badBroker, 0, false},
		"it leads every partition, as broker 0": {[]int32{1}, 0, 2 * time.Minute, false},
	} {
		inWorld(t, 3, func(w *world) {
			for _, id := range c.coordinators {
				w.addConsumer(fmt.Sprint("on-", id, "-"), byTime, id)
			}
			if c.from == 0 {
				w.setDelay(onBroker(c.bad, everything(never)))
			}
			w.startExporter()
			w.runUntil(c.from)
			w.setDelay(onBroker(c.bad, everything(never)))
			w.runUntil(5 * time.Minute)
			if w.scrape().isUp() != c.isUp {
				t.Errorf("%s: want up to be %t", name, c.isUp)
			}
		})
	}
}
