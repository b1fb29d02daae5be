package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestQueriesNameSourcesWithoutCurrentOffsets(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	dir, config := t.TempDir(), "group.exclude: .\npositions:\n"
	for name, text := range map[string]string{
		"list":  `{"positions": []}`,
		"map":   `{}`,
		"table": "topic,partition,offset\n",
		"old":   `{"at": "2020-01-01T00:00:00Z", "positions": [{"topic": "orders", "partition": 0, "offset": 0}]}`,
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		config += fmt.Sprintf("- {name: %s, file: %s}\n", name, filepath.Join(dir, name))
	}
	path := filepath.Join(dir, "config.yml")
	must(t, os.WriteFile(path, []byte(config), 0o600))
	flags := []string{"--kafka.brokers=" + startIdleCluster(t), "--config.file=" + path}

	for _, c := range []struct{ args, want []string }{
		{[]string{"check", "--within=1s"}, []string{
			"list: read positions: the source has no offsets", "map: read positions: the source has no offsets",
			"table: read positions: the source has no offsets", "old: the offsets are dated 2020-01-01", "old on orders: stale",
		}},
		{[]string{"whatif", "--topic=orders", "--set=retention.ms=999d"}, []string{"the offsets of groups list, map, table cannot be read (unreadable)", "group old:"}},
	} {
		exit, out, errOut := runCLI(t, append(c.args, flags...)...)
		for _, text := range c.want {
			if exit != answers.ExitUnsure || !strings.Contains(out, text) {
				t.Fatalf("%v: exit %d, want 2 and %q\n%s%s", c.args, exit, text, out, errOut)
			}
		}
	}
}
