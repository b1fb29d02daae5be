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

// releases returns the commits in the changelog's headings, oldest first. This module reads them itself, so that it
// does not depend on the exporter's module.
func releases(t *testing.T) (commits []string) {
	t.Helper()
	heading := regexp.MustCompile(`(?m)^## .*, commit ([0-9a-f]+)\)$`)
	for _, match := range slices.Backward(heading.FindAllStringSubmatch(read(t, changelog), -1)) {
		commits = append(commits, match[1])
	}
	if len(commits) == 0 {
		t.Fatal("the changelog has no release")
	}
	return commits
}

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

// releasedChart returns the templates and defaults of a release, with today's rule files.
func releasedChart(t *testing.T, release string) *helm.Chart {
	t.Helper()
	chart, err := loader.LoadArchive(bytes.NewReader(git(t, "archive", "--format=tar.gz", "--prefix=chart/", release+":examples/kubernetes/chart")))
	if err != nil {
		t.Fatal(err)
	}
	chart.Files = load(t).Files
	return chart
}

// releasedValues returns values files that worked with a release, by name.
func releasedValues(t *testing.T, release string) map[string]string {
	t.Helper()
	readme := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindStringSubmatch(releasedFile(t, release, "examples/kubernetes/chart/README.md"))
	all := map[string]string{
		"no values":              "{}",
		"README":                 readme[1],
		"a claim":                "defaults: {state: {claim: {enabled: true}}}",
		"an existing claim":      "defaults: {state: {claim: {enabled: true, existing: own}}}",
		"a claim and no replica": "defaults: {replicas: 0, state: {claim: {enabled: true}}}",
		"two replicas":           "defaults: {replicas: 2}",
		"two without state":      "defaults: {replicas: 2, state: {enabled: false, claim: {enabled: true}}}",
	}
	valuesFile := regexp.MustCompile(`(?m)^.*/chart/(values.*\.yaml|` + everything + `)$`)
	paths := valuesFile.FindAllString(string(git(t, "ls-tree", "-r", "--name-only", release)), -1)
	if len(paths) < 2 {
		t.Fatalf("%s has the values files %q, want at least values.yaml and %s", release, paths, everything)
	}
	for _, path := range paths {
		all[path] = releasedFile(t, release, path)
	}
	return all
}

func releasedFile(t *testing.T, release, path string) string {
	t.Helper()
	return string(git(t, "show", release+":"+path))
}

// TestReleasedValuesRenderAsBefore expects the text of the latest release's chart, for the values of every release.
func TestReleasedValuesRenderAsBefore(t *testing.T) {
	all := releases(t)
	today, latest := load(t), releasedChart(t, all[len(all)-1])
	today.Metadata.Version, today.Metadata.AppVersion = latest.Metadata.Version, latest.Metadata.AppVersion // They are in labels.
	for _, file := range slices.Concat(today.Files, latest.Files) {                                         // TestAMissingClusterPagesOnce covers what replaces this.
		file.Data = bytes.ReplaceAll(file.Data, []byte(noExporterAtAll), []byte("vector(1)"))
	}
	compare := func(name, values string) {
		got, want := text(t, name, today, inline(t, values)), text(t, name, latest, inline(t, values))
		if got != want {
			t.Errorf("%s: %s", name, firstDifference(got, want))
		}
	}
	for _, release := range all {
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
	for _, release := range releases(t) {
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
