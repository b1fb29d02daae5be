package cli

import (
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
)

// listedFlag matches the start of a flag's entry in the help. A wrapped description is indented further.
var listedFlag = regexp.MustCompile(`^ {2,6}(?:-\w, )?--(?:\[no-\])?([\w.-]+)`)

// headingsByFlag returns, for each flag in a help text, the heading above each of its entries.
func headingsByFlag(help string) map[string][]string {
	headings := map[string][]string{}
	var heading string
	for line := range strings.Lines(help) {
		if text, isHeading := strings.CutSuffix(line, ":\n"); isHeading && !strings.HasPrefix(line, " ") {
			heading = text
		}
		if match := listedFlag.FindStringSubmatch(line); match != nil {
			headings[match[1]] = append(headings[match[1]], heading)
		}
	}
	return headings
}

func TestHelpListsEveryGlobalFlagOnce(t *testing.T) {
	for _, args := range []string{"--help", "serve --help", "supervise --help"} {
		_, help, _ := runCLI(t, strings.Fields(args)...)
		headings := headingsByFlag(help)
		for _, flag := range newCommandLine(io.Discard).app.Model().Flags {
			want := 1
			if flag.Hidden {
				want = 0
			}
			if got := headings[flag.Name]; len(got) != want {
				t.Errorf("%s lists --%s under %q, want %d entries", args, flag.Name, got, want)
			}
		}
	}
}

func TestHelpBeginsWithTheUsualFlags(t *testing.T) {
	_, help, _ := runCLI(t, "--help")
	if _, first, _ := strings.Cut(help, "any command.\n\n"); !strings.HasPrefix(first, "Usual flags:\n  --kafka.brokers") {
		t.Errorf("the flags do not begin with --kafka.brokers:\n%s", help)
	}
	headings := headingsByFlag(help)
	for name, want := range map[string]string{
		"state.file":        "Usual flags",
		"metrics.detail":    "Metrics and web server",
		"metrics.max-pairs": "Metrics and web server",
		"log.dirs":          "What to watch",
		"log.level":         "Other flags",
		"kafka.tls.ca-file": "TLS and SASL for Kafka",
	} {
		if got := headings[name]; !slices.Equal(got, []string{want}) {
			t.Errorf("--%s is under %q, want %q", name, got, want)
		}
	}
}

func TestEveryPatternOfTheHelpMatchesAFlag(t *testing.T) {
	flags := newCommandLine(io.Discard).app.Model().Flags
	for _, h := range flagHeadings {
		for _, pattern := range h.patterns {
			matches := func(flag *kingpin.FlagModel) bool {
				matched, err := path.Match(pattern, flag.Name)
				must(t, err)
				return matched
			}
			if !slices.ContainsFunc(flags, matches) {
				t.Errorf("%s: %q matches no flag", h.heading, pattern)
			}
		}
	}
}

func TestHelpListsAFlagWithoutAHeadingLast(t *testing.T) {
	sections := flagSections([]*kingpin.FlagModel{{Name: "some.new-flag"}})
	if last := sections[len(sections)-1]; len(last.Flags) != 1 {
		t.Errorf("%s has %d flags, want the new one", last.Heading, len(last.Flags))
	}
}
