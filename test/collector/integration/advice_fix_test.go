package integration

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

var (
	setting   = regexp.MustCompile(`^kafka-configs\.sh --bootstrap-server "\$BOOTSTRAP" --alter --entity-type topics --entity-name (\S+) --add-config '([^']*)'`)
	unsetting = regexp.MustCompile(`^kafka-configs\.sh --bootstrap-server "\$BOOTSTRAP" --alter --entity-type topics --entity-name (\S+) --delete-config (\S+)$`)
	deletion  = regexp.MustCompile(`^kafka-consumer-groups\.sh [^#]* --describe [^#]*# read-only\. The deletion has no dry run: echo '([^']*)' \| kafka-delete-records\.sh --bootstrap-server "\$BOOTSTRAP" --offset-json-file /dev/stdin`)
	resetting = regexp.MustCompile(`^kafka-consumer-groups\.sh --bootstrap-server "\$BOOTSTRAP" --group GROUP --topic (\S+) --reset-offsets --to-earliest --dry-run$`)
)

// applyFix performs a suggested command through the admin API. It applies what a dry run would show.
func applyFix(t *testing.T, c *kafkatest.Cluster, line string) {
	t.Helper()
	ctx := c.Context(waitTimeout)
	if m := setting.FindStringSubmatch(line); m != nil {
		c.Must(c.AlterTopic(ctx, m[1], settingsOf(m[2])))
		return
	}
	if m := unsetting.FindStringSubmatch(line); m != nil {
		c.Must(c.AlterTopic(ctx, m[1], nil, strings.Split(m[2], ",")...))
		return
	}
	if m := resetting.FindStringSubmatch(line); m != nil {
		c.Must(c.Commit(ctx, "reader", m[1], 0, 0))
		return
	}
	m := deletion.FindStringSubmatch(line)
	if m == nil {
		t.Fatalf("unrecognized command: %s", line)
	}
	var file struct {
		Partitions []struct {
			Topic     string
			Partition int32
			Offset    int64
		}
	}
	if err := json.Unmarshal([]byte(m[1]), &file); err != nil {
		t.Fatal(err)
	}
	for _, p := range file.Partitions {
		c.Must(c.DeleteRecords(ctx, p.Topic, p.Partition, p.Offset))
	}
}

// firstFix returns a finding's first fix as check prints it, with its note as a shell comment.
func firstFix(f answers.Finding) string {
	if f.Notes == nil || f.Notes[0] == "" {
		return f.Cure[0]
	}
	return f.Cure[0] + " # " + f.Notes[0]
}

// settingsOf parses name=value,name=value, where a value in brackets may hold commas.
func settingsOf(text string) map[string]string {
	out := map[string]string{}
	for _, m := range regexp.MustCompile(`([^=,]+)=(\[[^\]]*\]|[^,]*)`).FindAllStringSubmatch(text, -1) {
		out[m[1]] = strings.Trim(m[2], "[]")
	}
	return out
}
