package exporter_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// servedOpenAPI is the part of the OpenAPI file that has the addresses.
type servedOpenAPI struct {
	Servers []struct{ URL string }
	Paths   map[string]any
}

func getOpenAPI(t *testing.T, r *exportertest.Rig, path string) (file servedOpenAPI) {
	t.Helper()
	if err := json.Unmarshal(r.Get(path).Body.Bytes(), &file); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return file
}

// An http.ServeMux does not list its routes, so this test reads them from the source.
func TestOpenAPIFileHasEveryRouteOfTheAPI(t *testing.T) {
	source, err := os.ReadFile("routes.go")
	if err != nil {
		t.Fatal(err)
	}
	var mounted []string
	for _, match := range regexp.MustCompile(`/api/v1(/[^"]*)"`).FindAllSubmatch(source, -1) {
		mounted = append(mounted, string(match[1]))
	}
	slices.Sort(mounted)
	r := exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	described := slices.Sorted(maps.Keys(getOpenAPI(t, r, "/api/v1/openapi.json").Paths))
	if !slices.Equal(described, mounted) {
		t.Errorf("the routes are %q, but the file has %q", mounted, described)
	}
}

func TestOpenAPIFileLeadsToTheRoutesBelowAPrefix(t *testing.T) {
	r := exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	r.Handler = app.Mount{RoutePrefix: "/retention"}.Handler(r.Handler)
	address := &url.URL{Path: "/retention/api/v1/openapi.json"}
	server, err := address.Parse(getOpenAPI(t, r, address.Path).Servers[0].URL)
	if err != nil {
		t.Fatal(err)
	}
	path := server.Path + "/forecasts"
	if got := r.Get(path).Code; got != http.StatusOK {
		t.Errorf("%s: status %d", path, got)
	}
}
