package slow

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/tier"
)

// outcome is what an exporter said before two stopped groups lost records.
type outcome struct {
	stoppedByTime, stoppedBySize *consumer
	// wasDown is set if up was 0 for 20 minutes shortly before the first loss. lackedForecast says that of ForecastMissing.
	wasDown        bool
	lackedForecast map[*consumer]bool
}

// stopTwoGroups plays an incident beside healthy groups, which must not page. The delay applies from a time on.
func (w *world) stopTwoGroups(d delay, from time.Duration) outcome {
	o := outcome{w.addConsumer("stops-by-time", byTime, 0), w.addConsumer("stops-by-size", bySize, 0), true, nil}
	o.lackedForecast = map[*consumer]bool{o.stoppedByTime: true, o.stoppedBySize: true}
	healthy := []*consumer{w.addConsumer("healthy-by-time", byTime, 0), w.addConsumer("healthy-by-size", bySize, 0)}
	w.runUntil(10 * time.Minute)
	if from == 0 {
		w.setDelay(d)
	}
	w.startExporter()
	w.runUntil(from)
	w.setDelay(d)
	w.runUntil(20 * time.Minute)
	o.stoppedByTime.perStep, o.stoppedBySize.perStep = 0, 0
	w.runUntil(55 * time.Minute)
	w.onStep = func() {
		page := w.scrape()
		o.wasDown = o.wasDown && !page.isUp()
		for c, lacked := range o.lackedForecast {
			o.lackedForecast[c] = lacked && page.has("verdict_alert", `alert="ForecastMissing"`, c.label())
		}
	}
	w.runUntil(75 * time.Minute)
	w.onStep = nil
	w.runUntil(92 * time.Minute)
	if o.stoppedByTime.lostAt < 75*time.Minute || o.stoppedBySize.lostAt < 75*time.Minute {
		w.t.Fatalf("invalid scenario: the losses come at %v and %v", o.stoppedByTime.lostAt, o.stoppedBySize.lostAt)
	}
	for _, c := range healthy {
		if c.hasPaged {
			w.t.Errorf("%s has paged", c.group)
		}
	}
	return o
}

// addEveryKindOfGroup makes the polls send each kind of request.
func (w *world) addEveryKindOfGroup() {
	w.config.Cluster.Groups = []string{"never-listed"}
	w.join(context.Background(), kgo.ConsumerGroup("classic"))
	w.join(context.Background(), kgo.ConsumerGroup("kip848"), kgo.ServerSideBalancer())
	w.join(context.Background(), kgo.ShareGroup("share"))
}

var kindsOfRequest = []kmsg.Key{
	kmsg.ApiVersions, kmsg.Metadata, kmsg.ListOffsets, kmsg.ListGroups, kmsg.OffsetFetch, kmsg.FindCoordinator, kmsg.DescribeLogDirs,
	kmsg.DescribeConfigs, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.DescribeShareGroupOffsets,
}

func TestOneSlowKindOfRequest(t *testing.T) {
	tier.Run(t)
	starts, delays := []time.Duration{0}, []time.Duration{8 * time.Second}
	if tier.IsFull() {
		delays = append(delays, 2*time.Second, time.Minute)
		starts = append(starts, 15*time.Minute)
	}
	for _, key := range kindsOfRequest {
		for _, late := range delays {
			for _, from := range starts {
				t.Run(fmt.Sprintf("%s by %v from %v", key.Name(), late, from), func(t *testing.T) {
					t.Parallel()
					inWorld(t, 1, func(w *world) {
						w.addEveryKindOfGroup()
						w.judgeSlowRequest(w.stopTwoGroups(only(key, late), from), key, late, from)
					})
				})
			}
		}
	}
}

func (w *world) judgeSlowRequest(o outcome, key kmsg.Key, late, from time.Duration) {
	if len(w.answers(func(a answer) bool { return a.key == key })) == 0 {
		w.t.Fatal("invalid scenario: no poll has sent that request")
	}
	isBeyondAnyWait := late == time.Minute
	if o.wasDown && (isBeyondAnyWait || key == kmsg.ApiVersions && late > 2*time.Second) {
		return
	}
	if !isBeyondAnyWait || !o.lackedForecast[o.stoppedByTime] {
		w.wantPageInTime(o.stoppedByTime)
	}
	lacksOnlySizes := key == kmsg.DescribeLogDirs && isBeyondAnyWait || key == kmsg.ListOffsets && late == 8*time.Second
	mayOnlyWarn := isBeyondAnyWait
	if lacksOnlySizes {
		mayOnlyWarn = from == 0 // A size from before the delay is enough for a forecast.
	}
	if !mayOnlyWarn || !o.lackedForecast[o.stoppedBySize] {
		w.wantPageInTime(o.stoppedBySize)
	}
}

func TestEveryAnswerTakesTwoSeconds(t *testing.T) {
	inWorld(t, 1, func(w *world) {
		o := w.stopTwoGroups(everything(2*time.Second), 0)
		list, _ := w.get("/api/v1/losses")
		for _, c := range []*consumer{o.stoppedByTime, o.stoppedBySize} {
			w.wantPageInTime(c)
			if listedAsLost(t, list, c.group) == 0 {
				t.Errorf("the loss of %s is not listed", c.group)
			}
		}
	})
}

func TestOffsetFetchMayUseTwoThirdsOfTheInterval(t *testing.T) {
	for _, c := range []struct {
		interval, late time.Duration
		isRead         bool
	}{{30 * time.Second, 15 * time.Second, true}, {30 * time.Second, 25 * time.Second, false}, {time.Minute, 25 * time.Second, true}} {
		inWorld(t, 1, func(w *world) {
			w.config.PollInterval = c.interval
			billing := w.addConsumer("billing", byTime, 0)
			w.setDelay(only(kmsg.OffsetFetch, c.late))
			w.startExporter()
			w.runUntil(5 * time.Minute)
			page := w.scrape()
			if page.has("group_committed_offset", billing.label()) != c.isRead || page.isUp() != c.isRead {
				t.Errorf("%+v: up is %t:\n%s", c, page.isUp(), w.log.String())
			}
		})
	}
}

func TestResetDuringASlowPollIsListed(t *testing.T) {
	for name, d := range map[string]delay{
		"OffsetFetch": only(kmsg.OffsetFetch, 15*time.Second), "DescribeConfigs": only(kmsg.DescribeConfigs, time.Minute), "all": everything(2 * time.Second),
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 1, func(w *world) {
				slow := w.addConsumer("slow", byTime, 0)
				slow.perStep = 2
				w.startExporter() // Each retention check then comes at the start of a poll.
				w.runUntil(30 * time.Minute)
				w.setDelay(d)
				w.runUntil(100 * time.Minute)
				w.wantListed(slow)
			})
		})
	}
}

func TestResetWhileOffsetFetchIsQueuedIsListed(t *testing.T) {
	inWorld(t, 1, func(w *world) {
		w.queuesRequests = true
		slow := w.addConsumer("slow", byTime, 0)
		slow.perStep = 2
		time.Sleep(28 * time.Second) // Each retention check then comes 2 s after a poll has read the log start.
		w.startExporter()
		w.runUntil(30 * time.Minute)
		w.setDelay(only(kmsg.OffsetFetch, 15*time.Second))
		w.runUntil(100 * time.Minute)
		w.wantListed(slow)
	})
}

func TestSizesThatKeepTimingOutLeaveAForecastByOffsets(t *testing.T) {
	inWorld(t, 1, func(w *world) {
		o := w.stopTwoGroups(only(kmsg.DescribeLogDirs, time.Minute), 0)
		w.wantPageInTime(o.stoppedBySize)
		w.wantPageInTime(o.stoppedByTime)
		if w.scrape().has("verdict_alert", `consumergroup="healthy-by-size"`) {
			t.Error("a group that keeps up has an alert")
		}
	})
}

func TestHangingSizesLeaveTimeForSlowConfigs(t *testing.T) {
	inWorld(t, 1, func(w *world) {
		sizes, configs := only(kmsg.DescribeLogDirs, time.Minute), only(kmsg.DescribeConfigs, 8*time.Second)
		w.setDelay(func(broker int, r kmsg.Request) time.Duration { return sizes(broker, r) + configs(broker, r) })
		w.startExporter()
		time.Sleep(29 * time.Second)
		if !w.scrape().has("topic_retention_seconds", byTime) {
			t.Errorf("the first poll has read no config:\n%s", w.log.String())
		}
	})
}

func TestExporterThatCanWatchNothingIsDown(t *testing.T) {
	for _, key := range []kmsg.Key{kmsg.OffsetFetch, kmsg.ListGroups, kmsg.ListOffsets} {
		inWorld(t, 1, func(w *world) {
			billing := w.addConsumer("billing", byTime, 0)
			w.startExporter()
			w.runUntil(5 * time.Minute)
			billing.perStep = 0
			w.runUntil(40 * time.Minute)
			w.setDelay(only(key, time.Minute))
			w.runUntil(41 * time.Minute)
			lastPoll, _ := w.scrape().value("last_poll_timestamp_seconds")
			w.onStep = func() {
				page := w.scrape()
				_, ready := w.get("/-/ready")
				if at, _ := page.value("last_poll_timestamp_seconds"); page.isUp() || at != lastPoll || billing.pagedAt == 0 || ready != http.StatusOK {
					t.Fatalf("%s, at %v: up is %t, the last poll has moved by %v s, the page began at %v, and /-/ready says %d",
						key.Name(), time.Since(w.began), page.isUp(), at-lastPoll, billing.pagedAt, ready)
				}
			}
			w.runUntil(62 * time.Minute)
			if status, _ := w.get("/"); !strings.Contains(status, "--poll.interval") {
				t.Errorf("%s: the status page does not name the cure", key.Name())
			}
			w.onStep = nil
			w.setDelay(everything(0))
			w.runUntil(64 * time.Minute)
			if !w.scrape().isUp() {
				t.Errorf("%s: it stays down", key.Name())
			}
		})
	}
}

func TestSlowBrokerGetsNoMoreRequests(t *testing.T) {
	count := func(d delay) (requests map[kmsg.Key]int, total int) {
		requests = map[kmsg.Key]int{}
		inWorld(t, 1, func(w *world) {
			w.stopTwoGroups(d, 0)
			for _, a := range w.answers(func(answer) bool { return true }) {
				requests[a.key]++
				total++
			}
		})
		return requests, total
	}
	const fewestOfRelease10 = 2875
	fast, fastTotal := count(everything(0))
	if fastTotal > fewestOfRelease10 {
		t.Errorf("a fast broker gets %d requests, and %d from release 0.10.0", fastTotal, fewestOfRelease10)
	}
	for name, d := range map[string]delay{"all": everything(2 * time.Second), "Metadata": only(kmsg.Metadata, 8*time.Second)} {
		requests, total := count(d)
		for key, n := range requests {
			if n > fast[key]*21/20 { // Which lookups and configs are needed depends on the times of the polls.
				t.Errorf("with %s slow, it gets %d %s, and otherwise %d", name, n, key.Name(), fast[key])
			}
		}
		if total > fastTotal {
			t.Errorf("with %s slow, it gets %d requests, and otherwise %d", name, total, fastTotal)
		}
	}
}

func TestExporterStopsDuringASlowPoll(t *testing.T) {
	inWorld(t, 1, func(w *world) {
		w.addConsumer("billing", byTime, 0)
		w.runUntil(time.Minute)
		w.setDelay(only(kmsg.OffsetFetch, 15*time.Second))
		exporter := w.startExporter()
		time.Sleep(3 * time.Second)
		stopping := time.Now()
		exporter.Close()
		if took := time.Since(stopping); took > time.Second {
			t.Errorf("it took %v to stop", took)
		}
	})
}
