package stories

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// inOrder has the parts of a message in the order in which they are needed. None may follow a later one.
var inOrder = []*regexp.Regexp{
	regexp.MustCompile(`If it has read its backlog|If it need not read`),
	regexp.MustCompile(`--add-config`),
	regexp.MustCompile(`If the deadline has passed, [^.]*\. (Skip|Unless|Write)`),
	regexp.MustCompile(`[Ss]top the group`),
	regexp.MustCompile(`--dry-run\n`),
	regexp.MustCompile(`Wait a minute|status page\. Otherwise,`),
	regexp.MustCompile(`(?i)start (its consumer|the group)`),
	regexp.MustCompile(`Backfill `),
	regexp.MustCompile(`If it is retired`),
}

// checkReadsInOrder requires that a message can be obeyed from top to bottom, and has no sentence twice.
func checkReadsInOrder(message string) error {
	const reset = "--execute in place of --dry-run"
	stops, waits := strings.Count(message, reset), strings.Count(message, "Wait a minute")
	if stops > 1 || stops != waits {
		return fmt.Errorf("want one stop before the resets and one wait after them: %s", message)
	}
	lastEnd := 0
	for _, part := range inOrder {
		found := part.FindAllStringIndex(message, -1)
		if len(found) == 0 {
			continue
		}
		if found[0][0] < lastEnd {
			return fmt.Errorf("%q comes too early: %s", part, message)
		}
		lastEnd = found[len(found)-1][1]
	}
	sentences := sentencesOf(shorten.Replace(message))
	slices.Sort(sentences)
	if len(slices.Compact(slices.Clone(sentences))) < len(sentences) {
		return fmt.Errorf("a sentence stands twice: %s", message)
	}
	return nil
}
