package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/statushistory"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

// panelInfo holds the settings that every panel needs. The page is 24 units wide.
type panelInfo struct {
	title, text, unit string
	width, height     uint32
}

type query struct{ expr, legend string }

// builder has the methods that the SDK's panel builders share.
type builder[P any] interface {
	panel
	Title(string) P
	Description(string) P
	Unit(string) P
	Span(uint32) P
	Height(uint32) P
	Datasource(common.DataSourceRef) P
	Targets([]cog.Builder[variants.Dataquery]) P
}

func describe[P builder[P]](p P, a panelInfo, targets []cog.Builder[variants.Dataquery]) P {
	return p.Title(a.title).Description(a.text).Unit(a.unit).Span(a.width).Height(a.height).
		Datasource(source()).Targets(targets)
}

func source() common.DataSourceRef {
	return common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}
}

func target(i int, q query) *prometheus.DataqueryBuilder {
	t := prometheus.NewDataqueryBuilder().RefId(string(rune('A' + i))).Expr(q.expr).EditorMode(prometheus.QueryEditorModeCode)
	if q.legend != "" {
		t.LegendFormat(q.legend)
	}
	return t
}

func rangeTargets(queries []query) (all []cog.Builder[variants.Dataquery]) {
	for i, q := range queries {
		all = append(all, target(i, q).Range())
	}
	return all
}

func instantTargets(queries []query, format prometheus.PromQueryFormat) (all []cog.Builder[variants.Dataquery]) {
	for i, q := range queries {
		all = append(all, target(i, q).Instant().Format(format))
	}
	return all
}

// statPanel shows single values, or "unknown" if absent.
func statPanel(a panelInfo, queries ...query) *stat.PanelBuilder {
	return describe(stat.NewPanelBuilder(), a, instantTargets(queries, prometheus.PromQueryFormatTimeSeries)).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})).
		GraphMode(common.BigValueGraphModeNone).ColorMode(common.BigValueColorModeValue).
		Thresholds(steps(plain)).NoValue("unknown")
}

func chart(a panelInfo, queries ...query) *timeseries.PanelBuilder {
	return describe(timeseries.NewPanelBuilder(), a, rangeTargets(queries)).
		LineWidth(1).FillOpacity(0).ShowPoints(common.VisibilityModeNever).
		Legend(common.NewVizLegendOptionsBuilder().DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom).ShowLegend(true)).
		Tooltip(common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderAscending))
}

// statusHistory draws a row of colored cells per series.
func statusHistory(a panelInfo, queries ...query) *statushistory.PanelBuilder {
	return describe(statushistory.NewPanelBuilder(), a, rangeTargets(queries)).
		ShowValue(common.VisibilityModeNever).RowHeight(0.9).ColWidth(0.95).MaxDataPoints(120).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true).DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom))
}

func timeline(a panelInfo, queries ...query) *statetimeline.PanelBuilder {
	return describe(statetimeline.NewPanelBuilder(), a, rangeTargets(queries)).
		ShowValue(common.VisibilityModeAuto).MergeValues(true).RowHeight(0.8)
}

// Threshold colors.
const (
	plain   = "text"
	bad     = "red"
	warning = "orange"
	good    = "green"
)

// steps returns absolute thresholds on top of a base color.
func steps(base string, more ...dashboard.Threshold) fixed[dashboard.ThresholdsConfig] {
	return fixed[dashboard.ThresholdsConfig]{dashboard.ThresholdsConfig{
		Mode: dashboard.ThresholdsModeAbsolute, Steps: append([]dashboard.Threshold{{Color: base}}, more...),
	}}
}

func from(value float64, color string) dashboard.Threshold {
	return dashboard.Threshold{Value: new(value), Color: color}
}

// fixed wraps a value as a cog.Builder.
type fixed[T any] struct{ T T }

// Build implements cog.Builder.
func (f fixed[T]) Build() (T, error) { return f.T, nil }

// timeLeftSteps follow the shipped alerts: a page below four hours, a warning below a day.
func timeLeftSteps() fixed[dashboard.ThresholdsConfig] {
	return steps(bad, from(4*3600, warning), from(24*3600, good))
}

// usedSteps mark the HalfUsed threshold and the retention limit.
func usedSteps() fixed[dashboard.ThresholdsConfig] {
	return steps(good, from(0.5, warning), from(1, bad))
}

// infAs displays +Inf as text. Older Grafana releases take a range's missing end for 0, so the value is also mapped
// by name, as JavaScript and Prometheus print it. No real duration or timestamp reaches 1e15.
func infAs(text string) []dashboard.ValueMapping {
	result := dashboard.ValueMappingResult{Text: new(text), Color: new(good)}
	return []dashboard.ValueMapping{
		{ValueMap: &dashboard.ValueMap{
			Type: dashboard.MappingTypeValueToText, Options: map[string]dashboard.ValueMappingResult{"Infinity": result, "+Inf": result},
		}},
		{RangeMap: &dashboard.RangeMap{
			Type: dashboard.MappingTypeRangeToText, Options: dashboard.DashboardRangeMapOptions{From: new(1e15), Result: result},
		}},
	}
}

const noLoss = "no loss predicted"

type panel = cog.Builder[dashboard.Panel]
