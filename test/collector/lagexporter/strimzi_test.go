package lagexporter

import (
	"os"
	"regexp"
	"strings"
	"time"
)

var jobWithRelabeling = regexp.MustCompile("scrape_configs:\n([^`]*relabel_configs[^`]*)")

// jobOfTheGuide returns the scrape job with Strimzi's labels, for an exporter at some address.
func (s *scene) jobOfTheGuide(address string) string {
	guide, err := os.ReadFile("../../../docs/guide/lag-exporter.md")
	s.Must(err)
	job := jobWithRelabeling.FindStringSubmatch(string(guide))
	if job == nil {
		s.t.Fatal("the guide has no job with a relabeling")
	}
	return strings.ReplaceAll(job[1], "localhost:10059", address)
}

// wantSeriesOfStrimzi requires a series for each name that Strimzi's dashboard queries, under the labels by which it selects.
func (s *scene) wantSeriesOfStrimzi() {
	for _, name := range []string{
		"kafka_topic_partitions", "kafka_topic_partition_replicas", "kafka_topic_partition_in_sync_replica",
		"kafka_topic_partition_under_replicated_partition", "kafka_topic_partition_leader_is_preferred", "kafka_topic_partition_current_offset",
		"kafka_topic_partition_oldest_offset", "kafka_consumergroup_current_offset", "kafka_consumergroup_lag",
	} {
		series, err := s.prometheus.Instant(s.t.Context(), name+`{topic=~".+", namespace="kafka", strimzi_io_cluster="my-cluster"}`, time.Now())
		s.Must(err)
		if len(series) == 0 {
			s.t.Errorf("Prometheus has no %s with Strimzi's labels", name)
		}
	}
}
