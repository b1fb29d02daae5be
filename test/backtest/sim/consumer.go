package sim

import (
	"math/rand"
	"slices"

	"kafka-retention-exporter/model"
)

// Reader configures the simulated consumer group.
type Reader struct {
	PerMs float64      // The highest consumption rate, in records per millisecond.
	Noise float64      // The relative standard deviation of the rate from commit to commit.
	Gap   model.Millis // The interval between commits.
	// Spells override the rate or the group state for a time.
	Spells []Spell
	// Runs are the start times of a batch job. Each run reads to the log end.
	Runs []model.Instant
	// Late holds the periods in which a run was overdue.
	Late []interval
	// Resets are offset resets, in time order.
	Resets []Seek
	// Behind is how long before the exporter's start the first unread record was written.
	Behind model.Millis
	// Born is the time of the first commit, Expires when the committed offset expires.
	Born, Expires model.Instant
	// LatestOnLoss selects auto.offset.reset=latest instead of earliest.
	LatestOnLoss bool
	Protocol     string // The group's protocol type; empty for a group that commits without joining.
	Kind         model.GroupKind
	// Sound is set if the group always recovers, so no loss follows after the episode.
	Sound bool
	// Width is the number of further partitions that the group reads, all without lag.
	Width int
}

// Spell is a period in which the consumption rate is multiplied by Times. State, if set, overrides
// the group state.
type Spell struct {
	interval
	Times float64
	State string
}

// Seek resets the committed offset to the log start or the log end.
type Seek struct {
	At       model.Instant
	ToLatest bool
}

// consumerState is the simulated group while an episode runs.
//
// The group has no committed offset until its first commit, and loses it when it expires or the topic is deleted. At
// each commit it does one of three things: it applies an offset reset that is due, it stays where it is because it is
// paused, or it reads and commits. A batch job is paused between its runs; a run begins at its scheduled time and ends
// at the log end. A commit moves the committed offset back only through a reset.
type consumerState struct {
	Reader
	random    *rand.Rand
	due       model.Instant // The time of the next commit.
	last      model.Instant // The time of the previous commit.
	read      float64       // The offset up to which the group has read, with the fraction of a record.
	committed model.Offset
	exists    bool                       // The group has a committed offset.
	movedAt   model.Instant              // When the committed offset last changed.
	rewound   model.Maybe[model.Instant] // When a reset last moved the committed offset back.
	advances  int                        // How often the committed offset has advanced since the last rewind.
	resets    []Seek                     // The resets that are still to come.
	run       int                        // The index in Runs of the batch job's next run.
	running   bool                       // A run of the batch job is under way.
}

func (g Reader) begin(at model.Instant, seed int64) *consumerState {
	return &consumerState{Reader: g, random: rand.New(rand.NewSource(seed)), due: at, last: at, movedAt: at, resets: g.Resets}
}

// next returns the time of the next commit.
func (g *consumerState) next() model.Instant { return max(g.due, g.Born) }

// override returns the Spell in effect at t. If there is none, it returns a Spell that changes nothing.
func (g *consumerState) override(t model.Instant) Spell {
	i := slices.IndexFunc(g.Spells, func(s Spell) bool { return t >= s.from && t < s.to })
	if i < 0 {
		return Spell{Times: 1}
	}
	return g.Spells[i]
}

// groupState returns the state that ListGroups reports.
func (g *consumerState) groupState(t model.Instant) string {
	if g.Protocol == "" {
		return "Empty" // A group that only commits never has members.
	}
	if state := g.override(t).State; state != "" {
		return state
	}
	if g.betweenRuns() {
		return "Empty"
	}
	return "Stable"
}

// paused reports whether the group reads nothing at t.
func (g *consumerState) paused(t model.Instant) bool {
	return g.override(t).Times == 0 || g.betweenRuns()
}

// betweenRuns reports whether the group is a batch job that waits for its next run.
func (g *consumerState) betweenRuns() bool { return g.Runs != nil && !g.running }

// commit lets the group read for the time since its last commit, and commits the offset that it reaches. start and end
// are the log start and log end offsets.
func (g *consumerState) commit(now model.Instant, start, end model.Offset) {
	span := now.Sub(g.last)
	g.last, g.due = now, now.Add(g.Gap)
	noise := max(0, 1+g.Noise*g.random.NormFloat64())
	if now >= g.Expires {
		g.exists = false
		g.due = model.Forever
		return
	}
	if !g.exists {
		// The first commit only marks where the group begins.
		g.exists = true
		g.read = max(g.read, float64(start))
		span = 0
	}
	if len(g.resets) > 0 && now >= g.resets[0].At {
		g.seek(now, start, end)
		return
	}
	g.startRun(now)
	if g.paused(now) {
		return
	}
	if g.read < float64(start) {
		g.read = float64(start)
		if g.LatestOnLoss {
			g.read = float64(end)
		}
	}
	s := g.override(now)
	g.read = min(g.read+g.PerMs*s.Times*noise*float64(span), float64(end))
	if g.Runs != nil && g.read >= float64(end) {
		g.running = false
	}
	g.advance(now, model.Offset(g.read))
}

// startRun starts a run of the batch job if one has become due.
func (g *consumerState) startRun(now model.Instant) {
	for g.run < len(g.Runs) && now >= g.Runs[g.run] {
		g.running = true
		g.run++
	}
}

// seek applies the next offset reset, which moves the committed offset to the log start or the log end.
func (g *consumerState) seek(now model.Instant, start, end model.Offset) {
	to := start
	if g.resets[0].ToLatest {
		to = end
	}
	g.resets = g.resets[1:]
	if to < g.committed {
		g.rewound, g.advances = model.Known(now), 0
	}
	g.read = float64(to)
	g.committed, g.movedAt = to, now
}

// advance commits an offset if it is above the committed one.
func (g *consumerState) advance(now model.Instant, to model.Offset) {
	if to <= g.committed {
		return
	}
	g.committed, g.movedAt = to, now
	g.advances++
}

// nextRun estimates the latest start of a batch job's next run: the interval between its last two runs, plus 5%, after
// the last. ok is false if the group is no batch job, has run less than twice, is running or is overdue.
func (g *consumerState) nextRun(now model.Instant) (next model.Instant, ok bool) {
	if g.Runs == nil || g.running || g.run < 2 {
		return 0, false
	}
	last := g.Runs[g.run-1]
	period := last.Sub(g.Runs[g.run-2])
	next = last.Add(period + period/20)
	return next, now <= next
}
