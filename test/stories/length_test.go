package stories

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/stories/judges"
)

// firstMessage captures the message with which a transcript begins a warning or a page about a group.
var firstMessage = regexp.MustCompile(`(?m)^> \S+ .* on .*, (?:RecordsLost|LossPredicted|HalfUsed|NotConsumed|ForecastMissing|FailoverExposed|MaxLagExceeded)\b.*: (?:warning|critical).*\n>     (It .*)`)

// The transcripts have the present messages, or TestStories and TestLongStories fail.
func TestFirstMessagesAreShort(t *testing.T) {
	short, _ := filepath.Glob("testdata/*.txt")
	long, _ := filepath.Glob("testdata/long/*.txt")
	var messages []string
	for _, file := range slices.Concat(short, long) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range firstMessage.FindAllStringSubmatch(string(text), -1) {
			prose, _, _ := strings.Cut(match[1], judges.RecoverCommand)
			messages = append(messages, prose)
		}
	}
	if len(messages) < 1000 {
		t.Fatalf("the stories have only %d first messages", len(messages))
	}
	words := func(message string) int { return len(strings.Fields(message)) }
	slices.SortFunc(messages, func(a, b string) int { return words(a) - words(b) })
	for _, limit := range []struct{ percentile, words int }{{50, 55}, {95, 75}, {100, 95}} {
		message := messages[(len(messages)*limit.percentile+99)/100-1]
		t.Logf("percentile %d of %d messages: %d words", limit.percentile, len(messages), words(message))
		if words(message) > limit.words {
			t.Errorf("percentile %d has %d words, want at most %d: %s", limit.percentile, words(message), limit.words, message)
		}
	}
}
