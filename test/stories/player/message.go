package player

import (
	"slices"
	"strings"

	"kafka-retention-exporter/test/stories/judges"
)

// droppedWords is how many words of a dropped sentence are printed.
const droppedWords = 5

// messageChange returns the lines that show how a message has changed. A first message is printed whole. After that, a
// line with "-" has the start of each sentence that is gone, and a line with "+" has the new sentences.
func messageChange(before, after string) (lines []string) {
	if before == after {
		return nil
	}
	old, current := judges.SentencesOf(before), judges.SentencesOf(after)
	dropped, added := without(old, current), without(current, old)
	onlyReordered := len(dropped) == 0 && len(added) == 0
	if before == "" || onlyReordered {
		return []string{"  " + after}
	}
	for i, sentence := range dropped {
		if words := strings.Fields(sentence); len(words) > droppedWords {
			dropped[i] = strings.Join(words[:droppedWords], " ") + " ..."
		}
	}
	if len(dropped) > 0 {
		lines = append(lines, "- "+strings.Join(dropped, " "))
	}
	if len(added) > 0 {
		lines = append(lines, "+ "+strings.Join(added, " "))
	}
	return lines
}

// without returns the sentences that are not among the others.
func without(sentences, others []string) []string {
	return slices.DeleteFunc(slices.Clone(sentences), func(s string) bool { return slices.Contains(others, s) })
}
