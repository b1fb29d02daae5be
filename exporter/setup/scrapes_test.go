package setup

import (
	"fmt"
	"net/http"
	"testing"
	"time"
)

func TestWhoScrapesTooOften(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		pauses      []time.Duration
		connections int // The scrapes take turns on these.
		accept      string
		want        time.Duration // 0 for no note
	}{
		"every 15 s":                {[]time.Duration{15 * s, 15*s + s/5, 15*s - s/5}, 1, "", 15 * s},
		"without keep-alive":        {[]time.Duration{20 * s}, 100, "", 20 * s},
		"at the poll interval":      {[]time.Duration{30*s - s/10}, 1, "", 0},
		"two replicas on one host":  {[]time.Duration{15 * s}, 2, "", 0},
		"two replicas, one proxy":   {[]time.Duration{11 * s, 19 * s}, 1, "", 0},
		"a person who reloads":      {[]time.Duration{2 * s}, 1, "text/html,*/*", 0},
		"a person who repeats curl": {[]time.Duration{2 * s, 5 * s, 3 * s, 3 * s, 9 * s}, 100, "*/*", 0},
	} {
		scrapes, now := NewScrapes(30*s), time.Unix(1_700_000_000, 0)
		for i := range 20 {
			now = now.Add(c.pauses[i%len(c.pauses)])
			scrapes.Observe(&http.Request{RemoteAddr: fmt.Sprint("192.0.2.1:", 4000+i%c.connections), Header: http.Header{"Accept": {c.accept}}}, now)
			got, found := scrapes.tooFrequent(now)
			if found && got != c.want || !found && c.want != 0 && i > 5 {
				t.Errorf("%s, scrape %d: %v, %t", name, i, got, found)
			}
		}
		if _, found := scrapes.tooFrequent(now.Add(3 * time.Minute)); found || len(scrapes.clients) > 0 {
			t.Errorf("%s: the client is not forgotten", name)
		}
	}
}
