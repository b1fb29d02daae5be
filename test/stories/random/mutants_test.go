package random

import (
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/mutant"
	"kafka-retention-exporter/test/helpers/tier"
)

// missingRule is the product without one rule or constant. The test caughtBy must fail on it within its first seeds, or at the seed
// that follows its name.
type missingRule struct {
	name     string
	caughtBy string
	edit     mutant.Edit
}

// withConstant returns the edit that gives a constant in a package's tuning.go another value.
func withConstant(pkg, declaration, value string) mutant.Edit {
	name, _, _ := strings.Cut(declaration, "=")
	return mutant.Replace(pkg+"/tuning.go", declaration, name+"= "+value)
}

const (
	trafficPackage   = "predictor/internal/traffic"
	pairStatePackage = "predictor/internal/pairstate"
)

var missingRules = []missingRule{
	{"no estimate of an expiry", "TestRandomRestarts",
		mutant.Replace("predictor/readers/bytopic.go", "estimateUnknownExpiries(&schedule, entries[from:to])", "")},
	{"no gate", "TestHealthyGroups",
		mutant.Replace("verdict/size.go", "!known || share >= gate", "!known || share >= 0")},
	{"no rate over the latest bytes", "TestRandomSurges",
		mutant.Replace(trafficPackage+"/surge.go", "f.recent.fastestWindow(bytes, f.recent.endedLull()).window()", "Window{}")},

	{"skipped records that are deleted later need no backfill", "TestOperatorWhoObeys",
		mutant.Replace("predictor/losses/account.go", "if goneTo > r.JumpStart() {", "if false {")},
	{"a tool's reset proves a read", "TestOperatorWhoObeys SEED=170",
		mutant.Replace(pairStatePackage+"/resume.go", "q.ResetUnproven() && c.poll.Absence.NeverJoined", "false")},

	{"a page ends without a new fact", "TestQuietTopics",
		mutant.Replace("verdict/decide.go", "finder.markOpenPage()", "")},
	{"a resume at the log end is silent", "TestQuietTopics",
		mutant.Replace(pairStatePackage+"/judge.go", " && !q.noteSkip(&c)", "")},

	{"a visitor pages", "TestOrdinaryCompany SEED=38",
		mutant.Replace("verdict/pager.go", "visitor.when(s.isVisitor())", "0")},
	{"a replacing group is a visitor", "TestOrdinaryCompany SEED=164",
		mutant.Replace("predictor/internal/expiry/newgroups.go", "gs.all[name].isNew = false", "")},

	{"a reset rewinds a group that has moved on", "TestOperatorWhoObeys SEED=97",
		mutant.Replace("verdict/wording/plan_commands.go", `Option("--shift-by", "0")`, `With("--to-earliest")`)},

	{"a marker waits like a record", "TestMaxLag",
		mutant.Replace(pairStatePackage+"/oldest.go", "next += q.trailingMarkers(log, committed)", "")},
	{"arrivals are dated coarsely", "TestMaxLag", withConstant(pairStatePackage, "maxArrivals      = 4096", "1")},

	{"a key that a Strimzi resource lacks keeps its value", "TestRandomAllClearsOfFiles SEED=76",
		mutant.Replace("cli/topicfile/strimzi.go", "defaults[name] = advice.Default", "_ = name")},
	{"protect does not wait for a dead listener", "TestRandomAllClearsOfProtect SEED=62",
		mutant.Replace("advice/lowering/effects.go", "objection.Left:              {blocks, doubts, blocks,", "objection.Left: {blocks, doubts, ignored,")},
	{"the wait of protect uses up max_duration", "TestRandomAllClearsOfProtect SEED=2",
		mutant.Replace("protect/wait.go", "record.Wait, record.Start = nil, t.in.Now", "record.Wait = nil")},

	{"an outage ignores the age of a commit", "TestRandomPromises SEED=20",
		mutant.Replace("advice/capacity/survival.go", "r.offsets = r.offsets.Least(offsetLasts(f, p.Report, offsetsRetention))", "")},
	{"the disk space ignores a rise", "TestRandomPromises SEED=57",
		mutant.Replace("verdict/disks/traffic.go", "h.day + max(0, h.last-float64(sameHour)/3600)", "h.day")},

	{"the time left is too long", "TestRandomSurges SEED=172", withConstant("predictor/internal/losstime", "surgeMargin = 0.02", "0")},
}

func TestMutantsApply(t *testing.T) {
	for _, rule := range missingRules {
		mutant.Apply(t, "../../..", []mutant.Edit{rule.edit})
	}
}

func TestMutantsAreCaught(t *testing.T) {
	tier.Full(t)
	for _, rule := range missingRules {
		t.Run(rule.name, func(t *testing.T) {
			test, seed, hasSeed := strings.Cut(rule.caughtBy, " SEED=")
			count := "STORIES=16"
			if hasSeed {
				count = "STORIES=1"
			}
			out := mutant.Test(t, mutant.Apply(t, "../../..", []mutant.Edit{rule.edit}), "^"+test, "KRE_FULL=", "SEED="+seed, count)
			_, failure, failed := strings.Cut(out, "    --- FAIL: ")
			if !failed {
				t.Fatalf("%s does not fail:\n%s", rule.caughtBy, out)
			}
			lines := strings.SplitN(failure, "\n", 5)
			t.Log(strings.Join(lines[:len(lines)-1], "\n"))
		})
	}
}
