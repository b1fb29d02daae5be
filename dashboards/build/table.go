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
	sorts       bool   // the rows are sorted by this value, the highest first
	show        []dashboard.DynamicConfigValue
}

// isJoined reports whether the column has a query whose answer is joined to the rows. That of the sort key gives the rows.
func (c column) isJoined() bool { return c.expr != "" && !c.sorts }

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

// sortKey is a hidden column that sorts the rows, the highest value first.
func sortKey(expr string) column { return column{name: "1", expr: expr, hidden: true, sorts: true} }

// neverEmpty makes each query that finds nothing return NaN for the series of rows, which must be an aggregation. An empty
// answer has no labels, so Grafana would merge the answers by comparing every row with every other.
func neverEmpty(rows string, columns ...column) []column {
	for i := range columns {
		if c := &columns[i]; c.isJoined() && c.expr != rows {
			c.expr = fmt.Sprintf("%s or on () NaN * %s", c.expr, rows)
		}
	}
	return columns
}

// tablePanel joins instant queries by their labels.
func tablePanel(a panelInfo, sortBy order, columns ...column) *table.PanelBuilder {
	queries, transformations := arrange(columns)
	t := describe(table.NewPanelBuilder(), a, instantTargets(queries, prometheus.PromQueryFormatTable)).
		Transformations(transformations).
		SortBy(sortBy).
		Footer(common.NewTableFooterOptionsBuilder().Show(false).Reducer([]string{})). // without a reducer it does not decode strictly
		Thresholds(steps()).NoValue(unknown)
	for _, c := range columns {
		if len(c.show) > 0 {
			t.OverrideByName(c.name, c.properties())
		}
	}
	return t
}

const unknown = "unknown"

// properties returns how a column is shown. NaN reads like an absent value.
func (c column) properties() (all []dashboard.DynamicConfigValue) {
	if c.expr == "" {
		return c.show
	}
	absent, mappings := unknown, []dashboard.ValueMapping(nil)
	for _, p := range c.show {
		if own, isMapping := p.Value.([]dashboard.ValueMapping); isMapping {
			mappings = own
			continue
		}
		if p.Id == "noValue" {
			absent = fmt.Sprint(p.Value)
		}
		all = append(all, p)
	}
	return append(all, property("mappings", append(mappings, valuesAs(map[string]string{"NaN": absent}))))
}

// arrange returns the columns' queries and the transformations that merge, name and order them. Grafana
// calls the value of query A "Value #A", or "Value" if there is one query.
func arrange(columns []column) (queries []query, steps []dashboard.DataTransformerConfig) {
	steps = []dashboard.DataTransformerConfig{{Id: "merge", Options: map[string]any{}}}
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
		if c.sorts {
			by := []map[string]any{{"field": field, "desc": true}}
			steps = append(steps, dashboard.DataTransformerConfig{Id: "sortBy", Options: map[string]any{"sort": by}})
		}
	}
	return queries, append(steps, dashboard.DataTransformerConfig{Id: "organize", Options: map[string]any{
		"renameByName": name, "indexByName": order, "excludeByName": hide,
	}})
}

// label is a column of names. Without its unit, Grafana would show the topic 2024.10 as a number.
func label(name, label string, show ...dashboard.DynamicConfigValue) column {
	return column{name: name, label: label, show: append(show, property("noValue", " "), property("unit", units.String))}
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

// wrapped has the option of Grafana 11 and that of Grafana 12.
func wrapped() []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{
		property("custom.cellOptions", map[string]any{"type": "auto", "wrapText": true}), property("custom.wrapText", true),
	}
}

// colorText colors a cell's text by its threshold.
func colorText() dashboard.DynamicConfigValue {
	return property("custom.cellOptions", map[string]any{"type": "color-text"})
}

// link turns a column's cells into links.
func link(title, url string) dashboard.DynamicConfigValue {
	return property("links", []map[string]any{{"title": title, "url": url}})
}
