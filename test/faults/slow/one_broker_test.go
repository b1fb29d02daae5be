package slow

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

// besideFault is what the exporter said of the groups that do not depend on the bad broker.
type besideFault struct {
	pagedAt      time.Duration
	gaps, listed int
	// polls counts those after the fault began, and requests those that the bad broker got.
	polls, requests int
}

// playBesideFault lets two groups be overtaken at each retention check, which runs every 47 s. phase delays the polls.
func playBesideFault(t *testing.T, f fault, phase time.Duration) (out besideFault) {
	inWorldWith(t, fakebroker.Options{Brokers: 3, CheckInterval: 47 * time.Second}, func(w *world) {
		const short, longer, elsewhere = "short", "longer", "on-bad-broker"
		w.step, w.topics = time.Second, nil
		w.addTopic(short, 0, map[string]string{"retention.ms": "10000", "segment.ms": "5000"})
		w.addTopic(longer, 1, map[string]string{"retention.ms": "1200000", "segment.ms": "60000"})
		w.addTopic(elsewhere, badBroker, nil)
		w.addConsumer("depends", elsewhere, badBroker).stepsPerCommit = 10
		stopped, healthy := w.addConsumer("stops", longer, 0), w.addConsumer("healthy", short, 0)
		overtaken := []*consumer{w.addConsumer("overtaken", short, 0), w.addConsumer("commits-rarely", short, 1)}
		stopped.stepsPerCommit, healthy.stepsPerCommit, overtaken[1].stepsPerCommit = 10, 5, 5
		w.config.Cluster.Brokers = []string{bootstrap}
		w.runUntil(time.Minute + phase)
		w.startExporter()
		w.runUntil(3 * time.Minute)

		w.setFault(f, badBroker)
		began := time.Now()
		stopped.perStep, overtaken[0].perStep, overtaken[1].perStep = 0, 2, 2
		w.runUntil(20 * time.Minute)
		gaps := [][]model.Offset{overtaken[0].gaps, overtaken[1].gaps} // The later ones may still await their confirmation.
		w.runUntil(25 * time.Minute)

		for i, c := range overtaken {
			out.gaps += len(gaps[i])
			out.listed += w.countListed(c, gaps[i])
		}
		if ranges := w.listedRanges(healthy); len(ranges) > 0 || healthy.missed > 0 || healthy.hasPaged {
			t.Errorf("the healthy group has missed %d records, and has the ranges %v. It has paged: %t", healthy.missed, ranges, healthy.hasPaged)
		}
		if !w.scrape().isUp() {
			t.Error("the exporter is down")
		}
		w.wantPageInTime(stopped)
		out.pagedAt = stopped.pagedAt
		out.polls = len(w.answers(func(a answer) bool { return a.broker == 0 && a.key == kmsg.ListGroups && a.askedAt.After(began) }))
		out.requests = len(w.answers(func(a answer) bool {
			return a.broker == badBroker && a.key != kmsg.ApiVersions && a.askedAt.After(began)
		}))
	})
	return out
}

type offsetRange struct{ From, To model.Offset }

// listedRanges returns the offsets that the list of losses tells a consumer to backfill.
func (w *world) listedRanges(c *consumer) (ranges []offsetRange) {
	var body struct {
		Losses []struct {
			Group    string `json:"consumergroup"`
			Backfill offsetRange
		}
	}
	list, _ := w.get("/api/v1/losses")
	w.must(json.Unmarshal([]byte(list), &body))
	for _, loss := range body.Losses {
		if loss.Group == c.group {
			ranges = append(ranges, loss.Backfill)
		}
	}
	return ranges
}

func (w *world) countListed(c *consumer, gaps []model.Offset) (listed int) {
	ranges := w.listedRanges(c)
	for _, first := range gaps {
		if slices.ContainsFunc(ranges, func(r offsetRange) bool { return r.From <= first && first < r.To }) {
			listed++
		}
	}
	return listed
}

func TestFaultOnOneBrokerCostsOtherGroupsNothing(t *testing.T) {
	tier.Run(t)
	phases := []time.Duration{0}
	if tier.IsFull() {
		phases = append(phases, 11*time.Second, 23*time.Second)
	}
	for _, phase := range phases {
		control := playBesideFault(t, fault{}, phase)
		if control.listed < control.gaps*9/10 {
			t.Fatalf("the control lists only %d of %d gaps", control.listed, control.gaps)
		}
		for name, f := range faults {
			t.Run(fmt.Sprint(name, " at phase ", phase), func(t *testing.T) {
				t.Parallel()
				got := playBesideFault(t, f, phase)
				t.Logf("%+v, and without the fault %+v", got, control)
				if got.pagedAt > control.pagedAt+2*interval || 100*got.listed < 95*control.listed {
					t.Error("the page is late, or too few gaps are listed")
				}
				if got.polls < control.polls-1 || f.delay != nil && got.requests > control.requests {
					t.Error("polls were left out, or a slow broker got more requests")
				}
			})
		}
	}
}

func TestBrokerKeepsItsBudgetBesideOneThatHangs(t *testing.T) {
	inWorld(t, 2, func(w *world) {
		w.addTopic("on-bad-broker", 1, nil)
		billing := w.addConsumer("billing", byTime, 0)
		w.setDelay(onBroker(0, only(kmsg.OffsetFetch, 3*time.Second)))
		w.setFault(faults["ListOffsets hangs"], 1)
		w.startExporter()
		w.runUntil(time.Minute)
		w.onStep = func() {
			if page := w.scrape(); !page.isUp() || !page.has("group_lag_records", billing.label()) {
				t.Fatalf("at %v, the group is not read:\n%s", time.Since(w.began), w.log.String())
			}
		}
		w.runUntil(10 * time.Minute)
	})
}

func TestPollAfterAForgottenConnectionReadsTheOffsets(t *testing.T) {
	for poll := range time.Duration(8) { // The polls begin with different requests.
		inWorld(t, 1, func(w *world) {
			w.addConsumer("billing", byTime, 0)
			w.startExporter()
			forgottenAt, secondPoll := (4+poll)*interval+step, (6+poll)*interval
			w.runUntil(forgottenAt)
			w.setFault(faults["forgotten connection"], 0)
			time.Sleep(secondPoll + interval - time.Second - time.Since(w.began))
			lastPoll, _ := w.scrape().value("last_poll_timestamp_seconds")
			if ended := time.Unix(int64(lastPoll), 0).Sub(w.began); ended < secondPoll-time.Second {
				t.Errorf("the connection is forgotten at %v, and the last poll with offsets is that of %v", forgottenAt, ended)
			}
		})
	}
}
