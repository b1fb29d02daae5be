package historytext

import (
	"cmp"
	"fmt"
	"strings"

	"kafka-retention-exporter/query/sentence"
)

// Markdown returns the report as a heading, a list and a paragraph. It uses no table, in which a pipe would end a code span.
func (r Report) Markdown() string {
	var out strings.Builder
	fmt.Fprintf(&out, "## History of the consumer group %s on %s\n\n", sentence.Name(r.Group).Markdown(), sentence.Name(r.view.ClusterName()).Markdown())
	for i := range r.Entries {
		fmt.Fprintf(&out, "- **%s** %s\n", Time(r.Entries[i].At), r.Text(i).Markdown())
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
