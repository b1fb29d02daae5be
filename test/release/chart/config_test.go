package chart

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// forms returns every way to write a key: each dot either nests or stays.
func forms(key string, value any) []map[string]any {
	all := []map[string]any{{key: value}}
	for i, c := range key {
		if c == '.' {
			for _, inner := range forms(key[i+1:], value) {
				all = append(all, map[string]any{key[:i]: inner})
			}
		}
	}
	return all
}

// valuesOf returns each value that config gives to key, in whatever form.
func valuesOf(config map[string]any, key string) (found []any) {
	for name, value := range config {
		section, isSection := value.(map[string]any)
		rest, isBelow := strings.CutPrefix(key, name+".")
		if isSection && isBelow {
			found = append(found, valuesOf(section, rest)...)
		} else if name == key {
			found = append(found, value)
		}
	}
	return found
}

// withConfig returns values for a cluster named a. Its env stands in for the brokers.
func withConfig(defaults, own map[string]any) map[string]any {
	cluster := map[string]any{"name": "a", "config": own, "env": []any{map[string]any{"name": "GOGC", "value": "80"}}}
	return map[string]any{"defaults": map[string]any{"config": defaults}, "clusters": []any{cluster}}
}

// TestEveryFlagCanBeSetInEveryForm sets each documented flag in the defaults, and in a cluster over
// another form in the defaults. The exporter refuses a key that is there twice.
func TestEveryFlagCanBeSetInEveryForm(t *testing.T) {
	// These are not configuration keys, or are set by another chart value.
	skipped := []string{"version", "config.file", "config.check", "web.listen-address"}
	table := regexp.MustCompile(`(?s)<!-- generated: flags -->.*?<!-- end of flags -->`).FindString(read(t, "../../../docs/reference/configuration.md"))
	flags := regexp.MustCompile("(?m)^\\| `--([\\w.-]+)`").FindAllStringSubmatch(table, -1)
	if len(flags) < 35 {
		t.Fatalf("docs/reference/configuration.md lists only %d flags", len(flags))
	}
	for _, f := range flags {
		flag := f[1]
		if slices.Contains(skipped, flag) {
			continue
		}
		others := forms(flag, "other")
		for i, form := range forms(flag, "own") {
			for _, v := range []map[string]any{withConfig(form, map[string]any{}), withConfig(others[(i+1)%len(others)], form)} {
				text, config := rendered(t, v).config(t, "a")
				if !slices.Equal(valuesOf(config, flag), []any{"own"}) {
					t.Errorf("%v gives\n%s", v, text)
				}
			}
		}
	}
}

func TestFormOfAKeyChangesNoObject(t *testing.T) {
	for flag, value := range map[string]string{
		"web.config.file": "/etc/web/web.yml", "web.external-url": "https://ops.example/kre", "web.route-prefix": "/kre",
		"web.telemetry-path": "/own", "state.file": "/data/state", "alerts.warn": "12h", "metrics.detail": "summary",
	} {
		var results []objects
		for _, form := range forms(flag, value) {
			v := withConfig(form, map[string]any{})
			v["serviceMonitor"] = map[string]any{"enabled": true}
			v["defaults"].(map[string]any)["overrides"] = []any{map[string]any{"group": "a", "page": "1h"}}
			results = append(results, rendered(t, v))
			if !reflect.DeepEqual(results[0], results[len(results)-1]) {
				t.Errorf("%v renders other objects than the dotted key", form)
			}
		}
	}
}

func TestNullRemovesASetting(t *testing.T) {
	for _, config := range []string{"{clock.tolerance: null}", "{clock: {tolerance: null}}", "{clock: null}"} {
		defaults := inline(t, "{clock: {tolerance: 2s}, poll: {interval: 1m}}")
		text, _ := rendered(t, withConfig(defaults, inline(t, config))).config(t, "a")
		if strings.Contains(text, "tolerance") || strings.Contains(text, "null") || !strings.Contains(text, "interval: 1m") {
			t.Errorf("%s gives\n%s", config, text)
		}
	}
}

// TestChartLeavesTheExportersDefaultsAlone matters most for metrics.granularity, which would imply the full detail.
func TestChartLeavesTheExportersDefaultsAlone(t *testing.T) {
	want := inline(t, `{kafka: {brokers: ["kafka-bootstrap.kafka.svc:9092"]}, state: {file: `+stateFile+`},
		web: {listen-address: ":10059", external-url: "http://kre-main.monitoring.svc:10059"}}`)
	for _, v := range []map[string]any{nil, values(t, recommended), inline(t, "prometheusRule: {enabled: true, compact: true}")} {
		if text, config := rendered(t, v).config(t, "main"); !reflect.DeepEqual(config, want) {
			t.Errorf("%v gives\n%s", v, text)
		}
	}
}

func TestFlagThatIsAlsoASection(t *testing.T) {
	text, config := rendered(t, withConfig(inline(t, "log: {dirs: {all-leaders: true}}"), inline(t, "log.dirs: /data"))).config(t, "a")
	if !slices.Equal(valuesOf(config, "log.dirs"), []any{"/data"}) || !slices.Equal(valuesOf(config, "log.dirs.all-leaders"), []any{true}) {
		t.Error(text)
	}
}

// TestProbesNeedNoPassword exists because an HTTP probe without the web password would restart the
// pod forever.
func TestProbesNeedNoPassword(t *testing.T) {
	all := []map[string]any{inline(t, "env: [{name: KAFKA_RETENTION_EXPORTER_WEB_CONFIG_FILE, value: /etc/web.yml}]")}
	for _, form := range forms("web.config.file", "/etc/web.yml") {
		all = append(all, withConfig(map[string]any{}, form))
	}
	for _, v := range all {
		c := rendered(t, v).deployments[0].Spec.Template.Spec.Containers[0]
		if c.LivenessProbe.TCPSocket == nil || c.LivenessProbe.HTTPGet != nil || c.ReadinessProbe.TCPSocket == nil {
			t.Errorf("%v: %+v, %+v", v, c.LivenessProbe, c.ReadinessProbe)
		}
	}
}

func TestMonitorFollowsARoutePrefixInTheEnvironment(t *testing.T) {
	o := renderedFrom(t, "{serviceMonitor: {enabled: true}, env: [{name: KAFKA_RETENTION_EXPORTER_WEB_ROUTE_PREFIX, value: /kre}], defaults: {config: {web.route-prefix: /file}}}")
	if got := o.monitors[0].Spec.Endpoints[0].Path; got != "/kre/metrics" {
		t.Errorf("path %s", got)
	}
}
