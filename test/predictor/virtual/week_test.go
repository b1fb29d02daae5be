package virtual

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs/audit"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/invariants"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	retention = 36 * time.Hour
	check     = 5 * time.Minute
	clockSkew = time.Minute
)

var orders = model.PartitionKey{Topic: "orders"}

// observation is a forecast and the broker time at which it was made.
type observation struct {
	at model.Instant
	forecast.Pair
}

// week is a cluster and an exporter that watches it.
type week struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	begin   time.Time
	poll    time.Duration
	tick    time.Duration // produce and commit interval
	file    string
	log     locked.Buffer

	end       model.Offset
	committed map[string]model.Offset
	observed  map[string][]observation
	audits    []audit.Results // the last audit of each exporter run
	restarts  int
}

// recorder is a predictor that records its reports.
type recorder struct {
	*predictor.Predictor
	week *week
}

func (e recorder) Report(now model.Instant) *forecast.Report {
	r := e.Predictor.Report(now)
	for _, f := range r.All() {
		name := f.Key.Group
		e.week.observed[name] = append(e.week.observed[name], observation{model.InstantOf(time.Now()), *f})
	}
	e.week.audits[len(e.week.audits)-1] = r.Audit
	return r
}

// watch runs an exporter with a skewed clock until ctx ends.
func (w *week) watch(ctx context.Context) {
	config := collector.Default()
	config.Brokers, config.Dial = w.cluster.Addresses(), w.cluster.Dial
	w.audits = append(w.audits, audit.Results{})
	logger := slog.New(slog.NewTextHandler(&w.log, nil))
	r, err := app.NewWithHooks(exporter.Config{Cluster: config, PollInterval: w.poll, ClockTolerance: clockSkew, StateFile: w.file}, logger, app.Hooks{
		Clock:         func() time.Time { return time.Now().Add(clockSkew) },
		WrapPredictor: func(p *predictor.Predictor) engine.Predictor { return recorder{p, w} },
	})
	if err != nil {
		w.t.Error(err)
		return
	}
	defer r.Close()
	handler, err := r.Handler("/metrics")
	if err != nil {
		w.t.Error(err)
		return
	}
	checker := invariants.New()
	scraping, ended := make(chan struct{}), ctx.Done()
	go func() {
		defer close(scraping)
		for {
			select {
			case <-ended:
				return
			case <-time.After(time.Hour):
			}
			page := httptest.NewRecorder()
			handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
			if err := checker.Check(page.Body); err != nil {
				w.t.Errorf("%v: %v", time.Since(w.begin), err)
			}
		}
	}()
	r.Run(ctx)
	<-scraping
}

// produce appends one tick's records: most on weekdays, fewer on weekends and at night.
func (w *week) produce() {
	now := time.Now()
	n := 2
	switch weekend := now.Weekday() == time.Saturday || now.Weekday() == time.Sunday; {
	case now.Hour() < 8 || now.Hour() >= 20:
	case weekend:
		n = 4
	default:
		n = 12
	}
	records := make([]fakebroker.Record, n)
	for i := range records {
		records[i] = fakebroker.Record{Timestamp: model.InstantOf(now), Value: []byte("twenty bytes of text")}
	}
	first, err := w.cluster.Produce(w.t.Context(), orders.Topic, 0, records...)
	if err != nil {
		w.t.Fatal(err)
	}
	w.end = first + model.Offset(n)
}

func (w *week) commit(group string, o model.Offset) {
	if o == w.committed[group] {
		return
	}
	w.committed[group] = o
	if err := w.cluster.Commit(w.t.Context(), group, orders.Topic, 0, o); err != nil {
		w.t.Fatal(err)
	}
}

const (
	stops   = 3*24*time.Hour + 11*time.Hour // when one group stops
	skipped = 5                             // the night in which the job does not run
	job     = 2 * time.Hour                 // after midnight
	jobTime = 30 * time.Minute
)

// consume advances three groups: one keeps up, one stops on the fourth day, and one is a nightly
// job.
func (w *week) consume() {
	since := time.Since(w.begin)
	w.commit("live", w.end)
	if since < stops {
		w.commit("stops", w.end)
	}
	night, into := int(since/(24*time.Hour)), since%(24*time.Hour)-job
	if into >= 0 && into <= jobTime && night != skipped {
		left := float64(jobTime-into) / float64(jobTime)
		at := w.committed["nightly"]
		w.commit("nightly", at+model.Offset(float64(w.end-at)*min(1, 2*(1-left))))
	}
}

// run simulates d. The exporter is down for four minutes every day.
func (w *week) run(d time.Duration) {
	ctx, stop := context.WithCancel(w.t.Context())
	done := make(chan struct{})
	start := func() {
		ctx, stop = context.WithCancel(w.t.Context())
		done = make(chan struct{})
		go func() { defer close(done); w.watch(ctx) }()
	}
	start()
	for time.Since(w.begin) < d {
		w.produce()
		w.consume()
		switch time.Since(w.begin) % (24 * time.Hour) {
		case 12*time.Hour + 36*time.Minute:
			stop()
			<-done
		case 12*time.Hour + 40*time.Minute:
			w.restarts++
			start()
		}
		time.Sleep(w.tick)
	}
	stop()
	<-done
}

func TestWeekWithRestartsAndClockSkew(t *testing.T) {
	tier.Full(t)
	poll, tick := 30*time.Second, time.Minute
	synctest.Test(t, func(t *testing.T) {
		c, err := fakebroker.Start(t.Context(), fakebroker.Options{CheckInterval: check, CheckTiming: 77 * time.Second, Network: &kfake.VirtualNetwork{}})
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		}()
		if err := c.CreateTopic(t.Context(), orders.Topic, 1, map[string]string{"retention.ms": "129600000", "segment.ms": "3600000"}); err != nil {
			t.Fatal(err)
		}
		w := &week{
			t: t, cluster: c, begin: time.Now(), poll: poll, tick: tick, file: filepath.Join(t.TempDir(), "state"),
			committed: map[string]model.Offset{}, observed: map[string][]observation{},
		}
		w.produce()
		w.commit("nightly", 0)
		w.run(7*24*time.Hour + 12*time.Hour)
		w.checkFloors()
		w.checkLive()
		w.checkStopped()
		w.checkNightly()
		w.checkAudit()
		if t.Failed() {
			t.Logf("the log:\n%s", w.log.Tail(4000))
		}
	})
}

// truth returns the broker time at which an offset was deleted.
func (w *week) truth(o model.Offset) (model.Instant, bool) {
	change, ok := w.cluster.Passed(orders, o)
	return change.At, ok
}

// checkFloors requires that no floor was late, despite the clock skew.
func (w *week) checkFloors() {
	floors, late := 0, 0
	for name, all := range w.observed {
		for _, f := range all {
			committed, p := f.Position.Committed().Get()
			floor, ok := f.IfStopped.Floor.Get()
			truth, passed := w.truth(committed)
			if !p || !ok || !passed || isLost(f.Pair) {
				continue
			}
			if floors++; floor > truth {
				if late++; late < 5 {
					w.t.Errorf("%s at %v: the floor of %d is %v, but it was gone at %v", name, f.at, committed, floor, truth)
				}
			}
		}
	}
	w.t.Logf("%d floors of offsets that were later deleted, %d late", floors, late)
	if floors < 1000 {
		w.t.Errorf("only %d floors could be checked", floors)
	}
}

func isLost(f forecast.Pair) bool {
	s, _ := f.State.Get()
	return s == forecast.Lost
}

// checkLive requires that no loss is ever forecast for the group that keeps up.
func (w *week) checkLive() {
	for _, f := range w.observed["live"] {
		if at, ok := f.AtItsRate.At.Get(); ok && at != model.Forever {
			w.t.Fatalf("at %v live loses records at %v (%v)", f.at, at, f.State)
		}
		if f.Losses.Lost != 0 {
			w.t.Fatalf("live lost %d", f.Losses.Lost)
		}
	}
}

// checkStopped requires the stalled state within an hour, a loss time accurate to minutes, and an
// exact count of lost records.
func (w *week) checkStopped() {
	all := w.observed["stops"]
	stopped := model.InstantOf(w.begin.Add(stops))
	truth, ok := w.truth(w.committed["stops"])
	if !ok {
		w.t.Fatal("the group that stopped lost nothing")
	}
	var off []model.Millis
	for _, f := range all {
		lossTime, ok := f.Stopped().Get()
		if f.at < stopped.Add(3_600_000) || f.at >= truth {
			continue
		}
		state, _ := f.State.Get()
		if !ok || state != forecast.Stalled {
			w.t.Errorf("at %v, %v after it stopped: state %v, loss time if stopped %v", f.at, f.at.Sub(stopped).Duration(), f.State, f.Stopped())
			return
		}
		off = append(off, max(lossTime.Sub(truth), truth.Sub(lossTime)))
		// For a few polls after a restart the ends of segments are estimates.
		if allowed := model.MillisOf(check+w.poll) + truth.Sub(f.at)*3/100; off[len(off)-1] > allowed {
			w.t.Errorf("%v before the loss, the error is %v, want at most %v", truth.Sub(f.at).Duration(), off[len(off)-1].Duration(), allowed.Duration())
		}
	}
	slices.Sort(off)
	w.t.Logf("loss time of the stopped group: median error %v, worst %v", off[len(off)/2].Duration(), off[len(off)-1].Duration())
	if median := off[len(off)/2]; median > 3*60_000 {
		w.t.Errorf("median error of the loss time is %v", median.Duration())
	}
	last := all[len(all)-1]
	start, _ := last.Log.Start.Get()
	if got, want := last.Losses.Lost, int64(start-w.committed["stops"]); got != want || want == 0 {
		w.t.Errorf("%d offsets are counted as lost, want %d", got, want)
	}
}

// checkNightly requires the batch state and no forecast loss while the job is on schedule, across
// restarts. After the missed run, the loss must be forecast within half the remaining time.
func (w *week) checkNightly() {
	due := model.InstantOf(w.begin.Add(skipped*24*time.Hour + job))
	known := model.InstantOf(w.begin.Add(2*24*time.Hour + job + jobTime))
	var committed model.Offset
	var announced model.Instant
	for _, f := range w.observed["nightly"] {
		at, finite := f.AtItsRate.At.Get()
		finite = finite && at < f.at.Add(model.MillisOf(retention)) // during a run, the current rate may imply a loss days ahead
		if f.at > known && f.at < due {
			committed, _ = f.Position.Committed().Get()
			if state, _ := f.State.Get(); state != forecast.Batch || finite {
				w.t.Fatalf("at %v, on time, the job is %v and loses records at %v", f.at, f.State, f.AtItsRate.At)
			}
		}
		if f.at >= due && finite && announced == 0 {
			announced = f.at
		}
	}
	truth, ok := w.truth(committed)
	if !ok {
		w.t.Fatal("the skipped run caused no loss")
	}
	share := float64(announced.Sub(due)) / float64(truth.Sub(due))
	w.t.Logf("the skipped run is announced after %.2f of the time left (%v)", share, truth.Sub(due).Duration())
	if announced == 0 || share > 0.5 {
		w.t.Errorf("the skipped run is announced after %.2f of the time left", share)
	}
}

// checkAudit requires the self-audit to show no late floors and enough prediction interval
// coverage.
func (w *week) checkAudit() {
	var scored, hits int64
	for i, a := range w.audits {
		scored, hits = scored+a.Deadlines, hits+a.IntervalHits
		for cause, n := range a.Violations {
			if n > 0 {
				w.t.Errorf("exporter %d counts %d late floors: %v", i, n, cause)
			}
		}
	}
	w.t.Logf("%d restarts; %d deadlines scored, %d within their intervals", w.restarts, scored, hits)
	if w.restarts != 7 && w.restarts != 8 || scored < 100 || hits*100 < scored*88 {
		w.t.Errorf("%d restarts; %d deadlines scored, %d within their intervals", w.restarts, scored, hits)
	}
}
