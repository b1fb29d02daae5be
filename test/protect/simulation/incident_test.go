package simulation

import (
	"slices"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// incident is a world with group billing on topic orders, and a record of what it showed.
type incident struct {
	*world
	orders  *sim.Topic
	billing *sim.Consumer
	shown   []shown
}

// shown is what the newest running instance showed at one time.
type shown struct {
	at       model.Millis
	verdicts []verdict.Verdict
	status   *protect.Status
	plan     func(group string) (verdict.GroupPlan, error)
}

var (
	byTime = sim.Overrides{ms: 90_000}
	bySize = sim.Overrides{ms: -1, size: retentionBytes}
	byBoth = sim.Overrides{ms: 90_000, size: retentionBytes}
)

func newIncident(t *testing.T, s sim.Scale, overrides sim.Overrides) *incident {
	t.Parallel()
	st := &incident{world: newWorld(t, s)}
	st.orders = st.AddTopic("orders", 1, overrides)
	st.billing = st.AddConsumer("billing", st.orders)
	st.Every(s.Poll, func() {
		for _, p := range slices.Backward(st.processes) {
			if !p.ended && p.status != nil {
				last := p.exporter.Last()
				st.shown = append(st.shown, shown{st.Elapsed(), last.Verdicts, p.status, last.GroupPlan})
				return
			}
		}
	})
	return st
}

// begin starts protect at 0, and stops billing at 10 s.
func (s *incident) begin() *process {
	s.Until(0)
	p := s.start()
	s.Until(10 * second)
	s.Stop(s.billing)
	return p
}

// restart replaces a process with one that has the present policy.
func (s *incident) restart(p *process) *process {
	p.stopping = true
	s.Until(s.Elapsed() + 2*s.Poll)
	return s.start()
}

func (s *incident) expect(ok bool, format string, args ...any) {
	s.t.Helper()
	if !ok {
		s.t.Errorf(format, args...)
	}
}

// writes returns those to a topic for one of some reasons, or for any.
func (s *incident) writes(t *sim.Topic, reasons ...protect.Reason) []*write {
	return slices.DeleteFunc(slices.Clone(s.checker.applies), func(wr *write) bool {
		return wr.topic != t || len(reasons) > 0 && !slices.Contains(reasons, wr.reason)
	})
}

// expectExtension expects between least and most raises of orders, then one restore and nothing else. It returns the
// time of the restore.
func (s *incident) expectExtension(least, most int, end protect.Reason) model.Millis {
	s.t.Helper()
	all, raises := s.writes(s.orders), len(s.writes(s.orders, protect.AtRisk))
	if raises < least || raises > most || len(all) != raises+1 || all[raises].reason != end || s.orders.Config().Extended() {
		s.t.Fatalf("%d raises in %d writes, want %d to %d and then one for %s", raises, len(all), least, most, end)
	}
	return all[raises].at
}

func (s *incident) expectNothingMissed() {
	s.t.Helper()
	for _, g := range s.Consumers {
		s.expect(g.Missed == 0, "%s missed %d records", g.Group, g.Missed)
	}
}

// expectProblems expects that protect has reported these reasons and no others.
func (s *incident) expectProblems(want ...protect.ProblemReason) {
	s.t.Helper()
	var got []protect.ProblemReason
	for _, t := range s.shown {
		for _, p := range t.status.Problems {
			got = append(got, p.Reason)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	s.expect(slices.Equal(slices.Compact(got), want), "problems %v, want %v", slices.Compact(slices.Clone(got)), want)
}

// expectCalm expects no alert at the end.
func (s *incident) expectCalm() {
	s.t.Helper()
	last := s.shown[len(s.shown)-1]
	s.expect(len(last.status.Problems) == 0, "problems at the end: %v", last.status.Problems)
	for _, v := range last.verdicts {
		s.expect(v.Severity == "", "%s is still %s: %s", v.Group, v.Severity, v.Risk)
	}
}

// never is later than any incident.
const never = 1000 * day

// first returns when a test first held.
func (s *incident) first(test func(shown) bool) model.Millis {
	if i := slices.IndexFunc(s.shown, test); i >= 0 {
		return s.shown[i].at
	}
	return never
}

// always reports whether a test held from one time to another.
func (s *incident) always(from, to model.Millis, test func(shown) bool) bool {
	return s.first(func(t shown) bool { return t.at >= from && t.at <= to && !test(t) }) == never
}

func (t shown) of(g *sim.Consumer) verdict.Verdict {
	for _, v := range t.verdicts {
		if v.Group == g.Group {
			return v
		}
	}
	return verdict.Verdict{}
}

func pages(g *sim.Consumer) func(shown) bool {
	return func(t shown) bool { return t.of(g).Severity == alertconfig.Critical }
}

func alerts(g *sim.Consumer, name verdict.AlertName) func(shown) bool {
	return func(t shown) bool {
		return slices.ContainsFunc(t.of(g).Alerts, func(a verdict.Alert) bool { return a.Name == name })
	}
}

func pagesFor(topic *sim.Topic, reason protect.ProblemReason) func(shown) bool {
	return func(t shown) bool {
		return slices.ContainsFunc(t.status.Problems, func(p protect.Problem) bool { return p.Topic == topic.Name && p.Reason == reason && p.Critical })
	}
}

// messageChanges counts how often a group's message or one of protect's changed between two times.
func (s *incident) messageChanges(g *sim.Consumer, from, to model.Millis) (n int) {
	var last string
	for _, t := range s.shown {
		var text string
		if v := t.of(g); v.Decision != nil {
			text = wording.Message(v.Decision, shell.NoLogin)
		}
		for _, p := range t.status.Problems {
			text += " | " + p.Message
		}
		if t.at > from && t.at <= to && text != last {
			s.Trace = append(s.Trace, "shown at "+t.at.Duration().String()+": "+string(t.of(g).Severity)+": "+text)
			n++
		}
		last = text
	}
	return n
}
