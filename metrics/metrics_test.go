package metrics_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestMetricsGolden(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.VariedCluster)
		r.Predictor.ReportFunc = exportertest.VariedReport
		r.Source.RequestCounts = map[string]int64{"Metadata": 1, "ListOffsets": 2}
		r.Start()
		synctest.Wait()
		exportertest.CompareGolden(t, "testdata/metrics.golden.txt", withoutBuckets(r.Scrape()))
	})
}

// withoutBuckets removes the poll duration histogram, which client_golang renders.
func withoutBuckets(page string) string {
	return regexp.MustCompile(`(?m)^kafka_retention_poll_duration_seconds_.*\n`).ReplaceAllString(page, "")
}

func TestPedanticRegistryAndLint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.VariedCluster)
		r.Predictor.ReportFunc = exportertest.VariedReport
		r.Build(exporter.Config{
			PollInterval: 30 * time.Second, Cluster: collector.Default(), StateFile: t.TempDir() + "/state", Alerts: exporter.Alerts{OverridesFile: os.DevNull},
		}, time.Now)
		r.Start()
		synctest.Wait()
		registry := prometheus.NewPedanticRegistry()
		for _, c := range r.Runtime.Collectors() {
			if err := registry.Register(c); err != nil {
				t.Fatal(err)
			}
		}
		problems, err := testutil.GatherAndLint(registry)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range problems {
			t.Errorf("%s: %s", p.Metric, p.Text)
		}
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		// The varied cluster produces every family except build_info, which the binary registers,
		// group_single_offsets_at_risk, which only the summary has, group_info, which needs overrides, the nine of protect,
		// and the four that need members, a shard, or a group that catches up or has stopped.
		if want := len(metrics.Families()) - 3 - 9 - 4; len(families) != want {
			t.Errorf("%d families served, %d declared", len(families), want)
		}
	})
}

func TestAShardCountsTheTopicsOfAllShards(t *testing.T) {
	page, _ := scrapeShape(t, summary, exportertest.HealthyCluster, exportertest.SimpleReport)
	exportertest.Has(t, page, "kafka_retention_topics 1")
	exportertest.HasNot(t, page, "kafka_retention_shard")
	page, _ = scrapeShape(t, summary, func(now model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now)
		s.Shard, s.TopicsOfOtherShards = model.ShardOf(50, []int32{0}), 4
		return s
	}, exportertest.SimpleReport)
	exportertest.Has(t, page, "kafka_retention_topics 5", "kafka_retention_shard 1")
}

func TestTopicRetentionIsMinimumOverLeaders(t *testing.T) {
	page := exportertest.ScrapeOnce(t, func(now model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now)
		second := model.PartitionKey{Topic: "orders", Partition: 1}
		s.Partitions.Put(second, model.Partition{Key: second, Leader: 2, LeaderKnown: true})
		tight := exportertest.DayOrGigabyte()
		tight.RetentionMs, tight.RetentionBytes = 7_200_000, -1
		bystander := exportertest.DayOrGigabyte()
		bystander.RetentionMs, bystander.RetentionBytes = 1, 1
		settings := s.Topics["orders"].Settings
		settings[2], settings[3] = model.ReadAt(tight, now), model.ReadAt(bystander, now)
		return s
	})
	exportertest.Has(t, page, `kafka_retention_topic_retention_seconds{topic="orders"} 7200`,
		`kafka_retention_topic_retention_bytes{topic="orders"} 1.073741824e+09`)
}

func TestDisabledLimitsAreInfinite(t *testing.T) {
	compacted := exportertest.DayOrGigabyte()
	compacted.Policy = model.PolicyCompact
	unlimited := exportertest.DayOrGigabyte()
	unlimited.RetentionMs, unlimited.RetentionBytes = -1, -1
	for name, s := range map[string]model.Settings{"compact-only": compacted, "unlimited": unlimited} {
		t.Run(name, func(t *testing.T) {
			page := exportertest.ScrapeOnce(t, func(now model.Instant) *model.Snapshot {
				snap := exportertest.HealthyCluster(now)
				snap.Topics["orders"].Settings[1] = model.ReadAt(s, now)
				return snap
			})
			exportertest.Has(t, page, `kafka_retention_topic_retention_seconds{topic="orders"} +Inf`, `kafka_retention_topic_retention_bytes{topic="orders"} +Inf`)
		})
	}
}

func TestUnusualGroupIDsGetDistinctLabels(t *testing.T) {
	names := []string{"a b", "a#b", "a:b", "a\"b\n", `a\b`, "日本🙂", strings.Repeat("x", 250), "a\xff", "a\xfe", "a\uFFFD", ""}
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			for _, name := range names {
				s.Groups[name] = s.Groups["billing"]
			}
			delete(s.Groups, "billing")
			return s
		})
		r.Start()
		synctest.Wait()
		page := r.Scrape()
		if got := strings.Count(page, "\nkafka_retention_group_committed_offset{"); got != len(names) {
			t.Errorf("%d series for %d groups:\n%s", got, len(names), exportertest.SamplesLike(page, "kafka_retention_group_committed_offset"))
		}
		exportertest.Has(t, page, `kafka_retention_group_committed_offset{consumergroup="a\"b\n",partition="0",topic="orders"} 60`)
	})
}

func TestHiddenResourcesAreCounted(t *testing.T) {
	page := exportertest.ScrapeOnce(t, func(now model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now)
		s.TopicsHidden, s.GroupsHidden = strings.Split("abcd", ""), []string{"billing", "shipping"}
		return s
	})
	exportertest.Has(t, page, `kafka_retention_hidden{kind="groups"} 2`, `kafka_retention_hidden{kind="topics"} 4`)
}
