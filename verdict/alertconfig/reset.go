package alertconfig

// This file reads the values of the consumers' auto.offset.reset.

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// These are the values of Override.AutoOffsetReset. A duration follows the last.
const (
	earliest   = "earliest"
	latest     = "latest"
	byDuration = "by_duration:"
)

// durationValue matches what Kafka's consumer takes after by_duration, which is an ISO 8601 duration of days or less.
var durationValue = regexp.MustCompile(`(?i)^` + byDuration + `P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$`)

// resetDuration returns the duration in a value of auto.offset.reset. ok is false unless that is by_duration with a valid one.
func resetDuration(value string) (_ model.Millis, ok bool) {
	numbers := durationValue.FindStringSubmatch(value)
	if numbers == nil {
		return 0, false
	}
	var sum float64
	for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if n, err := strconv.ParseFloat(numbers[i+1], 64); err == nil {
			sum, ok = sum+n*float64(unit.Milliseconds()), true
		}
	}
	return model.Saturate[model.Millis](sum), ok
}

// parseReset checks a value of auto.offset.reset, and returns its usual spelling.
func parseReset(text string) (string, error) {
	if _, ok := resetDuration(text); ok {
		return byDuration + strings.ToUpper(text[len(byDuration):]), nil
	}
	if value, err := input.Choice(text, earliest, latest); err == nil {
		return value, nil
	}
	return "", fmt.Errorf("want %s, %s, or %s and an ISO 8601 duration such as PT1H, have %q", earliest, latest, byDuration, text)
}

// ResetDuration returns the duration of a group that has auto.offset.reset=by_duration on a topic, and otherwise 0.
func (s Settings) ResetDuration(group, topic string) model.Millis {
	duration, _ := resetDuration(s.AutoOffsetReset(group, topic))
	return duration
}
