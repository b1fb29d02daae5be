package doctor

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestPlatformLimitsAndPollProblems(t *testing.T) {
	snap := &model.Snapshot{
		Reached:  true,
		Platform: model.Platform{Name: "Event Hubs", Evidence: "host name", Lacks: model.EmptyGroups | model.LogSizes},
		Problems: []model.Problem{
			{Stage: model.StageEnds, Class: model.ProblemDeadline, Cause: "deadline", Broker: 2, HasBroker: true}, {Stage: model.StageGroups, Class: model.ProblemDeadline, Cause: "deadline"},
			{Stage: model.StageOffsets, Cause: "position_source", Detail: "job\x1b: no such file"},
		},
	}
	var text strings.Builder
	must(t, Config{}.newReport(append(describePlatform(snap), checkPoll(snap, collector.Config{}, false)...), nil).Table(&text))
	for _, want := range []string{
		"Event Hubs (host name); offers broker configs, follower offsets", "does not offer log sizes", "--group.name",
		"stage ends on broker 2", `job\x1b: no such file`, "1 failure, 2 warnings",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("want %q in:\n%s", want, &text)
		}
	}
}

func TestASidecarSaysWhoseFilesItHasRead(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	logDirOf := func(cluster string) []string {
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, "meta.properties"), []byte("version=1\nnode.id=1\ncluster.id="+cluster+"\n"), 0o600))
		must(t, os.Mkdir(filepath.Join(dir, "orders-0"), 0o700))
		for _, extension := range []string{".log", ".index", ".timeindex"} {
			must(t, os.WriteFile(filepath.Join(dir, "orders-0", "00000000000000000000"+extension), nil, 0o600))
		}
		return []string{dir}
	}
	type sidecar struct {
		logDirs []string
		want    string
	}
	runAll(t, map[string]sidecar{
		"its log dir":                {logDirOf("one"), "ok       poll       read the segment files of 1 replica in the log dirs of broker 1"},
		"log dir of another cluster": {logDirOf("two"), ""},
		"no log dir":                 {},
	}, func(t *testing.T, s sidecar) {
		_, c := newCluster(t, kfake.ClusterID("one"), kfake.SeedTopics(1, "orders"))
		c.Cluster.LogDirs = s.logDirs
		_, text := examine(t, c)
		if got := regexp.MustCompile(`.*read the segment files.*`).FindString(text); got != s.want {
			t.Errorf("got %q, want %q in:\n%s", got, s.want, text)
		}
	})
}
