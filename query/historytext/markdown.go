package historytext

import (
	"cmp"
	"fmt"
	"strings"
)

// Markdown returns the report as a heading, a list and a paragraph. It uses no table, in which a pipe would end a code span.
func (r Report) Markdown() string {
	var out strings.Builder
	fmt.Fprintf(&out, "## History of the consumer group %s\n\n", name(r.Group).markdown())
	for i := range r.Entries {
		e := &r.Entries[i]
		fmt.Fprintf(&out, "- **%s** %s\n", Time(e.At), Of(e).markdown())
	}
	if len(r.Entries) == 0 {
		out.WriteString("It has no entries.\n")
	}
	out.WriteString("\n" + strings.Join(r.Summary(), " "))
	if r.HasRanges {
		fmt.Fprintf(&out, " [The ranges of offsets](<%s/%s>)", cmp.Or(r.view.Address, "."), RangesPath(r.Group))
	}
	return out.String() + "\n"
}

// markdown returns the text with each name as a code span. Markdown looks for no markup there, and code hosts for no mention or URL.
func (t Text) markdown() string {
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
