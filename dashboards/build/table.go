package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// column is a column of a table: a label, or the value of an expression.
type column struct {
	name, label string
	expr        string // empty for a label column
	hidden      bool   // only the expression's labels are used
	show        []dashboard.DynamicConfigValue
}

// sized gives a column a fixed width. The other columns share the rest.
func (c column) sized(pixels int) column {
	c.show = append(c.show, property("custom.width", pixels))
	return c
}

// order is how a table is sorted at first.
type order = []cog.Builder[common.TableSortByFieldState]

func ascending(name string) order {
	return order{common.NewTableSortByFieldStateBuilder().DisplayName(name).Desc(false)}
}

func descending(names ...string) (by order) {
	for _, name := range names {
		by = append(by, common.NewTableSortByFieldStateBuilder().DisplayName(name).Desc(true))
	}
	return by
}

// tablePanel joins instant queries by their labels.
func tablePanel(a panelInfo, sortBy order, columns ...column) *table.PanelBuilder {
	queries, arranged := arrange(columns)
	t := describe(table.NewPanelBuilder(), a, instantTargets(queries, prometheus.PromQueryFormatTable)).
		Transformations([]dashboard.DataTransformerConfig{{Id: "merge", Options: map[string]any{}}, arranged}).
		SortBy(sortBy).
		Footer(common.NewTableFooterOptionsBuilder().Show(false).Reducer([]string{})). // without a reducer it does not decode strictly
		Thresholds(steps()).NoValue("unknown")
	for _, c := range columns {
		if len(c.show) > 0 {
			t.OverrideByName(c.name, c.show)
		}
	}
	return t
}

// arrange returns the columns' queries and the transformation that names and orders them. Grafana
// calls the value of query A "Value #A", or "Value" if there is one query.
func arrange(columns []column) (queries []query, arranged dashboard.DataTransformerConfig) {
	for _, c := range columns {
		if c.expr != "" {
			queries = append(queries, query{expr: c.expr})
		}
	}
	name, order, hide := map[string]string{}, map[string]int{}, map[string]bool{"Time": true}
	index := 0
	for i, c := range columns {
		field := c.label
		if c.expr != "" {
			field = "Value"
			if len(queries) > 1 {
				field = fmt.Sprintf("Value #%c", 'A'+index)
			}
			index++
		}
		name[field], order[field] = c.name, i
		if c.hidden {
			hide[field] = true
		}
	}
	return queries, dashboard.DataTransformerConfig{Id: "organize", Options: map[string]any{
		"renameByName": name, "indexByName": order, "excludeByName": hide,
	}}
}

func label(name, label string, show ...dashboard.DynamicConfigValue) column {
	return column{name: name, label: label, show: append(show, property("noValue", " "))}
}

func value(name, unit, expr string, show ...dashboard.DynamicConfigValue) column {
	show = append(show, property("unit", unit))
	if unit == units.Seconds {
		show = append(show, property("decimals", timeDecimals))
	}
	return column{name: name, expr: expr, show: show}
}

// labelSource is a hidden column that contributes only labels.
func labelSource(expr string) column { return column{name: "1", expr: expr, hidden: true} }

// timeLeft is a column of seconds, colored by the alert thresholds.
func timeLeft(name, expr, infText string) column {
	return value(name, units.Seconds, expr, mapped(infText), property("thresholds", timeLeftSteps().T), colorText())
}

// usedColumn shows no figure above 100%, which would look like a loss.
func usedColumn(expr string) column {
	return value("Retention used", units.PercentUnit, expr, property("decimals", 0), property("mappings", []dashboard.ValueMapping{aboveAs(1, "over the limit")}))
}

func timeColumn(name, expr, infText string) column {
	return value(name, units.DatetimeISO, milliseconds(expr), mapped(infText))
}

func property(id string, value any) dashboard.DynamicConfigValue {
	return dashboard.DynamicConfigValue{Id: id, Value: value}
}

func mapped(infText string) dashboard.DynamicConfigValue {
	return property("mappings", infAs(infText))
}

func words(texts map[string]string) dashboard.DynamicConfigValue {
	return property("mappings", []dashboard.ValueMapping{valuesAs(texts)})
}

func wrapped() dashboard.DynamicConfigValue { return property("custom.wrapText", true) }

// colorText colors a cell's text by its threshold.
func colorText() dashboard.DynamicConfigValue {
	return property("custom.cellOptions", map[string]any{"type": "color-text"})
}

// link turns a column's cells into links.
func link(title, url string) dashboard.DynamicConfigValue {
	return property("links", []map[string]any{{"title": title, "url": url}})
}
