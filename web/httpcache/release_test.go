package httpcache_test

import (
	"io"
	"runtime"
	"testing"
	"weak"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/web/httpcache"
)

func TestOldViewIsReleasedWithoutRequests(t *testing.T) {
	var cache httpcache.Cache
	serve(&cache, &view.View{}, "gzip", func(io.Writer, *view.View) error { return nil }, "")
	unrequested := &view.View{}
	old := weak.Make(unrequested)
	cache.Prerender(unrequested)
	cache.Prerender(&view.View{})
	if runtime.GC(); old.Value() != nil {
		t.Error("the cache keeps the previous view")
	}
	runtime.KeepAlive(&cache)
}
