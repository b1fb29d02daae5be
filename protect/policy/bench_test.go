package policy_test

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/protect/policy"
)

// BenchmarkLookupsOfAPoll asks once for the rule of each group, with a rule for each group. Ten times the groups should
// take about ten times as long.
func BenchmarkLookupsOfAPoll(b *testing.B) {
	for _, count := range []int{300, 3000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			var text strings.Builder
			var names []string
			for i := range count {
				names = append(names, fmt.Sprintf("com.acme.app-%d", i))
				fmt.Fprintf(&text, "- {topic: %[1]s, group: %[1]s, max_retention_ms: 3d, max_duration: 1d}\n", names[i])
			}
			p, err := policy.Decode([]byte("rules:\n" + text.String()))
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				for _, name := range names {
					if !p.MatchesTopic(name) || p.RuleFor(name, name) == nil || !p.NamesLiterally(name, name) {
						b.Fatalf("%s has no rule", name)
					}
				}
			}
		})
	}
}
