package statuspage

import (
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
)

// extensionsOf returns the status of protect while verdicts are served, and its extended topics.
func extensionsOf(v *view.View) (*protect.Status, map[string]*protect.TopicStatus) {
	if v.Protection == nil || v.Verdicts == nil && !v.Current() {
		return nil, nil
	}
	extended := map[string]*protect.TopicStatus{}
	for i := range v.Protection.Topics {
		if t := &v.Protection.Topics[i]; t.Extended {
			extended[t.Topic] = t
		}
	}
	return v.Protection, extended
}

type extensionText struct {
	Limits     []limitChange
	Groups     []link
	MoreGroups int
	Extra      string
	End        displayTime
	EndsIn     string
}

type limitChange struct{ Key, Original, Present string }

func (s scene) extensionText(t *protect.TopicStatus) *extensionText {
	e := &extensionText{
		MoreGroups: max(0, len(t.Groups)-shownNames), End: formatTime(t.End), EndsIn: "overdue",
		Extra: orUnknown(t.ExtraBytes, human.Bytes),
	}
	if t.End > s.now {
		e.EndsIn = "in " + human.Duration(t.End.Sub(s.now))
	}
	for _, l := range t.Limits {
		original := l.Key.Format(l.Original.Value)
		if l.Original.Inherited() {
			original += ", inherited"
		}
		e.Limits = append(e.Limits, limitChange{string(l.Key), original, l.Key.Format(l.Value)})
	}
	for _, group := range t.Groups[:len(t.Groups)-e.MoreGroups] {
		e.Groups = append(e.Groups, link{nameText(group), s.groupURL(group)})
	}
	return e
}

// original returns a pair's forecast under the original retention of its extended topic, or one with no known value.
func (s scene) original(f forecast.Pair) forecast.Pair {
	extensions := s.status.Extensions()
	isExempt := s.Readers().Of(s.Snapshot, f.Key.Group, f.Key.Topic).Exempt()
	if extensions[f.Key.Topic].Original == nil || isExempt || !s.InputsFresh(f) {
		return forecast.Pair{}
	}
	return verdict.Judged(f, extensions)
}
