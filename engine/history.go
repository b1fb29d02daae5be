package engine

import (
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/model"
)

// recordHistory sets r.History. It also runs after a poll that has failed, because the alerts then go on. If a group has
// paged, it sets r.SaveNow.
func (e *Engine) recordHistory(r *Result) {
	if r.Report == nil {
		return
	}
	r.History = e.history.Update(&history.Poll{
		Now: e.config.Now(), Snapshot: r.Snapshot, Report: r.Report, Verdicts: r.Verdicts,
		HasWatched: r.Snapshot.Reached && !r.Obstacle.IsKnown(), LongestPause: e.config.MaxAge,
		Raises: e.raisesOf(r), Undone: undoneAt(r), Lowered: r.lowered, RestoredByProtect: r.Protection.Restored(),
	})
	r.SaveNow = r.SaveNow || r.History.HasNewPage()
}

// raisesOf returns, by topic, the retentions that a person or protect has raised.
func (e *Engine) raisesOf(r *Result) (raises map[string]history.Raise) {
	add := func(topic string, raise history.Raise, limit history.LimitChange) {
		if raises == nil {
			raises = map[string]history.Raise{}
		}
		raise.Limits = append(raises[topic].Limits, limit)
		raises[topic] = raise
	}
	for i := range r.Raises {
		topic := r.Raises[i].Topic
		for l := range e.raises.Increases(topic) {
			add(topic, history.Raise{At: l.At}, history.LimitChange{Key: l.Key, From: l.From, To: l.To})
		}
	}
	if r.Protection == nil {
		return raises
	}
	for i := range r.Protection.Topics {
		t := &r.Protection.Topics[i]
		for _, l := range t.Limits {
			if t.Extended {
				add(t.Topic, history.Raise{At: t.Start, ByProtect: true}, history.LimitChange{Key: l.Key, From: l.Original.Value, To: l.Value})
			}
		}
	}
	return raises
}

func undoneAt(r *Result) map[string]model.Instant {
	if len(r.Undone) == 0 {
		return nil
	}
	times := make(map[string]model.Instant, len(r.Undone))
	for _, undone := range r.Undone {
		times[undone.Topic] = undone.At
	}
	return times
}
