package alertconfig

import (
	"fmt"
	"testing"
)

// BenchmarkLookupsOfAPoll asks once for the settings of each group, with an entry for each group. Ten times the groups
// should take about ten times as long.
func BenchmarkLookupsOfAPoll(b *testing.B) {
	for _, kind := range []struct{ name, pattern, owner string }{
		{"plain", "com.acme.app-%d.in", "payments"},
		{"pattern", "[a-z.]+-%d[.]in", "payments"},
		{"template", "com.acme.app-%d.in", `{{ reReplaceAll "-.*" "" $labels.consumergroup }}`},
	} {
		for _, count := range []int{300, 3000} {
			b.Run(fmt.Sprint(kind.name, "/", count), func(b *testing.B) {
				var overrides []Override
				var groups []string
				for i := range count {
					overrides = append(overrides, Override{Group: fmt.Sprintf(kind.pattern, i), Owner: kind.owner})
					groups = append(groups, fmt.Sprintf("com.acme.app-%d.in", i))
				}
				settings, err := NewSettings(Default(), overrides)
				if err != nil {
					b.Fatal(err)
				}
				poll := func() {
					for _, group := range groups {
						if settings.For(group, "orders").Owner == "" {
							b.Fatalf("%s has no owner", group)
						}
						settings.Required(group, "orders", false)
						settings.MaxLag(group, "orders")
					}
				}
				poll()
				for b.Loop() {
					poll()
				}
			})
		}
	}
}
