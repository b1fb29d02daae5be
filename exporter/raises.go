package exporter

import (
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/model"
)

// trackRaises returns the raises by people after a poll that reached a broker. A change is saved at once, because
// Kafka does not keep the old value.
func (r *Runtime) trackRaises(p *view.Poll) []rollback.Raise {
	in := rollback.Input{Poll: r.forecasts(p.Snapshot, p.Report), Settings: p.Settings}
	if p.Protection != nil {
		in.Extended, in.ExtendedUnknown = extendedTopics(p.Protection), !p.Protection.StateKnown
	}
	raises, changed := r.raises.Update(&in)
	if changed {
		r.stateFile.MarkChanged()
	}
	return raises
}

func extendedTopics(s *protect.Status) map[string]rollback.Originals {
	topics := map[string]rollback.Originals{}
	for topic := range s.Extensions() { // also just after a restore
		topics[topic] = rollback.Originals{}
	}
	for _, t := range s.Topics {
		if !t.Extended {
			continue
		}
		var originals rollback.Originals
		for _, l := range t.Limits {
			original := model.Known(rollback.Setting{Value: l.Original.Value, Inherited: l.Original.Inherited()})
			if l.Key == protect.RetentionMs {
				originals.Age = original
			} else {
				originals.Size = original
			}
		}
		topics[t.Topic] = originals
	}
	return topics
}
