package alerts_test

import (
	"regexp"
	"slices"
	"testing"

	"gopkg.in/yaml.v3"
)

var identifier = regexp.MustCompile(`[\w:]*kafka_retention[_:][\w:]+|KafkaRetention\w+|absent\(|exp_annotations`)

// promtool evaluates every rule, and parses the templates of every active alert, at each step of a case.
// So prunedFor drops rules that read no series of the test case, directly or through a record. If the
// case checks no annotations, it also drops those and the records behind them.
func (f ruleFile) prunedFor(testCase []byte) ruleFile {
	present := map[string]bool{"absent(": true}
	for _, name := range identifier.FindAll(testCase, -1) {
		present[string(name)] = true
	}
	var pruned ruleFile
	for _, g := range f.Groups {
		if g.Name == "kafka-retention-descriptions" && !present["exp_annotations"] {
			continue
		}
		var kept []*rule
		for _, r := range g.Rules { // a record precedes its readers
			if !slices.ContainsFunc(identifier.FindAllString(r.Expr, -1), func(name string) bool { return present[name] }) {
				continue
			}
			present[r.Record] = true
			copied := *r
			if !present["exp_annotations"] || !present[r.Alert] {
				copied.Annotations = nil
			}
			kept = append(kept, &copied)
		}
		g.Rules = kept
		pruned.Groups = append(pruned.Groups, g)
	}
	return pruned
}

// withoutAliases inlines anchors, which may be defined in another case.
func withoutAliases(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		n = n.Alias
	}
	for i, child := range n.Content {
		n.Content[i] = withoutAliases(child)
	}
	return n
}

func marshal(t *testing.T, v any) []byte {
	t.Helper()
	text, err := yaml.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func unmarshal(t *testing.T, text []byte, v any) {
	t.Helper()
	if err := yaml.Unmarshal(text, v); err != nil {
		t.Fatal(err)
	}
}
