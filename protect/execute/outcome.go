package execute

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
)

// Status says what has become of a raise, an offset or a rollback. Its values appear in the JSON field "status".
type Status string

// These are the values of a Status.
const (
	Planned   Status = "planned" // Only a preview has it.
	Done      Status = "done"
	Unchanged Status = "unchanged" // Kafka already had the value, or a higher limit.
	Remains   Status = "remains"
	Kept      Status = "kept" // Only a rollback has it, for a raise that is taken to be meant to stay.
	Failed    Status = "failed"
	Unclear   Status = "unclear" // The request has failed, but may still take effect.
)

// These are the exit codes of both commands.
const (
	ExitDone      = 0
	ExitRemaining = 1
	ExitUnsure    = 2
)

// maxNames is how many topics or partitions a sentence names.
const maxNames = 3

// List names the first few of some topics, partitions or groups.
func List(names []string) string { return human.List(names, maxNames) }

// Failures groups the names of topics or partitions by the text of their error, in the order in which those were added.
type Failures struct {
	errs  []error
	names map[string][]string
}

// Add ignores a nil error.
func (f *Failures) Add(name string, err error) {
	if err == nil {
		return
	}
	if f.names == nil {
		f.names = map[string][]string{}
	}
	text := err.Error()
	if f.names[text] == nil {
		f.errs = append(f.errs, err)
	}
	f.names[text] = append(f.names[text], name)
}

// Errors returns one error for each text. action says what has failed, and is followed by the names.
func (f *Failures) Errors(action string) (errs []error) {
	for _, err := range f.errs {
		errs = append(errs, fmt.Errorf("%s %s: %w", action, List(f.names[err.Error()]), err))
	}
	return errs
}
