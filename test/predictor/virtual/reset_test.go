package virtual

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/locked"
)

// resetFixture is a topic with 20 records a second, one consumer with auto.offset.reset=latest, and an
// exporter with default settings and a state file.
type resetFixture struct {
	*collector.Collector
	t       *testing.T
	cluster *fakebroker.Cluster
	file    string
	log     locked.Buffer
	handler http.Handler
	samples atomic.Int64

	committed, missed model.Offset
}

func (s *resetFixture) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func newResetFixture(t *testing.T, retention string, checkInterval time.Duration) *resetFixture {
	s := &resetFixture{t: t, file: filepath.Join(t.TempDir(), "state")}
	var err error
	s.cluster, err = fakebroker.Start(t.Context(), fakebroker.Options{Brokers: 1, CheckInterval: checkInterval, Network: &kfake.VirtualNetwork{}})
	s.must(err)
	s.must(s.cluster.CreateTopic(t.Context(), orders.Topic, 1, map[string]string{"retention.ms": retention, "segment.ms": "71000"}))
	return s
}

func (s *resetFixture) SampleOffsets(ctx context.Context, now func() model.Instant, pairs []model.PairKey) []model.OffsetSample {
	s.samples.Add(1)
	return s.Collector.SampleOffsets(ctx, now, pairs)
}

func (s *resetFixture) startExporter() (stop func()) {
	config := collector.Default()
	config.Brokers, config.Dial = s.cluster.Addresses(), s.cluster.Dial
	logger := slog.New(slog.NewTextHandler(&s.log, nil))
	a, err := app.NewWithHooks(exporter.Config{Cluster: config, PollInterval: 30 * time.Second, StateFile: s.file}, logger, app.Hooks{
		WrapSource: func(c *collector.Collector) exporter.Source { s.Collector = c; return s },
	})
	s.must(err)
	s.handler, err = a.Handler("/metrics")
	s.must(err)
	a.Start(s.t.Context())
	return sync.OnceFunc(a.Close)
}

// consume produces and consumes for d, committing every 5 s.
func (s *resetFixture) consume(d time.Duration, perSecond model.Offset) {
	for range d / (5 * time.Second) {
		time.Sleep(5*time.Second + time.Millisecond)
		records := make([]fakebroker.Record, 100)
		for i := range records {
			records[i].Timestamp = model.InstantOf(time.Now())
		}
		first, err := s.cluster.Produce(s.t.Context(), orders.Topic, 0, records...)
		s.must(err)
		if _, deleted := s.cluster.Passed(orders, s.committed); deleted {
			s.missed, s.committed = s.missed+first-s.committed, first
		}
		s.committed = min(s.committed+5*perSecond, first+100)
		s.must(s.cluster.Commit(s.t.Context(), "bill's", orders.Topic, 0, s.committed))
	}
}

func (s *resetFixture) get(path string) string {
	page := httptest.NewRecorder()
	s.handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, path, nil))
	return page.Body.String()
}

type servedLoss struct {
	Group    string `json:"consumergroup"`
	Evidence string
	Deleted  struct{ From, To, Records model.Offset }
	Skipped  struct {
		From, To, Records model.Offset
		Rewind            string `json:"rewind_command"`
	}
}

// onlyLoss returns the one served loss, and checks it against what the consumer missed.
func (s *resetFixture) onlyLoss() servedLoss {
	s.t.Helper()
	var body struct{ Losses []servedLoss }
	s.must(json.Unmarshal([]byte(s.get("/api/v1/losses")), &body))
	if len(body.Losses) != 1 {
		s.t.Fatalf("losses are %+v, want one", body.Losses)
	}
	l := body.Losses[0]
	if off := l.Deleted.Records + l.Skipped.Records - s.missed; max(off, -off) > s.missed/20 {
		s.t.Errorf("the loss is %+v, the consumer missed %d", l, s.missed)
	}
	return l
}

func TestAResetIsServedAtOnceLoggedOnceAndKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newResetFixture(t, "150000", 37*time.Second)
		defer s.cluster.Close()
		stop := s.startExporter()
		defer stop()
		s.consume(10*time.Minute, 100)
		if n := s.samples.Load(); n > 0 {
			t.Errorf("%d samples while the group keeps up", n)
		}
		for s.missed == 0 {
			s.consume(5*time.Second, 4)
		}
		s.consume(5*time.Second, 4)
		loss := s.onlyLoss()
		if want := fmt.Sprintf(`--group 'bill'\''s' --topic orders:0 --reset-offsets --to-offset %d --dry-run`, loss.Deleted.To); !strings.HasSuffix(loss.Skipped.Rewind, want) {
			t.Errorf("the rewind command is %q, want it to end in %q", loss.Skipped.Rewind, want)
		}

		stop()
		defer s.startExporter()()
		s.consume(10*time.Second, 4)
		if again := s.onlyLoss(); again != loss {
			t.Errorf("after a restart the loss is %+v, want %+v", again, loss)
		}
		if n := strings.Count(s.log.String(), "deleted_from="); n != 1 {
			t.Errorf("the loss is logged %d times:\n%s", n, s.log.String())
		}
		for path, want := range map[string]string{
			"/metrics": fmt.Sprintf(`skipped_records_total{consumergroup="bill's",partition="0",topic="orders"} %d`, loss.Skipped.Records),
			"/":        "--rewind",
			"/pair?group=bill's&topic=orders&partition=0": "--rewind",
			"/group?name=bill's":                          fmt.Sprint("orders,0,", loss.Skipped.From),
			"/api/v1/losses?group=other":                  `{"losses":[]}`,
		} {
			if page := s.get(path); !strings.Contains(page, want) {
				t.Errorf("%s lacks %q:\n%s", path, want, page)
			}
		}
	})
}

// The log start of a partition far from any deletion is not read at every poll.
func TestAResetAfterDeleteRecordsIsInferred(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newResetFixture(t, "604800000", 5*time.Minute)
		defer s.cluster.Close()
		defer s.startExporter()()
		s.consume(370*time.Second, 4)
		s.must(s.cluster.DeleteRecords(t.Context(), orders.Topic, 0, 5000))
		s.consume(time.Minute, 4)
		if l := s.onlyLoss(); l.Evidence != "inferred" || l.Deleted.To != 5000 {
			t.Errorf("the loss is %+v, want one inferred up to offset 5000", l)
		}
	})
}

func TestAResetWhileTheExporterHasCrashedIsInferred(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newResetFixture(t, "150000", 37*time.Second)
		defer s.cluster.Close()
		stop := s.startExporter()
		defer stop()
		s.consume(215*time.Second, 4)
		beforeShutdown, err := os.ReadFile(s.file)
		s.must(err)
		stop()
		s.must(os.WriteFile(s.file, beforeShutdown, 0o600))
		for s.missed == 0 {
			s.consume(5*time.Second, 4)
		}
		defer s.startExporter()()
		s.consume(time.Minute, 4)
		if l := s.onlyLoss(); l.Evidence != "inferred" {
			t.Errorf("the loss is %+v, want it inferred", l)
		}
	})
}
