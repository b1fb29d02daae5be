package alerts_test

import (
	"fmt"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

// firingFrom maps the alerts that fire without a gap until lastMinute to the minute at which they begin.
type firingFrom map[string]int

func TestOnlyAnExporterWithTheSameFiltersOrASuccessorCovers(t *testing.T) {
	tier.Full(t) // rules_test/two_filters.yml has the main cases.
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	page := []sample{pageOf("pay")}
	groups := func(n string) []sample { return []sample{{name: "groups", labels: `kind="watched"`, value: n}} }
	protects := func(extensions string) []sample {
		return []sample{{name: "protect_topics", value: "1"}, {name: "protect_extensions", value: extensions}}
	}
	brokerUp := sample{name: "broker_up", labels: `broker="1"`, value: "1"}
	sidecar := []sample{brokerUp, {name: "sidecar_up", labels: `broker="1"`, value: "1"}}
	a := pod{name: "a", filters: "pay", until: 30, serves: page}
	b := pod{name: "b", filters: "search"}
	paged, missed := firingFrom{"LossPredicted": 2}, firingFrom{"LossPredicted": 2, "ExporterDown": 35}

	cases := map[string]struct {
		pods []pod
		want firingFrom
		ends bool // The page of a ends with its pod.
	}{
		"a dies":                         {pods: []pod{a, b}, want: missed},
		"a dies beside its replica":      {pods: []pod{a, b, {name: "a2", filters: "pay", serves: page}}, want: paged},
		"a dies beside an old exporter":  {pods: []pod{a, {name: "old", serves: page}}, want: paged},
		"an old exporter is upgraded":    {pods: []pod{{name: "old", until: 30, serves: page}, {name: "a", filters: "pay", from: 32, serves: page}}, want: paged},
		"the pod of a is replaced":       {pods: []pod{a, b, {name: "a2", filters: "pay", from: 32, serves: page}}, want: paged},
		"b is replaced while a is down":  {pods: []pod{a, {name: "b", filters: "search", until: 50}, {name: "b2", filters: "search", from: 52}}, want: missed},
		"b is replaced just before":      {pods: []pod{a, {name: "b", filters: "search", until: 25}, {name: "b2", filters: "search", from: 27}}, want: missed},
		"new filters come much later":    {pods: []pod{a, b, {name: "c", filters: "new", from: 50}}, want: missed},
		"new filters came much earlier":  {pods: []pod{a, {name: "c", filters: "new", from: 10}}, want: missed},
		"a gets new filters":             {pods: []pod{a, b, {name: "a2", filters: "new", from: 32, serves: page}}, want: paged},
		"new filters roll out":           {pods: []pod{a, {name: "a2", filters: "new", from: 28, serves: page}}, want: paged},
		"new filters exclude the group":  {pods: []pod{a, b, {name: "a2", filters: "new", from: 32}}, ends: true},
		"new filters on the same target": {pods: []pod{a, b, {name: "a", filters: "new", from: 31}}, ends: true},
		"new filters are rolled back at once": {want: paged, pods: []pod{
			a, b, {name: "a2", filters: "new", from: 32, until: 36, serves: page}, {name: "a3", filters: "pay", from: 38, serves: page},
		}},
		"new filters are rolled back later": {want: paged, pods: []pod{
			a, b, {name: "a2", filters: "new", from: 32, until: 70, serves: page}, {name: "a3", filters: "pay", from: 72, serves: page},
		}},
		"the successor dies": {want: firingFrom{"LossPredicted": 2, "ExporterDown": 45}, pods: []pod{
			a, b, {name: "a2", filters: "new", from: 32, until: 40, serves: page},
		}},
		"the successor cannot reach Kafka": {want: firingFrom{"LossPredicted": 2, "PollStale": 37}, pods: []pod{
			a, b, {name: "a2", filters: "new", from: 32, cutOffFrom: 1},
		}},
		"a replica gets filters of its own and dies": {want: firingFrom{"ExporterDown": 65}, pods: []pod{
			b, {name: "a", filters: "search", until: 30}, {name: "a", filters: "new", from: 31, until: 60},
		}},
		"a StatefulSet rolls out slowly": {pods: []pod{
			{name: "ip1", labels: `job="kre", pod="p0"`, filters: "pay", until: 20}, {name: "ip2", labels: `job="kre", pod="p0"`, filters: "new", from: 22},
			{name: "ip3", labels: `job="kre", pod="p1"`, filters: "pay", until: 60}, {name: "ip4", labels: `job="kre", pod="p1"`, filters: "new", from: 62},
		}},
		"a dies in the pod of b": {want: firingFrom{"ExporterDown": 35}, pods: []pod{
			{name: "a", labels: `job="kre", pod="p"`, filters: "pay", until: 30}, {name: "b", labels: `job="kre", pod="p"`, filters: "search"},
		}},
		"a moves to a job of its own": {pods: []pod{
			b, {name: "a", filters: "pay", until: 30}, {name: "a", labels: `job="own"`, filters: "pay", from: 31},
		}},
		"a cannot reach Kafka": {want: firingFrom{"LossPredicted": 2, "PollStale": 35}, pods: []pod{
			b, {name: "a", filters: "pay", cutOffFrom: 30, serves: page},
		}},
		"a watches no group, and dies": {want: firingFrom{"NothingWatched": 15, "ExporterDown": 35}, pods: []pod{
			{name: "a", filters: "pay", until: 30, serves: groups("0")}, {name: "b", filters: "search", serves: groups("1")},
		}},
		"protect dies with an extension": {want: firingFrom{"ProtectDown": 35, "ExporterDown": 35}, pods: []pod{
			{name: "a", filters: "pay", until: 30, serves: protects("1")}, {name: "b", filters: "search", serves: protects("0")},
		}},
		"protect dies after its extension has ended": {want: firingFrom{"ExporterDown": 65}, pods: []pod{
			{name: "a", filters: "pay", until: 30, serves: protects("1")}, {name: "a2", filters: "pay", from: 32, until: 60, serves: protects("0")},
			{name: "b", filters: "search", serves: protects("1")},
		}},
		"protect gets new filters": {pods: []pod{
			{name: "a", filters: "pay", until: 30, serves: protects("1")}, {name: "a2", filters: "new", from: 32, serves: protects("1")},
		}},
		"a sidecar dies beside an exporter with its filters": {pods: []pod{
			{name: "s", filters: "pay", until: 30, serves: sidecar}, {name: "b", filters: "pay", serves: []sample{brokerUp}},
		}},
		"a sidecar dies beside an exporter with other filters": {want: firingFrom{"ExporterDown/1": 35}, pods: []pod{
			{name: "s", filters: "pay", until: 30, serves: sidecar}, {name: "s2", filters: "pay", serves: []sample{brokerUp, {name: "sidecar_up", labels: `broker="2"`, value: "1"}}},
			{name: "b", filters: "search", serves: []sample{brokerUp}},
		}},
	}
	for form, o := range forms() {
		for name, c := range cases {
			t.Run(form+"/"+name, func(t *testing.T) {
				t.Parallel()
				test := map[string]any{"interval": "1m", "input_series": seriesOf(c.pods), "promql_expr_test": c.want.checks(c.ends)}
				runRuleTest(t, renderedFile(t, o), marshal(t, map[string]any{"evaluation_interval": "1m", "tests": []any{test}}))
			})
		}
	}
}

// checks returns the entries of promql_expr_test. A key may end with a slash and a broker. If pageEnds is set, a page may
// fire until minute 40.
func (f firingFrom) checks(pageEnds bool) []map[string]any {
	var samples []map[string]any
	for key, from := range f {
		samples = append(samples, map[string]any{"labels": fmt.Sprintf(`{key="KafkaRetention%s"}`, key), "value": lastMinute - from + 1})
	}
	evaluations := `count_over_time(ALERTS{alertstate="firing"}[2h])`
	if pageEnds {
		evaluations = `count_over_time(ALERTS{alertstate="firing", alert=""}[2h]) or count_over_time(ALERTS{alertstate="firing"}[50m])`
	}
	expr := fmt.Sprintf(`sum by (key) (label_replace(label_join(%s, "key", "/", "alertname", "broker"), "key", "$1", "key", "(.*)/"))`, evaluations)
	return []map[string]any{{"eval_time": fmt.Sprint(lastMinute, "m"), "expr": expr, "exp_samples": samples}}
}
