package chart

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	helm "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

// replacements covers the values for which changed would violate the schema.
var replacements = map[string]any{
	".image.digest":     "sha256:" + strings.Repeat("a", 64),
	".image.pullPolicy": "Always",
	".defaults.scheme":  "HTTPS",
	".clusters[0].name": "third",
}

// TestEveryValueReachesTheManifests changes one value at a time and expects different manifests.
func TestEveryValueReachesTheManifests(t *testing.T) {
	chart := load(t)
	all, err := chartutil.CoalesceValues(chart, values(t, everything))
	if err != nil {
		t.Fatal(err)
	}
	leaves, usual := 0, text(t, "", chart, all)
	walk("", map[string]any(all), func(path string, old any, set func(any)) {
		if path == ".clusters[1].protect.enabled" {
			return // that cluster is sharded, so true is an error
		}
		leaves++
		before := usual
		if undo, ok := unhide(all, path); ok {
			defer undo()
			before = text(t, path, chart, all)
		}
		value, known := replacements[path]
		if !known {
			value = changed(t, path, old)
		}
		set(value)
		if text(t, path, chart, all) == before {
			t.Errorf("%s: %v instead of %v changes nothing", path, value, old)
		}
		set(old)
	})
	if leaves < 80 {
		t.Errorf("only %d values", leaves)
	}
}

// unhide removes the first test cluster's own claim settings if they mask the default at path, and turns on the dashboards for their other values.
func unhide(all map[string]any, path string) (undo func(), ok bool) {
	if dashboards := all["dashboards"].(map[string]any); strings.HasPrefix(path, ".dashboards.") && path != ".dashboards.enabled" {
		dashboards["enabled"] = true
		return func() { dashboards["enabled"] = false }, true
	}
	if !strings.HasPrefix(path, ".defaults.state.claim.") {
		return nil, false
	}
	first := all["clusters"].([]any)[0].(map[string]any)
	own := first["state"]
	delete(first, "state")
	return func() { first["state"] = own }, true
}

// walk visits every leaf of v, including empty lists and maps.
func walk(path string, v any, visit func(path string, old any, set func(any))) {
	switch v := v.(type) {
	case map[string]any:
		for name, inner := range v {
			if hasChildren(inner) {
				walk(path+"."+name, inner, visit)
			} else {
				visit(path+"."+name, inner, func(x any) { v[name] = x })
			}
		}
	case []any:
		for i, inner := range v {
			if hasChildren(inner) {
				walk(fmt.Sprintf("%s[%d]", path, i), inner, visit)
			} else {
				visit(fmt.Sprintf("%s[%d]", path, i), inner, func(x any) { v[i] = x })
			}
		}
	}
}

func hasChildren(v any) bool {
	switch v := v.(type) {
	case map[string]any:
		return len(v) > 0
	case []any:
		return len(v) > 0
	}
	return false
}

// changed returns a different value of the same type.
func changed(t *testing.T, path string, old any) any {
	t.Helper()
	switch old := old.(type) {
	case bool:
		return !old
	case string:
		return old + "x"
	case float64:
		return old + 1
	case int64:
		return old + 1
	case []any:
		return []any{map[string]any{"name": "x"}}
	case map[string]any:
		return map[string]any{"x": "y"}
	}
	t.Fatalf("%s is a %T", path, old)
	return nil
}

func text(t *testing.T, path string, chart *helm.Chart, v map[string]any) string {
	t.Helper()
	documents, err := render(chart, v)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return strings.Join(documents, "\n---\n")
}

// TestProgramAcceptsTheConfiguration runs --config.check with each container's arguments and files.
func TestProgramAcceptsTheConfiguration(t *testing.T) {
	program := filepath.Join(t.TempDir(), "kafka-retention-exporter")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", program, ".")
	build.Dir = "../../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the program: %v\n%s", err, out)
	}
	for _, v := range []map[string]any{nil, inline(t, "defaults: {state: {enabled: false}}"), values(t, everything)} {
		o := rendered(t, v)
		for i, c := range o.configs {
			folder := t.TempDir()
			secret, file := filepath.Join(folder, "secret"), filepath.Join(folder, "config.yml")
			config := strings.ReplaceAll(c.Data["config.yml"], "/etc/kafka-user/secret", secret)
			config = strings.ReplaceAll(config, "/var/lib/kafka-retention-exporter", folder)
			for path, content := range map[string]string{secret: "secret", file: config, filepath.Join(folder, "protect.yml"): c.Data["protect.yml"]} {
				if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			args := []string{"--config.check"}
			for _, arg := range o.deployments[i].Spec.Template.Spec.Containers[0].Args {
				args = append(args, strings.ReplaceAll(arg, "/etc/kafka-retention-exporter", folder))
			}
			if out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput(); err != nil {
				t.Errorf("%v\n%s\n%s", err, out, config)
			}
		}
	}
}
