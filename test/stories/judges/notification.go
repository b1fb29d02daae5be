package judges

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// RecoverCommand begins the only command that a notification may have.
const RecoverCommand = "kafka-retention-exporter recover "

var (
	startAdvice = regexp.MustCompile(`Start (its consumer|its Spark|consumers)`)
	prohibition = regexp.MustCompile(`Do not (start or )?restart it until`)
	retiring    = regexp.MustCompile(`retire it|If nobody needs`)
	buysTime    = regexp.MustCompile(`(?i)with a longer retention,|to undo that change|to stop the loss|before you start|--rewind`)
	promise     = regexp.MustCompile(`(it|The group) will page`)
	referral    = regexp.MustCompile(`has the cause and the steps\.$`)
)

// neverSaid has what no notification may hold before its command.
var neverSaid = map[string]*regexp.Regexp{
	"has several lines or numbered steps":    regexp.MustCompile(`\n|\. \d\. `),
	"has a command of Kafka's tools":         regexp.MustCompile(`\.sh\b|kubectl|--(topic|add-config|reset-offsets|execute)`),
	"has a value to set":                     regexp.MustCompile(`retention\.\w+=|retention to \d`),
	"has a sentence that begins Otherwise":   regexp.MustCompile(`\. Otherwise`),
	"has a remedy that belongs in the plan":  regexp.MustCompile(`required:|offsets\.retention\.minutes|silence|connector|add consumers`),
	"mentions retiring without a condition":  regexp.MustCompile(`\. Retire`),
	"has a sentence that lacks its capitals": regexp.MustCompile(`\. (it|its|to|the) `),
}

// inOrder has the parts of a notification. None may follow a later one.
var inOrder = []*regexp.Regexp{
	regexp.MustCompile(`This concerns |has at most that`),
	prohibition,
	regexp.MustCompile(`Kafka has deleted`),
	regexp.MustCompile(`has no members|written each second|is catching up`),
	regexp.MustCompile(startAdvice.String() + `|Speed up|Find out|Check that`),
	regexp.MustCompile(`Backfill `),
	regexp.MustCompile(`run this and do what it says`),
}

// CheckNotification requires that the message of an alert about a group can be obeyed from top to bottom, and leaves all values
// and further remedies to the plan.
func CheckNotification(a *verdict.Alert, message string) error {
	prose, _, hasCommand := strings.Cut(message, RecoverCommand)
	for _, fault := range []string{faultOfForm(prose, hasCommand), faultOfSentences(prose), faultOfAdvice(a, message, hasCommand)} {
		if fault != "" {
			return fmt.Errorf("a message %s: %s", fault, message)
		}
	}
	if len(message) > wording.MaxMessage {
		return fmt.Errorf("a message has %d bytes: %s", len(message), message)
	}
	return nil
}

func faultOfForm(prose string, hasCommand bool) string {
	for fault, pattern := range neverSaid {
		if pattern.MatchString(prose) {
			return fault
		}
	}
	introducesCommand := strings.HasSuffix(prose, "run this and do what it says: ") || strings.HasSuffix(prose, "do what it says, at each sidecar: ")
	switch {
	case hasCommand != introducesCommand:
		return "does not end with its command and the words for that"
	case prohibition.MatchString(prose) && startAdvice.MatchString(prose):
		return "says both to wait and to start"
	case strings.Contains(prose, "the command below") && !hasCommand:
		return "says to wait for a command that it lacks"
	}
	lastEnd := 0
	for _, part := range inOrder {
		found := part.FindAllStringIndex(prose, -1)
		if len(found) == 0 {
			continue
		}
		if found[0][0] < lastEnd {
			return fmt.Sprintf("has %q too early", part)
		}
		lastEnd = found[len(found)-1][1]
	}
	return ""
}

func faultOfSentences(prose string) string {
	sentences := strings.SplitAfter(prose, ". ")
	for i, sentence := range sentences[1:] {
		followsGroup := strings.HasPrefix(sentences[i], "It ") || strings.HasPrefix(sentences[i], "The group ")
		if strings.HasPrefix(sentence, "It ") && !followsGroup {
			return `has "It" after a sentence about something else`
		}
		if slices.Contains(sentences[:i+1], sentence) {
			return "has a sentence twice"
		}
	}
	return ""
}

// faultOfAdvice compares a message with the severity and the plan of its alert.
func faultOfAdvice(a *verdict.Alert, message string, hasCommand bool) string {
	plan, isPage := &a.Decision.Plan, a.Severity == alertconfig.Critical
	hasRaise, promisesPage := plan.Raise != nil || plan.InGroup.OtherRaises, promise.MatchString(message)
	switch {
	case isPage && (retiring.MatchString(message) || promisesPage):
		return "of a page mentions retiring, or another page"
	case a.Decision.Saved != nil || referral.MatchString(message):
		return ""
	case plan.InGroup.Waits && !hasCommand:
		return "lacks recover, although an offset must move"
	case plan.InGroup.Waits && !plan.InGroup.OnlyForLeft && !prohibition.MatchString(message):
		return "lacks its prohibition"
	case hasRaise && !promisesPage && !buysTime.MatchString(message):
		return "does not say that a longer retention buys time"
	case plan.InGroup.IsMoving && !a.Decision.Evidence.HasMembers && startAdvice.MatchString(message):
		return "says to start a group whose offsets are moving"
	}
	return ""
}
