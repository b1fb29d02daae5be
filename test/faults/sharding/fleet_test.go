package sharding

import (
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/endtoend/scenario"
)

// fleet is a set of exporters that shard one cluster.
type fleet struct {
	t        *testing.T
	wanted   []string // series that exactly one member must serve
	members  []*endtoend.Program
	seen     map[string]time.Time // when each series was last served
	gap      time.Duration        // longest absence of a series since complete was set
	complete bool                 // every series has been served exactly once
}

// coverage is the result of scraping all members.
type coverage struct {
	exact        bool // every wanted series is served exactly once
	seriesCounts []int
	forecasts    []scenario.Forecast
	missing      []string
	twice        []string
}

func (c *fleet) scrapeAll() coverage {
	pages := make([]endtoend.Page, len(c.members))
	s := coverage{seriesCounts: make([]int, len(c.members))}
	for i, m := range c.members {
		pages[i] = m.Scrape()
		if own := pages[i].Mentioning(group); len(own) > 0 {
			c.t.Errorf("the exporters' own group is exported: %v", own)
		}
		s.forecasts = append(s.forecasts, m.Forecasts()...)
	}
	now := time.Now()
	for _, series := range c.wanted {
		n := 0
		for i, page := range pages {
			if page.Has(series) {
				s.seriesCounts[i]++
				n++
			}
		}
		c.trackGap(series, n > 0, now)
		if n == 0 {
			s.missing = append(s.missing, series)
		} else if n > 1 {
			s.twice = append(s.twice, series)
		}
	}
	s.exact = len(s.missing)+len(s.twice) == 0
	c.complete = c.complete || s.exact
	return s
}

func (c *fleet) trackGap(series string, shown bool, now time.Time) {
	if last, ok := c.seen[series]; ok && c.complete {
		c.gap = max(c.gap, now.Sub(last))
	}
	if shown {
		c.seen[series] = now
	}
}

// owner returns the index of the member that serves a series, or -1.
func (c *fleet) owner(series string) int {
	return slices.IndexFunc(c.members, func(m *endtoend.Program) bool { return m.Scrape().Has(series) })
}

// kill sends a member SIGKILL and removes it.
func (c *fleet) kill(i int) {
	c.members[i].Kill()
	c.members = slices.Delete(c.members, i, i+1)
}
