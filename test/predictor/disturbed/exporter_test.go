package disturbed

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/wire"
)

// verdict is a pair in /api/v1/forecasts.
type verdict struct {
	Group         string `json:"consumergroup"`
	Status        string
	State, Reason string
	Loss          instant
	Used          float64 `json:"retention_used_ratio"` // 0 if unknown
	Lost          int64   `json:"lost_records_total"`
	Skipped       int64   `json:"skipped_records"`
	Severity      int     `json:"-"` // kafka_retention_verdict_severity of its group
}

// instant is in Unix seconds, 0 if unknown.
type instant float64

func (i *instant) UnmarshalJSON(text []byte) error {
	if string(text) == `"+Inf"` {
		*i = instant(math.Inf(1))
		return nil
	}
	var v struct{ Unix float64 }
	err := json.Unmarshal(text, &v)
	*i = instant(v.Unix)
	return err
}

// String returns the time of day, which in a bubble is the time since the scenario began.
func (i instant) String() string {
	if i == 0 || math.IsInf(float64(i), 1) {
		return fmt.Sprint(float64(i))
	}
	return time.Unix(int64(i), 0).UTC().Format(time.TimeOnly)
}

// loss is a record in /api/v1/losses.
type loss struct {
	Group            string `json:"consumergroup"`
	Deleted, Skipped struct{ From, To model.Offset }
}

// watcher is an exporter with default settings and a state file, and what it has served.
type watcher struct {
	scenario     *scenario
	disturbances []disturbance
	file         string
	app          *app.App // nil while it is down
	handler      http.Handler

	verdicts [polls]map[string]verdict // by group, shortly before the next poll; nil while it is down
	losses   []loss                    // at the end
}

func newWatcher(s *scenario, disturbances []disturbance) *watcher {
	return &watcher{scenario: s, disturbances: disturbances, file: filepath.Join(s.t.TempDir(), "state")}
}

func (w *watcher) check(err error) {
	if err != nil {
		w.scenario.t.Error(err)
	}
}

func (w *watcher) run() {
	s := w.scenario
	for i := range polls {
		due := s.firstPoll + time.Duration(i)*poll
		s.sleepUntil(due)
		if w.app == nil && !w.isDown(due) {
			w.start()
		}
		for _, d := range w.disturbances {
			if d.stopsExporter() && due <= d.from && d.from < due+poll {
				s.sleepUntil(d.from)
				w.stop(d.fault)
			}
		}
		s.sleepUntil(due + poll - 100*time.Millisecond)
		if w.app != nil {
			w.verdicts[i] = w.readVerdicts()
		}
	}
	var body struct{ Losses []loss }
	w.get("/api/v1/losses", &body)
	w.losses = body.Losses
	w.app.Close()
}

func (w *watcher) isDown(since time.Duration) bool {
	return slices.ContainsFunc(w.disturbances, func(d disturbance) bool { return d.stopsExporter() && d.from <= since && since < d.to })
}

func (w *watcher) start() {
	config := collector.Default()
	config.Brokers, config.Dial = w.scenario.cluster.Addresses(), w.dial
	var err error
	w.app, err = app.New(exporter.Config{Cluster: config, PollInterval: poll, StateFile: w.file}, slog.New(slog.DiscardHandler))
	w.check(err)
	w.handler, err = w.app.Handler("/metrics")
	w.check(err)
	w.app.Start(w.scenario.t.Context())
}

func (w *watcher) stop(how fault) {
	saved, err := os.ReadFile(w.file)
	w.check(err)
	w.app.Close()
	w.app = nil
	if how == crash {
		w.check(os.WriteFile(w.file, saved, 0o600))
	}
}

func (w *watcher) dial(ctx context.Context, network, address string) (net.Conn, error) {
	s := w.scenario
	broker, err := s.cluster.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	id := slices.Index(s.cluster.Addresses(), address)
	client, server := net.Pipe()
	go wire.Relay(s.t.Context(), s.t, server, broker, func(request kmsg.Request, response kmsg.Response) bool {
		s.showConsumers(response, len(w.disturbances) > 0 && time.Since(s.began)/poll%2 == 0)
		for _, d := range w.disturbances {
			if d.hits(time.Since(s.began), id, kmsg.Key(request.Key())) {
				return d.apply(response, time.Sleep)
			}
		}
		return true
	})
	return client, nil
}

func (w *watcher) readVerdicts() map[string]verdict {
	var body struct{ Pairs []verdict }
	w.get("/api/v1/forecasts", &body)
	byGroup := map[string]verdict{}
	for _, v := range body.Pairs {
		byGroup[v.Group] = v
	}
	page := httptest.NewRecorder()
	w.handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	for _, found := range severitySeries.FindAllStringSubmatch(page.Body.String(), -1) {
		if v, served := byGroup[found[1]]; served {
			v.Severity = int(found[2][0] - '0')
			byGroup[v.Group] = v
		}
	}
	return byGroup
}

var severitySeries = regexp.MustCompile(`\nkafka_retention_verdict_severity\{cause="\w*",consumergroup="([^"]+)".* (\d)`)

func (w *watcher) get(path string, into any) {
	page := httptest.NewRecorder()
	w.handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, path, nil))
	w.check(json.Unmarshal(page.Body.Bytes(), into))
}
