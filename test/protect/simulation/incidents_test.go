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
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// eachLimit runs a test for each kind of retention.
func eachLimit(t *testing.T, test func(*incident)) {
	t.Parallel()
	for name, overrides := range map[string]sim.Overrides{"time": byTime, "size": bySize, "both": byBoth, "inherited": nil} {
		t.Run(name, func(t *testing.T) { test(newIncident(t, seconds, overrides)) })
	}
}

// comeBack lets billing catch up from 190 s on.
func (s *incident) comeBack() {
	s.Until(190 * second)
	s.Read(s.billing, 10)
	s.Until(330 * second)
}

func TestStoppedGroup(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.begin()
		s.comeBack()
		s.expectExtension(2, 5, protect.Recovered)
		s.expectNothingMissed()
		s.expectProblems()
		s.expectCalm()
		s.expect(s.always(62*second, 190*second, alerts(s.billing, verdict.HalfUsed)), "the alert for half of the retention has a gap")
		s.expect(s.always(97*second, 190*second, pages(s.billing)), "the page is late or has a gap; it began at %d ms", s.first(pages(s.billing)))
		n := s.messageChanges(s.billing, 97*second, 190*second)
		s.expect(n <= 2, "the message changed %d times", n)
	})
}

func TestSlowGroup(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.begin()
		s.Read(s.billing, 0.3)
		s.comeBack()
		s.expectExtension(1, 3, protect.Recovered)
		s.expectNothingMissed()
		s.expectProblems()
		s.expectCalm()
	})
}

func TestSurge(t *testing.T) {
	for _, from := range []model.Millis{20 * second, 60 * second, 100 * second, 195 * second} {
		t.Run(fmt.Sprint("from ", from.Duration()), func(t *testing.T) {
			s := newIncident(t, seconds, bySize)
			s.policy.Rules[0].Caps.Size = 10 * retentionBytes
			s.begin()
			s.After(from-10*second, func() { s.orders.Rate *= 5 })
			s.After(from+20*second, func() { s.orders.Rate /= 5 })
			s.comeBack()
			s.Until(400 * second)
			s.expectExtension(2, 10, protect.Recovered)
			s.expectNothingMissed()
			s.expectProblems()
			s.expectCalm()
		})
	}
}

func TestHealthyGroups(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.Until(0)
		s.start()
		s.Until(100 * second)
		s.orders.Rate *= 5
		s.Until(130 * second)
		s.orders.Rate /= 5
		s.Until(200 * second)
		s.expect(len(s.writes(s.orders)) == 0 && len(s.store.history) == 1, "%d writes and %d commits", len(s.writes(s.orders)), len(s.store.history))
		s.expect(s.always(0, never, func(t shown) bool { return t.of(s.billing).Severity == "" }), "billing has an alert")
		s.expectProblems()
	})
}

func TestDefaultRaisedAboveOurs(t *testing.T) {
	s := newIncident(t, seconds, nil)
	s.begin()
	s.Until(100 * second)
	s.SetDefault(ms, int64(hour))
	s.comeBack()
	at := s.expectExtension(1, 1, protect.DefaultRaised)
	s.expect(at <= 102*second && len(s.orders.Config().Overrides) == 0, "overrides %v from %d ms", s.orders.Config().Overrides, at)
	s.expect(s.always(103*second, never, func(t shown) bool { return !pages(s.billing)(t) }), "it pages with an hour left")
	s.expectNothingMissed()
	s.expectProblems()
}

func TestGroupNeverReturns(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.policy.Rules[0].MaxDuration = 2 * minute
		s.begin()
		s.Until(400 * second)
		end := s.expectExtension(2, 4, protect.MaxDuration)
		length := end - s.writes(s.orders)[0].at
		s.expect(length >= 2*minute-second && length <= 2*minute+2*second, "the extension lasted %d ms", length)
		s.expect(s.first(pagesFor(s.orders, protect.Ending)) < end-20*second, "no page announces the end")
		s.expect(s.always(end+second, never, pagesFor(s.orders, protect.Ended)), "the end does not page")
		s.expect(s.always(97*second, never, pages(s.billing)), "the page has a gap")
		s.expectProblems(protect.Ending, protect.Ended)

		s.Read(s.billing, 10)
		s.Until(450 * second)
		s.Stop(s.billing)
		s.Until(550 * second)
		s.expect(s.orders.Config().Extended(), "a recovery does not renew the protection")
	})
}

func TestCap(t *testing.T) {
	eachLimit(t, func(s *incident) {
		p := s.begin()
		s.Until(420 * second)
		capped, lost := s.first(pagesFor(s.orders, protect.Cap)), s.first(alerts(s.billing, verdict.RecordsLost))
		s.expect(lost > 365*second && capped < lost-15*second && s.always(capped, never, pagesFor(s.orders, protect.Cap)), "the cap pages at %d ms, the loss at %d ms", capped, lost)
		s.expectProblems(protect.Cap)
		n := s.messageChanges(s.billing, 97*second, 360*second)
		s.expect(n <= 5, "the message changed %d times", n)

		s.restart(p) // it now finds the group below the log start
		s.Until(500 * second)
		s.expect(s.orders.Config().Extended(), "the rest of the backlog is given up")
	})
}

func TestNewGroupReadsTheSurplus(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.begin()
		s.Until(185 * second)
		audit := s.AddConsumer("audit", s.orders)
		s.Read(audit, 2)
		s.comeBack()
		s.Until(400 * second)
		at := s.expectExtension(2, 5, protect.Recovered)
		s.expect(at > 270*second, "restored at %d ms", at)
		s.expectNothingMissed()
		s.expectProblems()
	})
}

func TestPersonSetsAnotherValue(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.begin()
	s.Until(100 * second)
	s.Set(s.orders, ms, sim.Override(int64(hour)))
	s.comeBack()
	s.expect(len(s.writes(s.orders)) == 1 && s.orders.Config().Overrides[ms] == int64(hour), "overrides %v", s.orders.Config().Overrides)
	s.expect(s.first(pagesFor(s.orders, protect.ForeignChange)) == never, "it pages with an hour left")
	s.expectProblems(protect.ForeignChange)
	s.expectCalm()
}

func TestToolReverts(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.begin()
		s.Every(20*second, func() { s.Revert(s.orders) })
		s.comeBack()
		s.expect(len(s.writes(s.orders)) == 1, "%d writes", len(s.writes(s.orders)))
		paged, lost := s.first(pagesFor(s.orders, protect.ForeignChange)), s.first(alerts(s.billing, verdict.RecordsLost))
		s.expect(paged < lost && s.always(paged, 190*second, pagesFor(s.orders, protect.ForeignChange)), "the revert pages at %d ms, the loss at %d ms", paged, lost)
		s.expectProblems(protect.ForeignChange)
	})
}

// Each run kills the controller at the nth call boundary of every step that changes the config.
func TestKilledAroundEachWrite(t *testing.T) {
	t.Parallel()
	for n := range 10 { // of the intent, the last read, the change, its check and the result
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			s := newIncident(t, seconds, byBoth)
			crossed, crashes, spared := 0, 0, 0
			s.faults.boundary = func(p *process, c call, after bool) {
				if c == load && !after {
					crossed = 0
				}
				if crossed == 0 && p.changing() == nil || len(s.checker.applies) < spared {
					return
				}
				if crossed++; crossed == n+1 {
					crashes, spared = crashes+1, len(s.checker.applies)+1
					s.start()
					p.crash()
				}
			}
			s.begin()
			s.comeBack()
			s.expect(crashes > 0, "no crash")
			s.expectExtension(2, 6, protect.Recovered) // a new predictor's floor by size is early
			s.expectNothingMissed()
			s.expectProblems()
			s.expectCalm()
		})
	}
}

func TestRaiseArrivesAfterTheRestore(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	old := s.begin()
	s.faults.boundary = func(p *process, c call, after bool) {
		if p == old && c == alter && !after && s.Elapsed() > 100*second {
			s.start()
			p.pause(260*second - s.Elapsed())
		}
	}
	s.comeBack()
	all := s.writes(s.orders)
	late, repair := all[len(all)-2], all[len(all)-1]
	s.expect(late.by == old && s.checker.counts[lateRaises] == 1, "no raise came late")
	s.expect(repair.reason == protect.Recovered && repair.at <= late.at+2*s.Poll && !s.orders.Config().Extended(), "the last write is at %d ms", repair.at)
	s.expectNothingMissed()
	s.expectProblems()
}

func TestRaiseArrivesDuringTheNextExtension(t *testing.T) {
	s := newIncident(t, seconds, nil)
	old := s.begin()
	s.faults.boundary = func(p *process, c call, after bool) {
		if p == old && c == alter && !after && s.Elapsed() > 100*second {
			s.start()
			p.pause(420*second - s.Elapsed())
		}
	}
	s.comeBack()
	s.SetDefault(ms, 70_000) // the steps now differ
	s.Stop(s.billing)
	s.Until(430 * second)
	s.Read(s.billing, 10)
	s.Until(500 * second)
	s.expect(s.checker.counts[oldValueRisk] == 1 && len(s.orders.Config().Overrides) == 0, "overrides %v", s.orders.Config().Overrides)
	s.expectProblems()
}

func TestOffsetsExpire(t *testing.T) {
	t.Parallel()
	for name, restartAt := range map[string]model.Millis{"no restart": 0, "restart before": 100 * second, "restart after": 150 * second} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 2*minute, model.Known(false)
			if p := s.begin(); restartAt > 0 {
				s.Until(restartAt)
				s.restart(p)
			}
			s.Until(300 * second)
			s.expect(s.orders.Config().Extended(), "the extension has ended")
			start := s.orders.Partitions[0].Log.Start()
			s.expect(start <= s.billing.Offsets[0], "the log starts at %d, after %d", start, s.billing.Offsets[0])
			s.expect(s.always(135*second, never, func(t shown) bool {
				hasCommand := func(p protect.Problem) bool {
					return p.Critical && strings.Contains(p.Restore.Steps().Commands("\n").String(), fmt.Sprint(s.billing.Offsets[0]))
				}
				if slices.ContainsFunc(t.status.Problems, hasCommand) {
					return true
				}
				plan, err := t.plan("billing")
				restores := err == nil && len(plan.Offsets) == 1 && plan.Offsets[0].Target == s.billing.Offsets[0]
				return restores && pages(s.billing)(t) &&
					strings.Contains(wording.Message(t.of(s.billing).Decision, shell.NoLogin), "Do not start or restart it")
			}), "no page leads to the offset")
		})
	}
}

// twoTopics adds topic payments, on the brokers of orders, with a protected group.
func (s *incident) twoTopics() (*sim.Topic, *sim.Consumer) {
	payments := s.AddTopic("payments", 1, byTime)
	payments.Partitions[0].Replicas = s.orders.Partitions[0].Replicas
	s.setRules(s.rule("orders|payments", ".*"))
	s.Brokers[0].Total = 20_000_000
	return payments, s.AddConsumer("ledger", payments)
}

func TestDiskFitsOneStep(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	payments, ledger := s.twoTopics()
	s.Until(0)
	s.Stop(ledger)
	s.Until(6 * second)
	s.Stop(s.billing)
	s.LeaveFree(s.Brokers[0], 0.24) // 800 kB above min_free; a step takes 450 kB
	s.Until(76 * second)
	s.start()
	s.Until(110 * second)
	s.expect(len(s.writes(payments)) == 1 && len(s.writes(s.orders)) == 0, "%d and %d writes", len(s.writes(payments)), len(s.writes(s.orders)))
	paged := s.first(pagesFor(s.orders, protect.DiskSpace))
	s.expect(paged < 90*second && s.always(paged, never, pagesFor(s.orders, protect.DiskSpace)), "orders pages at %d ms", paged)
	s.Until(200 * second)
	s.expect(s.LogDir(s.Brokers[0]).Usable >= s.Brokers[0].Total/5, "only %d bytes are free", s.LogDir(s.Brokers[0]).Usable)
}

func TestDiskFills(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	payments, ledger := s.twoTopics()
	s.begin()
	s.Until(80 * second)
	s.Stop(ledger)
	s.Until(230 * second)
	s.LeaveFree(s.Brokers[0], 0.09)
	s.Until(250 * second)
	at := s.expectExtension(3, 5, protect.LowDiskSpace)
	s.expect(at <= 232*second && s.always(at+second, never, pagesFor(s.orders, protect.Ended)), "restored at %d ms, or without a page", at)
	s.expect(payments.Config().Extended(), "the smaller extension has ended too")
}

func TestTopicIsRecreated(t *testing.T) {
	t.Parallel()
	for name, copied := range map[string]bool{"with the original": false, "with a copy of our value": true} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.policy.Rules[0].MaxDuration = 2 * minute
			s.begin()
			s.Until(100 * second)
			s.Create(s.orders, map[bool]sim.Overrides{false: byTime, true: s.orders.Config().Overrides}[copied])
			s.Read(s.billing, 10)
			s.comeBack()
			s.expect(len(s.writes(s.orders)) == 1, "%d writes", len(s.writes(s.orders)))
			s.expect(len(s.shown[len(s.shown)-1].status.Topics) == 0, "status %+v", s.shown[len(s.shown)-1].status.Topics)
			s.expectProblems()
		})
	}
}

func TestTopicIsDeleted(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.begin()
	s.Until(100 * second)
	s.Topics, s.Consumers = nil, nil
	s.Until(110 * second)
	commits := len(s.store.history)
	s.Until(150 * second)
	s.expect(len(s.writes(s.orders)) == 1 && len(s.store.history) == commits, "it goes on writing")
	s.expect(len(s.shown[len(s.shown)-1].status.Topics) == 0, "status %+v", s.shown[len(s.shown)-1].status.Topics)
	s.expectProblems()
}

func TestGroupIsDeleted(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.policy.Rules[0].MaxDuration = hour
	s.begin()
	s.Until(100 * second)
	s.Delete(s.billing)
	s.Until(115 * second) // the rule's release_after applies, although its group is gone
	s.expectExtension(1, 1, protect.Recovered)
	s.expectProblems()
	s.expectCalm()
}

func TestStandbySeesNoForeignChange(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.begin()
	s.Until(90 * second)
	standby := s.start()
	s.faults.boundary = func(p *process, c call, after bool) {
		if p == standby && c == load && after { // the active instance takes its step meanwhile
			p.sleep(s.Poll - 100)
		}
	}
	s.comeBack()
	s.expectExtension(2, 4, protect.Recovered)
	s.expect(s.checker.counts[takeovers] == 0, "the standby took over")
	s.expectProblems()
	s.expectCalm()
}

func TestSecondGroupDependsOnTheExtension(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	audit := s.AddConsumer("audit", s.orders)
	s.policy.Rules[0] = s.rule("orders", "billing|audit")
	s.policy.Rules[0].MaxDuration = 2 * minute
	s.begin()
	s.Until(80 * second)
	s.Stop(audit) // its floor is never near under the raised retention
	s.Until(300 * second)
	s.expectExtension(2, 4, protect.MaxDuration)
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	for c, reason := range map[call]protect.ProblemReason{
		alter: protect.Refused, commit: protect.StateTopic, acquire: protect.StateTopic, load: protect.StateTopic,
		describe: protect.UnknownInput, logDirs: protect.UnknownInput,
	} {
		t.Run(string(c), func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.faults.failure = func(_ *process, made call) (failure, model.Millis) { return map[call]failure{c: refused}[made], 0 }
			s.begin()
			s.Until(150 * second)
			s.expect(len(s.writes(s.orders)) == 0, "the config has changed")
			s.expect(s.always(96*second, never, func(t shown) bool { return len(t.status.Problems) == 1 && t.status.Problems[0].Critical }), "no page, or a gap")
			s.expect(s.always(0, never, func(t shown) bool { return len(t.status.Extensions()) == 0 }), "the group counts as protected")
			s.expectProblems(reason)
		})
	}
}

func TestNoInstanceIsActive(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	p := s.begin()
	s.Until(100 * second)
	s.policy = new(*s.policy)
	s.policy.DryRun = true
	s.restart(p)
	s.Until(110 * second)
	s.expect(s.always(105*second, never, pagesFor(s.orders, protect.NoController)), "no page")

	s.setRules()
	release := func(force, restored bool) {
		var got []protect.Outcome
		s.release("", force, func(outcomes []protect.Outcome, _ error) { got = outcomes })
		s.Until(s.Elapsed() + 2*second)
		s.expect(len(got) == 1 && got[0].Unsafe && got[0].Restored == restored, "force %t: %+v", force, got)
	}
	release(false, false)
	release(true, true)
	s.expectExtension(1, 1, protect.Released)
}

func TestQuietRule(t *testing.T) {
	eachLimit(t, func(s *incident) {
		s.policy.Rules[0].Page, s.policy.Rules[0].MaxDuration = false, 3*minute
		s.begin()
		s.Until(300 * second)
		end := s.expectExtension(3, 5, protect.MaxDuration)
		paged := s.first(pages(s.billing))
		s.expect(paged > end-30*second && paged < end-10*second, "it pages at %d ms and ends at %d ms", paged, end)
		s.expect(s.always(62*second, end, func(t shown) bool { return t.of(s.billing).Severity != "" }), "the warning has a gap")
	})
}

func TestTwoCapsOnOneTopic(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	audit, low := s.AddConsumer("audit", s.orders), s.rule("orders", "billing")
	low.Caps.Age = 2 * s.Retention
	s.setRules(low, s.rule("orders", "audit"))
	s.begin()
	s.Until(180 * second)
	s.expect(s.orders.Config().Overrides[ms] == int64(low.Caps.Age)-1, "billing has got %v", s.orders.Config().Overrides)
	s.expect(s.first(pagesFor(s.orders, protect.Cap)) < 180*second, "its cap does not page")
	s.Stop(audit)
	s.Until(480 * second)
	s.Read(audit, 10)
	s.Read(s.billing, 10)
	s.Until(600 * second)
	s.expect(audit.Missed == 0 && s.billing.Missed > 0, "audit missed %d, billing %d", audit.Missed, s.billing.Missed)
	s.expectExtension(4, 7, protect.Recovered)
}

func TestPolicyChangesAcrossARestart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ duration, want model.Millis }{
		"rule removed": {0, 2 * minute}, "shorter": {minute, 2 * minute}, "longer": {3 * minute, 3 * minute},
	} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.policy.Rules[0].MaxDuration = 2 * minute
			p := s.begin()
			s.Until(100 * second)
			s.setRules(s.rule("orders", "billing"))
			if s.policy.Rules[0].MaxDuration = c.duration; c.duration == 0 {
				s.setRules(s.rule("other", "billing"))
			}
			s.restart(p)
			s.Until(300 * second)
			length := s.expectExtension(1, 5, protect.MaxDuration) - s.writes(s.orders)[0].at
			s.expect(length >= c.want-second && length <= c.want+2*second, "the extension lasted %d ms", length)
			s.expect(c.duration > 0 || len(s.writes(s.orders)) == 2, "it is raised without a rule")
		})
	}
}

func TestBrokerDown(t *testing.T) {
	t.Parallel()
	t.Run("briefly, when a raise is due", func(t *testing.T) {
		s := newIncident(t, seconds, byTime)
		s.begin()
		s.Until(75 * second)
		s.Brokers[0].Down = true
		s.Until(86 * second)
		s.Brokers[0].Down = false
		s.comeBack()
		s.expectExtension(2, 4, protect.Recovered)
		s.expectNothingMissed()
		s.expect(s.first(pagesFor(s.orders, protect.UnknownInput)) == never, "it pages")
	})
	t.Run("until the loss", func(t *testing.T) {
		s := newIncident(t, seconds, byTime)
		s.begin()
		s.Brokers[0].Down = true
		s.Until(120 * second)
		paged, lost := s.first(pagesFor(s.orders, protect.UnknownInput)), s.first(alerts(s.billing, verdict.RecordsLost))
		s.expect(len(s.writes(s.orders)) == 0 && paged < lost-5*second, "it pages at %d ms, the loss at %d ms", paged, lost)
	})
	t.Run("during the restore", func(t *testing.T) {
		s := newIncident(t, seconds, byTime)
		s.begin()
		s.After(185*second, func() { s.Brokers[0].Down = true })
		s.comeBack()
		s.expectExtension(2, 4, protect.Recovered)
		s.expectNothingMissed()
		s.expectProblems()
	})
}
