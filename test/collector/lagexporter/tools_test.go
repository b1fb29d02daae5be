package lagexporter

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
)

// samples has the value of each series, by its name and labels as the text format writes them.
type samples map[string]float64

// tools runs Kafka's command line tools, and translates their output into the metrics of kafka_exporter.
type tools struct {
	t                 *testing.T
	folder, bootstrap string
}

func (k tools) run(tool string, args ...string) []string {
	k.t.Helper()
	args = append([]string{"--bootstrap-server", k.bootstrap}, args...)
	out, err := exec.CommandContext(k.t.Context(), filepath.Join(k.folder, tool), args...).Output()
	if err != nil {
		k.t.Fatalf("%s %q: %v\n%s", tool, args, err, out)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

func (k tools) number(text string) float64 {
	k.t.Helper()
	n, err := strconv.ParseFloat(text, 64)
	harness.Must(k.t, err)
	return n
}

func partitionSeries(name, topic, partition string) string {
	return fmt.Sprintf(`kafka_topic_partition_%s{partition=%q,topic=%q}`, name, partition, topic)
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

var partitionLine = regexp.MustCompile(`Topic: (\S+)\s+Partition: (\d+)\s+Leader: (\d+)\s+Replicas: (\S+)\s+Isr: (\S+)`)

// metadata returns the series that kafka-topics.sh shows.
func (k tools) metadata() samples {
	out := samples{}
	for _, line := range k.run("kafka-topics.sh", "--describe") {
		fields := partitionLine.FindStringSubmatch(line)
		if fields == nil {
			continue
		}
		topic, partition, leader := fields[1], fields[2], fields[3]
		replicas, inSync := strings.Split(fields[4], ","), strings.Split(fields[5], ",")
		out[fmt.Sprintf(`kafka_topic_partitions{topic=%q}`, topic)]++
		out[partitionSeries("leader", topic, partition)] = k.number(leader)
		out[partitionSeries("leader_is_preferred", topic, partition)] = oneIf(leader == replicas[0])
		out[partitionSeries("replicas", topic, partition)] = float64(len(replicas))
		out[partitionSeries("in_sync_replica", topic, partition)] = float64(len(inSync))
		out[partitionSeries("under_replicated_partition", topic, partition)] = oneIf(len(inSync) < len(replicas))
	}
	return out
}

// offsets returns the series of that name, which kafka-get-offsets.sh shows for the time "earliest" or "latest".
func (k tools) offsets(name, time string) samples {
	out := samples{}
	for _, line := range k.run("kafka-get-offsets.sh", "--time", time) {
		fields := strings.Split(line, ":")
		out[partitionSeries(name, fields[0], fields[1])] = k.number(fields[2])
	}
	return out
}

// lags returns the offsets and lags that kafka-consumer-groups.sh shows. All groups read the topic orders.
func (k tools) lags(partitions int) samples {
	type row struct{ offset, lag float64 }
	groups := map[string]map[string]row{}
	for _, line := range k.run("kafka-consumer-groups.sh", "--describe", "--all-groups") {
		fields := strings.Fields(line)
		if len(fields) < 6 || fields[1] != "orders" || fields[3] == "-" {
			continue
		}
		if groups[fields[0]] == nil {
			groups[fields[0]] = map[string]row{}
		}
		groups[fields[0]][fields[2]] = row{k.number(fields[3]), k.number(fields[5])}
	}
	out := samples{}
	for group, rows := range groups {
		for partition := range partitions {
			r, committed := rows[strconv.Itoa(partition)]
			sum := fmt.Sprintf(`_sum{consumergroup=%q,topic="orders"}`, group)
			out["kafka_consumergroup_lag"+sum] += r.lag
			out["kafka_consumergroup_current_offset"+sum] += r.offset
			if !committed {
				r = row{-1, -1}
			}
			labels := fmt.Sprintf(`{consumergroup=%q,partition="%d",topic="orders"}`, group, partition)
			out["kafka_consumergroup_current_offset"+labels], out["kafka_consumergroup_lag"+labels] = r.offset, r.lag
		}
	}
	return out
}

// members returns the number of members that kafka-consumer-groups.sh shows for each group.
func (k tools) members() samples {
	out := samples{}
	for _, line := range k.run("kafka-consumer-groups.sh", "--describe", "--all-groups", "--state") {
		fields := strings.Fields(line)
		if len(fields) > 0 && fields[0] != "GROUP" && fields[0] != "Consumer" {
			out[fmt.Sprintf(`kafka_consumergroup_members{consumergroup=%q}`, fields[0])] = k.number(fields[len(fields)-1])
		}
	}
	return out
}

// states returns the state that kafka-consumer-groups.sh shows for each group.
func (k tools) states() samples {
	out := samples{}
	for _, line := range k.run("kafka-consumer-groups.sh", "--list", "--state") {
		if fields := strings.Fields(line); len(fields) == 2 && fields[0] != "GROUP" {
			out[fmt.Sprintf(`kafka_consumergroup_state{consumergroup=%q,state=%q}`, fields[0], fields[1])] = 1
		}
	}
	return out
}
