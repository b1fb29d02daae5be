package chart

import (
	"bytes"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	helm "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
)

// releases are commits, oldest first.
var releases = []string{"7998167", "df1c88b", "f55f81c", "40f5f17", "239ecb5"}

func git(t *testing.T, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "git", append([]string{"-C", "../../.."}, args...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v; in a shallow clone, run git fetch --unshallow\n%s", cmd, err, &stderr)
	}
	return out
}

// releasedChart returns the templates and defaults of a release, with today's version and rule files.
func releasedChart(t *testing.T, release string) *helm.Chart {
	t.Helper()
	chart, err := loader.LoadArchive(bytes.NewReader(git(t, "archive", "--format=tar.gz", "--prefix=chart/", release+":examples/kubernetes/chart")))
	if err != nil {
		t.Fatal(err)
	}
	today := load(t)
	chart.Metadata, chart.Files = today.Metadata, today.Files
	return chart
}

// releasedValues returns values files that worked with a release, by name.
func releasedValues(t *testing.T, release string) map[string]string {
	t.Helper()
	show := func(path string) string { return string(git(t, "show", release+":"+path)) }
	readme := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindStringSubmatch(show("examples/kubernetes/chart/README.md"))
	return map[string]string{
		"no values":              "{}",
		"values.yaml":            show("examples/kubernetes/chart/values.yaml"),
		"README":                 readme[1],
		"everything":             show("test/chart/" + everything), // its folder in these releases
		"a claim":                "defaults: {state: {claim: {enabled: true}}}",
		"an existing claim":      "defaults: {state: {claim: {enabled: true, existing: own}}}",
		"a claim and no replica": "defaults: {replicas: 0, state: {claim: {enabled: true}}}",
		"two replicas":           "defaults: {replicas: 2}",
		"two without state":      "defaults: {replicas: 2, state: {enabled: false, claim: {enabled: true}}}",
	}
}

// TestReleasedValuesRenderAsBefore expects the text of the latest release's chart, for the values of every release.
func TestReleasedValuesRenderAsBefore(t *testing.T) {
	today, latest := load(t), releasedChart(t, releases[len(releases)-1])
	compare := func(name, values string) {
		got, want := text(t, name, today, inline(t, values)), text(t, name, latest, inline(t, values))
		if got != want {
			t.Errorf("%s: %s", name, firstDifference(got, want))
		}
	}
	for _, release := range releases {
		for name, values := range releasedValues(t, release) {
			compare(release+", "+name, values)
		}
	}
	compare("unique names", "{uniqueNames: true, "+allKinds+"}")
}

func firstDifference(got, want string) string {
	gotLines, wantLines := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			return fmt.Sprintf("line %d is %q, want %q", i+1, gotLines[i], wantLines[i])
		}
	}
	return fmt.Sprintf("%d lines, want %d", len(gotLines), len(wantLines))
}

// TestReleasedValuesKeepTheirWorkloads compares with each release's own chart, whose text differs in other ways.
func TestReleasedValuesKeepTheirWorkloads(t *testing.T) {
	for _, release := range releases {
		chart := releasedChart(t, release)
		for name, values := range releasedValues(t, release) {
			got := rendered(t, inline(t, values)).workloads()
			want := renderedRelease(t, chart, "kre", "monitoring", inline(t, values)).workloads()
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s:\n got %q\nwant %q", release, name, got, want)
			}
		}
	}
}

// workloads describes each Deployment and claim.
func (o objects) workloads() (all []string) {
	for _, d := range o.deployments {
		all = append(all, fmt.Sprintf("Deployment %s: %d of %v, %s, claim %q", d.Name, *d.Spec.Replicas, d.Spec.Selector.MatchLabels, d.Spec.Strategy.Type, claimOf(d)))
	}
	for _, c := range o.claims {
		all = append(all, fmt.Sprintf("claim %s: %s", c.Name, &c.Spec))
	}
	return all
}
