package statuspage

import (
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/human"
)

// Limits for the findings of one kind. The API returns all.
const (
	namedFindings = 3
	shownFindings = 10
)

// findingList is the data of the template "findings".
type findingList struct {
	Kinds []findingKind
	// Harmless counts the findings that healthy topics have, and ToggleURL shows or hides them.
	Harmless  int
	Shown     bool
	ToggleURL string
}

type findingKind struct {
	Kind     findings.Kind
	Count    int
	Topics   string
	Findings []findingText
	More     int
	AllURL   string // of the JSON
}

type findingText struct {
	findings.Finding
	Change configChange
}

// findingList folds by kind the findings on the wanted topics.
func (s scene) findingList(wanted func(topic string) bool, showHarmless bool, toggleURL string) findingList {
	list := findingList{Shown: showHarmless, ToggleURL: toggleURL}
	byKind := map[findings.Kind][]findings.Finding{}
	for _, f := range s.Findings {
		if !wanted(f.Topic) {
			continue
		}
		if f.Kind.Harmless() {
			list.Harmless++
		}
		if showHarmless || !f.Kind.Harmless() {
			byKind[f.Kind] = append(byKind[f.Kind], f)
		}
	}
	for _, kind := range findings.Kinds() {
		found := byKind[kind]
		if len(found) == 0 {
			continue
		}
		topics := make([]string, len(found))
		for i, f := range found {
			topics[i] = f.Topic
		}
		var shown []findingText
		for _, f := range found[:min(len(found), shownFindings)] {
			id := topicID(kind.String(), f.Topic).String()
			shown = append(shown, findingText{f, s.changeOf(id, f.Topic, f.Cure.Commands()...)})
		}
		var inJSON filter
		if len(topics) <= namesInLink {
			inJSON.Topics = topics
		}
		list.Kinds = append(list.Kinds, findingKind{
			Kind: kind, Count: len(found), Topics: human.List(topics, namedFindings),
			Findings: shown, More: len(found) - len(shown), AllURL: apiURL("check", inJSON),
		})
	}
	return list
}

func topicsOf(groups []*row) map[string]bool {
	topics := map[string]bool{}
	for _, g := range groups {
		for _, t := range g.topics {
			topics[t.Topic] = true
		}
	}
	return topics
}
