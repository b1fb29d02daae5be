package monitoring

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/examples"
)

// PrometheusConfig returns examples/prometheus with the given addresses (host:port) and rule file.
// It scrapes and evaluates every second.
func PrometheusConfig(exporter, rules, alertmanager string) (string, error) {
	return replaced(examples.PrometheusConfig,
		"kafka-retention-exporter:10059", exporter,
		"../../alerts/rules.yml", rules,
		"alertmanager:9093", alertmanager,
		"_interval: 30s", "_interval: 1s")
}

// AlertmanagerConfig returns the example configuration with the given receiver (host:port). It
// multiplies group_wait and group_interval by scale, down to one second.
func AlertmanagerConfig(receiver string, scale float64) (string, error) {
	config, err := replaced(alerts.ExampleConfig, "127.0.0.1:9099", receiver)
	if err != nil {
		return "", err
	}
	wait := regexp.MustCompile(`(group_wait|group_interval): (\w+)`)
	return wait.ReplaceAllStringFunc(config, func(setting string) string {
		found := wait.FindStringSubmatch(setting)
		whole, _ := time.ParseDuration(found[2]) // the example uses no unit above hours here
		short := max(time.Second, time.Duration(float64(whole)*scale))
		return fmt.Sprintf("%s: %dms", found[1], short.Milliseconds())
	}), nil
}

// replaced applies old, new pairs to text, and fails if an old string is missing.
func replaced(text string, pairs ...string) (string, error) {
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			return "", fmt.Errorf("adapt the example configuration: no %q in it", pairs[i])
		}
	}
	return strings.NewReplacer(pairs...).Replace(text), nil
}
