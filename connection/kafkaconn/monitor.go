package kafkaconn

import (
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// Monitor tracks requests, answers, new connections and throttling through kgo's hooks. It is safe for
// concurrent use.
type Monitor struct {
	sent [kmsg.MaxKey + 1]atomic.Int64

	mu        sync.Mutex
	connected map[model.BrokerID]bool      // since the last TakeConnected
	throttled map[model.BrokerID]time.Time // until when kgo sends nothing
	answers   map[model.BrokerID]Answers   // A bootstrap address has a negative ID.
}

// Answers sums up the responses of one broker, including those of its handshakes.
type Answers struct {
	Last time.Time
	// Slowest is the request whose response took longest, and Took is that time.
	Slowest kmsg.Key
	Took    time.Duration
}

var (
	_ kgo.HookBrokerWrite    = (*Monitor)(nil)
	_ kgo.HookBrokerRead     = (*Monitor)(nil)
	_ kgo.HookBrokerConnect  = (*Monitor)(nil)
	_ kgo.HookBrokerThrottle = (*Monitor)(nil)
)

// NewMonitor returns a Monitor, to be given to kgo.WithHooks.
func NewMonitor() *Monitor {
	return &Monitor{connected: map[model.BrokerID]bool{}, throttled: map[model.BrokerID]time.Time{}, answers: map[model.BrokerID]Answers{}}
}

// OnBrokerWrite counts a request once it was written.
func (w *Monitor) OnBrokerWrite(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, err error) {
	if err == nil && key >= 0 && int(key) < len(w.sent) {
		w.sent[key].Add(1)
	}
}

// OnBrokerRead records a response.
func (w *Monitor) OnBrokerRead(meta kgo.BrokerMetadata, key int16, _ int, _, took time.Duration, err error) {
	if err != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	a := w.answers[model.BrokerID(meta.NodeID)]
	a.Last = time.Now()
	if took > a.Took {
		a.Slowest, a.Took = kmsg.Key(key), took
	}
	w.answers[model.BrokerID(meta.NodeID)] = a
}

// AnswersOf sums up a broker's responses so far.
func (w *Monitor) AnswersOf(id model.BrokerID) Answers {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.answers[id]
}

// LastAnswer returns when any broker or bootstrap address has last responded.
func (w *Monitor) LastAnswer() (last time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range w.answers {
		if a.Last.After(last) {
			last = a.Last
		}
	}
	return last
}

// CountOnly returns a hook that counts a secondary client's requests, without tracking its connections.
func (w *Monitor) CountOnly() kgo.HookBrokerWrite { return requestCounter{w} }

type requestCounter struct{ monitor *Monitor }

func (c requestCounter) OnBrokerWrite(meta kgo.BrokerMetadata, key int16, bytes int, wait, write time.Duration, err error) {
	c.monitor.OnBrokerWrite(meta, key, bytes, wait, write, err)
}

// OnBrokerConnect records a new connection.
func (w *Monitor) OnBrokerConnect(meta kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.connected[model.BrokerID(meta.NodeID)] = true
}

// OnBrokerThrottle records how long kgo will wait before it writes to the broker again.
func (w *Monitor) OnBrokerThrottle(meta kgo.BrokerMetadata, interval time.Duration, _ bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.throttled[model.BrokerID(meta.NodeID)] = time.Now().Add(interval)
}

// IsThrottled reports whether the broker's throttle time is still running.
func (w *Monitor) IsThrottled(id model.BrokerID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Now().Before(w.throttled[id])
}

// TakeConnected reports whether a connection to the broker was opened since the last call.
func (w *Monitor) TakeConnected(id model.BrokerID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	was := w.connected[id]
	delete(w.connected, id)
	return was
}

// Requests returns the non-zero request counts by API name.
func (w *Monitor) Requests() map[string]int64 {
	counts := map[string]int64{}
	for key := range w.sent {
		if n := w.sent[key].Load(); n > 0 {
			counts[kmsg.NameForKey(int16(key))] = n
		}
	}
	return counts
}
