package invariants

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	dto "github.com/prometheus/client_model/go"
)

// checkValues checks that no sample encodes unknown as NaN or a negative number.
func checkValues(families map[string]*dto.MetricFamily) error {
	var violations []error
	for name, f := range families {
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		for _, m := range f.GetMetric() {
			// Timestamps may be negative, since record timestamps can put a floor before 1970.
			mayBeNegative := strings.HasSuffix(name, "_timestamp_seconds") || name == prefix+"group_priority"
			negative := value(m) < 0 && !mayBeNegative
			if v := value(m); math.IsNaN(v) || math.IsInf(v, -1) || v == -1 || negative {
				violations = append(violations, fmt.Errorf("%s is %f", series(name, m), v))
			}
		}
	}
	return errors.Join(violations...)
}

var (
	reasons = []string{
		"beyond_end", "config_unreadable", "expired_position", "limit", "no_commit", "no_timestamps",
		"not_enough_history", "recreated", "single_offset_gap", "size_unreadable", "stale", "unreadable", "unsupported_group",
	}
	stages = []string{"configs", "ends", "groups", "log_dirs", "log_starts", "metadata", "offsets", "replicas", "times"}
	states = []string{"batch", "caught_up", "empty", "lost", "progressing", "rebalancing", "rewound", "stalled"}
)

// checkLabelValues checks that every reason and stage is present and every state is valid.
func checkLabelValues(p *scrape) error {
	var violations []error
	if got := slices.Sorted(maps.Keys(p.reasons)); !slices.Equal(got, reasons) {
		violations = append(violations, fmt.Errorf("forecasts_unknown has the reasons %v", got))
	}
	if got := slices.Sorted(maps.Keys(p.stages)); !slices.Equal(got, stages) {
		violations = append(violations, fmt.Errorf("poll_failures_total has the stages %v", got))
	}
	for key, values := range p.states {
		for _, state := range values {
			if !slices.Contains(states, state) {
				violations = append(violations, fmt.Errorf("%s has the state %q", key, state))
			}
		}
	}
	if _, ok := p.families[prefix+"up"]; !ok {
		violations = append(violations, errors.New("kafka_retention_up is missing"))
	}
	return errors.Join(violations...)
}

// checkCounters checks that no counter decreased since the last scrape that had it.
func (c *Checker) checkCounters(families map[string]*dto.MetricFamily) error {
	var violations []error
	for name, f := range families {
		if f.GetType() != dto.MetricType_COUNTER || !strings.HasPrefix(name, prefix) {
			continue
		}
		for _, m := range f.GetMetric() {
			key := series(name, m)
			if value(m) < c.counters[key] {
				violations = append(violations, fmt.Errorf("%s fell from %f to %f", key, c.counters[key], value(m)))
			}
			c.counters[key] = value(m)
		}
	}
	return errors.Join(violations...)
}

// lostPair holds the samples of a pair in state lost.
type lostPair struct {
	at, counter, committed float64
	hasCommitted           bool // false if metrics are aggregated by topic
}

// recovered reports whether the pair may have recovered and lost records again since the previous
// scrape: its committed offset changed or, without that metric, its loss counter did.
func (l lostPair) recovered(before lostPair) bool {
	if l.hasCommitted && before.hasCommitted {
		return l.committed != before.committed
	}
	return l.counter != before.counter
}

// checkLost checks that the loss time is constant while a pair stays lost.
func (c *Checker) checkLost(p *scrape) error {
	var violations []error
	now := map[pair]lostPair{}
	for key, values := range p.states {
		if !slices.Contains(values, "lost") {
			continue
		}
		v := p.pairs[key]
		l := lostPair{at: v[loss], counter: v["lost_records_total"]}
		l.committed, l.hasCommitted = v["committed_offset"]
		now[key] = l
		if before, ok := c.lost[key]; ok && !same(before.at, l.at) && !l.recovered(before) {
			violations = append(violations, fmt.Errorf("%s: lost at %f in the previous scrape, at %f now", key, before.at, l.at))
		}
	}
	c.lost = now
	return errors.Join(violations...)
}

func series(name string, m *dto.Metric) string {
	parts := []string{}
	for _, l := range m.GetLabel() {
		parts = append(parts, fmt.Sprintf("%s=%q", l.GetName(), l.GetValue()))
	}
	return name + "{" + strings.Join(parts, ",") + "}"
}
