package chart

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestTheExportersAddressDefaultsToItsService(t *testing.T) {
	for values, want := range map[string]string{
		"{}":                                    "http://kre-main.monitoring.svc:10059",
		"defaults: {port: 9000, scheme: HTTPS}": "https://kre-main.monitoring.svc:9000",
		"defaults: {replicas: 2}":               "http://kre-main.monitoring.svc:10059",
		"defaults: {config: {web.route-prefix: kre}}":                       "http://kre-main.monitoring.svc:10059/kre",
		"defaults: {config: {web.external-url: /kre}}":                      "http://kre-main.monitoring.svc:10059/kre",
		"defaults: {config: {web.external-url: 'https://ops.example/kre'}}": "https://ops.example/kre",
	} {
		v := inline(t, values)
		v["dashboards"] = map[string]any{"enabled": true}
		o := rendered(t, v)
		if text, config := o.config(t, "main"); !slices.Equal(valuesOf(config, "web.external-url"), []any{want}) {
			t.Errorf("%s gives\n%s", values, text)
		}
		if !strings.Contains(fmt.Sprint(o.configs), fmt.Sprintf(`"query": %q`, want)) {
			t.Errorf("%s: the dashboards do not link to %s", values, want)
		}
	}
}

func TestEachClusterLinksToItsOwnService(t *testing.T) {
	o := renderedFrom(t, "{uniqueNames: true, clusters: [{name: a, config: {kafka.brokers: a}}, {name: b, config: {kafka.brokers: b}}]}")
	if len(o.services) != 2 {
		t.Fatalf("%d Services, want 2", len(o.services))
	}
	for _, service := range o.services {
		want := "http://" + service.Name + ".monitoring.svc:10059"
		if text, config := o.config(t, service.Labels["kafka_cluster"]); !slices.Equal(valuesOf(config, "web.external-url"), []any{want}) {
			t.Errorf("want %s in\n%s", want, text)
		}
	}
}

func TestExporterURLReplacesEveryLookup(t *testing.T) {
	shipped := renderedFrom(t, "prometheusRule: {enabled: true}").rules[0].Spec.Groups
	fixed := renderedFrom(t, "prometheusRule: {enabled: true, exporterUrl: 'https://ops.example'}").rules[0].Spec.Groups
	for i, group := range fixed {
		for j, rule := range group.Rules {
			before := shipped[i].Rules[j]
			if rule.Expr != before.Expr || len(rule.Annotations) != len(before.Annotations) {
				t.Fatalf("more than the links have changed in %+v", rule)
			}
			if rule.Alert != "" && rule.Annotations["runbook_url"] != "https://ops.example/runbooks/"+rule.Alert+".md" {
				t.Errorf("%s has the runbook %s", rule.Alert, rule.Annotations["runbook_url"])
			}
			for name, text := range rule.Annotations {
				if strings.Contains(text, "external_url") || strings.Contains(text, "localhost") {
					t.Errorf("%s of %s is %s", name, rule.Alert, text)
				}
			}
		}
	}
}
