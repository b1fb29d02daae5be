package examples

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// datasources and providers are the parts of Grafana's provisioning files that the examples use.
type datasources struct {
	APIVersion  int `yaml:"apiVersion"`
	Datasources []struct {
		Name, UID, Type, Access, URL string
		IsDefault                    bool `yaml:"isDefault"`
		JSONData                     struct {
			TimeInterval string `yaml:"timeInterval"`
			HTTPMethod   string `yaml:"httpMethod"`
		} `yaml:"jsonData"`
	}
}

type providers struct {
	APIVersion int `yaml:"apiVersion"`
	Providers  []struct {
		Name, Folder, Type    string
		AllowUIUpdates        bool `yaml:"allowUiUpdates"`
		UpdateIntervalSeconds int  `yaml:"updateIntervalSeconds"`
		Options               struct{ Path string }
	}
}

func TestGrafanaFindsPrometheusAndDashboards(t *testing.T) {
	services := documents[composeFile](t, "compose/compose.yml")[0].Services
	sources := documents[datasources](t, "grafana/provisioning/datasources/prometheus.yml")[0]
	if len(sources.Datasources) != 1 || sources.APIVersion != 1 {
		t.Fatalf("data sources: %+v", sources)
	}
	source := sources.Datasources[0]
	if host, port, ok := strings.Cut(strings.TrimPrefix(source.URL, "http://"), ":"); !ok || port != "9090" || services[host].Image == "" {
		t.Errorf("the data source is at %s, where compose runs nothing", source.URL)
	}
	scraping := documents[map[string]any](t, "prometheus/prometheus.yml")[0]["global"].(map[string]any)
	if scraping["scrape_interval"] != source.JSONData.TimeInterval || source.Type != "prometheus" {
		t.Errorf("data source %+v, scraped every %v", source, scraping["scrape_interval"])
	}

	provided := documents[providers](t, "grafana/provisioning/dashboards/kafka-retention.yml")[0]
	if len(provided.Providers) != 1 || provided.APIVersion != 1 {
		t.Fatalf("providers: %+v", provided)
	}
	dir, ok := services["grafana"].mounts("compose")[provided.Providers[0].Options.Path]
	if !ok {
		t.Fatalf("compose mounts nothing at %s", provided.Providers[0].Options.Path)
	}
	if found, err := filepath.Glob(filepath.Join(dir, "*.json")); err != nil || len(found) < 3 {
		t.Errorf("dashboards in %s: %v (%v)", dir, found, err)
	}
}

// composeFile is the part of a Compose file that these tests need. test/release/manifests checks the
// schema.
type composeFile struct {
	Name     string
	Services map[string]service
	Volumes  map[string]any
}

type service struct {
	Image, Build string
	Command      []string
	Environment  map[string]string
	Volumes      []string
	Ports        []string
	DependsOn    []string `yaml:"depends_on"`
	ReadOnly     bool     `yaml:"read_only"`
	CapDrop      []string `yaml:"cap_drop"`
	Restart      string
}

// mounts maps container paths to host paths, and leaves out named volumes. dir is the directory of the Compose file.
func (s service) mounts(dir string) map[string]string {
	all := map[string]string{}
	for _, volume := range s.Volumes {
		parts := strings.Split(volume, ":")
		if strings.HasPrefix(parts[0], ".") {
			all[parts[1]] = filepath.Join(dir, parts[0])
		}
	}
	return all
}

func TestComposeMountsConfigFiles(t *testing.T) {
	for name, s := range documents[composeFile](t, "compose/compose.yml")[0].Services {
		for _, port := range s.Ports {
			if !strings.HasPrefix(port, "127.0.0.1:") {
				t.Errorf("%s publishes a non-loopback port: %s", name, port)
			}
		}
		if s.Build != "" {
			checkExists(t, name, filepath.Join("compose", s.Build, "Dockerfile"))
		}
		mounts := s.mounts("compose")
		for containerPath, hostPath := range mounts {
			checkExists(t, name+" at "+containerPath, hostPath)
		}
		for _, arg := range s.Command {
			file, ok := strings.CutPrefix(arg, "--config.file=")
			if !ok {
				continue
			}
			hostPath, ok := mounts[filepath.Dir(file)]
			if !ok {
				t.Errorf("%s: nothing is mounted for %s", name, file)
				continue
			}
			checkExists(t, name, filepath.Join(hostPath, filepath.Base(file)))
		}
	}
}

// Rule files are relative to prometheus.yml, so the mounts must preserve the relative path.
func TestPrometheusInComposeFindsTheRules(t *testing.T) {
	mounts := documents[composeFile](t, "compose/compose.yml")[0].Services["prometheus"].mounts("compose")
	config := documents[map[string]any](t, "prometheus/prometheus.yml")[0]
	for containerPath, hostPath := range mounts {
		if _, err := os.Stat(filepath.Join(hostPath, "prometheus.yml")); err != nil {
			continue
		}
		for _, file := range config["rule_files"].([]any) {
			rules := filepath.Join(containerPath, file.(string))
			dir, ok := mounts[filepath.Dir(rules)]
			if !ok {
				t.Errorf("nothing is mounted at %s", rules)
			}
			checkExists(t, "rules", filepath.Join(dir, filepath.Base(rules)))
		}
		return
	}
	t.Error("the configuration is not mounted")
}
