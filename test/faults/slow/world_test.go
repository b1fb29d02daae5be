package slow

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wire"
)

// Both topics keep about an hour of records, one by retention.ms and one by retention.bytes.
const (
	byTime, bySize = "by-time", "by-size"

	step           = 10 * time.Second
	recordsPerStep = 10
	recordBytes    = 100
)

// delay says how late a broker answers a request.
type delay func(broker int, request kmsg.Request) time.Duration

func only(key kmsg.Key, late time.Duration) delay {
	return func(_ int, request kmsg.Request) time.Duration {
		if request.Key() != key.Int16() {
			return 0
		}
		return late
	}
}

func everything(late time.Duration) delay {
	return func(int, kmsg.Request) time.Duration { return late }
}

func onBroker(slow int, d delay) delay {
	return func(broker int, request kmsg.Request) time.Duration {
		if broker != slow {
			return 0
		}
		return d(broker, request)
	}
}

func lookups(late time.Duration) delay {
	return func(_ int, request kmsg.Request) time.Duration {
		if !isLookup(request) {
			return 0
		}
		return late
	}
}

func isLookup(request kmsg.Request) bool {
	r, listsOffsets := request.(*kmsg.ListOffsetsRequest)
	return listsOffsets && len(r.Topics) > 0 && r.Topics[0].Partitions[0].Timestamp >= 0
}

// world is a cluster in virtual time with its producers and consumers. Only the exporter's connections are slow.
type world struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	config  exporter.Config
	logger  *slog.Logger
	began   time.Time
	log     locked.Buffer
	handler http.Handler
	// scrapedAt is when notePages last ran.
	scrapedAt time.Time

	// step is the time between two batches of each producer.
	step      time.Duration
	topics    []string
	ends      map[string]model.Offset
	consumers []*consumer
	// onStep, if set, is called after each step.
	onStep func()
	// queuesRequests puts the delay before the broker handles a request, so that the answer is newer than the request.
	queuesRequests bool

	mu       sync.Mutex
	fault    activeFault
	delay    delay
	answered []answer
}

// answer is a response that has reached the exporter's connection.
type answer struct {
	broker   int
	key      kmsg.Key
	isLookup bool
	askedAt  time.Time
}

// consumer commits in each step without joining its group. Its auto.offset.reset is latest.
type consumer struct {
	group, topic string
	offset       model.Offset
	perStep      model.Offset // It has stopped if this is 0.
	// stepsPerCommit is 0 if it commits in each step.
	stepsPerCommit, steps int
	missed                model.Offset
	// gaps has the first offset of each range that it has missed.
	gaps []model.Offset
	// lostAt is when its next record was first deleted, and pagedAt when its present page began. They are 0 before.
	lostAt, pagedAt time.Duration
	hasPaged        bool
}

const keepsUp = 1000

// inWorld runs a test on a cluster with both topics, which the first broker leads.
func inWorld(t *testing.T, brokers int, test func(*world)) {
	inWorldWith(t, fakebroker.Options{Brokers: brokers}, test)
}

func inWorldWith(t *testing.T, options fakebroker.Options, test func(*world)) {
	tier.Run(t)
	synctest.Test(t, func(t *testing.T) {
		options.Network = &kfake.VirtualNetwork{}
		c, err := fakebroker.Start(t.Context(), options)
		w := &world{t: t, cluster: c, began: time.Now(), step: step, ends: map[string]model.Offset{}, delay: everything(0)}
		w.must(err)
		t.Cleanup(func() { w.must(c.Close()) })
		w.config = exporter.Default()
		w.config.Cluster.Brokers, w.config.Cluster.Dial = c.Addresses(), w.dial
		w.logger = slog.New(slog.NewTextHandler(&w.log, nil))
		w.addTopic(byTime, 0, map[string]string{"retention.ms": "3600000", "segment.ms": "300000"})
		hourlyBytes := int(time.Hour/step) * recordsPerStep * recordBytes
		w.addTopic(bySize, 0, map[string]string{"retention.bytes": strconv.Itoa(hourlyBytes), "segment.ms": "300000"})
		test(w)
	})
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) addTopic(name string, leader int32, configs map[string]string) {
	w.must(w.cluster.CreateTopic(w.t.Context(), name, 1, configs))
	w.must(w.cluster.Kfake().MoveTopicPartition(name, 0, leader))
	w.topics = append(w.topics, name)
}

// addConsumer adds one that keeps up. Its group's name begins with a prefix, and has that coordinator.
func (w *world) addConsumer(prefix, topic string, coordinator int32) *consumer {
	c := &consumer{group: prefix, topic: topic, perStep: keepsUp}
	for i := 0; w.cluster.Kfake().CoordinatorFor(c.group) != coordinator; i++ {
		c.group = fmt.Sprint(prefix, i)
	}
	w.consumers = append(w.consumers, c)
	return c
}

// join starts a member of a group, which keeps up.
func (w *world) join(ctx context.Context, options ...kgo.Opt) {
	options = append(options, kgo.WithContext(ctx), kgo.ConsumeTopics(byTime), kgo.FetchMaxWait(step), kgo.HeartbeatInterval(step), kgo.AutoCommitInterval(step))
	client, err := kgo.NewClient(append(w.cluster.ClientOptions(), options...)...)
	w.must(err)
	var polling sync.WaitGroup
	polling.Go(func() {
		for w.t.Context().Err() == nil {
			client.PollFetches(w.t.Context())
		}
	})
	w.t.Cleanup(func() { polling.Wait(); client.Close() })
}

func (w *world) setDelay(d delay) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.delay = d
}

// bootstrap is an address that leads to the first broker, and has no fault or delay. No broker advertises it.
const bootstrap = "bootstrap:9092"

// dial connects through a relay that holds back each response, or each request, and has the present fault.
func (w *world) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if address == bootstrap {
		return w.cluster.Dial(ctx, network, w.cluster.Addresses()[0])
	}
	broker, openedAt := slices.Index(w.cluster.Addresses(), address), time.Now()
	if err := w.faultOf(broker).dialError; err != nil {
		return nil, err
	}
	toBroker, err := w.cluster.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	client, relayed := net.Pipe()
	wait := func(request kmsg.Request) bool {
		w.mu.Lock()
		late := w.delay(broker, request) + w.fault.of(broker).delayOf(request, openedAt)
		w.answered = append(w.answered, answer{broker, kmsg.Key(request.Key()), isLookup(request), time.Now()})
		w.mu.Unlock()
		select {
		case <-time.After(late):
			return true
		case <-w.t.Context().Done():
			return false
		}
	}
	holdRequest := func(request kmsg.Request) bool {
		return !w.faultOf(broker).closes(request) && (!w.queuesRequests || wait(request))
	}
	holdResponse := func(request kmsg.Request, response kmsg.Response) bool {
		if edit := w.faultOf(broker).edit; edit != nil {
			edit(response)
		}
		return w.queuesRequests || wait(request)
	}
	go wire.RelayAdmitted(w.t.Context(), w.t, relayed, toBroker, holdRequest, holdResponse)
	return client, nil
}

// answers returns those that satisfy a test.
func (w *world) answers(keep func(answer) bool) []answer {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.answered), func(a answer) bool { return !keep(a) })
}

func (w *world) startExporter() *app.App {
	a, err := app.New(w.config, w.logger)
	w.must(err)
	return w.start(a)
}

func (w *world) start(a *app.App) *app.App {
	var err error
	w.handler, err = a.Handler("/metrics")
	w.must(err)
	a.Start(w.t.Context())
	w.t.Cleanup(a.Close)
	return a
}

// runUntil produces and consumes until that time since the start of the cluster.
func (w *world) runUntil(until time.Duration) {
	for time.Since(w.began) < until {
		time.Sleep(w.step + time.Millisecond) // The millisecond keeps the steps apart from the polls.
		for _, topic := range w.topics {
			w.produce(topic)
		}
		for _, c := range w.consumers {
			w.consume(c)
		}
		if w.handler != nil && time.Since(w.scrapedAt) >= step {
			w.notePages()
		}
		if w.onStep != nil {
			w.onStep()
		}
	}
}

func (w *world) produce(topic string) {
	records := make([]fakebroker.Record, recordsPerStep)
	for i := range records {
		records[i] = fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: make([]byte, recordBytes)}
	}
	first, err := w.cluster.Produce(w.t.Context(), topic, 0, records...)
	w.must(err)
	w.ends[topic] = first + recordsPerStep
}

func (w *world) consume(c *consumer) {
	_, isDeleted := w.cluster.Passed(model.PartitionKey{Topic: c.topic}, c.offset)
	if isDeleted && c.lostAt == 0 {
		c.lostAt = time.Since(w.began)
	}
	if c.perStep == 0 {
		return
	}
	if isDeleted {
		c.missed += w.ends[c.topic] - c.offset
		c.gaps = append(c.gaps, c.offset)
		c.offset = w.ends[c.topic]
	}
	c.offset = min(c.offset+c.perStep, w.ends[c.topic])
	if c.steps++; c.steps%max(1, c.stepsPerCommit) == 0 {
		w.must(w.cluster.Commit(w.t.Context(), c.group, c.topic, 0, c.offset))
	}
}

// notePages follows each consumer's page until its first loss.
func (w *world) notePages() {
	page := w.scrape()
	w.scrapedAt = time.Now()
	for _, c := range w.consumers {
		pages := page.has("verdict_alert", `severity="critical"`, c.label())
		c.hasPaged = c.hasPaged || pages
		if c.lostAt != 0 {
			continue
		}
		if !pages {
			c.pagedAt = 0
		} else if c.pagedAt == 0 {
			c.pagedAt = time.Since(w.began)
		}
	}
}

func (c *consumer) label() string { return fmt.Sprintf("consumergroup=%q", c.group) }

// leastLead leaves time for the wait of the page's rule.
const leastLead = 5 * time.Minute

func (c *consumer) pagedInTime() bool { return c.pagedAt != 0 && c.lostAt-c.pagedAt >= leastLead }

func (w *world) wantPageInTime(c *consumer) {
	w.t.Helper()
	if !c.pagedInTime() {
		w.t.Errorf("%s pages from %v on, and loses records at %v", c.group, c.pagedAt, c.lostAt)
	}
}

func (w *world) get(path string) (body string, status int) {
	response := httptest.NewRecorder()
	w.handler.ServeHTTP(response, httptest.NewRequestWithContext(w.t.Context(), http.MethodGet, path, nil))
	return response.Body.String(), response.Code
}

func (w *world) scrape() scrape {
	body, _ := w.get("/metrics")
	return scrape(body)
}

// scrape is the text of /metrics.
type scrape string

// has reports whether a line of a metric contains all parts.
func (s scrape) has(metric string, parts ...string) bool {
	_, found := s.value(metric, parts...)
	return found
}

func (s scrape) value(metric string, parts ...string) (value float64, found bool) {
	for line := range strings.Lines(string(s)) {
		rest, isMetric := strings.CutPrefix(line, "kafka_retention_"+metric)
		lacks := func(part string) bool { return !strings.Contains(rest, part) }
		if isMetric && strings.ContainsAny(rest[:1], "{ ") && !slices.ContainsFunc(parts, lacks) {
			value, err := strconv.ParseFloat(strings.TrimSpace(rest[strings.LastIndex(rest, " "):]), 64)
			return value, err == nil
		}
	}
	return 0, false
}

func (s scrape) isUp() bool {
	up, _ := s.value("up")
	return up == 1
}

// listedAsLost returns how many records of a group the list of losses has as deleted or skipped.
func listedAsLost(t *testing.T, list, group string) (records model.Offset) {
	t.Helper()
	var body struct {
		Losses []struct {
			Group            string `json:"consumergroup"`
			Deleted, Skipped struct{ Records model.Offset }
		}
	}
	if err := json.Unmarshal([]byte(list), &body); err != nil {
		t.Fatal(err)
	}
	for _, loss := range body.Losses {
		if loss.Group == group {
			records += loss.Deleted.Records + loss.Skipped.Records
		}
	}
	return records
}

// wantListed requires that the list of losses has what a consumer has missed, to within a tenth.
func (w *world) wantListed(c *consumer) {
	w.t.Helper()
	list, _ := w.get("/api/v1/losses")
	listed := listedAsLost(w.t, list, c.group)
	if c.missed == 0 || max(listed-c.missed, c.missed-listed) > c.missed/10 {
		w.t.Errorf("%s has missed %d records, and %d are listed", c.group, c.missed, listed)
	}
}
