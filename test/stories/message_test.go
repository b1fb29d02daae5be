package stories

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// droppedWords is how many words of a dropped sentence are printed.
const droppedWords = 5

// sentenceEnd matches the end of a sentence. It does not match the dots of a shortened command, or a step's number.
var sentenceEnd = regexp.MustCompile(`(?:[^. ]{2}|[a-z] \d)\. `)

// messageChange returns the lines that show how a message has changed. A first message is printed whole. After that, a
// line with "-" has the start of each sentence that is gone, and a line with "+" has the new sentences.
func messageChange(before, after string) (lines []string) {
	if before == after {
		return nil
	}
	old, current := sentencesOf(before), sentencesOf(after)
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

func sentencesOf(message string) (sentences []string) {
	for line := range strings.SplitSeq(message, nextLine) {
		from := 0
		for _, end := range sentenceEnd.FindAllStringIndex(line, -1) {
			sentences = append(sentences, strings.TrimSpace(line[from:end[1]]))
			from = end[1]
		}
		sentences = append(sentences, line[from:])
	}
	return sentences
}

// without returns the sentences that are not among the others.
func without(sentences, others []string) []string {
	return slices.DeleteFunc(slices.Clone(sentences), func(s string) bool { return slices.Contains(others, s) })
}

func TestMessageChange(t *testing.T) {
	const stopped = "It has stopped: it has no members. Start its consumers."
	for _, c := range []struct {
		before, after string
		want          []string
	}{
		{"", stopped, []string{"  " + stopped}},
		{stopped, stopped, nil},
		{stopped, "It is rebalancing. Start its consumers.", []string{"- It has stopped: it has ...", "+ It is rebalancing."}},
		{stopped, "It has stopped: it has no members.", []string{"- Start its consumers."}},
		{"On partition 2. Run: a.sh ... x", "On partition 2. Run: a.sh ... y", []string{"- Run: a.sh ... x", "+ Run: a.sh ... y"}},
		{"One. Two.", "Two. One.", []string{"  Two. One."}},
	} {
		if got := messageChange(c.before, c.after); !slices.Equal(got, c.want) {
			t.Errorf("from %q to %q: got %q, want %q", c.before, c.after, got, c.want)
		}
	}
}
