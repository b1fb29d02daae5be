package httpcache_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/web/httpcache"
)

func serve(c *httpcache.Cache, v *view.View, encoding string, render httpcache.Renderer, tail string) io.Reader {
	w, req := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
	req.Header.Set("Accept-Encoding", encoding)
	c.Serve(w, req, v, "text/plain", render, []byte(tail))
	return w.Body
}

// Plain and gzipped responses share one rendering.
func TestBodyIsRenderedOncePerView(t *testing.T) {
	var cache httpcache.Cache
	var views view.Cache
	state, renderings := view.NewState(0), 0
	count := func(io.Writer, *view.View) error { renderings++; return nil }
	for _, step := range []struct {
		when   string
		second model.Instant
		poll   bool
		want   int
	}{
		{"after the first poll", 0, true, 1},
		{"later in the same interval", 10, false, 1},
		{"after the second poll", 30, true, 2},
		{"the third poll hangs, nothing is stale yet", 95, false, 2},
		{"the forecasts are stale", 125, false, 3},
		{"the verdicts are stale", 1000, false, 4},
		{"nothing more can become stale", 3725, false, 4},
	} {
		fresh := view.Freshness{Now: 1e12 + step.second*1000, MaxAge: 90_000, SizesEvery: 600_000}
		if step.poll {
			s := exportertest.HealthyCluster(fresh.Now)
			state = state.After(exportertest.Result(engine.Input{Snapshot: s}, exportertest.SimpleReport(s, fresh.Now)), nil)
			cache.Prerender(views.At(state, fresh))
		}
		for range 3 {
			serve(&cache, views.At(state, fresh), "identity", count, "")
			serve(&cache, views.At(state, fresh), "gzip", count, "")
		}
		if renderings != step.want {
			t.Errorf("%s: %d renderings, want %d", step.when, renderings, step.want)
		}
	}
}

func TestBodyAndTailAreOneGzipMember(t *testing.T) {
	texts := []string{"", "x", strings.Repeat("a longer line\n", 20_000)}
	for _, body := range texts {
		cache, v := new(httpcache.Cache), new(view.View)
		render := func(w io.Writer, _ *view.View) error { _, err := io.WriteString(w, body); return err }
		for _, tail := range texts {
			z, err := gzip.NewReader(serve(cache, v, "gzip", render, tail))
			if err != nil {
				t.Fatal(err)
			}
			z.Multistream(false)
			if got, err := io.ReadAll(z); err != nil || string(got) != body+tail {
				t.Errorf("%d + %d bytes: got %d, %v", len(body), len(tail), len(got), err)
			}
		}
	}
}

func TestPlainResponseIsBodyAndTail(t *testing.T) {
	var numbers strings.Builder
	for i := range 100_000 {
		numbers.WriteString(strconv.Itoa(i * i))
	}
	for _, body := range []string{"", "x", strings.Repeat("x", 1<<16), numbers.String()} {
		w := httptest.NewRecorder()
		render := func(w io.Writer, _ *view.View) error { _, err := io.WriteString(w, body); return err }
		new(httpcache.Cache).Serve(w, httptest.NewRequest(http.MethodGet, "/", nil), new(view.View), "text/plain", render, []byte("tail"))
		if length := w.Header().Get("Content-Length"); w.Body.String() != body+"tail" || length != strconv.Itoa(w.Body.Len()) {
			t.Errorf("%d + 4 bytes: got %d, with Content-Length %s", len(body), w.Body.Len(), length)
		}
	}
}

func TestScrapesDuringPublishing(t *testing.T) {
	r := exportertest.NewRig(t, 100*time.Millisecond, time.Now, exportertest.HealthyCluster)
	r.Start()
	var scrapers sync.WaitGroup
	for _, accept := range []string{"text/plain", "application/openmetrics-text;version=1.0.0"} {
		for _, encoding := range []string{"identity", "gzip"} {
			scrapers.Go(func() {
				for end := time.Now().Add(600 * time.Millisecond); time.Now().Before(end); {
					if w := r.Get("/metrics", "Accept", accept, "Accept-Encoding", encoding); w.Code != 200 {
						t.Errorf("status %d: %s", w.Code, w.Body)
					}
					r.Get("/api/v1/forecasts")
				}
			})
		}
	}
	scrapers.Wait()
	r.Scrape()
}
