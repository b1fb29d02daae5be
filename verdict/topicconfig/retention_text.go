package topicconfig

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// RetentionText formats a value of retention.ms. It shows 59999, as protect writes it, as "1m".
func RetentionText(limit model.Millis) string {
	if limit > 1000 && limit%1000 == 999 {
		limit = model.Sum(limit, 1)
	}
	return human.Duration(limit)
}
