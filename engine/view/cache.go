package view

import (
	"sync"

	"kafka-retention-exporter/model"
)

// Cache reuses the last view until the state changes or a value goes stale. The zero value is ready
// to use.
type Cache struct {
	mu   sync.Mutex
	last *View
}

// At returns the view of s at fresh.Now.
func (c *Cache) At(s *State, fresh Freshness) *View {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil || !c.last.valid(s, fresh.Now) {
		c.last = newView(s, fresh)
	}
	return c.last
}

// valid reports whether v equals a new view of s at now.
func (v *View) valid(s *State, now model.Instant) bool {
	return v.published == s && !now.Before(v.fresh.Now) && !v.until.Before(now)
}
