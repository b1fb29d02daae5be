package verdict

import (
	"cmp"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// SeverityWords names a severity on the status page and in check.
func SeverityWords(s Severity) string { return cmp.Or(string(s), "no alert") }

// Words names the cause on the status page and in check. It is empty for NoCause.
func (c Cause) Words() string { return strings.ReplaceAll(string(c), "_", " ") }

// Words names the risk on the status page and in check. It is empty for NoRisk.
func (r Risk) Words() string { return strings.ReplaceAll(string(r), "_", " ") }

// TimeLeftWords returns the time until the deadline of a risk, or what stands for it.
func TimeLeftWords(r Risk, deadline model.Maybe[model.Instant], now model.Instant) string {
	at, known := deadline.Get()
	switch {
	case r == Lost:
		return "lost"
	case !known:
		return "unknown"
	case at == model.Forever:
		return "no loss expected"
	case at.Sub(now) < 1000:
		return "due"
	}
	return human.Duration(at.Sub(now))
}
