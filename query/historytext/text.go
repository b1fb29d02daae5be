// Package historytext words the history of a group, for the status page, the API and the log. Its sentences keep names
// apart from the other words, so that each output can show them as text.
package historytext

import (
	"slices"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
)

// Text is one or more sentences.
type Text []Part

// Part is either words of ours or a name.
type Part struct {
	Words  string
	IsName bool
}

func words(text string) Text { return Text{{Words: text}} }

// name returns a name as the metrics label it, with its invisible characters escaped.
func name(text string) Text { return Text{{Words: human.Escape(view.LabelValue(text)), IsName: true}} }

// format returns a pattern with each %s replaced by the next text.
func format(pattern string, texts ...Text) (whole Text) {
	for i, between := range strings.Split(pattern, "%s") {
		if i > 0 {
			whole = append(whole, texts[i-1]...)
		}
		whole = append(whole, Part{Words: between})
	}
	return whole
}

// join puts a separator between the texts that are not empty.
func join(separator string, texts ...Text) (whole Text) {
	for _, text := range texts {
		if len(whole) > 0 && len(text) > 0 {
			whole = append(whole, Part{Words: separator})
		}
		whole = slices.Concat(whole, text)
	}
	return whole
}

// String returns the text without markup.
func (t Text) String() string {
	var out strings.Builder
	for _, part := range t {
		out.WriteString(part.Words)
	}
	return out.String()
}
