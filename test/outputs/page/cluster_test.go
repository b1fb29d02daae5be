package page

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// The poll interval and the retention check interval, in virtual time.
const (
	pollEvery  = model.Millis(30_000)
	checkEvery = model.Millis(300_000)
	hour       = model.Millis(3_600_000)
	day        = 24 * hour
)

// begin is when the exporter starts.
const begin = model.Instant(1_760_000_000_000)

// topic is produced to at a constant rate.
type topic struct {
	partitions int32
	perSecond  float64 // records per partition
	recordSize float64
	settings   model.Settings
	deletedTo  model.Offset // the log start at the last config change
}

// consumer is a group on one topic.
type consumer struct {
	topic string
	// behind is the time lag at startup; speed is the consumption rate divided by the produce rate.
	behind model.Millis
	speed  float64
	state  string
	only   model.Maybe[int32] // restricts the group to one partition
	// neverJoins is set for a job that only stores commits, as Flink does.
	neverJoins bool
	isClassic  bool // The group has the classic protocol, and not that of KIP-848.
	// spread is the additional lag per partition number.
	spread model.Millis
	// These count from startup; 0 is never. After stopsAfter it reads no more and is in stoppedState. After joinsAfter it has members.
	stopsAfter, joinsAfter, jumpsToEndAfter model.Millis
	stoppedState                            string
}

// cluster is an exporter.Source whose clock advances by one interval with each poll.
type cluster struct {
	topics           map[string]topic
	groups           map[string][]consumer
	offsetsRetention model.Millis // 0 is Kafka's default
	name             string       // the value of --cluster.name
	policy           string       // of protect; empty for the plain exporter
	overrides        string       // the text of the overrides file, if any

	mu   sync.Mutex
	now  model.Instant
	stop func() // ends the poll loop
}

// origin is the timestamp of offset 0. It is long ago, so that offsets are large.
const origin = begin - model.Instant(10*day)

func (t topic) offsetAt(timestamp model.Instant) model.Offset {
	return model.Offset(math.Ceil(float64(timestamp.Sub(origin)) / 1000 * t.perSecond))
}

func (t topic) timestampOf(o model.Offset) model.Instant {
	return origin.Add(model.Millis(float64(o) / t.perSecond * 1000))
}

// logStart returns the log start offset after the last retention check.
func (t topic) logStart(now model.Instant) model.Offset {
	lastCheck := now - now%model.Instant(checkEvery)
	span := t.settings.SegmentMs
	age, timed := t.settings.TimeLimit()
	segments := model.Millis(0)
	if timed {
		segments = lastCheck.Add(-age-1).Sub(origin) / span
	}
	if limit, sized := t.settings.SizeLimit(); sized {
		perSegment := float64(span) / 1000 * t.perSecond * t.recordSize
		behind := float64(lastCheck.Sub(origin))/1000*t.perSecond*t.recordSize - float64(limit)
		segments = max(segments, model.Millis(behind/perSegment))
	}
	return max(t.deletedTo, t.offsetAt(origin.Add(segments*span)))
}

// Poll advances the clock and returns a snapshot.
func (c *cluster) Poll(context.Context, func() model.Instant) *model.Snapshot {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(pollEvery)
	s := &model.Snapshot{
		Started: c.now, At: c.now, Reached: true, ClusterID: "Dv0Wq3mTQ1KpYh7rXs2LbA", GroupsSeen: len(c.groups),
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true, LastAnswer: model.ReadAt(struct{}{}, c.now),
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: checkEvery, OffsetsRetention: cmp.Or(c.offsetsRetention, 7*day)}, c.now)}},
		Topics: map[string]model.Topic{}, Groups: map[string]model.Group{},
	}
	for name, t := range c.topics {
		c.addTopic(s, name, t)
	}
	for name, consumers := range c.groups {
		s.Groups[name] = c.group(name, consumers)
	}
	return s
}

func (c *cluster) addTopic(s *model.Snapshot, name string, t topic) {
	s.Topics[name] = model.Topic{
		Name: name, ID: model.TopicID{1}, Partitions: t.partitions,
		Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(t.settings, c.now)},
	}
	start, end := t.logStart(c.now), t.offsetAt(c.now)
	size := model.SizeRead{Bytes: model.Bytes(float64(end-start) * t.recordSize), EndBefore: end, EndAfter: end, LogStart: start, Still: true}
	for i := range t.partitions {
		key := model.PartitionKey{Topic: name, Partition: i}
		s.Partitions.Put(key, model.Partition{
			Key: key, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1}, ISR: []model.BrokerID{1},
			LogStart: model.ReadAt(start, c.now), End: model.ReadAt(end, c.now), Size: model.ReadAt(size, c.now),
			Oldest: model.ReadAt(model.OffsetAndTimestamp{Offset: start, Timestamp: t.timestampOf(start), Found: true}, c.now),
		})
	}
}

func (c *cluster) group(name string, consumers []consumer) model.Group {
	g := model.Group{
		Name: name, Kind: model.KindConsumer, State: "Stable", ProtocolType: "consumer",
		Offsets: &model.Offsets{}, OffsetsRead: model.ReadAt(struct{}{}, c.now),
	}
	for _, r := range consumers {
		g.State = r.state
		running := c.now.Sub(begin)
		if r.joinsAfter > 0 && running > r.joinsAfter {
			g.State = "Stable"
		}
		switch {
		case r.jumpsToEndAfter > 0 && running > r.jumpsToEndAfter:
			r.behind, r.speed = 0, 1
		case r.stopsAfter > 0 && running > r.stopsAfter:
			g.State, running = r.stoppedState, r.stopsAfter
		}
		t := c.topics[r.topic]
		for i := range t.partitions {
			if only, one := r.only.Get(); one && only != i {
				continue
			}
			late := r.behind + model.Millis(i)*r.spread
			read := begin.Add(-late).Add(model.Millis(r.speed * float64(running)))
			key := model.PartitionKey{Topic: r.topic, Partition: i}
			g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: min(t.offsetAt(read), t.offsetAt(c.now))}, c.now))
		}
	}
	if len(consumers) > 0 && consumers[0].isClassic {
		g.Kind = model.KindClassic
	}
	if len(consumers) > 0 && consumers[0].neverJoins {
		g.Kind, g.ProtocolType = model.KindClassic, ""
	}
	if g.State == "Stable" {
		for i := range 3 {
			g.Members = append(g.Members, model.Member{Host: fmt.Sprint("10.4.17.", 21+i), ClientID: fmt.Sprintf("consumer-%s-%d", name, i+1)})
			for _, r := range consumers {
				g.Assignments = append(g.Assignments, model.Assignment{Member: g.Members[i], Topic: r.topic, Partitions: []int32{int32(i)}})
			}
		}
	}
	return g
}

// Attend ends the poll loop after this poll. Every poll reads everything.
func (c *cluster) Attend(model.ReadSchedule) { c.stop() }

// RecordTimes computes offsets from the constant produce rate.
func (c *cluster) RecordTimes(_ context.Context, _ func() model.Instant, lookups []model.TimestampLookup) (out []model.LookupResult, _ []model.Problem) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, q := range lookups {
		t := c.topics[q.Key.Topic]
		a := model.LookupResult{TimestampLookup: q, Asked: c.now}
		if o := max(t.offsetAt(q.At), t.logStart(c.now)); o < t.offsetAt(c.now) {
			a.OffsetAndTimestamp = model.OffsetAndTimestamp{Offset: o, Timestamp: t.timestampOf(o), Found: true}
		}
		out = append(out, a)
	}
	return out, nil
}

func (c *cluster) AwaitRecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	return c.RecordTimes(ctx, now, q)
}

func (*cluster) SampleOffsets(context.Context, func() model.Instant, []model.PairKey) []model.OffsetSample {
	return nil
}

func (*cluster) RestoreGroups([]string) {}

// Requests returns nil: the source sends none.
func (c *cluster) Requests() map[string]int64 { return nil }

func (c *cluster) clock() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.UnixMilli(int64(c.now))
}

// testServer is an exporter behind a test HTTP server.
type testServer struct {
	t       *testing.T
	cluster *cluster
	runtime *exporter.Runtime
	server  *httptest.Server
	url     string
	// network delays every response while it is locked.
	network sync.RWMutex
	// isBusy turns every request away, as the exporter does when it serves too many.
	isBusy atomic.Bool
}

func serve(t *testing.T, c *cluster, polls int) *testServer {
	t.Helper()
	c.now = begin
	forecasts := predictor.New(predictor.Config{Poll: pollEvery, ClockTolerance: 1000})
	cfg := exporter.Config{PollInterval: pollEvery.Duration(), LocalURL: "http://localhost:10059", ClusterName: c.name}
	cfg.Cluster.SizesEvery = time.Minute
	if c.overrides != "" {
		cfg.Alerts.OverridesFile = filepath.Join(t.TempDir(), "overrides.yml")
		if err := os.WriteFile(cfg.Alerts.OverridesFile, []byte(c.overrides), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r, err := exporter.New(cfg, c, func() engine.Predictor { return forecasts }, c.clock, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if c.policy != "" {
		r.Protect(controllerOf(t, c))
	}
	h, err := r.Handler("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	const prefix = "/kafka/retention" // an absolute link would get 404
	s := &testServer{t: t, cluster: c, runtime: r}
	s.server = httptest.NewServer(http.StripPrefix(prefix, s.overNetwork(refreshingEverySecond(h))))
	t.Cleanup(s.server.Close)
	s.url = s.server.URL + prefix
	s.poll(polls)
	return s
}

func (s *testServer) overNetwork(h http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		s.network.RLock()
		defer s.network.RUnlock()
		if s.isBusy.Load() {
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		h.ServeHTTP(w, req)
	}
}

// withoutResponses delays every response until act has returned.
func (s *testServer) withoutResponses(act func()) {
	s.network.Lock()
	defer s.network.Unlock()
	act()
}

// poll runs the given number of polls. The clock then stops, so the page no longer changes.
func (s *testServer) poll(polls int) {
	s.t.Helper()
	for range polls {
		ctx, cancel := context.WithCancel(s.t.Context())
		s.cluster.stop = cancel
		s.runtime.Run(ctx)
	}
}

// refreshingEverySecond spares the browser the wait for a real poll interval.
func refreshingEverySecond(h http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		req.Header.Del("Accept-Encoding")
		page := httptest.NewRecorder()
		h.ServeHTTP(page, req)
		maps.Copy(w.Header(), page.Header())
		w.WriteHeader(page.Code)
		w.Write(bytes.Replace(page.Body.Bytes(), []byte(`data-refresh="30"`), []byte(`data-refresh="01"`), 1))
	}
}
