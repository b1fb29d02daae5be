package install

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

// The project owns no domain, repository or registry name. Anyone could register one that it
// shipped, and so supply the commands in a runbook or the image in a broker's pod.
var (
	link  = regexp.MustCompile(`\b(?:https?|oci)://(?:[^\s/@"]*@)?([\w.-]*\w)(/[\w-]+/[\w-]+)?`)
	image = regexp.MustCompile(`(?m)(?:^[ -]*(?:image|repository): +|^FROM +(?:--\S+ +)?|^IMAGE +\?= +|docker .* -t +|docker (?:pull|push) +)["']?([a-z][\w./-]*)`)

	// unregistrable matches single labels, loopback, cluster DNS and the names that RFC 2606 reserves.
	unregistrable = regexp.MustCompile(`^([\w-]+|127\.0\.0\.1|.*\.(svc|example|invalid|test)|(.*\.)?example\.(com|org|net))$`)

	// Other projects' own addresses, for their own documents and software.
	upstreamHosts  = []string{"www.apache.org", "json-schema.org", "www.w3.org"}
	upstreamRepos  = []string{"/prometheus/exporter-toolkit", "/danielqsj/kafka_exporter", "/redpanda-data/kminion", "/seglo/kafka-lag-exporter", "/googleapis/managedkafka"}
	upstreamImages = []string{"golang", "gcr.io/distroless/static-debian13", "apache/kafka", "prom/prometheus", "prom/alertmanager", "grafana/grafana"}
)

func foreignAddresses(text string) (found []string) {
	for _, m := range link.FindAllStringSubmatch(text, -1) {
		upstream := slices.Contains(upstreamHosts, m[1]) || m[1] == "github.com" && slices.Contains(upstreamRepos, m[2])
		if !upstream && !unregistrable.MatchString(m[1]) {
			found = append(found, m[0])
		}
	}
	for _, m := range image.FindAllStringSubmatch(text, -1) {
		// Any other first element without a dot is a name on Docker Hub.
		registry, _, _ := strings.Cut(m[1], "/")
		safe := registry == "localhost" || strings.Contains(registry, ".") && unregistrable.MatchString(registry)
		if !safe && !slices.Contains(upstreamImages, m[1]) {
			found = append(found, m[1])
		}
	}
	return found
}

func TestShippedFilesNameNoForeignAddress(t *testing.T) {
	tier.Run(t)
	notShipped := regexp.MustCompile(`^(\..+|test|dist|` + program + `)$|(/testdata|_test\.go|\.(png|test|prof|out))$`)
	must(t, fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		switch skip := notShipped.MatchString(path); {
		case err != nil:
			return err
		case skip && entry.IsDir():
			return fs.SkipDir
		case !skip && entry.Type().IsRegular():
			if found := foreignAddresses(read(t, root, path)); len(found) > 0 {
				t.Errorf("%s names %v", path, slices.Compact(found))
			}
		}
		return nil
	}))
}

func TestForeignAddressesAreFound(t *testing.T) {
	for text, want := range map[string]int{
		"home: https://github.com/a/b":                  1,
		"  - image: " + program + ":0.1.0":              1,
		"  repository: someone/" + program:              1,
		`  image: "ghcr.io/someone/` + program + `"`:    1,
		"docker build -t " + program + " .":             1,
		"  image: registry.example.com/" + program:      0,
		"IMAGE ?= localhost/" + program:                 0,
		"http://localhost:10059, https://wiki.example.": 0,
	} {
		if got := foreignAddresses(text); len(got) != want {
			t.Errorf("%q: found %v, want %d", text, got, want)
		}
	}
}
