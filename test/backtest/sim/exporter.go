package sim

import (
	"context"
	"math/rand"
	"slices"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/internal/scaled"
	"kafka-retention-exporter/test/backtest/track"
	"kafka-retention-exporter/verdict"
)

// Exporter configures the simulated exporter.
type Exporter struct {
	Poll     model.Millis // The interval between polls.
	Jitter   model.Millis // The longest delay of a poll.
	Takes    model.Millis // The longest duration of a poll.
	Missed   float64      // The fraction of polls that are skipped.
	Away     []interval   // The outages, in which there are no polls.
	Fails    float64      // The fraction of reads that fail.
	Restarts []model.Instant
	Remember bool         // The exporter has a state file.
	Skew     model.Millis // The exporter's clock minus the broker's.
}

// These are the names of the simulated topic and group in the snapshots.
const (
	topicName = "t"
	groupName = "g"
)

// key names the simulated partition.
var key = model.PartitionKey{Topic: topicName}

// exporter stands in for the collector and feeds the real engine.
//
// Like the collector, it keeps its last readings between polls, and uses them when a read fails or is not yet due. A
// restart drops those readings and makes a new engine, which recalls the old one's memory only with a state file.
// lostBefore plus counter is always the number of lost offsets counted in the episode.
type exporter struct {
	Exporter
	plan       *Plan
	random     *rand.Rand
	pred       *predictor.Predictor
	engine     *engine.Engine
	restarts   []model.Instant // The restarts that are still to come.
	restored   bool            // The last start used a state file.
	lostBefore int64           // The lost offsets counted before the last restart without a state file.
	counter    int64           // The lost offsets in the last forecast.
	took       []time.Duration // How long each of the predictor's reports took.

	last           model.Partition  // The simulated partition in the previous poll.
	lastPartitions model.Partitions // All partitions of the previous poll, with the neighbours.
	settings       map[model.BrokerID]model.Read[model.Settings]
	groups         map[string]model.Group
	topicID        model.TopicID // The topic id at the last read of the metadata.
	oldestOf       model.Offset  // The log start whose timestamp has been looked up, or -1.

	// These are the times of the last reads of the size, the follower's log start, the config and the metadata. They
	// are 0 before the first read.
	sizedAt, followerReadAt, configAt, metaAt model.Instant

	onOffsetFetch func(read bool)          // Each attempt to read the committed offsets calls this with its success.
	sized         model.Maybe[model.Bytes] // The bytes ever produced; known only if this poll read the size.
	seen          track.Seen               // What this poll gives the baseline rules.
	readSchedule  model.ReadSchedule       // The reads that the predictor allows to be deferred.
	rereadStart   bool                     // The log start must not be deferred until a read of it succeeds.
}

// These are the simulated exporter's intervals between reads, and its clock tolerance.
const (
	sizesEvery     = 10 * minute
	configsEvery   = minute
	metadataEvery  = minute
	replicasEvery  = 5 * minute
	clockTolerance = second // --clock.tolerance
)

func newExporter(p *Plan, w *world) *exporter {
	e := &exporter{Exporter: p.Exporter, plan: p, random: rand.New(rand.NewSource(p.seed(8))), restarts: p.Exporter.Restarts}
	e.start(w)
	return e
}

// start resets the exporter to an empty state.
func (e *exporter) start(w *world) {
	e.pred = predictor.New(predictor.Config{Poll: e.Poll, ClockTolerance: clockTolerance})
	e.engine = engine.New(engine.Config{
		Predictor: timedPredictor{e.pred, &e.took}, Lookup: w.lookup, Now: func() model.Instant { return e.clock(w) },
		Interval: e.Poll, MaxAge: engine.MaxAge(e.Poll),
	})
	e.last = model.Partition{}
	e.lastPartitions = model.Partitions{}
	e.groups = nil
	e.settings = map[model.BrokerID]model.Read[model.Settings]{}
	e.sizedAt = 0
	e.followerReadAt = 0
	e.configAt = 0
	e.metaAt = 0
	e.oldestOf = -1
	e.readSchedule = model.ReadSchedule{}
	e.rereadStart = false
}

// restart simulates a process restart, with the state file if there is one.
func (e *exporter) restart(w *world) {
	before := e.engine.Save()
	e.start(w)
	e.restored = e.Remember
	if e.Remember {
		e.engine.Restore(before)
		return
	}
	e.lostBefore += e.counter
	e.counter = 0
}

// spent returns the time spent forecasting, as the median duration of a report times the number of reports. A sum
// would include other load on the machine.
func (e *exporter) spent() time.Duration {
	if len(e.took) == 0 {
		return 0
	}
	slices.Sort(e.took)
	return e.took[len(e.took)/2] * time.Duration(len(e.took))
}

// coldStart reports whether this is the first poll after a start without a state file.
func (e *exporter) coldStart() bool { return e.engine.Last().Polls == 1 && !e.restored }

// schedule adds jitter to the time of a poll.
func (e *exporter) schedule(due model.Instant) model.Instant {
	at := due
	if e.Jitter > 0 {
		at = at.Add(model.Millis(e.random.Int63n(int64(e.Jitter))))
	}
	return at
}

// misses reports whether a poll is skipped. It always draws a number, so that an outage does not
// shift the random sequence.
func (e *exporter) misses(at model.Instant) bool {
	missed := e.random.Float64() < e.Missed
	return missed || within(e.Away, at)
}

// poll reads the world, which advances the world's time, and runs the engine on the snapshot. ok is false while the
// leader is down.
func (e *exporter) poll(w *world) (p track.Poll, ok bool) {
	if len(e.restarts) > 0 && w.now >= e.restarts[0] {
		e.restarts = e.restarts[1:]
		e.restart(w)
	}
	started := w.now
	wait := e.random.Float64()
	if w.down() {
		return p, false
	}
	result := e.engine.Step(context.Background(), engine.Input{Snapshot: e.read(w, wait), Settings: scaled.Settings(e.plan.Retention)})
	report := result.Report
	e.readSchedule = report.ReadSchedule
	p = track.Poll{At: started, Fresh: e.coldStart(), Seen: e.baselineInputs(w)}
	p.Severity = model.Known(string(verdict.SeverityOf(result.Verdicts, groupName, topicName)))
	p.Deadline = deadlineOf(result.Verdicts)
	for _, f := range report.All() {
		if f.Key == (model.PairKey{Group: groupName, PartitionKey: key}) {
			p.Said = *f
			e.counter = f.Losses.Lost
		}
	}
	return p, true
}

// deadlineOf returns the deadline of the verdict on the simulated group and topic.
func deadlineOf(verdicts []verdict.Verdict) model.Maybe[model.Instant] {
	for i := range verdicts {
		if v := &verdicts[i]; v.Group == groupName && v.Topic == topicName {
			return v.Deadline
		}
	}
	return model.Maybe[model.Instant]{}
}

// clock returns the exporter's skewed time.
func (e *exporter) clock(w *world) model.Instant { return w.now.Add(e.Skew) }

// timedPredictor records how long each report takes.
type timedPredictor struct {
	*predictor.Predictor
	took *[]time.Duration
}

func (p timedPredictor) Report(now model.Instant) *forecast.Report {
	began := time.Now()
	report := p.Predictor.Report(now)
	*p.took = append(*p.took, time.Since(began))
	return report
}

// lookup is a [engine.LookupFunc] that never fails.
func (w *world) lookup(_ context.Context, now func() model.Instant, batch []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	results := make([]model.LookupResult, 0, len(batch))
	for _, q := range batch {
		records, start := w.recordsOf(q.Key)
		results = append(results, model.LookupResult{TimestampLookup: q, OffsetAndTimestamp: records.firstSince(q.At, start), Asked: now()})
	}
	return results, nil
}

// baselineInputs returns the inputs of the baseline rules, whose reads are never deferred.
func (e *exporter) baselineInputs(w *world) track.Seen {
	s := e.seen
	s.Committed = -1
	if commit, ok := e.groups[groupName].Offsets.Get(key).Get(); ok {
		s.Committed = commit.Offset
	}
	s.Next = w.records.timestampOf(max(s.Committed, s.Start))
	s.Oldest = w.records.timestampOf(s.Start)
	return s
}
