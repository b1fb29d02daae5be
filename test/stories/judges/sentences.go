package judges

import (
	"regexp"
	"strings"

	"kafka-retention-exporter/verdict/topicconfig"
)

// Shorten drops from a message the parts of its commands that never change, and indents its numbered steps.
var Shorten = strings.NewReplacer(topicconfig.AlterTopic.String(), "kafka-configs.sh ... ", `--bootstrap-server "$BOOTSTRAP"`, "...",
	`--kafka.brokers="$BOOTSTRAP"`, "...", "\n", nextLine)

// nextLine continues a message in a story file.
const nextLine = "\n>     "

// sentenceEnd matches the end of a sentence. It does not match the dots of a shortened command, or a step's number.
var sentenceEnd = regexp.MustCompile(`(?:[^. ]{2}|[a-z] \d)\. `)

// SentencesOf splits a shortened message.
func SentencesOf(message string) (sentences []string) {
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
