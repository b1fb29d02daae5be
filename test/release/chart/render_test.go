package chart

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	monitoring "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	helm "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

const (
	changelog   = "../../../CHANGELOG.md"
	folder      = "../../../examples/kubernetes/chart"
	recommended = folder + "/values-recommended.yaml"
	everything  = "testdata/everything.yaml"
)

func load(t *testing.T) *helm.Chart {
	t.Helper()
	chart, err := loader.LoadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	return chart
}

func values(t *testing.T, path string) chartutil.Values {
	t.Helper()
	v, err := chartutil.ReadValuesFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func render(chart *helm.Chart, v map[string]any) (documents []string, err error) {
	return renderRelease(chart, "kre", "monitoring", v)
}

// renderFiles returns the output of each template.
func renderFiles(chart *helm.Chart, name, namespace string, v map[string]any) (map[string]string, error) {
	release := chartutil.ReleaseOptions{Name: name, Namespace: namespace, Revision: 1, IsInstall: true}
	all, err := chartutil.ToRenderValues(chart, v, release, nil)
	if err != nil {
		return nil, err
	}
	return engine.Render(chart, all)
}

// renderRelease returns the documents that helm template would, sorted by template name.
func renderRelease(chart *helm.Chart, name, namespace string, v map[string]any) (documents []string, err error) {
	files, err := renderFiles(chart, name, namespace, v)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if filepath.Ext(name) != ".yaml" {
			continue
		}
		for document := range strings.SplitSeq(files[name], "\n---\n") {
			if strings.TrimSpace(document) != "" {
				documents = append(documents, document)
			}
		}
	}
	return documents, nil
}

// objects holds decoded documents by kind.
type objects struct {
	accounts    []core.ServiceAccount
	configs     []core.ConfigMap
	claims      []core.PersistentVolumeClaim
	deployments []apps.Deployment
	services    []core.Service
	monitors    []monitoring.ServiceMonitor
	rules       []monitoring.PrometheusRule
}

// add decodes a document and rejects unknown fields.
func (o *objects) add(document string) error {
	var kind struct{ Kind string }
	if err := yaml.Unmarshal([]byte(document), &kind); err != nil {
		return err
	}
	switch kind.Kind {
	case "ServiceAccount":
		return decode(document, &o.accounts)
	case "ConfigMap":
		return decode(document, &o.configs)
	case "PersistentVolumeClaim":
		return decode(document, &o.claims)
	case "Deployment":
		return decode(document, &o.deployments)
	case "Service":
		return decode(document, &o.services)
	case "ServiceMonitor":
		return decode(document, &o.monitors)
	case "PrometheusRule":
		return decode(document, &o.rules)
	}
	return errors.New("kind " + kind.Kind + " is not checked")
}

func decode[T any](document string, into *[]T) error {
	// yaml.Unmarshal would turn a number into a string where a field needs one. The API server does not.
	text, err := yaml.YAMLToJSONStrict([]byte(document))
	if err != nil {
		return fmt.Errorf("%w in\n%s", err, document)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	var one T
	if err := decoder.Decode(&one); err != nil {
		return fmt.Errorf("%w in\n%s", err, document)
	}
	*into = append(*into, one)
	return nil
}

// rendered renders the chart with v and decodes the result.
func rendered(t *testing.T, v map[string]any) objects {
	t.Helper()
	return renderedRelease(t, load(t), "kre", "monitoring", v)
}

func renderedRelease(t *testing.T, chart *helm.Chart, name, namespace string, v map[string]any) (o objects) {
	t.Helper()
	documents, err := renderRelease(chart, name, namespace, v)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range documents {
		if err := o.add(d); err != nil {
			t.Error(err)
		}
	}
	return o
}

// config returns a cluster's exporter configuration.
func (o objects) config(t *testing.T, cluster string) (text string, settings map[string]any) {
	t.Helper()
	for _, c := range o.configs {
		if c.Labels["kafka_cluster"] != cluster {
			continue
		}
		text = c.Data["config.yml"]
		if err := yaml.UnmarshalStrict([]byte(text), &settings); err != nil {
			t.Fatal(err)
		}
	}
	if settings == nil {
		t.Fatalf("no configuration for %s", cluster)
	}
	return text, settings
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
