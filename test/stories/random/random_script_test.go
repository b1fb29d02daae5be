package random

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// script collects the commands of a story that is drawn from a seed.
type script struct {
	random   *rand.Rand
	cluster  []string // These commands have no time.
	commands []timedCommand
	end      model.Millis
}

type timedCommand struct {
	at   model.Millis
	text string
}

func newScript(seed uint64) script { return script{random: rand.New(rand.NewPCG(seed, 0))} }

func (s *script) between(low, high float64) float64 { return low + (high-low)*s.random.Float64() }

func (s *script) logBetween(low, high float64) float64 {
	return math.Exp(s.between(math.Log(low), math.Log(high)))
}

// duration draws whole ticks from a log-uniform distribution.
func (s *script) duration(low, high model.Millis) model.Millis {
	return wholeTicks(s.logBetween(float64(low), float64(high)))
}

// moment draws whole ticks from a uniform distribution.
func (s *script) moment(from, to model.Millis) model.Millis {
	return wholeTicks(s.between(float64(from), float64(to)))
}

func wholeTicks(ms float64) model.Millis {
	return model.Millis(ms) / judges.Defaults.Tick * judges.Defaults.Tick
}

// oneIn is true once in n calls, on average.
func (s *script) oneIn(n int) bool { return s.random.IntN(n) == 0 }

func (s *script) oneOf(choices ...string) string { return choices[s.random.IntN(len(choices))] }

// describe adds a command without a time.
func (s *script) describe(format string, args ...any) {
	s.cluster = append(s.cluster, fmt.Sprintf(format, args...))
}

// add adds a command with a time. Commands may be added in any order.
func (s *script) add(at model.Millis, format string, args ...any) {
	s.commands = append(s.commands, timedCommand{at, fmt.Sprintf(format, args...)})
}

// drawDailyTraffic gives the topic orders a daily pattern with noise, around a mean of so many records a second.
func (s *script) drawDailyTraffic(rate float64) {
	s.describe("topic orders rate=%.2f", rate)
	daily := backtest.Daily(s.between(0, 0.8), s.duration(sim.Hour, sim.Day))
	for at := model.Millis(0); at < s.end; at += 2 * sim.Hour {
		s.add(at, "topic orders rate=%.2f", rate*daily(model.Instant(at))*s.between(0.8, 1.2))
	}
}

// healthyGroups read the same topic as billing, and lose nothing.
var healthyGroups = []string{"steady", "deployed", "scheduled"}

// drawKind draws the protocol of a group, and what its commits are like.
func (s *script) drawKind() string {
	return strings.Join(strings.Fields(s.oneOf("", "", "kip848", "assign")+" "+s.oneOf("", "lazy")+" "+s.oneOf("", "", "noepoch")), " ")
}

// drawHealthyGroups adds the healthyGroups. shortest is for how long the cluster keeps both records and offsets.
func (s *script) drawHealthyGroups(shortest model.Millis) {
	s.describe("group steady orders %s", s.drawKind())
	s.describe("commit steady %s", s.oneOf("10s", "1m", "5m"))

	s.describe("group deployed orders %s", s.drawKind())
	for at := s.moment(0, sim.Day); at < s.end; at += s.moment(sim.Hour, sim.Day) {
		s.add(at, "stop deployed")
		s.add(at+s.duration(sim.Minute, 10*sim.Minute), "read deployed 10")
	}

	s.describe("group scheduled orders %s", s.oneOf("", "kip848", "assign", "noepoch"))
	s.add(0, "batch scheduled %s", judges.Clock(s.duration(sim.Hour/2, min(sim.Day, shortest/4))))
}

// text returns the story file, without the commands after its end.
func (s *script) text() string {
	commands := slices.DeleteFunc(slices.Clone(s.commands), func(c timedCommand) bool { return c.at > s.end })
	commands = append(commands, timedCommand{s.end, "end"})
	slices.SortStableFunc(commands, func(a, b timedCommand) int { return cmp.Compare(a.at, b.at) })

	var out strings.Builder
	out.WriteString(strings.Join(s.cluster, "\n") + "\n\n")
	for _, c := range commands {
		fmt.Fprintf(&out, "%s %s\n", judges.Clock(c.at), c.text)
	}
	return out.String()
}
