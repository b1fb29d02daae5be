package query

import (
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

var hiddenTopic = regexp.MustCompile(`^topic (\S+) is hidden`)

// Watched has the names of the groups and topics that an exporter watches.
type Watched struct{ Groups, Topics []string }

// Apply filters the result of an exporter that cannot do so itself, and corrects its exit code. Problems are only
// text, so all but the hidden topics stay. If the exit code would be 0, Apply calls watched, to tell a safe selection from an empty one.
func (f Filter) Apply(c answers.Check, watched func() (Watched, error)) answers.Check {
	c.Groups = 0
	c.Risks = keep(c.Risks, func(r *answers.Risk) bool { return f.Selects(r.Group, r.Topic) })
	c.Unsure = keep(c.Unsure, func(u *answers.Unsure) bool { return f.Selects(u.Group, u.Topic) })
	c.Findings = keep(c.Findings, func(finding *answers.Finding) bool { return f.Selects("", finding.Topic) })
	c.Problems = keep(c.Problems, func(problem *string) bool {
		hidden := hiddenTopic.FindStringSubmatch(*problem)
		return hidden == nil || f.Selects("", hidden[1])
	})
	switch {
	case len(c.Risks) > 0:
		c.Exit = answers.ExitRisk
		return c
	case c.Exit != answers.ExitSafe && (len(c.Unsure) > 0 || !c.At.IsKnown() || slices.ContainsFunc(c.Problems, hidesRisks)):
		c.Exit = answers.ExitUnsure
		return c
	}
	c.Exit = answers.ExitSafe
	all, err := watched()
	if err != nil {
		c.Problems = append(c.Problems, "whether the filters match anything: "+err.Error())
		return c
	}
	if missing := f.unmatched(all); len(missing) > 0 {
		c.Exit, c.Problems = answers.ExitUnsure, append(c.Problems, missing...)
	}
	return c
}

// hidesRisks reports whether a problem says that groups or topics may be missing. The others are failed requests,
// whose pairs are listed as unsure.
func hidesRisks(problem string) bool {
	stage, _, _ := strings.Cut(problem, ": ")
	return !slices.Contains(model.Stages(), model.Stage(stage))
}

func (f Filter) unmatched(all Watched) (problems []string) {
	if f.Groups != (Patterns{}) && !slices.ContainsFunc(all.Groups, func(name string) bool { return f.Selects(name, "") }) {
		problems = append(problems, "no watched group matches the group filters")
	}
	if f.Topics != (Patterns{}) && !slices.ContainsFunc(all.Topics, f.Topics.selects) {
		problems = append(problems, "no watched topic matches the topic filters")
	}
	for _, name := range f.GroupNames {
		if !slices.Contains(all.Groups, name) {
			problems = append(problems, "group "+name+" is named, but the exporter does not watch it")
		}
	}
	return problems
}
