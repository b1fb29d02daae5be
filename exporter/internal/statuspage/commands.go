package statuspage

import (
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/verdict"
)

// configChange is the data of the template "change", which follows commands that change topic configs.
type configChange struct {
	ID      string   // unique on the page
	Patches []string // the Strimzi form of each command
	// EndsExtension is set if one changes the retention of a topic that protect has extended.
	EndsExtension bool
}

// changeOf returns the zero value unless a command changes a topic config.
func (s scene) changeOf(id, topic string, commands ...string) (c configChange) {
	for _, command := range commands {
		if patch := advice.StrimziPatch(command); patch != "" {
			limit := slices.ContainsFunc(protect.Keys(), func(key protect.Key) bool { return strings.Contains(patch, `"`+string(key)+`":`) })
			c.join(configChange{id, []string{patch}, limit && s.extensions[topic] != nil})
		}
	}
	return c
}

func (c *configChange) join(other configChange) {
	if c.ID == "" {
		c.ID = other.ID
	}
	c.Patches, c.EndsExtension = append(c.Patches, other.Patches...), c.EndsExtension || other.EndsExtension
}

// explanation is the data of the template "text".
type explanation struct {
	verdict.Text
	Change configChange
}

// verdictChange returns the change that a verdict suggests. place tells the card from the table.
func (s scene) verdictChange(place string, v *verdict.Verdict) configChange {
	return s.changeOf(place+"-"+topicID(v.Group, v.Topic).String(), v.Topic, v.Text.Command)
}
