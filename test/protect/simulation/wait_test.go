package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/wording"
)

// In these incidents, billing is raised for from about 78 s on, and has recovered for release_after by waitingAt. The restore
// then waits for another group.
const (
	waitingAt    = 200 * second
	waitDuration = 4 * minute
)

// addDeadListener adds a group whose consumer of orders dies at 10 s, while that of another topic goes on.
func (s *incident) addDeadListener() *sim.Consumer {
	s.AddConsumer("audit", s.AddTopic("refunds", 1, byTime))
	listener := s.AddConsumer("audit", s.orders)
	s.After(10*second-s.Elapsed(), func() { s.Stop(listener) })
	return listener
}

// beginWait plays up to waitingAt, and returns the instance and the end of the extension.
func (s *incident) beginWait() (*process, model.Millis) {
	s.policy.Rules[0].MaxDuration = waitDuration
	p := s.begin()
	s.Until(150 * second)
	s.Read(s.billing, 10)
	s.Until(waitingAt)
	if !s.orders.Config().Extended() {
		s.t.Fatal("the restore did not wait")
	}
	return p, s.writes(s.orders)[0].at + waitDuration
}

// runRelease runs protect release for all topics, and returns its only outcome.
func (s *incident) runRelease(force bool) protect.Outcome {
	s.t.Helper()
	var got []protect.Outcome
	s.release("", force, func(outcomes []protect.Outcome, _ error) { got = outcomes })
	s.Until(s.Elapsed() + 2*second)
	if len(got) != 1 {
		s.t.Fatalf("protect release has the outcomes %+v", got)
	}
	return got[0]
}

// runStatus runs protect status, and returns what it says of orders.
func (s *incident) runStatus() protect.TopicStatus {
	p := s.inspect()
	s.Until(s.Elapsed() + 2*second)
	return p.status.Topics[0]
}

func (s *incident) expectText(text string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		s.expect(strings.Contains(text, part), "no %q in %q", part, text)
	}
}

// expectNoPageByProtect expects that none of its problems has ever been critical.
func (s *incident) expectNoPageByProtect() {
	s.t.Helper()
	at := s.first(func(t shown) bool {
		return slices.ContainsFunc(t.status.Problems, func(p protect.Problem) bool { return p.Critical })
	})
	s.expect(at == never, "protect pages at %d ms", at)
}

func TestStatusAndReleaseNameTheGroupOfAWait(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	listener := s.addDeadListener()
	s.beginWait()

	status := s.runStatus()
	s.expectText(status.Note, "group audit", "Start the consumer", "protect release --force")
	s.expect(slices.Equal(status.Groups, []string{"billing"}), "the extension is for %v", status.Groups)
	refusal := s.runRelease(false)
	s.expect(!refusal.Restored, "it is released")
	s.expectText(refusal.Message, "group audit", "Start the consumer", "--force")

	s.Delete(listener)
	s.Until(waitingAt + 20*second)
	s.expectExtension(1, 3, protect.Recovered)
	s.expectProblems()
}

func TestReleaseHeedsAGroupThatOnlyTheInstanceRemembers(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.OffsetsRetention = 170 * second
	audit := s.AddConsumer("audit", s.orders)
	s.After(10*second-s.Elapsed(), func() { s.Stop(audit) })
	s.beginWait()
	s.expect(!audit.Committed(), "the offsets of audit have not expired")

	s.expectText(s.runStatus().Note, "group audit")
	refusal := s.runRelease(false)
	s.expect(!refusal.Restored, "it is released")
	s.expectText(refusal.Message, "group audit", "--force")
}

func TestRestoreWaitsForAGroupThatWouldOnlyWarn(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	audit := s.AddConsumer("audit", s.orders)
	s.After(105*second-s.Elapsed(), func() { s.Stop(audit) })
	s.After(160*second-s.Elapsed(), func() { s.Read(audit, 1) }) // It stays 55 s behind.
	s.beginWait()
	s.expectText(s.runStatus().Note, "group audit")
	s.Read(audit, 10)
	s.Until(waitingAt + 20*second)
	s.expectExtension(1, 3, protect.Recovered)
	s.expectNothingMissed()
}

func TestAForcedEndOfAWaitOnlyWarnsAndSuspendsNobody(t *testing.T) {
	t.Parallel()
	for _, reason := range []protect.Reason{protect.MaxDuration, protect.Released} {
		t.Run(string(reason), func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.addDeadListener()
			_, end := s.beginWait()
			raises := len(s.writes(s.orders))
			if reason == protect.Released {
				end = waitingAt + 40*second
			}

			// The lag of billing is too large for a recovery at the end, and too small for a raise.
			s.Until(end - 35*second)
			s.Stop(s.billing)
			s.Until(end)
			if reason == protect.Released {
				s.expect(s.runRelease(true).Restored, "it is not released")
			}
			s.Until(end + 5*second)
			s.expectExtension(raises, raises, reason)
			problems := s.shown[len(s.shown)-1].status.Problems
			s.expect(len(problems) == 1 && problems[0].Reason == protect.Ended, "problems %+v", problems)

			s.Until(end + 100*second)
			_, deleted := s.billing.Unread()
			s.expect(deleted == 0 && s.orders.Config().Extended(), "billing has lost %d records", deleted)
			s.expectNoPageByProtect()
		})
	}
}

func TestTheEndOfAWaitPagesForAStoppedGroupOutsideThePolicy(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	audit := s.AddConsumer("audit", s.orders)
	s.After(10*second-s.Elapsed(), func() { s.Stop(audit) })
	_, end := s.beginWait()
	s.Until(end + 5*second)
	s.expect(s.first(pagesFor(s.orders, protect.Ending)) < end-20*second, "no page announces the end")
	s.expect(s.always(end+second, never, pagesFor(s.orders, protect.Ended)), "the end does not page")
	s.expect(s.always(0, never, func(t shown) bool {
		return !slices.ContainsFunc(t.status.Problems, func(p protect.Problem) bool { return p.Group == "billing" })
	}), "billing is paged for another group")
}

func TestAGroupThatStopsDuringAWaitGetsANewMaxDuration(t *testing.T) {
	t.Parallel()
	// The first extension would end at about 318 s. Each outage of protect lasts until a time.
	for name, outage := range map[string]struct{ from, to model.Millis }{
		"no restart": {}, "restart before the need": {215 * second, 217 * second}, "restart after the need": {300 * second, 302 * second},
		"down beyond the first end": {215 * second, 325 * second},
	} {
		t.Run(name, func(t *testing.T) {
			eachLimit(t, func(s *incident) {
				s.addDeadListener()
				p, _ := s.beginWait()
				const stop = 210 * second
				s.Until(stop)
				s.Stop(s.billing)
				if outage.to > 0 {
					s.Until(outage.from)
					p.stopping = true
					s.Until(outage.to)
					s.start()
				}
				s.Until(stop + 45*second + waitDuration) // No need begins before half of the retention is used.
				_, deleted := s.billing.Unread()
				s.expect(deleted == 0, "billing has lost %d records", deleted)

				s.Until(max(stop+90*second, outage.to+10*second) + waitDuration)
				end := s.expectExtension(2, 8, protect.MaxDuration)
				s.expect(s.always(end-20*second, end-2*second, pagesFor(s.orders, protect.Ending)), "no page announces the end")
				s.expect(s.always(end+second, never, pagesFor(s.orders, protect.Ended)), "the end does not page")
				s.expect(s.checker.counts[renewals] == 1, "%d renewals", s.checker.counts[renewals])
			})
		})
	}
}

// The pattern matches the listener too, and billing becomes such a group during the wait.
func TestAWaitCausesNoRaise(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.setRules(s.rule("orders", ".*"))
	s.addDeadListener()
	_, end := s.beginWait()
	raises := len(s.writes(s.orders))
	s.AddConsumer("billing", s.Topic("refunds"))
	s.Until(waitingAt + 5*second)
	s.Stop(s.billing)
	s.Until(end + minute)
	at := s.expectExtension(raises, raises, protect.MaxDuration)
	s.expect(at <= end+2*second, "restored at %d ms, want %d", at, end)
}

func TestALongerMaxDurationLengthensAWait(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.addDeadListener()
	p, end := s.beginWait()
	s.setRules(s.rule("orders", "billing"))
	s.policy.Rules[0].MaxDuration = waitDuration + minute
	s.restart(p)
	s.Until(end + 2*minute)
	at := s.expectExtension(1, 3, protect.MaxDuration)
	s.expect(at >= end+minute-second, "restored at %d ms", at)
}

func TestADeadListenerIsNotPromisedTheRaisesOfOthers(t *testing.T) {
	t.Parallel()
	for _, groups := range []string{"billing", ".*"} {
		t.Run(fmt.Sprint("policy for ", groups), func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.setRules(s.rule("orders", groups))
			listener := s.addDeadListener()
			var lostAt model.Instant
			s.Every(s.Poll, func() {
				if _, deleted := listener.Unread(); deleted == 0 {
					lostAt = s.Now.Add(s.Poll)
				}
			})
			_, end := s.beginWait()
			s.Until(end)
			promises := 0
			for _, t := range s.shown {
				for _, v := range t.verdicts {
					if v.Group != "audit" || v.Decision == nil || !strings.Contains(wording.Message(v.Decision, shell.NoLogin), "protected until") {
						continue
					}
					promises++
					until := v.Decision.Threat.ProtectedUntil.Or(model.Forever)
					s.expect(until <= lostAt, "at %d ms it is promised %d ms too much", t.at, until.Sub(lostAt))
				}
			}
			s.expect(promises > 0, "no message says until when it is protected")
		})
	}
}
