package main

import (
	"math"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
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

// timeDecimals makes Grafana show 36 hours as "1.5 days".
const timeDecimals = 1

func describe[P builder[P]](p P, a panelInfo, targets []cog.Builder[variants.Dataquery]) P {
	if a.unit == units.Seconds || a.unit == units.Minutes {
		p.Decimals(timeDecimals)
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
		Legend(legend()).
		Tooltip(common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderAscending))
}

func legend() *common.VizLegendOptionsBuilder {
	return common.NewVizLegendOptionsBuilder().DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom).ShowLegend(true)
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
	return steps(from(0, bad), from(4*3600, warning), from(24*3600, good))
}

// infAs displays +Inf as text. It maps the value by name, as JavaScript and Prometheus print it.
func infAs(text string) []dashboard.ValueMapping {
	return []dashboard.ValueMapping{valuesAs(map[string]string{"Infinity": text, "+Inf": text})}
}

// valuesAs displays some values as texts.
func valuesAs(texts map[string]string) dashboard.ValueMapping {
	options := map[string]dashboard.ValueMappingResult{}
	for value, text := range texts {
		options[value] = dashboard.ValueMappingResult{Text: new(text)}
	}
	return dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: options}}
}

// aboveAs displays the values from a limit on as a text.
func aboveAs(limit float64, text string) dashboard.ValueMapping {
	options := dashboard.DashboardRangeMapOptions{From: new(limit), To: new(math.MaxFloat64), Result: dashboard.ValueMappingResult{Text: new(text)}}
	return dashboard.ValueMapping{RangeMap: &dashboard.RangeMap{Type: dashboard.MappingTypeRangeToText, Options: options}}
}

const noDeadline = "no deadline"

type panel = cog.Builder[dashboard.Panel]
