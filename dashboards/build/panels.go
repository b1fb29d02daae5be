package main

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/statushistory"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/grafana/grafana-foundation-sdk/go/units"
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
	Decimals(float64) P
	Span(uint32) P
	Height(uint32) P
	Datasource(common.DataSourceRef) P
	Targets([]cog.Builder[variants.Dataquery]) P
}

// twoUnits is the number of decimals with which Grafana shows 47 hours as "1 day, 23 hours" and not as "1 day".
const twoUnits = 1

func describe[P builder[P]](p P, a panelInfo, targets []cog.Builder[variants.Dataquery]) P {
	if a.unit == units.DurationSeconds {
		p.Decimals(twoUnits)
	}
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

// statPanel shows single values, or "unknown" if absent. If it can have several, each has its name. Grafana would
// omit the name while only one of them is known.
func statPanel(a panelInfo, queries ...query) *stat.PanelBuilder {
	text := common.BigValueTextModeAuto
	hasSeveralKinds := len(queries) > 1 || strings.HasPrefix(queries[0].legend, "{{")
	if hasSeveralKinds {
		text = common.BigValueTextModeValueAndName
	}
	return describe(stat.NewPanelBuilder(), a, instantTargets(queries, prometheus.PromQueryFormatTimeSeries)).
		Orientation(common.VizOrientationAuto).TextMode(text).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})).
		GraphMode(common.BigValueGraphModeNone).ColorMode(common.BigValueColorModeValue).
		Thresholds(steps()).NoValue("unknown")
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
		ShowValue(common.VisibilityModeNever).RowHeight(0.9).ColWidth(0.95).MaxDataPoints(120).Tooltip(singleTooltip()).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdThresholds)).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true).DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom))
}

// timeline draws a bar per series. All are blue, because Grafana would choose green for the value 1.
func timeline(a panelInfo, queries ...query) *statetimeline.PanelBuilder {
	return describe(statetimeline.NewPanelBuilder(), a, rangeTargets(queries)).
		ShowValue(common.VisibilityModeAuto).MergeValues(true).RowHeight(0.8).Tooltip(singleTooltip()).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdFixed).FixedColor("blue"))
}

func singleTooltip() *common.VizTooltipOptionsBuilder {
	return common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeSingle).Sort(common.SortOrderNone)
}

// Threshold colors.
const (
	plain   = "text"
	bad     = "red"
	warning = "orange"
	good    = "green"
)

// steps returns absolute thresholds. Below the first there is no color, because Grafana also uses that range for
// an absent value.
func steps(thresholds ...dashboard.Threshold) fixed[dashboard.ThresholdsConfig] {
	return fixed[dashboard.ThresholdsConfig]{dashboard.ThresholdsConfig{
		Mode: dashboard.ThresholdsModeAbsolute, Steps: append([]dashboard.Threshold{{Color: plain}}, thresholds...),
	}}
}

// zeroIsGood colors a count of problems.
func zeroIsGood(otherwise string) fixed[dashboard.ThresholdsConfig] {
	return steps(from(0, good), from(1, otherwise))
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
	return steps(from(0, bad), from(4*3600, warning), from(day, good))
}

// usedSteps mark the HalfUsed threshold and the retention limit.
func usedSteps() fixed[dashboard.ThresholdsConfig] {
	return steps(from(0, good), from(0.5, warning), from(1, bad))
}

// infAs displays +Inf as text. Older Grafana releases take a range's missing end for 0, so the value is also mapped
// by name, as JavaScript and Prometheus print it. No real duration or timestamp reaches 1e15.
func infAs(text string) []dashboard.ValueMapping {
	result := dashboard.ValueMappingResult{Text: new(text)}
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
