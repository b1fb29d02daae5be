package random

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestFaultsThatComeAndGo judges what is delivered, on a retention of two days:
//
//   - A lasting fault warns at least 12 hours before its first loss. It has some alert for 11 of those hours, and a page for two of
//     the last six.
//   - It pages at most twice, although it goes on losing records, and warns at most three times of an expiry.
//   - A control never pages.
func TestFaultsThatComeAndGo(t *testing.T) {
	judgeSeeds(t, quarterOf(300, 3, 7021, 7084, 7093, 7105, 9074, 9084, 9289, 11055), func(seed uint64) judgement {
		poll := []model.Millis{judges.Defaults.Poll, sim.Minute, sim.Minute, 2 * sim.Minute, 2 * sim.Minute}[seed%5]
		script := newIntermittentScript(seed, 2*sim.Day, poll)
		s := player.New()
		s.Out.OmitsMessages, s.Exporter.FiguresUnchecked = true, true
		billing := follow(s, "billing", script.end)
		if _, err := s.Play(script.text()); err != nil {
			return judgement{story: script.text(), err: err}
		}

		got := deliveredOf(&s.Out.Judge.Delivery, sim.Epoch.Add(billing.lostAt))
		t.Logf("seed %d, %s, beside a healthy topic %t: %v", seed, script.kind, script.isBeside, got)
		j := judgement{promise: script.kind, story: script.text()}
		switch {
		case script.isControl && got.pages > 0:
			j.err = fmt.Errorf("a control has %d pages", got.pages)
		case script.isControl:
		case billing.lostAt == 0:
			j.err = errors.New("billing loses nothing")
		default:
			j.err = got.checkLastingFault(billing.expired.IsKnown())
		}
		return j
	})
}

// delivered sums up what was delivered about billing.
type delivered struct {
	pages int
	// predictions counts the warnings of a predicted loss.
	predictions int
	// warnedAhead is how long before the first loss the first alert came.
	warnedAhead model.Millis
	// alertedFor is for how much of the 12 hours before that loss some alert was open, and pagedFor the same for a page and six hours.
	alertedFor, pagedFor model.Millis
}

func (d delivered) String() string {
	return fmt.Sprintf("pages %d, predictions %d, warned %s ahead, alerted for %s, paged for %s",
		d.pages, d.predictions, judges.Clock(d.warnedAhead), judges.Clock(d.alertedFor), judges.Clock(d.pagedFor))
}

func deliveredOf(delivery *judges.Delivery, lostAt model.Instant) delivered {
	isPage := judges.PageOf("billing")
	warns := func(l judges.Labels) bool { return l.Severity != alertconfig.Info && l.Name != verdict.ForecastMissing }
	predicts := func(l judges.Labels) bool {
		return l.Severity == alertconfig.Warning && l.Name == verdict.LossPredicted
	}
	d := delivered{
		pages: len(delivery.Starts(isPage)), predictions: len(delivery.Starts(predicts)),
		alertedFor: delivery.OpenFor(warns, lostAt.Add(-12*sim.Hour), lostAt),
		pagedFor:   delivery.OpenFor(isPage, lostAt.Add(-6*sim.Hour), lostAt),
	}
	if starts := delivery.Starts(warns); len(starts) > 0 {
		d.warnedAhead = lostAt.Sub(starts[0])
	}
	return d
}

func (d delivered) checkLastingFault(offsetsExpire bool) error {
	switch {
	case d.warnedAhead < 12*sim.Hour, d.alertedFor < 11*sim.Hour:
		return fmt.Errorf("the warning is late: %v", d)
	case d.pagedFor < 2*sim.Hour:
		return fmt.Errorf("the page is late: %v", d)
	case d.pages > 2:
		return fmt.Errorf("the page repeats: %v", d)
	case offsetsExpire && d.predictions > 3:
		return fmt.Errorf("the warning repeats: %v", d)
	}
	return nil
}

// TestDeliveryAgreesWithPrometheus plays such stories on a short retention, and compares the judge's delivery at each evaluation
// with that of promtool and the rule file.
func TestDeliveryAgreesWithPrometheus(t *testing.T) {
	judgeSeeds(t, seeds{quick: 1, long: 18, all: 36}, func(seed uint64) judgement {
		script := newIntermittentScript(seed, 3*sim.Hour, scrapeInterval)
		s, scraped := player.New(), scrapes{}
		s.Out.OmitsMessages, s.Exporter.AlertsUnchecked = true, true
		s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
			scraped.addAll(s.Cluster, jobByGroup, "0", judges.ServedAlerts(r.Verdicts, r.Incidents))
			if r.Report == nil { // The exporter has not reached the cluster since its start.
				scraped.markDown(s.Cluster, jobByGroup, "0")
			}
		})
		if _, err := s.Play(script.text()); err != nil {
			return judgement{story: script.text(), err: err}
		}

		lastPoll := script.end - 2*scrapeInterval
		sent := scraped.evaluate(t, presentFiles, scrapeInterval, lastPoll)
		for at := model.Millis(0); at <= lastPoll; at += scrapeInterval {
			want := labelsOf(sent[at])
			got := s.Out.Judge.Delivery.At(sim.Epoch.Add(at + player.FirstPoll))
			isMissing := func(l judges.Labels) bool { return !slices.Contains(got, l) }
			if len(got) != len(want) || slices.ContainsFunc(want, isMissing) {
				return judgement{story: script.text(), err: fmt.Errorf("at %s, the judge delivers %q, and Prometheus %q", judges.Clock(at), got, want)}
			}
		}
		t.Logf("seed %d: the delivery has changed %d times", seed, len(s.Out.Judge.Delivery.Changes))
		return judgement{promise: script.kind}
	})
}

func labelsOf(sent []sentAlert) (all []judges.Labels) {
	for _, a := range sent {
		all = append(all, judges.Labels{
			Name: verdict.AlertName(a.labels["alert"]), Severity: verdict.Severity(a.labels["severity"]), Group: a.labels["consumergroup"],
			Topic: a.labels["topic"], Owner: a.labels["owner"], Status: a.labels["status"], Reason: a.labels["reason"],
		})
	}
	return all
}
