package sim

import (
	"context"
	"math/rand"
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/backtest/internal/scaled"
	"kafka-retention-exporter/predictor/backtest/track"
)

// Exporter configures the simulated exporter.
type Exporter struct {
	Poll     model.Millis
	Jitter   model.Millis // maximum delay of a poll
	Takes    model.Millis // maximum duration of a poll
	Missed   float64      // fraction of polls that are skipped
	Away     []interval   // outages without polls
	Fails    float64      // fraction of reads that fail
	Restarts []model.Instant
	Remember bool         // use a state file
	Skew     model.Millis // exporter clock minus broker clock
}

// Names in the snapshots.
const (
	topicName = "t"
	groupName = "g"
)

var key = model.PartitionKey{Topic: topicName}

// exporter stands in for the collector and feeds the real engine.
type exporter struct {
	Exporter
	plan           *Plan
	random         *rand.Rand
	pred           *predictor.Predictor
	engine         *engine.Engine
	restarts       []model.Instant
	restored       bool  // the last start used a state file
	lostBefore     int64 // offsets counted lost before restarts without a state file
	counter        int64
	took           []time.Duration                        // duration of each report
	last           model.Partition                        // from the previous poll
	lastPartitions map[model.PartitionKey]model.Partition // from the previous poll, neighbours included
	settings       map[model.BrokerID]model.Read[model.Settings]
	sizedAt        model.Instant
	followerReadAt model.Instant
	oldestOf       model.Offset // the log start whose timestamp has been looked up
	configAt       model.Instant
	metaAt         model.Instant
	topicID        model.TopicID   // from the last metadata read
	onOffsetFetch  func(read bool) // called at each attempt to read committed offsets
	groups         map[string]model.Group
	sized          model.Maybe[model.Bytes] // total bytes produced, if this poll read the size
	seen           track.Seen
	readSchedule   model.Attention // reads that may be deferred
	rereadStart    bool            // do not defer the log start until a read succeeds
}

// Read intervals and clock tolerance of the simulated exporter.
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
	e.last, e.lastPartitions, e.groups = model.Partition{}, nil, nil
	e.settings = map[model.BrokerID]model.Read[model.Settings]{}
	e.sizedAt, e.followerReadAt, e.configAt, e.metaAt, e.oldestOf = 0, 0, 0, 0, -1
	e.readSchedule, e.rereadStart = model.Attention{}, false
}

// restart simulates a process restart, with the state file if there is one.
func (e *exporter) restart(w *world) {
	before := e.engine.Memory()
	e.start(w)
	e.restored = e.Remember
	if e.Remember {
		e.engine.Recall(before)
		return
	}
	e.lostBefore, e.counter = e.lostBefore+e.counter, 0
}

// spent returns the median report duration times the number of reports. A sum would include other
// load on the machine.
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

// poll reads the world, advancing its time, and forecasts. ok is false while the broker is down.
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
	e.readSchedule = report.Attention
	p = track.Poll{At: started, Fresh: e.coldStart(), Seen: e.baselineInputs(w)}
	p.Severity = model.Known(string(verdict.SeverityOf(result.Verdicts, groupName, topicName)))
	p.Deadline = deadlineOf(result.Verdicts)
	for _, f := range report.Pairs {
		if f.Key == (model.PairKey{Group: groupName, PartitionKey: key}) {
			p.Said = f
			e.counter = f.LostOffsets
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

func (p timedPredictor) Report(now model.Instant) *predictor.Report {
	began := time.Now()
	report := p.Predictor.Report(now)
	*p.took = append(*p.took, time.Since(began))
	return report
}

// lookup is a [engine.LookupFunc] that never fails.
func (w *world) lookup(_ context.Context, now func() model.Instant, batch []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem) {
	results := make([]model.TimeAnswer, 0, len(batch))
	for _, q := range batch {
		records, start := w.recordsOf(q.Key)
		results = append(results, model.TimeAnswer{TimeQuestion: q, Stamped: records.firstSince(q.At, start), Asked: now()})
	}
	return results, nil
}

// baselineInputs returns the inputs of the baseline rules, whose reads are never deferred.
func (e *exporter) baselineInputs(w *world) track.Seen {
	s := e.seen
	s.Committed = -1
	if commit, ok := e.groups[groupName].Offsets[key].Get(); ok {
		s.Committed = commit.Offset
	}
	s.Next = w.records.timestampOf(max(s.Committed, s.Start))
	s.Oldest = w.records.timestampOf(s.Start)
	return s
}
