package player

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/alertconfig"
)

// FirstPoll is how long after time 0 the polls begin, so that none coincides with a commit.
const FirstPoll = sim.Second

// exporter is the timer of a running exporter, with its files.
type exporter struct {
	cluster *sim.Cluster
	out     *transcript
	admin   *admin

	Settings  alertconfig.Settings
	Policy    *policy.Policy // nil unless it runs protect
	stateFile bytes.Buffer
	Gaps      sim.Gaps
	sources   []*source
	// Polled are called with the result of each poll.
	Polled []func(*engine.Result)

	// FiguresUnchecked is set if the figures in messages are not compared with the truth. The floors always are.
	FiguresUnchecked bool
	// AlertsUnchecked is set if a story has its own judge of the alerts. Of the truth check, only that of the floors remains.
	AlertsUnchecked bool

	// These are passed on to sim.Collector.
	excluded    []string
	large       bool
	readsFiles  bool
	readsDisks  bool
	lossRecords int
	Wrap        func(engine.Predictor) engine.Predictor

	StartsLater bool
	starts      int
	// These are nil while it is stopped.
	collector  *sim.Collector
	Engine     *engine.Engine
	controller *protect.Controller
}

func newExporter(c *sim.Cluster, out *transcript) *exporter {
	e := &exporter{cluster: c, out: out, admin: &admin{cluster: c, out: out}}
	for _, b := range c.Brokers {
		b.Lag = 0 // protect cannot wait for a change to show, because the clock stands still during a poll
	}
	c.After(FirstPoll-c.Elapsed(), func() {
		if e.starts == 0 && !e.StartsLater {
			e.start()
		}
		e.poll()
		c.Every(c.Poll, e.poll)
	})
	return e
}

func (e *exporter) Now() model.Instant { return e.cluster.Now }

func (e *exporter) control(action string) error {
	action, forgets := strings.CutSuffix(action, " without state")
	if action != "start" && action != "stop" && action != "restart" {
		return fmt.Errorf("the exporter cannot %q", action)
	}
	if action != "start" {
		e.stop()
	}
	if forgets {
		e.stateFile.Reset()
	}
	if action != "stop" {
		e.start()
	}
	return nil
}

func (e *exporter) start() {
	e.starts++
	e.collector = &sim.Collector{Cluster: e.cluster, Now: e.Now, Large: e.large, ReadsFiles: e.readsFiles, ReadsDisks: e.readsDisks, LossRecords: e.lossRecords}
	e.collector.Excluded, e.collector.WrapPredictor = e.excluded, e.Wrap
	e.out.Judge.Hidden, e.out.Judge.Needs.Policy = e.excluded, e.Policy
	e.Engine = e.collector.NewEngine()
	if e.stateFile.Len() > 0 {
		saved, _, err := statefile.Decode(bytes.NewReader(e.stateFile.Bytes()))
		e.out.Fail(err)
		e.Engine.Restore(saved)
	} else {
		e.out.Judge.NoteNewExporter()
	}
	if e.Policy != nil {
		e.controller = &protect.Controller{
			Policy: e.Policy, Cluster: e.admin, Store: e.admin, Instance: fmt.Sprint("instance-", e.starts), Logger: slog.New(slog.DiscardHandler),
			Clock: func() time.Time { return time.UnixMilli(int64(e.Now())) }, Sleep: func(time.Duration) {},
		}
	}
}

func (e *exporter) stop() {
	if e.Engine == nil {
		return
	}
	if e.controller != nil {
		e.controller.Stop(context.Background())
	}
	if hasPolled := e.Engine.Last().Report != nil; hasPolled { // Until then, an exporter leaves its state file alone.
		e.stateFile.Reset()
		e.out.Fail(statefile.Encode(&e.stateFile, e.Engine.Save()))
	}
	e.collector, e.Engine, e.controller = nil, nil, nil
}

func (e *exporter) poll() {
	e.out.addTruth()
	e.out.Judge.NoteFacts()
	if e.Engine == nil {
		e.out.Judge.Delivery.Miss(e.Now())
		return
	}
	in := engine.Input{Snapshot: e.collector.Poll(e.Gaps), Settings: e.Settings}
	for _, src := range e.sources {
		src.replaceGroup(in.Snapshot)
	}
	if e.controller != nil {
		in.Protect = func(p lowering.Poll) *protect.Status { return e.controller.Step(context.Background(), p) }
	}
	result := e.Engine.Step(context.Background(), in)
	if result.Report == nil {
		e.out.Judge.Delivery.Miss(e.Now())
	} else {
		e.out.Judge.Delivery.Serve(e.Now(), judges.ServedAlerts(result.Verdicts, result.Incidents))
	}
	linesBefore := len(e.out.Lines)
	e.out.addResult(result)
	if hasChanged := len(e.out.Lines) > linesBefore; hasChanged || result.Polls%pollsPerStartCheck == 0 {
		e.checkStartAnswers(result)
	}
	mayKeepOldMessage := e.Gaps != (sim.Gaps{})
	checksAlerts := !mayKeepOldMessage && !e.AlertsUnchecked
	if checksAlerts {
		e.out.Judge.CheckEnds(result)
		e.out.Judge.CheckPages(result)
	}
	if checksAlerts && !e.FiguresUnchecked {
		e.out.Judge.CheckPoll(result)
	}
	for _, notify := range e.Polled {
		notify(result)
	}
	if result.Report != nil && len(result.Report.Sample) > 0 {
		interval, running := model.SampleInterval(e.cluster.Poll), e.Engine
		for wait := interval; wait < e.cluster.Poll; wait += interval {
			e.cluster.After(wait, func() { e.sample(running) })
		}
	}
}

// sample reads the offsets of the pairs near a deletion, unless the engine that asked for them has stopped.
func (e *exporter) sample(asked *engine.Engine) {
	if e.Engine != asked {
		return
	}
	if result := e.Engine.ObserveSamples(e.collector.Sample(e.Engine.Last().Report.Sample)); result != nil {
		e.out.addTruth()
		e.out.addResult(result)
	}
}

// IsNew reports whether a result is the first of an exporter that has started without a state file.
func (e *exporter) IsNew(result *engine.Result) bool {
	return result.Polls == 1 && e.stateFile.Len() == 0
}
