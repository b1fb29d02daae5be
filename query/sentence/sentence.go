// Package sentence builds texts that keep names apart from the other words, so that each output can show them as text.
package sentence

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

// Words returns a text without a name. It has no part if text is empty.
func Words(text string) Text {
	if text == "" {
		return nil
	}
	return Text{{Words: text}}
}

// A long name keeps this many characters from its start and from its end. Together they hold any topic's name.
const keptStart, keptEnd = 200, 50

// Name returns a name as the metrics label it, with its invisible characters escaped. A very long one loses its middle.
func Name(text string) Text {
	name := []rune(human.Escape(view.AsLabelValue(text)))
	if len(name) > keptStart+keptEnd {
		name = slices.Replace(name, keptStart, len(name)-keptEnd, '…')
	}
	return Text{{Words: string(name), IsName: true}}
}

// Format returns a pattern with each %s replaced by the next text.
func Format(pattern string, texts ...Text) (whole Text) {
	for i, between := range strings.Split(pattern, "%s") {
		if i > 0 {
			whole = append(whole, texts[i-1]...)
		}
		whole = append(whole, Part{Words: between})
	}
	return whole
}

// Join puts a separator between the texts that are not empty.
func Join(separator string, texts ...Text) (whole Text) {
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

// Markdown returns the text with each name as a code span. Markdown looks for no markup there, and code hosts for no mention or URL.
func (t Text) Markdown() string {
	var out strings.Builder
	for _, part := range t {
		if part.IsName {
			out.WriteString(codeSpan(part.Words))
		} else {
			out.WriteString(part.Words)
		}
	}
	return out.String()
}

// codeSpan encloses one line of text in more backticks than it has in a row.
func codeSpan(text string) string {
	longest := 0
	for run := range strings.FieldsFuncSeq(text, func(r rune) bool { return r != '`' }) {
		longest = max(longest, len(run))
	}
	// Markdown strips one space from both ends, unless there is nothing else.
	needsPadding := strings.Trim(text, "` ") != text && strings.Trim(text, " ") != ""
	if needsPadding {
		text = " " + text + " "
	}
	fence := strings.Repeat("`", longest+1)
	return fence + text + fence
}
