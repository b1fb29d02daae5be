package kubernetes

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/releases"
)

// runningBrokersGetAClaim runs the README's commands on a released sidecar.yml without a claim. It backs out after the
// first pod, and then goes all the way.
func runningBrokersGetAClaim(t *testing.T, s *server) {
	_, section, _ := strings.Cut(readFile(t, examples+"/README.md"), "### Adding the claim to running brokers")
	steps := regexp.MustCompile("```\\s*```sh\n").ReplaceAllString(section, "") // Adjacent blocks are one step.
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)\\s*```").FindAllStringSubmatch(steps, 3)
	replaceSet, replacePod, backOut := blocks[0][1], blocks[1][1], blocks[2][1]
	strategy := regexp.MustCompile("`(updateStrategy: .*?)`").FindStringSubmatch(section)[1]
	files := map[string]string{
		"old.yml": readFile(t, examplesOf(t, releases.Numbered("0.12.0").Commit)+"/sidecar.yml"),
		"new.yml": readFile(t, examples+"/sidecar.yml"),
	}
	n := s.namespace(t)
	n.applyExample(files["old.yml"])
	stateClaims := []string{"", "", ""}
	n.awaitClaims(stateClaims...)
	dataClaims := n.claims()

	// follow runs commands that must replace no other pod than the given one.
	follow := func(commands, pod string) {
		t.Helper()
		before := n.podUIDs()
		for command := range strings.Lines(commands) {
			if args := strings.Fields(command)[1:]; args[0] == "apply" {
				n.applyExample(strings.Replace(files[args[2]], "  serviceName:", "  "+strategy+"\n  serviceName:", 1))
			} else {
				output(t, n.kubectl(nil, args...))
			}
		}
		n.awaitClaims(stateClaims...)
		n.awaitAdoption()
		for name, uid := range n.podUIDs() {
			if replaced := uid != before[name]; replaced != (name == pod) {
				t.Fatalf("%s was replaced: %t, after:\n%s", name, replaced, commands)
			}
		}
	}
	roll := func(number int) {
		pod := fmt.Sprint("kafka-", number)
		stateClaims[number] = "exporter-state-" + pod
		follow(strings.Replace(replacePod, "kafka-0", pod, 1), pod)
	}

	follow(replaceSet, "")
	roll(0)
	stateClaims[0] = ""
	follow(backOut, "kafka-0")

	follow(replaceSet, "")
	for number := range 3 {
		roll(number)
	}
	rolled := n.podUIDs()
	n.applyExample(files["new.yml"])
	output(t, n.kubectl(nil, "wait", "statefulset/kafka", "--for=jsonpath={.status.observedGeneration}=2"))
	if now := n.podUIDs(); !maps.Equal(now, rolled) {
		t.Errorf("the last step has replaced the pods %v with %v", rolled, now)
	}
	n.checkPods(1)
	claims := n.claims()
	for _, p := range n.pods() {
		name := p.volume("data").PersistentVolumeClaim.ClaimName
		if claims[name] == "" || claims[name] != dataClaims[name] {
			t.Errorf("%s does not have its first data claim", p.Metadata.Name)
		}
	}
}

func (n namespace) podUIDs() map[string]string {
	uids := map[string]string{}
	for _, p := range n.pods() {
		uids[p.Metadata.Name] = p.Metadata.UID
	}
	return uids
}

func (n namespace) awaitAdoption() {
	harness.Await(n.t, "the StatefulSet owns the three pods", func() bool {
		return string(output(n.t, n.kubectl(nil, "get", "pods", "--output=jsonpath={.items[*].metadata.ownerReferences[*].name}"))) == "kafka kafka kafka"
	})
}
