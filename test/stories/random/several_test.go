package random

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// TestGroupPagesWheneverItsTopicsWould compares the pages about a group with those about each of its topics, under the rules and
// the inhibit rules of 0.15.0 and under the present ones.
func TestGroupPagesWheneverItsTopicsWould(t *testing.T) {
	var compared, withoutMessage atomic.Int64
	judgeSeeds(t, seeds{quick: 2, long: 200, all: 200}, func(seed uint64) judgement {
		s := newSeveralScript(seed)
		text, scraped, err := s.play()
		if err != nil {
			return judgement{story: text, err: err}
		}
		c := pageComparison{script: s, interval: sim.Minute}
		if seed%4 == 0 {
			c.interval = scrapeInterval
		}
		c.byTopic = scraped.evaluate(t, releasedFiles, c.interval, s.end)
		err = errors.Join(c.check(releasedFiles, c.byTopic), c.check(presentFiles, scraped.evaluate(t, presentFiles, c.interval, s.end)))
		compared.Add(c.compared)
		withoutMessage.Add(c.withoutMessage)
		j := judgement{story: text, err: err}
		if c.ofSeveral > 0 {
			j.promise = "a page about several topics"
		} else if c.compared > 0 {
			j.promise = "only pages about one topic"
		}
		return j
	})
	t.Logf("an owner had to be paged at %d evaluations, and lacked the message at %d", compared.Load(), withoutMessage.Load())
}

type pageComparison struct {
	script   *severalScript
	interval model.Millis
	byTopic  evaluations
	// These count the evaluations at which an owner had to have a page.
	compared, ofSeveral, withoutMessage int64
}

// check requires a page for each owner whenever the alerts by topic have one with a message. That page may lack its message for
// five minutes after a reason has ended, or after a restart without state.
func (c *pageComparison) check(files string, byGroup evaluations) error {
	hold := model.MillisOf(threshold.Hold)
	hasMessage := func(a sentAlert) bool { return a.hasMessage }
	for _, owner := range []string{"payments", "search"} {
		ofOthers := func(a sentAlert) bool { return a.labels["owner"] != owner }
		for at := model.Millis(0); at <= c.script.end; at += c.interval {
			want := slices.DeleteFunc(c.byTopic.pages(at, jobByTopic), ofOthers)
			got := slices.DeleteFunc(byGroup.pages(at, jobByGroup), ofOthers)
			if !slices.ContainsFunc(want, hasMessage) {
				continue
			}
			c.compared++
			if slices.ContainsFunc(got, func(a sentAlert) bool { return strings.HasPrefix(a.labels["topic"], "(several") }) {
				c.ofSeveral++
			}
			if slices.ContainsFunc(got, hasMessage) {
				continue
			}
			c.withoutMessage++
			reasonHasEnded := slices.ContainsFunc(got, func(a sentAlert) bool {
				hadMessage := func(old sentAlert) bool { return old.hasMessage && old.String() == a.String() }
				for ago := c.interval; ago <= hold && a.labels["reason"] != ""; ago += c.interval {
					if slices.ContainsFunc(byGroup[at-ago], hadMessage) {
						return true
					}
				}
				return false
			})
			hasForgotten := slices.ContainsFunc(c.script.restarts, func(r restart) bool {
				return r.forgets && r.at < at && at <= r.at+r.pause+hold
			})
			if len(got) == 0 || !reasonHasEnded && !hasForgotten {
				return fmt.Errorf("with %s, %s has no page with a message at %s\nby topic: %v\nby group: %v", files, owner, judges.Clock(at), want, got)
			}
		}
	}
	return nil
}

// TestIncidentOnManyTopicsIsFewNotifications stops a group on 150 topics, lets it lose records on one after the other, and
// recovers it.
func TestIncidentOnManyTopicsIsFewNotifications(t *testing.T) {
	tier.Run(t)
	// Each function returns by how much the retention of a topic is longer than that of the first.
	for name, longer := range map[string]func(topic int) model.Millis{
		"one, and then a few in each poll": func(topic int) model.Millis { return model.Millis(min(topic, 1)*30+topic) * 10 * sim.Second },
		"all in one poll":                  func(int) model.Millis { return 0 },
		"in waves, with calms":             func(topic int) model.Millis { return model.Millis(topic%3) * 45 * sim.Minute },
	} {
		t.Run(name, func(t *testing.T) {
			if name != "one, and then a few in each poll" {
				tier.Full(t)
			}
			t.Parallel()
			playManyTopics(t, longer)
		})
	}
}

func playManyTopics(t *testing.T, longer func(topic int) model.Millis) {
	const topics, stopsAt, shortest = 150, 5 * sim.Minute, 45 * sim.Minute
	script := newScript(0)
	script.describe("disks")
	for i := range topics {
		script.add(0, "topic t%d rate=0.1 retention.ms=%s segment.ms=2m", i, judges.Clock(shortest+longer(i)))
		script.add(0, "group billing t%d latest", i)
	}
	recoversAt := stopsAt + shortest + longer(topics-1)*2/3 + 12*sim.Minute
	script.add(stopsAt, "stop billing")
	script.add(recoversAt, "recover billing")
	script.add(recoversAt+5*sim.Minute, "read billing 100")
	script.end = recoversAt + 25*sim.Minute

	s, scraped := player.New(), scrapes{}
	s.Out.OmitsMessages, s.Exporter.FiguresUnchecked = true, true
	var lastLoss string
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		served := judges.ServedAlerts(r.Verdicts, r.Incidents)
		scraped.add(s.Cluster, jobByGroup, "0", served)
		for _, a := range served {
			if a.Name == verdict.RecordsLost {
				lastLoss = wording.Message(a.Decision, shell.NoLogin)
			}
		}
	})
	if _, err := s.Play(script.text()); err != nil {
		t.Fatal(err)
	}

	var missed model.Offset
	for _, c := range s.Consumers {
		missed += c.Missed
	}
	if total := "has deleted " + human.Int(int64(missed)) + " offsets"; missed == 0 || !strings.Contains(lastLoss, total) {
		t.Errorf("billing has missed %d records, and its last page says: %s", missed, lastLoss)
	}
	for _, files := range []string{presentFiles, releasedFiles} {
		sent := notificationsOf(scraped.evaluate(t, files, scrapeInterval, script.end), script.end)
		t.Logf("with %s, the pager hears of %d missed records:\n%s", files, missed, strings.Join(sent.lines, "\n"))
		// In a webhook, an alert takes up to 4 KB.
		if len(sent.lines) > 8 || sent.mostAlerts > 4 || sent.resolved != 1 || sent.isOpen {
			t.Errorf("with %s, want at most 8 notifications of at most 4 alerts, and only the last one resolved: %+v", files, sent)
		}
	}
}

// pagerLog has what the pager has heard about one group, apart from the hourly repeats.
type pagerLog struct {
	lines                []string
	mostAlerts, resolved int
	isOpen               bool
}

// notificationsOf returns a notification for each evaluation at which an alert begins or resolves. Alertmanager sends fewer,
// because it collects the changes of 90 seconds.
func notificationsOf(alerts evaluations, end model.Millis) (log pagerLog) {
	var before []string
	for at := model.Millis(0); at <= end; at += scrapeInterval {
		var now []string
		for _, a := range alerts.pages(at, jobByGroup) {
			now = append(now, strings.TrimSpace(a.labels["alert"]+" on "+a.labels["topic"]+" "+a.labels["reason"]))
		}
		slices.Sort(now)
		if slices.Equal(now, before) {
			continue
		}
		log.lines = append(log.lines, fmt.Sprintf("%s %q", judges.Clock(at), now))
		log.mostAlerts = max(log.mostAlerts, len(slices.Compact(slices.Sorted(slices.Values(slices.Concat(before, now))))))
		if log.isOpen = len(now) > 0; !log.isOpen {
			log.resolved++
		}
		before = now
	}
	return log
}
