package policy_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/protect/policy"
)

// rulesFor returns a policy with a rule for each "topic group".
func rulesFor(pairs ...string) string {
	var text strings.Builder
	text.WriteString("rules:\n")
	for _, pair := range pairs {
		topic, group, _ := strings.Cut(pair, " ")
		fmt.Fprintf(&text, "- {topic: '%s', group: '%s', max_retention_ms: 3d, max_duration: 1d}\n", topic, group)
	}
	return text.String()
}

func TestTheOrderDecidesBetweenNamesAndPatterns(t *testing.T) {
	p := decode(t, rulesFor(`shop\.orders billing`, "[a-z.]+ b.*", "shop.orders billing|audit"))
	for pair, want := range map[[2]string][]int{
		{"billing", "shop.orders"}: {0, 1, 2}, {"billing", "shop_orders"}: {2}, {"billing", "clicks"}: {1}, {"audit", "shop.orders"}: {2},
	} {
		if got := p.Matching(pair[0], pair[1]); !slices.Equal(got, want) || p.RuleFor(pair[0], pair[1]) != &p.Rules[want[0]] {
			t.Errorf("%q matches the rules %v, want %v", pair, got, want)
		}
	}
	if !p.NamesLiterally("audit", "") || p.NamesLiterally("billing", "clicks") || p.NamesLiterally("bank", "") {
		t.Error("only a group that a matching rule spells out is named literally")
	}
}

func TestCostlyPatternsAreRefused(t *testing.T) {
	var many []string
	for i := range 3000 {
		many = append(many, fmt.Sprintf("orders %05d.{1000}", i))
	}
	for text, want := range map[string]string{
		rulesFor(many...): "line 1494: group: the patterns up to",
		rulesFor(strings.Repeat("a{1000}", 60) + " billing"): "line 2: topic: \"a{1000}",
	} {
		if _, err := policy.Decode([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
