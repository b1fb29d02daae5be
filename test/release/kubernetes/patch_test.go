package kubernetes

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"kafka-retention-exporter/verdict/topicconfig"
)

// strimziPatchFindsItsTopic runs suggested patches next to a resource that has the topic's name and is another topic.
func strimziPatchFindsItsTopic(t *testing.T, s *server) {
	n := s.namespace(t)
	for resource, topic := range map[string]string{"orders": "Old_Orders", "orders-2": "orders"} {
		n.apply(fmt.Sprintf(`---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: %s}, status: {topicName: %[2]s},
 spec: {topicName: %[2]s, config: {retention.ms: 1, segment.ms: 2}}}`, resource, topic))
	}
	n.apply("---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: not-reconciled}}")
	patch := func(topic string) *exec.Cmd {
		change := topicconfig.Change{Topic: topic, Set: []topicconfig.Entry{{Name: "retention.bytes", Value: "9223372036854775807"}}, Delete: []string{"retention.ms"}}
		cmd := exec.Command("sh", "-c", `kubectl() { command kubectl --namespace=`+n.name+` "$@"; }; `+change.Command().Strimzi)
		cmd.Env = []string{"HOME=" + s.home, "KUBECONFIG=" + filepath.Join(s.home, "kubeconfig"), "PATH=" + os.Getenv("PATH")}
		return cmd
	}
	const before, after = `{"retention.ms":1,"segment.ms":2}`, `{"retention.bytes":"9223372036854775807","segment.ms":2}`
	expect := func(want string) {
		t.Helper()
		if got := output(t, n.kubectl(nil, "get", "kafkatopic", "orders", "orders-2", "-o", "jsonpath={.items[*].spec.config}")); string(got) != want {
			t.Errorf("the configs are %s, want %s", got, want)
		}
	}
	if out, err := patch("missing").CombinedOutput(); err == nil {
		t.Errorf("a topic without a resource was patched: %s", out)
	}
	output(t, patch("orders"))
	expect(before + " " + after)
	output(t, patch("Old_Orders"))
	expect(after + " " + after)
}
