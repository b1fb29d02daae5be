package stories

import (
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/mutant"
	"kafka-retention-exporter/test/helpers/tier"
)

// untrueFigure is a product that states a wrong figure. The truth check must refuse it in a story, with some words. Those
// words tell its failure from a difference to the expected lines, which -update would remove.
type untrueFigure struct {
	name, story, words string
	edit               mutant.Edit
}

var longerTimeLeft = mutant.Replace("verdict/decide.go", "Deadline: deadline,",
	`Deadline: func() model.Maybe[model.Instant] {
		at, known := deadline.Get()
		if known && at != model.Forever {
			at = r.now.Add(at.Sub(r.now) * 14 / 10)
		}
		return model.MaybeOf(at, known)
	}(),`)

// withDiskFigure returns the edit that makes a message state an expression of extraDisk as the disk space.
func withDiskFigure(expression string) mutant.Edit {
	return mutant.Replace("verdict/topicconfig/raise.go", "human.RoughBytes(extraDisk)", "human.RoughBytes("+expression+")")
}

var untrueFigures = []untrueFigure{
	{"a time left by retention.ms is 40 percent too long", "stopped", "but the loss came after", longerTimeLeft},
	{"a time left by retention.bytes is 40 percent too long", "size-binds", "but the loss came after", longerTimeLeft},
	{"a group that will lose records needs nothing", "needs-nothing", "says that it needs nothing",
		mutant.Replace("verdict/threat.go", "r.orNextLoss(c.deadline) == never()", "c.deadline == never()")},
	{"a required group may renew its offset", "required-outlived", "expire with only a warning",
		mutant.Replace("verdict/doubts.go", "{mayRenewOffset, expiry, false,", "{mayRenewOffset, expiry, true,")},
	{"a group that never pages is promised a page", "only-listed-groups-page", "that a page will follow, but none came",
		mutant.Replace("verdict/paging_note.go", "return whyNever", "return cmp.Or(PageFollows, whyNever)")},
	{"a late job is on time", "weekly-job-runs-late", "expire with only a warning",
		mutant.Replace("verdict/expiry.go", "s.now > f.Pace.RunDueBy.Or(model.Forever)", "false")},
	{"the disk figure is tenfold", "stopped", "but the raise needs", withDiskFigure("10 * extraDisk")},
	{"the disk figure leaves out a replica", "stopped", "but the raise needs", withDiskFigure("extraDisk / 2")},
}

func TestUntrueFiguresApply(t *testing.T) {
	for _, figure := range untrueFigures {
		mutant.Apply(t, "../..", []mutant.Edit{figure.edit})
	}
}

func TestUntrueFiguresAreCaught(t *testing.T) {
	tier.Full(t)
	for _, figure := range untrueFigures {
		t.Run(figure.name, func(t *testing.T) {
			sources := mutant.Apply(t, "../..", []mutant.Edit{figure.edit})
			out := mutant.Test(t, sources, "^Test(Long)?Stories$/^"+figure.story+"$")
			if !strings.Contains(out, figure.words) {
				t.Fatalf("the truth check of %s does not say %q:\n%s", figure.story, figure.words, out)
			}
		})
	}
}
