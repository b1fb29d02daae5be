package invariants

import (
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Checker checks successive scrapes of one exporter.
type Checker struct {
	counters map[string]float64 // by series
	lost     map[pair]lostPair  // in the previous scrape
}

// New returns a Checker without history.
func New() *Checker { return &Checker{counters: map[string]float64{}, lost: map[pair]lostPair{}} }

// Check parses one scrape in the Prometheus text format and returns all violations, joined.
func (c *Checker) Check(text io.Reader) error {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(text)
	if err != nil {
		return fmt.Errorf("parse scrape: %w", err)
	}
	p := newScrape(families)
	return errors.Join(append([]error{
		checkValues(families), checkLabelValues(p), c.checkCounters(families), c.checkLost(p),
	}, checkPairs(p)...)...)
}

// epsilon is the tolerance for comparing times in seconds. Times are whole milliseconds, and a
// float64 represents current Unix times to a quarter of a microsecond.
const epsilon = 1e-6

func same(a, b float64) bool { return a == b || math.Abs(a-b) <= epsilon }

func notLater(a, b float64) bool { return a <= b+epsilon }
