package report

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query/sentence"
)

const (
	markdownLimit = 30_000 // The text stays under this many bytes, so that it fits into a chat message.
	mostLines     = 1000   // No more lines than these can fit.
)

// Markdown returns the report for a chat. If that is too long, it leaves out the healthy groups, and then the ends of the
// longest sections. Its URLs stand bare, because some chats have no syntax for links.
func (r *Report) Markdown() string {
	sections := r.Sections()
	text := r.markdown(sections, mostLines, false)
	for most := mostLines; len(text) >= markdownLimit && most > 0; most = most * 3 / 4 {
		text = r.markdown(sections, most, true)
	}
	return text
}

func (r *Report) markdown(sections []Section, most int, foldsHealthy bool) string {
	var out strings.Builder
	fmt.Fprintf(&out, "## %s\n\n%s\n", r.Title().Markdown(), r.Summary())
	for _, s := range sections {
		fmt.Fprintf(&out, "\n### %s\n\n", s.Title)
		lines := slices.DeleteFunc(slices.Clone(s.Lines), func(l Line) bool { return foldsHealthy && l.isHealthy })
		for _, line := range lines[:min(len(lines), most)] {
			fmt.Fprintf(&out, "- %s %s.\n", line.Name().Markdown(), sentence.Join(". It ", line.Cells...).Markdown())
		}
		if len(lines) > most {
			fmt.Fprintf(&out, "- Left out: %s. See %s\n", human.Count(len(lines)-most, "more row"), r.pageURL())
		}
		if len(lines) < len(s.Lines) {
			fmt.Fprintf(&out, "- Left out: %s keeping up. See %s\n", human.Count(len(s.Lines)-len(lines), "group"), r.pageURL())
		}
		if s.Path != "" && r.address != "" {
			s.Remark += " See " + r.address + "/" + s.Path
		}
		if s.Remark != "" {
			fmt.Fprintf(&out, "\n%s\n", s.Remark)
		}
	}
	fmt.Fprintf(&out, "\n%s\n", strings.Join(r.Notes, " "))
	return out.String()
}

func (r *Report) pageURL() string {
	params := r.selector.Values()
	params.Set("since", strings.ReplaceAll(human.Duration(r.At.Or(0).Sub(r.From.Or(0))), " ", ""))
	return r.address + "/report?" + params.Encode()
}
