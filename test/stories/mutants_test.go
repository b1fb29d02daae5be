package stories

import (
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/mutant"
	"kafka-retention-exporter/test/helpers/tier"
)

// missingRule is the product without one rule or constant. The test caughtBy must fail on it, in its quick form. A seed may
// follow its name.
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
	verdictPackage   = "verdict"
)

var missingRules = []missingRule{
	{"no estimate of an expiry", "TestRandomRestarts",
		mutant.Replace("predictor/readers/bytopic.go", "estimateUnknownExpiries(&schedule, entries[from:to])", "")},
	{"no gate", "TestHealthyGroups",
		mutant.Replace(verdictPackage+"/size.go", "!known || share >= gate", "!known || share >= 0")},
	{"no rate over the latest bytes", "TestRandomSurges",
		mutant.Replace(trafficPackage+"/surge.go", "f.recent.fastestWindow(bytes, f.recent.endedLull()).window()", "Window{}")},

	{"skipped records that are deleted later need no backfill", "TestOperatorWhoObeys",
		mutant.Replace("predictor/losses/account.go", "if goneTo > r.JumpStart() {", "if false {")},
	{"a tool's reset proves a read", "TestOperatorWhoObeys SEED=170",
		mutant.Replace(pairStatePackage+"/resume.go", "q.ResetUnproven() && c.poll.Absence.NeverJoined", "false")},
	{"a tool's rewind proves a read", "TestStories/checkpoint-ignores",
		mutant.Replace("predictor/readers/rewind.go", "!rs.groups.NeverJoined(r.Group)", "true")},

	{"a page ends without a new fact", "TestQuietTopics",
		mutant.Replace(verdictPackage+"/decide.go", "finder.markOpenPage()", "")},
	{"a resume at the log end is silent", "TestQuietTopics",
		mutant.Replace(pairStatePackage+"/judge.go", " && !q.noteSkip(&c)", "")},
	{"saved offsets do not show that a group reads", "TestStories/protect-pattern-expired",
		mutant.Replace("predictor/readers/lastoffsets.go", "pair.Consumer().MarkReading()", "")},

	{"a visitor pages", "TestOrdinaryCompany SEED=38",
		mutant.Replace(verdictPackage+"/pager.go", "visitor.when(s.isVisitor())", "0")},
	{"a replacing group is a visitor", "TestOrdinaryCompany SEED=164",
		mutant.Replace("predictor/internal/expiry/newgroups.go", "gs.all[name].isNew = false", "")},

	{"the nearest risk alone gives the steps", "TestStories/raised-after-loss",
		mutant.Replace(verdictPackage+"/complete.go", "others := raised", "others := raised; steps.InGroup.Waits = kinds.Waits && d.Risk != OffsetsExpire")},
	{"a reset rewinds a group that has moved on", "TestOperatorWhoObeys SEED=97",
		mutant.Replace(verdictPackage+"/wording/plan_commands.go", `"--shift-by", "0"`, `"--to-earliest"`)},
	{"an expiry under an open page is not sent", "TestStories/account-by-duration",
		mutant.Replace(verdictPackage+"/decide.go", "l.markNeededReset()", "")},
	{"the two rates are of different periods", "TestStories/written-rate-is-old",
		mutant.Replace("predictor/forecast/evidence.go", "f.Pace.RecentWritten.Or(f.Log.ProduceRate.Or(0))", "f.Log.ProduceRate.Or(0)")},

	{"a marker waits like a record", "TestMaxLag",
		mutant.Replace(pairStatePackage+"/oldest.go", "next += q.trailingMarkers(log, committed)", "")},
	{"arrivals are dated coarsely", "TestMaxLag", withConstant(pairStatePackage, "maxArrivals      = 4096", "1")},
	{"a lag at its limit flaps", "TestStories/max-lag-hovers", withConstant(verdictPackage, "waitMargin = 2.0 / 3", "1")},

	{"coarse old periods page late", "TestStories/surge-in-pulses", withConstant(trafficPackage, "periodsPerAge = 4", "0.25")},
	{"coarse new periods page late", "TestStories/surge-in-pulses", withConstant(trafficPackage, "finestShare   = 1. / 32", "2.")},
	{"a short memory pages late", "TestStories/surge-in-pulses", withConstant(trafficPackage, "keptLimits = 2", "0.25")},
	{"a new exporter pages late", "TestStories/surge-pod-moves", withConstant(trafficPackage, "datedPieces = 64", "1")},
	{"one pulse sets the rate", "TestStories/surge-long-pulses", withConstant(trafficPackage, "presentShare = 0.2", "0.01")},
	{"a first pause ends a page", "TestStories/surge-fast-one-pause", withConstant(trafficPackage, "minPause    = model.Millis(900_000)", "0")},
	{"a page outlasts its surge", "TestStories/surge-ends-stopped", withConstant(trafficPackage, "minPause    = model.Millis(900_000)", "day")},
	{"each long pause ends a page", "TestStories/surge-long-pulses", withConstant(trafficPackage, "pauseFactor = 1.5", "0")},
	{"a catch-up is a surge", "TestStories/catch-up-after-outage", withConstant(trafficPackage, "caughtUpShare = 0.8", "0")},
	{"the end of a surge is an outage", "TestStories/surge-ends-stopped", withConstant(trafficPackage, "outagePolls   = 3", "0")},
	{"any rise is a surge", "TestStories/surge-small-rise", withConstant(trafficPackage, "surgeFactor = 2", "1")},
	{"a surge shortens the thresholds", "TestStories/surge-thresholds", withConstant(trafficPackage, "usualSpan = 7 * day", "day / 4")},
	{"the time left is too long", "TestRandomSurges SEED=172", withConstant("predictor/internal/losstime", "surgeMargin = 0.02", "0")},
	{"no group recovers", "TestStories/nightly-job$", withConstant(pairStatePackage, "recoveredShare = 0.1", "-1")},
	{"more consumers are a recovery", "TestStories/nightly-job-rescued", withConstant(pairStatePackage, "speedUpFactor = 1.5", "1000")},
	{"the same backlog pages again", "TestStories/nightly-job$", withConstant(verdictPackage, "gateMargin = 0.05", "0")},
	{"a group gets used to any backlog", "TestStories/nightly-job-near", withConstant(verdictPackage, "maxGate    = 0.8", "2")},
}

func TestMutantsApply(t *testing.T) {
	for _, rule := range missingRules {
		mutant.Apply(t, "../..", []mutant.Edit{rule.edit})
	}
}

func TestMutantsAreCaught(t *testing.T) {
	tier.Full(t)
	for _, rule := range missingRules {
		t.Run(rule.name, func(t *testing.T) {
			test, seed, _ := strings.Cut(rule.caughtBy, " SEED=")
			out := mutant.Test(t, mutant.Apply(t, "../..", []mutant.Edit{rule.edit}), "^"+test, "KRE_FULL=", "SEED="+seed)
			_, failure, failed := strings.Cut(out, "    --- FAIL: ")
			if !failed {
				t.Fatalf("%s does not fail:\n%s", rule.caughtBy, out)
			}
			lines := strings.SplitN(failure, "\n", 5)
			t.Log(strings.Join(lines[:len(lines)-1], "\n"))
		})
	}
}
