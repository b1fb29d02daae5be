package collector_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/model"
)

// Sidecars split the cluster by leader. One watches everything if AllLeaders is set or its log dir
// does not identify a broker of this cluster.
func TestSidecarWatchesLocallyLedPartitions(t *testing.T) {
	const cluster, broker = "one", 1
	f := newFake(t, kfake.ClusterID(cluster))
	f.topic("spread", nil, 0, broker, 2)
	for p := range int32(3) {
		f.produce("spread", p, 1000)
	}
	f.commit("group", "spread", 0, 1)
	f.topic("elsewhere", nil, 2)
	all, own := []int32{0, 1, 2}, []int32{broker}
	for name, c := range map[string]struct {
		dirs    []string
		all     bool
		want    []int32
		problem string
	}{
		"no log dir":                 {nil, false, all, ""},
		"its log dir":                {[]string{logDirOf(t, cluster, broker)}, false, own, ""},
		"two log dirs":               {[]string{logDirOf(t, cluster, broker), logDirOf(t, cluster, broker)}, false, own, ""},
		"all leaders":                {[]string{logDirOf(t, cluster, broker)}, true, all, ""},
		"log dir of another cluster": {[]string{logDirOf(t, "two", broker)}, false, all, "other_cluster"},
		"unreadable log dir":         {[]string{t.TempDir()}, false, all, "file_missing"},
	} {
		t.Run(name, func(t *testing.T) {
			config := f.steady()
			config.LogDirs, config.AllLeaders = c.dirs, c.all
			s := poll(t, newCollector(t, config), clock())
			if got := partitionsOf(s, "spread"); !slices.Equal(got, c.want) {
				t.Errorf("partitions %v are watched, want %v", got, c.want)
			}
			if id, alone := s.Beside.Get(); alone != (len(c.want) == 1) || alone && id != broker {
				t.Errorf("sidecar of broker %d: %t", id, alone)
			}
			if len(s.Topics["elsewhere"].Settings) == 0 {
				t.Error("the config of a topic that another broker leads was not read")
			}
			if c.problem == "" && len(s.Problems) > 0 {
				t.Errorf("problems: %+v", s.Problems)
			} else if c.problem != "" {
				problem(t, s, model.StageLogDirs, c.problem)
			}
		})
	}
}

// logDirOf creates an empty log dir of a broker.
func logDirOf(t *testing.T, cluster string, broker int) string {
	t.Helper()
	dir := t.TempDir()
	text := fmt.Sprintf("version=1\nnode.id=%d\ncluster.id=%s\n", broker, cluster)
	if err := os.WriteFile(filepath.Join(dir, "meta.properties"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// partitionsOf returns the partitions of a topic whose high watermark was read.
func partitionsOf(s *model.Snapshot, topic string) (numbers []int32) {
	for key, p := range s.Partitions.All {
		if _, ok := p.End.Get(); ok && key.Topic == topic {
			numbers = append(numbers, key.Partition)
		}
	}
	slices.Sort(numbers)
	return numbers
}
