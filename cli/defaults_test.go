package cli

import (
	"strings"
	"testing"

	"kafka-retention-exporter/exporter"
)

func TestDefaultDetailAndWhatASidecarWatches(t *testing.T) {
	for _, c := range []struct {
		args       string
		detail     exporter.Detail
		allLeaders bool
		warning    string
	}{
		{"", exporter.Summary, true, ""},
		{"--metrics.granularity=topic", exporter.Summary, true, ""},
		{"--metrics.granularity=partition", exporter.Full, true, ""},
		{"--config.file=" + savedFile(t, "metrics.granularity: partition"), exporter.Full, true, ""},
		{"--metrics.granularity=partition --metrics.detail=standard", exporter.Standard, true, ""},
		{"--metrics.granularity=partition --metrics.detail=summary", exporter.Summary, true, "partition has no effect"},
		{"--log.dirs=.", exporter.Summary, true, ""},
		{"--log.dirs=. --log.dirs.all-leaders", exporter.Summary, true, ""},
		{"--log.dirs=. --cluster.group=shards", exporter.Summary, true, ""},
		{"--log.dirs=. --no-log.dirs.all-leaders", exporter.Full, false, ""},
		{"--log.dirs=. --config.file=" + savedFile(t, "log.dirs.all-leaders: false"), exporter.Full, false, ""},
		{"--log.dirs=. --no-log.dirs.all-leaders --metrics.detail=summary", exporter.Summary, false, ""},
		{"--log.dirs=. --no-log.dirs.all-leaders --cluster.group=shards", exporter.Full, false, "no other member of the group watches the rest"},
		{"--no-log.dirs.all-leaders", exporter.Summary, false, ""},
	} {
		args := append(strings.Fields(c.args), "--kafka.brokers=a:1")
		config, err := loaded(t, nil, args...).appConfig(emptyEnv)
		must(t, err)
		if config.Metrics.Detail != c.detail || config.Cluster.AllLeaders != c.allLeaders {
			t.Errorf("%s: detail %d, all leaders %t; want %d, %t", c.args, config.Metrics.Detail, config.Cluster.AllLeaders, c.detail, c.allLeaders)
		}
		code, _, stderr := checkConfig(t, nil, args...)
		if code != 0 || !strings.Contains(stderr, c.warning) || c.warning == "" && stderr != "" {
			t.Errorf("%s: exit %d, %q; want the warning %q", c.args, code, stderr, c.warning)
		}
	}
}

func TestSeriesHaveAPartitionOnlyOnRequest(t *testing.T) {
	_, brokers := startBacklog(t)
	for flag, want := range map[string]bool{"serve": false, "--metrics.granularity=partition": true} {
		page := startServing(t, nil, freeAddress(t), brokers, flag).await(`consumergroup="billing"`)
		if got := strings.Contains(page, `partition="0"`); got != want {
			t.Errorf("%s: series by partition: %t, want %t", flag, got, want)
		}
	}
}
