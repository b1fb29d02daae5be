// Package memo keeps the results of a function within a limit on memory.
package memo

import "sync"

// entryBytes is about what a map needs for an entry, beside the memory that its key and value point to.
const entryBytes = 96

// Cache keeps the values that were used last. It is safe for concurrent use.
//
// When the recent values reach the limit, they become the older ones, and the older ones are dropped. An older value
// that is used becomes recent again.
type Cache[K comparable, V any] struct {
	limit   int
	compute func(K) V
	size    func(K, V) int

	mu            sync.Mutex
	recent, older map[K]V
	recentBytes   int
}

// New returns a cache of the results of compute, which holds about twice limit bytes at most. size returns the bytes
// that a key and its value point to.
func New[K comparable, V any](limit int, compute func(K) V, size func(K, V) int) *Cache[K, V] {
	return &Cache[K, V]{limit: limit, compute: compute, size: size, recent: map[K]V{}}
}

// Get returns the value of key. Callers share it, and must not modify it.
func (c *Cache[K, V]) Get(key K) V {
	c.mu.Lock()
	defer c.mu.Unlock()
	if value, isRecent := c.recent[key]; isRecent {
		return value
	}
	value, isOlder := c.older[key]
	if !isOlder {
		value = c.compute(key)
	}
	if c.recentBytes >= c.limit {
		c.older, c.recent, c.recentBytes = c.recent, map[K]V{}, 0
	}
	c.recent[key] = value
	c.recentBytes += entryBytes + c.size(key, value)
	return value
}
