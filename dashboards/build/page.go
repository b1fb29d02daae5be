package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// runbooks is the base URL of runbook links. Without :raw, Grafana would escape the URL's slashes.
const runbooks = "${exporter_url:raw}/runbooks/"

// statusPage is the URL of the exporter's status page, which has partitions at any --metrics.detail.
const statusPage = "${exporter_url:raw}/"

const (
	overviewUID = "kafka-retention-overview"
	detailUID   = "kafka-retention-group-partition"
	healthUID   = "kafka-retention-exporter-health"
)

// dashboardURL leads to a dashboard, with the values of the variables that all of them share.
func dashboardURL(uid string) string {
	return "/d/" + uid + "?${datasource:queryparam}&${kafka_cluster:queryparam}&${job:queryparam}&${exporter_url:queryparam}"
}

// needsFull ends the title of a row whose series the summary lacks.
const needsFull = " (needs --metrics.detail=full)"

// page defines one dashboard.
type page struct {
	uid, title, text string
	alerts           scope  // selects the alerts that the charts mark, if it is set
	statusQuery      string // filters the status page
	overviewQuery    string // filters the overview
	variables        []cog.Builder[dashboard.VariableModel]
	sections         []section // open at first; each of their queries has data with the default flags
	collapsed        []section // follow the others, and are often empty
}

// section is a row with the panels below it. The first may have no title.
type section struct {
	title  string
	panels []panel
}

func panels(p ...panel) []panel { return p }

// classic is the dashboard schema that every Grafana reads. The SDK's preferred schema needs Grafana 12.
//
//nolint:staticcheck // deprecated, see above
type classic = dashboard.Dashboard

func (p page) build() (classic, error) {
	//nolint:staticcheck // deprecated, see classic
	d := dashboard.NewDashboardBuilder(p.title).Uid(p.uid).Description(p.text).
		Tags([]string{"kafka-retention", "kafka"}).Timezone("browser").Editable().
		Time("now-6h", "now").Refresh("1m").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		Annotations(p.annotations()).Variables(p.variables).WithVariable(exporterURL()).Links(p.links())
	for _, s := range p.sections {
		if s.title != "" {
			d.WithRow(dashboard.NewRowBuilder(s.title))
		}
		for _, one := range s.panels {
			d.WithPanel(one)
		}
	}
	for _, s := range p.collapsed {
		row := dashboard.NewRowBuilder(s.title).Collapsed(true)
		for _, one := range s.panels {
			row.WithPanel(one)
		}
		d.WithRow(row)
	}
	built, err := d.Build()
	assignIDs(built.Panels)
	return built, err
}

// annotations marks the times at which alerts fired.
func (p page) annotations() []cog.Builder[dashboard.AnnotationQuery] {
	if p.alerts == "" {
		return nil
	}
	expr := fmt.Sprintf(`ALERTS{alertname=~"KafkaRetention.+",alertstate="firing",%s}`, p.alerts)
	return []cog.Builder[dashboard.AnnotationQuery]{
		dashboard.NewAnnotationQueryBuilder().Name("Alerts").Datasource(source()).Enable(true).IconColor(bad).
			Expr(expr).TitleFormat("{{alertname}}").TextFormat("{{consumergroup}} on {{topic}}"),
	}
}

// links returns the links in the header. Grafana's own list of dashboards would pass on every variable, and "All" is
// no choice on the dashboard of one group.
func (p page) links() (links []cog.Builder[dashboard.DashboardLink]) {
	for _, other := range []struct{ uid, title, query string }{
		{overviewUID, "Overview", p.overviewQuery}, {detailUID, "Group and partition", ""}, {healthUID, "Exporter health", ""},
	} {
		if other.uid != p.uid {
			links = append(links, headerLink(dashboard.DashboardLink{Title: other.title, Icon: "dashboard"}, dashboardURL(other.uid)+other.query))
		}
	}
	return append(links,
		headerLink(dashboard.DashboardLink{Title: "Runbooks", Icon: "doc", Tooltip: "What to do when an alert fires", TargetBlank: true}, runbooks),
		headerLink(dashboard.DashboardLink{Title: "Status page", Icon: "external link", Tooltip: "Offsets and forecasts of each partition", TargetBlank: true}, statusPage+p.statusQuery))
}

// headerLink completes a link without the SDK's builder, which would place it in a menu.
func headerLink(link dashboard.DashboardLink, url string) fixed[dashboard.DashboardLink] {
	link.Type, link.Url, link.Tags = dashboard.DashboardLinkTypeLink, &url, []string{}
	return fixed[dashboard.DashboardLink]{link}
}

func assignIDs(panels []dashboard.PanelOrRowPanel) {
	var last uint32
	next := func() uint32 {
		last++
		return last
	}
	for _, p := range panels {
		if p.RowPanel == nil {
			p.Panel.Id = new(next())
			continue
		}
		p.RowPanel.Id = next()
		for i := range p.RowPanel.Panels {
			p.RowPanel.Panels[i].Id = new(next())
		}
	}
}

// sourceVariables returns the variables that all dashboards share.
func sourceVariables() []cog.Builder[dashboard.VariableModel] {
	return []cog.Builder[dashboard.VariableModel]{
		dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus"),
		multiSelect("kafka_cluster", "Cluster", "The kafka_cluster target label. Choose All if it is not set.", "kafka_retention_up", "kafka_cluster"),
		multiSelect("job", "Job", "Scrape job of the exporter.", `kafka_retention_up{kafka_cluster=~"$kafka_cluster"}`, "job"),
	}
}

// exporterURL returns the variable in [runbooks].
func exporterURL() *dashboard.TextBoxVariableBuilder {
	local := new("http://localhost:10059")
	current := dashboard.StringOrArrayOfString{String: local}
	return dashboard.NewTextBoxVariableBuilder("exporter_url").Label("Exporter URL").
		Description("Where your browser reaches the exporter, which serves the status page and the runbooks. Save the dashboard to keep it. Links pass it on to the other dashboards.").
		DefaultValue(dashboard.StringOrMap{String: local}).Current(dashboard.VariableOption{Text: current, Value: current})
}

// multiSelect returns a label variable that allows several values or All.
func multiSelect(name, title, text, series, label string) *dashboard.QueryVariableBuilder {
	return singleSelect(name, title, text, series, label).Multi(true).IncludeAll(true).AllValue(".*").
		Current(dashboard.VariableOption{Text: dashboard.StringOrArrayOfString{String: new("All")}, Value: dashboard.StringOrArrayOfString{String: new("$__all")}})
}

// singleSelect returns a label variable with one value.
func singleSelect(name, title, text, series, label string) *dashboard.QueryVariableBuilder {
	query := fmt.Sprintf("label_values(%s, %s)", series, label)
	return dashboard.NewQueryVariableBuilder(name).Label(title).Description(text).Datasource(source()).
		Query(dashboard.StringOrMap{Map: map[string]any{"query": query, "refId": name}}).Definition(query).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortNaturalAsc)
}
