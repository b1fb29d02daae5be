package simulation

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
)

// In these tests no rule sets restore_offsets unless it says so. billing stops at 10 s, and its offsets are due at 130 s.
// An expiry is close within 30 s. A new process knows only the state topic.

func newExpiry(t *testing.T) *incident {
	s := newIncident(t, seconds, byTime)
	s.OffsetsRetention = 2 * minute
	return s
}

// absent stops a process, and starts its successor later.
func (s *incident) absent(p *process, from, until model.Millis) {
	s.Until(from)
	p.stopping = true
	s.Until(until)
	s.start()
}

func (s *incident) deleteAt(at model.Millis, consumers ...*sim.Consumer) {
	s.After(at-s.Elapsed(), func() {
		for _, g := range consumers {
			s.Delete(g)
		}
	})
}

func (s *incident) expectCommits(want int) {
	s.t.Helper()
	s.expect(s.checker.counts[recommits] == want, "%d commits, want %d", s.checker.counts[recommits], want)
}

// coverageOf returns the last line of the coverage report about a group.
func (s *incident) coverageOf(g *sim.Consumer) protect.Coverage {
	lines := s.lastShown().status.Coverage
	return lines[slices.IndexFunc(lines, func(line protect.Coverage) bool { return line.Group == g.Group })]
}

func TestOffsetsComeBackByDefault(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]func(*incident){
		"classic group":             func(s *incident) { s.begin() },
		"KIP-848":                   func(s *incident) { s.billing.ByCommit = true; s.begin() },
		"assign":                    func(s *incident) { s.billing.Assigns = true; s.begin() },
		"restart long before":       func(s *incident) { s.absent(s.begin(), 40*second, 60*second) },
		"restart across the expiry": func(s *incident) { s.absent(s.begin(), 120*second, 140*second) },
		"restart between expiries":  func(s *incident) { s.absent(s.begin(), 150*second, 160*second) },
		"saved by release 0.12.0": func(s *incident) {
			p := s.begin()
			s.After(40*second, func() {
				saved := s.store.asOf(s.Now).values["offsets/orders"]
				old := regexp.MustCompile(`,"due":\d+,"watch":"waiting"`).ReplaceAll(saved, nil)
				s.expect(!bytes.Equal(old, saved), "nothing to remove in %s", saved)
				s.overwrite(map[string][]byte{"offsets/orders": old})
			})
			s.absent(p, 40*second, 60*second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newExpiry(t)
			s.billing.Latest = true
			play(s)
			s.Until(280 * second)
			s.expectCommits(2)
			s.billing.Assigns = false // Soon after a commit by protect, a jump without members counts as a possible skip.
			s.Read(s.billing, 1000)
			s.Until(320 * second)
			s.expectNothingMissed()
			s.expectProblems()
			s.expectCalm()
		})
	}
}

func TestOffsetsStayAwayByDefault(t *testing.T) {
	t.Parallel()
	foundStopped := func(s *incident) {
		s.Until(10 * second)
		s.Stop(s.billing)
		s.Until(40 * second)
		s.start()
	}
	for name, play := range map[string]func(*incident){
		"restore_offsets: false":          func(s *incident) { s.policy.Rules[0].RestoreOffsets = model.Known(false); s.begin() },
		"only a pattern matches":          func(s *incident) { s.setRules(s.rule("orders", "bill.*")); s.begin() },
		"a pattern beside another name":   func(s *incident) { s.setRules(s.rule("orders", "audit|bill.*")); s.begin() },
		"a pattern hides the name":        func(s *incident) { s.setRules(s.rule("orders", ".*"), s.rule("orders", "billing")); s.begin() },
		"found stopped":                   foundStopped,
		"found stopped, and then deleted": func(s *incident) { s.billing.NoEpoch = true; foundStopped(s); s.deleteAt(60*second, s.billing) },
		"deleted long before the expiry":  func(s *incident) { s.begin(); s.deleteAt(60*second, s.billing) },
		"deleted just before the expiry":  func(s *incident) { s.begin(); s.deleteAt(125*second, s.billing) },
		"deleted while no instance runs": func(s *incident) {
			p := s.begin()
			s.deleteAt(90*second, s.billing)
			s.absent(p, 80*second, 140*second)
		},
		"back, and deleted, during a long absence": func(s *incident) {
			p := s.begin()
			s.After(115*second, func() { s.Read(s.billing, 1000) })
			s.deleteAt(160*second, s.billing)
			s.absent(p, 120*second, 200*second)
		},
		"expired beside a member, and then deleted": func(s *incident) {
			other := s.AddConsumer("billing", s.AddTopic("refunds", 1, byTime))
			s.begin()
			s.deleteAt(150*second, s.billing, other)
		},
		"stopped and deleted with an overdue offset": func(s *incident) {
			s.billing.ByCommit = true
			s.Until(0)
			s.start()
			s.Until(10 * second)
			s.orders.Partitions[0].Quiet = true
			s.Until(200 * second)
			s.Stop(s.billing)
			s.deleteAt(205*second, s.billing)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newExpiry(t)
			play(s)
			s.Until(280 * second)
			s.expectCommits(0)
			s.expect(s.billing.Offsets == nil || s.billing.HasExpired(0), "its offsets never vanished")
		})
	}
}

// The consumer commits only after it has read, so its offset on the quiet partition expires as soon as it has left.
func TestAnOverdueOffsetComesBackIfOthersRemain(t *testing.T) {
	s := newExpiry(t)
	payments := s.AddTopic("payments", 2, byTime)
	ledger := s.AddConsumer("ledger", payments)
	ledger.ByCommit = true
	s.setRules(s.rule("payments", "ledger"))
	s.begin()
	payments.Partitions[1].Quiet = true
	s.Until(200 * second)
	s.Stop(ledger)
	s.Until(400 * second)
	s.expect(ledger.HasOffset(0) && ledger.HasOffset(1), "the offsets on %v have not come back", ledger.ExpiredPartitions())
}

func TestAGroupThatWasFoundStoppedIsToldWhatItLacks(t *testing.T) {
	s := newExpiry(t)
	s.Until(10 * second)
	s.Stop(s.billing)
	s.Until(40 * second)
	s.start()
	s.Until(70 * second)
	line := s.coverageOf(s.billing)
	s.expect(line.Covered && strings.Contains(line.Detail.String(), "Without restore_offsets: true"), "the status is %+v", line)
	s.expect(!s.lastShown().status.CoverOf("billing", "orders").RestoresOffsets, "its alerts promise a commit")
}

func TestStatusFindsNoFaultWithARunningConsumerThatAssigns(t *testing.T) {
	s := newExpiry(t)
	s.billing.Assigns = true
	s.Until(10 * second)
	p := s.inspect()
	s.Until(12 * second)
	line := p.status.Coverage[1]
	s.expect(strings.HasSuffix(line.Detail.String(), "protect commits them again."), "the status is %+v", line)
}

func TestADryRunSaysWhatItWouldCommit(t *testing.T) {
	s := newExpiry(t)
	s.policy.DryRun = true
	p := s.begin()
	s.Until(140 * second)
	s.expectCommits(0)
	s.expect(strings.Count(p.log.String(), "would commit the expired offsets again") == 1, "the log is:\n%s", &p.log)
	said := func(t shown) bool {
		return slices.ContainsFunc(t.status.Coverage, func(c protect.Coverage) bool { return strings.Contains(c.Detail.String(), "would commit them again") })
	}
	s.expect(s.always(5*second, 60*second, said), "the status does not say so")
	s.expect(!strings.Contains(s.coverageOf(s.billing).Detail.String(), "Without restore_offsets"), "it has forgotten that it saw the group stop")
}

func TestAMissingACLOnlyWarnsByDefault(t *testing.T) {
	s := newExpiry(t)
	s.deniedGroups = []string{"billing"}
	s.begin()
	s.expectProblems()
	s.Until(200 * second)
	namesTheACL := func(t shown) bool {
		problems := t.status.Problems
		return len(problems) == 1 && !problems[0].Critical && strings.Contains(problems[0].Message, "Read on group billing")
	}
	s.expect(s.always(30*second, never, namesTheACL), "the problems are %+v", s.lastShown().status.Problems)
	line := s.coverageOf(s.billing)
	s.expect(line.Covered && strings.Contains(line.Detail.String(), "Read on group billing"), "the status is %+v", line)
	s.expect(s.always(135*second, never, pages(s.billing)), "the expiry does not page")
	s.expect(s.orders.Partitions[0].Log.Start() <= s.billing.Offsets[0], "its records are not kept")

	s.deniedGroups = nil
	s.Until(203 * second)
	s.expect(s.billing.HasOffset(0), "the offset is not back after the ACL was granted")
}
