package promql

import (
	"fmt"
	"time"
)

// An exporter that does not work raises no alert if another covers for it. That is a replica, which has the same job
// and kafka_cluster, or a successor. A successor is no sidecar, has the same cluster ID, and first reported within
// successorWithin of the other's last report. The ID alone shows nothing, because a shard, another team's exporter and
// a cloned cluster have it too.

const successorWithin = 15 * time.Minute

// ReplacedRecord is the series that [Scale.ReplacedExpr] records.
const ReplacedRecord = "kafka_retention:exporter_replaced"

// Replaced selects each job and kafka_cluster that has got a successor and has not reported since.
const Replaced = "last_over_time(" + ReplacedRecord + "[1d]) == 1"

// ReplacedByProtect selects those of [Replaced] on whose Kafka cluster protect reports.
const ReplacedByProtect = Replaced + ` and on (cluster_id)
  (kafka_retention_cluster_info and on (job, kafka_cluster) kafka_retention_protect_topics)`

// MixedClusters selects each job and kafka_cluster that several Kafka clusters share. Exporters with those labels are
// replicas only if they differ by no more than the labels in [Replica].
const MixedClusters = `present_over_time(ALERTS{alertname="KafkaRetentionClustersMixed"}[1d])`

// ReplacedExpr returns an expression that is 0 for a job and kafka_cluster that reports, and 1 for one that has just
// got a successor. It compares jobs and not pods, so the new pod of another team's exporter is no successor.
func (s Scale) ReplacedExpr() string {
	return fmt.Sprintf(`max by (job, kafka_cluster, cluster_id) (
  0 * present_over_time(kafka_retention_cluster_info[1d]) and on (job, kafka_cluster) kafka_retention_up
  or present_over_time(kafka_retention_cluster_info[1d])
    and on (job, kafka_cluster) present_over_time(kafka_retention_up[%[1]s])
    and on (cluster_id) (
      kafka_retention_cluster_info
      unless on (job, kafka_cluster) present_over_time(kafka_retention_up[1d] offset %[1]s)
      unless on (job, kafka_cluster) kafka_retention_sidecar_up
    )
)`, Duration(s.Window(successorWithin)))
}
