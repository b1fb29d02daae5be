package answers

import (
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Raise is a topic whose retention someone raised while a group was at risk.
type Raise struct {
	Topic   string `json:"topic"`   // Topic is the topic's name.
	Safe    bool   `json:"safe"`    // Safe is true if the old retention is known to be safe again.
	Message string `json:"message"` // Message says in sentences whether you can go back to it.
	Command string `json:"command"` // Command restores the old retention. It is empty unless that is safe.
	Strimzi string `json:"strimzi"` // Strimzi is `command` as a patch of the KafkaTopic, or empty.
}

// Raises converts raises to their JSON form. The result is never nil.
func Raises(raises []raised.Raise, login shell.Login) []Raise {
	out := []Raise{}
	for _, r := range raises {
		out = append(out, Raise{r.Topic, r.Safe, r.Message, r.Command.For(login), r.Strimzi})
	}
	return out
}

func (r Raise) isSafe() bool { return r.Safe }

// writeRaises writes the notice of the first raise in each row. The raises of a row agree on whether a rollback is safe.
func writeRaises(p *printer, rows [][]Raise) {
	for _, raises := range rows {
		r := raises[0]
		p.section()
		switch topics := human.Count(len(raises), "topic"); {
		case len(raises) == 1:
			p.linef("%s: retention raised", r.Topic)
		case r.Safe:
			p.linef("%s: retention raised, and a rollback is safe. For %s only:", topics, r.Topic)
		default:
			p.linef("%s: retention raised, and a rollback is not known to be safe. For %s only:", topics, r.Topic)
		}
		p.linef("  %s", r.Message)
		if r.Command != "" {
			p.linef("    %s", r.Command)
			p.strimzi(topicconfig.Command{Strimzi: r.Strimzi})
		}
		if len(raises) > 1 {
			p.linef(`  For all of them: kafka-retention-exporter rollback --from="$EXPORTER"`)
		}
	}
}
