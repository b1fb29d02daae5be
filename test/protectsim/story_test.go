package protectsim

import (
	"slices"
	"testing"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
)

// story is a world with group billing on topic orders, and a record of what people were told.
type story struct {
	*world
	orders  *topic
	billing *group
	told    []told
}

// told is what the newest running instance showed at one time.
type told struct {
	at       model.Millis
	verdicts []verdict.Verdict
	status   *protect.Status
}

var (
	byTime = limits{ms: 90_000}
	bySize = limits{ms: -1, size: retentionBytes}
	byBoth = limits{ms: 90_000, size: retentionBytes}
)

func newStory(t *testing.T, s scale, overrides limits) *story {
	t.Parallel()
	st := &story{world: newWorld(t, s)}
	st.orders = st.addTopic("orders", 1, overrides)
	st.billing = st.addGroup("billing", st.orders)
	st.every(s.poll, func() {
		for _, p := range slices.Backward(st.processes) {
			if !p.ended && p.status != nil {
				st.told = append(st.told, told{st.elapsed(), p.exporter.verdicts, p.status})
				return
			}
		}
	})
	return st
}

// begin starts protect at 0, and stops billing at 10 s.
func (s *story) begin() *process {
	s.until(0)
	p := s.start()
	s.until(10 * second)
	s.stop(s.billing)
	return p
}

// restart replaces a process with one that has the present policy.
func (s *story) restart(p *process) *process {
	p.stopping = true
	s.until(s.elapsed() + 2*s.poll)
	return s.start()
}

func (s *story) expect(ok bool, format string, args ...any) {
	s.t.Helper()
	if !ok {
		s.t.Errorf(format, args...)
	}
}

// writes returns those to a topic for one of some reasons, or for any.
func (s *story) writes(t *topic, reasons ...protect.Reason) []*write {
	return slices.DeleteFunc(slices.Clone(s.checker.applies), func(wr *write) bool {
		return wr.topic != t || len(reasons) > 0 && !slices.Contains(reasons, wr.reason)
	})
}

// expectExtension expects between least and most raises of orders, then one restore and nothing else. It returns the
// time of the restore.
func (s *story) expectExtension(least, most int, end protect.Reason) model.Millis {
	s.t.Helper()
	all, raises := s.writes(s.orders), len(s.writes(s.orders, protect.AtRisk))
	if raises < least || raises > most || len(all) != raises+1 || all[raises].reason != end || s.orders.config().extended() {
		s.t.Fatalf("%d raises in %d writes, want %d to %d and then one for %s", raises, len(all), least, most, end)
	}
	return all[raises].at
}

func (s *story) expectNothingMissed() {
	s.t.Helper()
	for _, g := range s.groups {
		s.expect(g.missed == 0, "%s missed %d records", g.name, g.missed)
	}
}

// expectProblems expects that protect has reported these reasons and no others.
func (s *story) expectProblems(want ...protect.ProblemReason) {
	s.t.Helper()
	var got []protect.ProblemReason
	for _, t := range s.told {
		for _, p := range t.status.Problems {
			got = append(got, p.Reason)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	s.expect(slices.Equal(slices.Compact(got), want), "problems %v, want %v", slices.Compact(slices.Clone(got)), want)
}

// expectCalm expects no alert at the end.
func (s *story) expectCalm() {
	s.t.Helper()
	last := s.told[len(s.told)-1]
	s.expect(len(last.status.Problems) == 0, "problems at the end: %v", last.status.Problems)
	for _, v := range last.verdicts {
		s.expect(v.Severity == "", "%s is still %s: %s", v.Group, v.Severity, v.Risk)
	}
}

// never is later than any story.
const never = 1000 * day

// first returns when a test first held.
func (s *story) first(test func(told) bool) model.Millis {
	if i := slices.IndexFunc(s.told, test); i >= 0 {
		return s.told[i].at
	}
	return never
}

// always reports whether a test held from one time to another.
func (s *story) always(from, to model.Millis, test func(told) bool) bool {
	return s.first(func(t told) bool { return t.at >= from && t.at <= to && !test(t) }) == never
}

func (t told) of(g *group) verdict.Verdict {
	for _, v := range t.verdicts {
		if v.Group == g.name {
			return v
		}
	}
	return verdict.Verdict{}
}

func pages(g *group) func(told) bool {
	return func(t told) bool { return t.of(g).Severity == alertconfig.Critical }
}

func alerts(g *group, name verdict.AlertName) func(told) bool {
	return func(t told) bool {
		return slices.ContainsFunc(t.of(g).Alerts, func(a verdict.Alert) bool { return a.Name == name })
	}
}

func pagesFor(topic *topic, reason protect.ProblemReason) func(told) bool {
	return func(t told) bool {
		return slices.ContainsFunc(t.status.Problems, func(p protect.Problem) bool { return p.Topic == topic.name && p.Reason == reason && p.Critical })
	}
}

// messageChanges counts how often a group's message or one of protect's changed between two times.
func (s *story) messageChanges(g *group, from, to model.Millis) (n int) {
	var last string
	for _, t := range s.told {
		var text string
		if v := t.of(g); v.Text != nil {
			text = v.Text.Message()
		}
		for _, p := range t.status.Problems {
			text += " | " + p.Message
		}
		if t.at > from && t.at <= to && text != last {
			s.trace = append(s.trace, "told at "+t.at.Duration().String()+": "+string(t.of(g).Severity)+": "+text)
			n++
		}
		last = text
	}
	return n
}
