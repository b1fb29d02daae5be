// Package httpcache sends response bodies, gzipped if the client accepts that, and caches the
// expensive ones for as long as their view is current.
package httpcache

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"

	"kafka-retention-exporter/engine/view"
)

// Renderer writes a response body for a view.
type Renderer func(w io.Writer, v *view.View) error

// Cache caches the response bodies of the latest view. Each is rendered at most once per view;
// concurrent requests wait for the first. The zero value is ready to use.
type Cache struct {
	mu      sync.Mutex
	view    *view.View
	entries map[string]*entry // by content type
}

// Serve sends the body for v, rendering it if necessary. Bodies are keyed by content type and not by
// path, so routes that share a Cache must use different content types. The tail is appended and not cached.
func (c *Cache) Serve(w http.ResponseWriter, req *http.Request, v *view.View, contentType string, render Renderer, tail []byte) {
	e := c.entry(contentType, v, render)
	e.requested.Store(true)
	body, err := e.get(v)
	if err != nil {
		http.Error(w, fmt.Sprintf("render %s: %v", contentType, err), http.StatusInternalServerError)
		return
	}
	send(w, req, http.StatusOK, contentType, body, tail)
}

// Prerender renders for v the bodies that clients requested from the previous view, so the next scrape
// does not wait. Errors are ignored here: the next request renders again and reports them.
func (c *Cache) Prerender(v *view.View) {
	c.mu.Lock()
	before := maps.Clone(c.entries) // requests may add entries concurrently
	c.moveTo(v)                     // even without requests, or the old view would stay in memory
	c.mu.Unlock()
	for contentType, e := range before {
		if e.requested.Load() {
			next := c.entry(contentType, v, e.render)
			next.sizeHint.CompareAndSwap(0, e.sizeHint.Load())
			_, _ = next.get(v)
		}
	}
}

// entry is a lazily rendered body.
type entry struct {
	render    Renderer
	requested atomic.Bool  // by a client, as opposed to only prerendered
	sizeHint  atomic.Int64 // length of the body, or of the previous view's
	mu        sync.Mutex
	body      *prefix // nil until rendered
}

// moveTo empties the cache unless it is for v. The caller holds c.mu.
func (c *Cache) moveTo(v *view.View) {
	if c.view != v {
		c.view, c.entries = v, map[string]*entry{}
	}
}

// entry returns the entry for a content type, and adds it if it is missing.
func (c *Cache) entry(contentType string, v *view.View, render Renderer) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.moveTo(v)
	e, ok := c.entries[contentType]
	if !ok {
		e = &entry{render: render}
		c.entries[contentType] = e
	}
	return e
}

// get returns the body, rendering it on first use.
func (e *entry) get(v *view.View) (*prefix, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.body != nil {
		return e.body, nil
	}
	body, err := newPrefix(int(e.sizeHint.Load()*17/16), func(w io.Writer) error { return e.render(w, v) })
	if err != nil {
		return nil, err
	}
	e.body = body
	e.sizeHint.Store(int64(len(body.data)))
	return e.body, nil
}
