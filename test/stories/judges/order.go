package judges

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var startAdvice = regexp.MustCompile(`(?i)start (its consumer|its Spark|the group)`)

// movingCommand matches a command that moves or saves offsets. An export that is only printed does neither.
var movingCommand = regexp.MustCompile(`--bootstrap-server .*(--shift-by|--to-offset|--to-earliest|--from-file|--execute|\.csv)`)

// inOrder has the parts of a message in the order in which they are needed. None may follow a later one.
var inOrder = []*regexp.Regexp{
	regexp.MustCompile(`If it has read its backlog|If it need not read|not start or restart`),
	regexp.MustCompile(`--add-config`),
	regexp.MustCompile(`kafka-retention-exporter recover `),
	regexp.MustCompile(`status page\. Otherwise,`),
	startAdvice,
	regexp.MustCompile(`save its offsets`),
	regexp.MustCompile(`Backfill `),
	regexp.MustCompile(`If it is retired`),
}

// CheckReadsInOrder requires that a message can be obeyed from top to bottom, leaves the offsets to the plan, and has no
// sentence twice.
func CheckReadsInOrder(message string) error {
	waits := strings.Contains(message, "not start or restart")
	switch {
	case movingCommand.MatchString(message):
		return fmt.Errorf("a message moves or saves offsets: %s", message)
	case waits && startAdvice.MatchString(message):
		return fmt.Errorf("a message says both to wait and to start: %s", message)
	case waits && !strings.Contains(message, "kafka-retention-exporter recover "):
		return fmt.Errorf("a message says to wait for recover, but lacks that command: %s", message)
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
	sentences := SentencesOf(Shorten.Replace(message))
	slices.Sort(sentences)
	if len(slices.Compact(slices.Clone(sentences))) < len(sentences) {
		return fmt.Errorf("a sentence stands twice: %s", message)
	}
	return nil
}
