package advice

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict/topicconfig"
)

const alterTopic = topicconfig.AlterTopic

func setConfigCommand(topic, settings string) string {
	return alterTopic + human.ShellWord(topic) + " --add-config '" + settings + "'"
}

func TestStrimziPatch(t *testing.T) {
	const patch = `kubectl patch kafkatopic "$(kubectl get kafkatopic -o jsonpath='{.items[?(@.status.topicName=="My_Topic.v1")].metadata.name}')" --type merge -p `
	const topic = "My_Topic.v1"
	for command, want := range map[string]string{
		setConfigCommand(topic, "retention.ms=9223372036854775807,retention.bytes=-1"):   `'{"spec":{"config":{"retention.bytes":"-1","retention.ms":"9223372036854775807"}}}'`,
		setConfigCommand(topic, "cleanup.policy=[compact,delete]") + " # deletes some":   `'{"spec":{"config":{"cleanup.policy":"compact,delete"}}}' # deletes some`,
		setConfigCommand(topic, "retention.ms=1") + " && reset --dry-run":                `'{"spec":{"config":{"retention.ms":"1"}}}' && reset --dry-run`,
		setConfigCommand(topic, "retention.ms=1") + "\nreset --dry-run":                  `'{"spec":{"config":{"retention.ms":"1"}}}'` + "\nreset --dry-run",
		alterTopic + topic + " --delete-config retention.ms,retention.bytes":             `'{"spec":{"config":{"retention.bytes":null,"retention.ms":null}}}'`,
		Keeps{}.Rollback(topic, []string{"retention.ms=5"}, []string{"retention.bytes"}): `'{"spec":{"config":{"retention.bytes":null,"retention.ms":"5"}}}'`,
		Keeps{localTied: true}.Rollback(topic, nil, []string{"retention.ms"}):            `'{"spec":{"config":{"local.retention.bytes":"-2","local.retention.ms":"-2","retention.ms":null}}}'`,
	} {
		if got := StrimziPatch(command); got != patch+want {
			t.Errorf("%s\n got %s\nwant %s", command, got, patch+want)
		}
	}
	if got := StrimziPatch(setConfigCommand("-x", "retention.ms=1")); !strings.Contains(got, `=="-x"`) {
		t.Errorf("for the topic -x: %s", got)
	}
	for _, command := range []string{"", "# restart the broker", alterTopic + topic, setConfigCommand(`a'b"$(c)`, "retention.ms=1"), "kafka-configs.sh --describe"} {
		if got := StrimziPatch(command); got != "" {
			t.Errorf("%s has the patch %s", command, got)
		}
	}
}
