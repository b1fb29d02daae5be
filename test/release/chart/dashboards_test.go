package chart

import (
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
)

func TestDashboardsAreDelivered(t *testing.T) {
	dashboardsOf := func(values string) []core.ConfigMap {
		return slices.DeleteFunc(renderedFrom(t, values).configs, func(c core.ConfigMap) bool { return c.Labels["grafana_dashboard"] != "1" })
	}
	if got := dashboardsOf("{}"); len(got) > 0 {
		t.Errorf("the defaults deliver %d dashboards", len(got))
	}
	got := dashboardsOf("dashboards: {enabled: true, annotations: {grafana_folder: Kafka}, exporterUrl: 'https://ops.example.com/retention/'}")
	files := []string{"exporter-health.json", "group-and-partition.json", "retention-overview.json"}
	if len(got) != len(files) {
		t.Fatalf("%d ConfigMaps, want one for each dashboard", len(got))
	}
	for _, file := range files {
		want := strings.ReplaceAll(read(t, "../../../dashboards/"+file), "http://localhost:10059", "https://ops.example.com/retention")
		if !slices.ContainsFunc(got, func(c core.ConfigMap) bool {
			return c.Annotations["grafana_folder"] == "Kafka" && strings.TrimSpace(c.Data["kafka-"+file]) == strings.TrimSpace(want)
		}) {
			t.Errorf("no ConfigMap has %s with the URL and the folder; run go run . in dashboards/build", file)
		}
	}
}
