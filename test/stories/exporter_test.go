package stories

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// firstPoll is how long after time 0 the polls begin, so that none coincides with a commit.
const firstPoll = sim.Second

// exporter is the timer of a running exporter, with its files.
type exporter struct {
	cluster *sim.Cluster
	out     *transcript
	admin   *admin

	settings  alertconfig.Settings
	policy    *policy.Policy // nil unless it runs protect
	stateFile bytes.Buffer
	gaps      sim.Gaps
	sources   []*source
	// polled are called with the result of each poll.
	polled []func(*engine.Result)

	// figuresUnchecked is set if the figures in messages are not compared with the truth. The floors always are.
	figuresUnchecked bool
	// alertsUnchecked is set if a story has its own judge of the alerts. Of the truth check, only that of the floors remains.
	alertsUnchecked bool

	// These are passed on to sim.Collector.
	excluded    []string
	large       bool
	readsFiles  bool
	readsDisks  bool
	lossRecords int
	wrap        func(engine.Predictor) engine.Predictor

	startsLater bool
	starts      int
	// These are nil while it is stopped.
	collector  *sim.Collector
	engine     *engine.Engine
	controller *protect.Controller
}

func newExporter(c *sim.Cluster, out *transcript) *exporter {
	e := &exporter{cluster: c, out: out, admin: &admin{cluster: c, out: out}}
	for _, b := range c.Brokers {
		b.Lag = 0 // protect cannot wait for a change to show, because the clock stands still during a poll
	}
	c.After(firstPoll-c.Elapsed(), func() {
		if e.starts == 0 && !e.startsLater {
			e.start()
		}
		e.poll()
		c.Every(c.Poll, e.poll)
	})
	return e
}

func (e *exporter) now() model.Instant { return e.cluster.Now }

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
	e.collector = &sim.Collector{Cluster: e.cluster, Now: e.now, Large: e.large, ReadsFiles: e.readsFiles, ReadsDisks: e.readsDisks, LossRecords: e.lossRecords}
	e.collector.Excluded, e.collector.WrapPredictor = e.excluded, e.wrap
	e.out.check.hidden, e.out.check.needs.policy = e.excluded, e.policy
	e.engine = e.collector.NewEngine()
	if e.stateFile.Len() > 0 {
		saved, _, err := statefile.Decode(bytes.NewReader(e.stateFile.Bytes()))
		e.out.fail(err)
		e.engine.Restore(saved)
	} else {
		e.out.check.noteNewExporter()
	}
	if e.policy != nil {
		e.controller = &protect.Controller{
			Policy: e.policy, Cluster: e.admin, Store: e.admin, Instance: fmt.Sprint("instance-", e.starts), Logger: slog.New(slog.DiscardHandler),
			Clock: func() time.Time { return time.UnixMilli(int64(e.now())) }, Sleep: func(time.Duration) {},
		}
	}
}

func (e *exporter) stop() {
	if e.engine == nil {
		return
	}
	if e.controller != nil {
		e.controller.Stop(context.Background())
	}
	if hasPolled := e.engine.Last().Report != nil; hasPolled { // Until then, an exporter leaves its state file alone.
		e.stateFile.Reset()
		e.out.fail(statefile.Encode(&e.stateFile, e.engine.Save()))
	}
	e.collector, e.engine, e.controller = nil, nil, nil
}

func (e *exporter) poll() {
	e.out.addTruth()
	e.out.check.noteFacts()
	if e.engine == nil {
		return
	}
	in := engine.Input{Snapshot: e.collector.Poll(e.gaps), Settings: e.settings}
	for _, src := range e.sources {
		src.replaceGroup(in.Snapshot)
	}
	if e.controller != nil {
		in.Protect = func(p lowering.Poll) *protect.Status { return e.controller.Step(context.Background(), p) }
	}
	result := e.engine.Step(context.Background(), in)
	linesBefore := len(e.out.lines)
	e.out.addResult(result)
	if hasChanged := len(e.out.lines) > linesBefore; hasChanged || result.Polls%pollsPerStartCheck == 0 {
		e.checkStartAnswers(result)
	}
	mayKeepOldMessage := e.gaps != (sim.Gaps{})
	checksAlerts := !mayKeepOldMessage && !e.alertsUnchecked
	if checksAlerts {
		e.out.check.checkEnds(result)
		e.out.check.checkPages(result)
	}
	if checksAlerts && !e.figuresUnchecked {
		e.out.check.checkPoll(result)
	}
	for _, notify := range e.polled {
		notify(result)
	}
	if result.Report != nil && len(result.Report.Sample) > 0 {
		interval, running := model.SampleInterval(e.cluster.Poll), e.engine
		for wait := interval; wait < e.cluster.Poll; wait += interval {
			e.cluster.After(wait, func() { e.sample(running) })
		}
	}
}

// sample reads the offsets of the pairs near a deletion, unless the engine that asked for them has stopped.
func (e *exporter) sample(asked *engine.Engine) {
	if e.engine != asked {
		return
	}
	if result := e.engine.ObserveSamples(e.collector.Sample(e.engine.Last().Report.Sample)); result != nil {
		e.out.addTruth()
		e.out.addResult(result)
	}
}

// isNew reports whether a result is the first of an exporter that has started without a state file.
func (e *exporter) isNew(result *engine.Result) bool {
	return result.Polls == 1 && e.stateFile.Len() == 0
}

// check does what check --from does. An argument is the value of --within.
func (e *exporter) check(args []string) (err error) {
	within := query.NoHorizon
	if len(args) > 0 {
		if within, err = time.ParseDuration(args[0]); err != nil {
			return err
		}
	}
	if e.engine == nil || e.engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	result := *e.engine.Last()
	result.Report = result.Report.Map(func(f *forecast.Pair) *forecast.Pair {
		return new(verdict.Judged(*f, result.Protection.Extensions()))
	})
	result.Findings = nil
	check := query.Check(&result, e.now(), within, query.Filter{}, true).Collect()
	var text strings.Builder
	err = check.Summary(&text, e.now())
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	e.out.addf("check exits with %d: %s", check.Exit, lines[len(lines)-1])
	return err
}

// status prints whether protect covers each group that its policy names.
func (e *exporter) status() error {
	if e.engine == nil || e.engine.Last().Protection == nil {
		return errors.New("protect has not polled")
	}
	for _, line := range e.engine.Last().Protection.Coverage {
		if line.Group != "" {
			e.out.addf("status: %s: %s", line.Subject(), line.Detail)
		}
	}
	return nil
}

// plan does what plan --from does. Each argument is a value of --set.
func (e *exporter) plan(settings []string) error {
	if e.engine == nil || e.engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	changes, err := query.ParseChanges(settings)
	if err != nil {
		return err
	}
	var text strings.Builder
	err = query.Plan(e.engine.Last(), e.now(), query.Filter{}, 0, changes, 0).Summary(&text, e.now())
	sections := strings.Split(strings.TrimSpace(text.String()), "\n\n")
	for line := range strings.Lines(strings.Join(sections[2:], "\n")) {
		e.out.addf("plan: %s", strings.TrimSpace(line))
	}
	return err
}
