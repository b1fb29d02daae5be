package setup

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

const (
	// A client scrapes too often once evenScrapes intervals in a row were alike and shorter than the poll interval.
	evenScrapes = 4
	// Intervals are alike if they differ by at most the previous one divided by jitterDivisor.
	jitterDivisor = 10
	// A client is forgotten after forgetPolls poll intervals without a scrape.
	forgetPolls = 4
	maxClients  = 1000
)

// Scrapes finds a client that scrapes more often than the exporter polls. It is safe for concurrent use.
type Scrapes struct {
	poll    time.Duration
	mu      sync.Mutex
	clients map[string]client
}

type client struct {
	last     time.Time
	interval time.Duration // interval is the time between its last two scrapes.
	alike    int           // alike counts the short intervals in a row that were like their predecessor.
	usual    time.Duration // usual is the rounded interval of a client that scrapes too often, and otherwise 0.
}

// NewScrapes returns a Scrapes for a poll interval.
func NewScrapes(poll time.Duration) *Scrapes {
	return &Scrapes{poll: poll, clients: map[string]client{}}
}

// Observe notes a scrape. A client is a connection, because two replicas of Prometheus may share an address. The first
// scrape on a connection also counts for its host, because some clients connect anew each time. Browsers do not count.
func (s *Scrapes) Observe(req *http.Request, now time.Time) {
	if strings.Contains(req.Header.Get("Accept"), "text/html") {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	behindProxy := fmt.Sprintf(" %.100s", req.Header.Get("X-Forwarded-For"))
	if known := s.add(req.RemoteAddr+behindProxy, now); !known {
		host, _, _ := net.SplitHostPort(req.RemoteAddr)
		s.add(host+behindProxy, now)
	}
}

func (s *Scrapes) add(name string, now time.Time) (known bool) {
	c, known := s.clients[name]
	if !known && len(s.clients) >= maxClients {
		return false
	}
	interval := now.Sub(c.last)
	switch {
	case interval > s.poll-s.poll/jitterDivisor:
		c = client{}
	case (interval - c.interval).Abs() <= c.interval/jitterDivisor:
		c.alike++
	default:
		c.alike = 0
	}
	if c.alike == evenScrapes {
		c.usual = interval.Round(time.Second)
	}
	c.last, c.interval = now, interval
	s.clients[name] = c
	return known
}

// tooFrequent returns the shortest interval of the clients that scrape too often.
func (s *Scrapes) tooFrequent(now time.Time) (shortest time.Duration, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.clients, func(_ string, c client) bool { return now.Sub(c.last) > forgetPolls*s.poll })
	shortest = s.poll
	for _, c := range s.clients {
		if c.usual > 0 {
			shortest = min(shortest, c.usual)
		}
	}
	return shortest, shortest < s.poll
}
