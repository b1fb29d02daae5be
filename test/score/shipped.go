package score

import (
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
)

// BothRuleSets returns one rule file with the full rules and the compact ones, the latter renamed with CompactPrefix.
func BothRuleSets(scale float64) ([]byte, error) {
	var groups []any
	for prefix, compact := range map[string]bool{"KafkaRetention": false, CompactPrefix: true} {
		o := alerts.Default()
		o.Scale, o.Compact = scale, compact
		text, err := alerts.Render(o)
		if err != nil {
			return nil, err
		}
		var file struct{ Groups []any }
		if err := yaml.Unmarshal([]byte(strings.ReplaceAll(string(text), "KafkaRetention", prefix)), &file); err != nil {
			return nil, fmt.Errorf("decode rules: %w", err)
		}
		groups = append(groups, file.Groups...)
	}
	return yaml.Marshal(map[string]any{"groups": groups})
}
