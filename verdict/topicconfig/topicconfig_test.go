package topicconfig_test

import (
	"math"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestCommandHasBothForms(t *testing.T) {
	for _, c := range []struct {
		command      topicconfig.Command
		shell, patch string
		changesLimit bool
	}{
		{
			topicconfig.Set("orders", topicconfig.Entry{Name: "cleanup.policy", Value: "compact,delete"}).Commented("deletes some"),
			"--add-config 'cleanup.policy=[compact,delete]' # deletes some", `{"cleanup.policy":"compact,delete"}}}' # deletes some`, false,
		},
		{
			topicconfig.Set("orders", topicconfig.Limits{Age: 5}.Entries()...),
			"--add-config 'retention.ms=5'", `{"retention.ms":"5"}}}'`, true,
		},
		{
			topicconfig.Change{Topic: "orders", Delete: []string{"retention.bytes"}, ResetLocalRetention: true}.Command(),
			"--add-config 'local.retention.ms=-2,local.retention.bytes=-2' --delete-config retention.bytes",
			`{"local.retention.bytes":"-2","local.retention.ms":"-2","retention.bytes":null}}}'`, true,
		},
	} {
		if got := c.command; got.ShellLine(shell.NoLogin) != topicconfig.AlterTopic.String()+"orders "+c.shell || !strings.HasSuffix(got.StrimziLine(), c.patch) || got.ChangesLimit != c.changesLimit {
			t.Errorf("got %+v, want %s and %s", got, c.shell, c.patch)
		}
	}
}

func TestStrimziPatchFindsTheResourceByItsTopic(t *testing.T) {
	entry := topicconfig.Entry{Name: "retention.ms", Value: "9223372036854775807"}
	for _, topic := range []string{"My_Topic.v1", "-x"} {
		want := `kubectl patch kafkatopic "$(kubectl get kafkatopic -o jsonpath='{.items[?(@.status.topicName=="` + topic + `")].metadata.name}')"` +
			` --type merge -p '{"spec":{"config":{"retention.ms":"9223372036854775807"}}}'`
		if got := topicconfig.Set(topic, entry).Strimzi; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	for _, command := range []topicconfig.Command{topicconfig.Set("orders"), topicconfig.Set(`a'b"$(c)`, entry)} {
		if command.Strimzi != "" {
			t.Errorf("%s has the patch %s", command.Shell, command.Strimzi)
		}
	}
}

func TestEveryUnlimitedValueKeepsMost(t *testing.T) {
	for _, key := range topicconfig.Keys() {
		for _, unlimited := range []int64{-1, -2, math.MaxInt64} {
			if !key.KeepsLess(0, unlimited) || key.KeepsLess(unlimited, -1) || key.Format(unlimited) != "unlimited" {
				t.Errorf("%s=%d counts as a limit", key, unlimited)
			}
		}
	}
	a, b := topicconfig.Limits{Age: 5, Size: -1}, topicconfig.Limits{Age: 7, Size: 3}
	if a.Longest(b) != (topicconfig.Limits{Age: 7, Size: -1}) || a.Shortest(b) != (topicconfig.Limits{Age: 5, Size: 3}) {
		t.Errorf("the longest limits are %v, and the shortest %v", a.Longest(b), a.Shortest(b))
	}
}
