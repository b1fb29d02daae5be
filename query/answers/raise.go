package answers

import (
	"kafka-retention-exporter/advice/rollback"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Raise is a topic whose retention someone raised while a group was at risk.
type Raise struct {
	Topic   string `json:"topic"`
	Safe    bool   `json:"safe"` // the old retention is known to be safe again
	Message string `json:"message"`
	// Command restores the old retention, and Strimzi does so through the KafkaTopic. Both are empty unless Safe.
	Command string `json:"command"`
	Strimzi string `json:"strimzi"`
}

// Raises converts raises to their JSON form. The result is never nil.
func Raises(raises []rollback.Raise) []Raise {
	out := []Raise{}
	for _, r := range raises {
		out = append(out, Raise{r.Topic, r.Safe, r.Message, r.Command, r.Strimzi})
	}
	return out
}

func writeRaises(p *printer, raises []Raise) {
	for _, r := range raises {
		p.section()
		p.linef("%s: retention raised", r.Topic)
		p.linef("  %s", r.Message)
		if r.Command != "" {
			p.linef("    %s", p.login.AddTo(r.Command))
			p.strimzi(topicconfig.Command{Strimzi: r.Strimzi})
		}
	}
}
