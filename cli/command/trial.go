package command

import (
	"errors"
	"fmt"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/query"
)

// Trial is a proposed change to a topic's config.
type Trial struct {
	Topic   string
	Changes []advice.Change
	// AcceptLoss has the groups whose unread records the operator gives up.
	AcceptLoss []string
}

// NewTrial parses one or more settings written as name=value. Values may have units, as in
// retention.ms=7d, and one element may hold several settings separated by commas.
func NewTrial(topic string, settings []string) (Trial, error) {
	t := Trial{Topic: topic}
	if topic == "" {
		return t, errors.New("topic: want the name of a topic")
	}
	if len(settings) == 0 {
		return t, fmt.Errorf("set: want a proposed config for %s, such as retention.ms=3600000", topic)
	}
	changes, err := query.ParseChanges(settings)
	if err != nil {
		return t, err
	}
	t.Changes = changes
	return t, nil
}
