package stack

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"kafka-retention-exporter/dashboards"
)

// View is a dashboard's time range and variable values.
type View struct {
	From, To  time.Time
	Now       time.Time
	Step      time.Duration     // $__interval
	Scrape    time.Duration     // the data source's scrape interval
	Variables map[string]string // values by variable name
}

// interpolate substitutes dashboard and built-in variables. Unknown ones stay in place.
func (v View) interpolate(expr string) string {
	seconds := func(d time.Duration) string { return fmt.Sprintf("%.0fs", d.Seconds()) }
	pairs := []string{
		"$__rate_interval", seconds(max(v.Step+v.Scrape, 4*v.Scrape)),
		"$__interval_ms", fmt.Sprint(v.Step.Milliseconds()),
		"$__interval", seconds(v.Step),
		"$__range", seconds(v.To.Sub(v.From)),
	}
	for name, value := range v.Variables {
		pairs = append(pairs, "$"+name, value, "${"+name+":regex}", regexp.QuoteMeta(value))
	}
	return strings.NewReplacer(pairs...).Replace(expr)
}

// Ask runs a panel's query as Grafana would: at the end of the panel's range if it is an instant
// query, else at every step.
func (v View) Ask(ctx context.Context, p *Prometheus, panel dashboards.Panel, q dashboards.Query) ([]Series, error) {
	expr := v.interpolate(q.Expr)
	if strings.Contains(expr, "$") {
		return nil, fmt.Errorf("no value for a variable of %s", expr)
	}
	switch {
	case q.Instant && panel.TimeFrom != "": // an overridden range ends now
		return p.Instant(ctx, expr, v.Now)
	case q.Instant:
		return p.Instant(ctx, expr, v.To)
	}
	return p.Range(ctx, expr, v.From, v.To, v.Step)
}
