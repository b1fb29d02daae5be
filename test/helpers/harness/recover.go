package harness

import (
	"encoding/json"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
)

const (
	// Recover begins the command that carries out a group's plan.
	Recover = "kafka-retention-exporter recover "
	// DoNotStart is part of each message about a group whose offsets must move, or that can be rewound.
	DoNotStart = "restart it until the command below says so."
	// StillReadable is part of each message about skipped records that are in the log.
	StillReadable = "Kafka still has"
)

var recoverCommand = regexp.MustCompile(Recover + `.*`)

// RecoverCommand returns the last recover command in a text, which has no --execute.
func RecoverCommand(t *testing.T, text string) string {
	t.Helper()
	found := recoverCommand.FindAllString(text, -1)
	if len(found) == 0 {
		t.Fatalf("no recover command in:\n%s", text)
	}
	return found[len(found)-1]
}

// safeStart matches the answer that a stopped group can be started. It may begin with a step that buys time.
var safeStart = regexp.MustCompile(`^(Start|[^.]* first, or start) the consumers`)

// SaysStart reports whether the last line of recover, or the last step of a status page, says to start the consumers.
func SaysStart(output string) bool {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return safeStart.MatchString(lines[len(lines)-1])
}

// WantStart requires that recover has said to start the consumers.
func WantStart(t *testing.T, output string) {
	t.Helper()
	if !SaysStart(output) {
		t.Errorf("recover does not end by saying to start the consumers:\n%s", output)
	}
}

// PlanPath returns the path of a group's plan in the API.
func PlanPath(group string) string { return "/api/v1/recovery?group=" + url.QueryEscape(group) }

// Plan returns a group's plan, or an empty one if the exporter has none.
func Plan(t *testing.T, exporter *endtoend.Program, group string) (plan answers.Recovery) {
	t.Helper()
	if body, ok := exporter.Get(PlanPath(group)); ok {
		Must(t, json.Unmarshal(body, &plan))
	}
	return plan
}

// Partition names a partition.
type Partition struct {
	Topic  string
	Number int32
}

// Offsets has an offset for each of some partitions.
type Offsets map[Partition]int64

// Has reports whether a partition has that offset.
func (o Offsets) Has(p Partition, want int64) bool {
	offset, found := o[p]
	return found && offset == want
}

// Targets returns where a group's plan puts each partition, with a rewind.
func Targets(t *testing.T, exporter *endtoend.Program, group string) Offsets {
	t.Helper()
	targets := Offsets{}
	for _, o := range Plan(t, exporter, group).Offsets {
		targets[Partition{o.Topic, o.Partition}] = o.Rewind.Or(int64(o.Target))
	}
	return targets
}

// Step is an item of the list with which a group's status page begins.
type Step struct {
	Kind string // such as "raise" or "start"
	Note string
	// Commands is the block of Kafka's own commands, or "".
	Commands string
}

var (
	stepOnPage = regexp.MustCompile(`(?s)<li class="step-([a-z-]+)">(.*?)</li>`)
	noteOfStep = regexp.MustCompile(`(?s)<p[^>]*>(.*?)</p>`)
	kafkaBlock = regexp.MustCompile(`(?s)<code class="command kafka">(.*?)</code>`)
	htmlTag    = regexp.MustCompile(`<[^>]*>`)
)

// Steps reads the steps on a group's status page.
func Steps(t *testing.T, exporter *endtoend.Program, group string) (steps []Step) {
	t.Helper()
	page, ok := exporter.Get("/group?name=" + url.QueryEscape(group))
	if !ok {
		t.Fatalf("the status page of %s failed: %s", group, page)
	}
	for _, item := range stepOnPage.FindAllStringSubmatch(string(page), -1) {
		steps = append(steps, Step{Kind: item[1], Note: textIn(item[2], noteOfStep), Commands: textIn(item[2], kafkaBlock)})
	}
	return steps
}

// textIn returns the text of the first element that matches a pattern, or "".
func textIn(markup string, element *regexp.Regexp) string {
	found := element.FindStringSubmatch(markup)
	if found == nil {
		return ""
	}
	return html.UnescapeString(htmlTag.ReplaceAllString(found[1], ""))
}

// PlanCommands returns the blocks of Kafka's commands on a group's status page.
func PlanCommands(t *testing.T, exporter *endtoend.Program, group string) (blocks []string) {
	t.Helper()
	for _, step := range Steps(t, exporter, group) {
		if step.Commands != "" {
			blocks = append(blocks, step.Commands)
		}
	}
	return blocks
}
