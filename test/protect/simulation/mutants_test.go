package simulation

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/mutant"
	"kafka-retention-exporter/test/helpers/tier"
)

// missingCheck is the product without one check.
type missingCheck struct {
	invariant int
	name      string
	edits     []edit // Their paths are relative to protect.
}

type edit = mutant.Edit

var replace = mutant.Replace

// noWait lets a restore ignore the objections that only warn. They are a second check behind those on who is protected.
var noWait = replace("wait.go", "blocking := t.objections.Blocking()",
	"blocking := slices.DeleteFunc(t.objections.Blocking(), func(o objection.Objection) bool { return !t.pages(o) })")

var mutants = []missingCheck{
	{1, "any topic is raised", []edit{
		replace("readers.go", "if rules.MatchesTopic(topic) {\n\t\tr.rule = rules.RuleFor(group, topic)", "if len(rules.Rules) > 0 {\nr.rule = &rules.Rules[0]"),
		replace("need.go", "if t.in.Policy.MatchesTopic(t.name) {", "if n.rule = &t.in.Policy.Rules[0]; false {"),
	}},
	{1, "restore_offsets: false is ignored", []edit{replace("recommit.go", "r.rule.RestoreOffsets.Or(false)", "r.rule.RestoreOffsets.IsKnown()")}},
	{2, "no cap", []edit{replace("caps.go", "rule.Caps.Get(key)-1", "100*rule.Caps.Get(key)-1")}},
	{2, "a cap below the original lowers it", []edit{replace("caps.go", "max(out.Get(key), rule.Caps.Get(key)-1)", "rule.Caps.Get(key)-1")}},
	{2, "a limit is added", []edit{replace("caps.go", "present.Has(key) && rule.Caps.Has(key)", "rule.Caps.Has(key)")}},
	{3, "a failed commit is ignored", []edit{replace("controller.go", "if !s.commit(ctx, withIntents) {", "if !s.commit(ctx, withIntents) && false {")}},
	{4, "an inherited value is restored as an override", []edit{
		replace("restore.go", "Changes[key] = limit.Original", "Changes[key] = topicconfig.Setting{Value: limit.Original.Value, Source: model.SourceTopic}"),
	}},
	{4, "any override counts as ours", []edit{replace("record.go", "slices.Contains(l.Written, s.Value)", "s != l.Original")}},
	{4, "the topic ID is ignored", []edit{
		replace("topic.go", "described.Err == nil && described.ID != t.record.TopicID", "false"),
		replace("topic.go", " && t.in.Topics[t.name].ID == t.record.TopicID", ""),
	}},
	{4, "the last read is ignored", []edit{replace("controller.go", "case !unchanged:", "case !unchanged && false:")}},
	{5, "groups that are not named are ignored", []edit{replace("restore.go", `case t.record.Risk.Why != "":`, "case false:")}},
	{5, "a release needs no force", []edit{replace("restore.go", `request.Force || t.record.Risk.Why == ""`, "true")}},
	{5, "an unsafe restore does not page", []edit{replace("report.go", "if record.endedUnsafely(r.in.Now) {", "if false {")}},
	{6, "no end", []edit{replace("restore.go", "case t.in.Now >= t.record.End:", "case false:")}},
	{7, "old offsets count as fresh", []edit{replace("../advice/lowering/poll.go", "at >= p.Snapshot.Started &&", "at > 0 &&")}},
	{7, "an old poll counts as current", []edit{replace("decide.go", "<= max(3*in.Interval, minPollAge)", "<= 1000*minPollAge")}},
	{7, "an old decision is sent", []edit{replace("controller.go", "case timeLeft <= 0:", "case false:")}},
	{7, "unknown disk space counts as enough", []edit{replace("raise.go", `r.disks.whyNoBudget(r.topic); why != ""`, "r.disks.whyNoBudget(r.topic); false")}},
	{8, "the verdict judges by the raised retention", []edit{replace("../verdict/plan/protect.go", "return &e.Original.Pairs[i]", "return f")}},
	{8, "every rule is quiet", []edit{replace("report.go", "rule != nil && !rule.Page", "rule != nil")}},
	{8, "the message has no end", []edit{replace("report.go", "Until: model.Known(until), ", "")}},
	{9, "a dry run acts", []edit{replace("controller.go", ":= !c.Policy.DryRun && c.journal", ":= c.journal")}},
	{9, "a dry run releases", []edit{replace("release.go", "if !c.Policy.DryRun && slices", "if slices")}},
	{10, "a guess ends an extension", []edit{replace("state.go", "recorded && r.extended() && r.group(group) != nil", "recorded && r.extended() && false"), noWait}},
	{10, "a guess overrules the policy", []edit{replace("state.go", " || rules.NamesLiterally(group, topic)", ""), noWait}},
	{10, "a skip counts as a recovery", []edit{
		replace("groups.go", "case len(g.SkippedTo) > 0:", "case false:"), replace("../advice/lowering/judge.go", "j.addSkips()", ""), noWait,
	}},
}

const (
	predictorDir = "../predictor/"
	pairState    = predictorDir + "internal/pairstate/"
)

// readerMutants are for TestRandomReaders.
var readerMutants = []missingCheck{
	{10, "a partition without an offset is left out", []edit{replace(predictorDir+"forecast/classify.go", "if f.HasUncommittedBacklog() && !f.Status.Retired() {", "if false {")}},
	{10, "a few unread records are a remainder", []edit{replace(pairState+"remainder.go", "r != nil && r.NoRecordsBelow < r.End", "false")}},
	{5, "the end follows the groups that are left", []edit{
		replace("groups.go", "observations.hadOffsets = map[string]bool{}", "observations.hadOffsets = map[string]bool{}\nif len(record.Groups) > 0 {\nrecord.End = record.Start + 1\n}"),
	}},
	{5, "an expiry between two polls is no doubt", []edit{replace(pairState+"judge.go", "return wasDue || ", "return wasDue && false || "), noWait}},
	{1, "a deletion counts only for its own topic", []edit{replace(predictorDir+"readers/vanished.go", "deletedGroups[key.Group] = true", "")}},
	{4, "any earlier value is a late write", []edit{
		replace("record.go", "i := slices.Index(l.InFlight, s.Value)", "l.InFlight = l.Written\ni := slices.Index(l.InFlight, s.Value)"),
	}},
	{1, "the first saved offset stays", []edit{
		replace("offsets.go", "wasSaved && p.isAt(saved.Offset)", "wasSaved"),
		replace("offsets.go", "unchanged && !r.subscribed", "unchanged"),
	}},
	{1, "a pattern restores by default", []edit{replace("policy/policy.go", "IsKnown() && r.Group.Spells(group)", "IsKnown()")}},
	{10, "nothing is restored by default", []edit{replace("recommit.go", "r.alwaysRestores() || saved.Watch == Expired", "r.alwaysRestores()")}},
	{10, "only the first partition is restored", []edit{replace("recommit.go", "return p.kind == forecast.Expired && ", "return p.partition == 0 && p.kind == forecast.Expired && ")}},
}

// incidentMutants are for the tests of single incidents. Each is named after the test that must fail.
var incidentMutants = []missingCheck{
	{name: "TestAReplacedInstanceCommitsNothing", edits: []edit{replace("recommit.go", "if !s.commit(ctx, withoutIntents) {", "if false {")}},
	{name: "TestOffsetsStayAwayByDefault", edits: []edit{replace("watch.go", "wasSeenDue && vanishedOnTime", "wasSeenDue || vanishedOnTime")}},
	{name: "TestNothingIsCommittedOnANewTopic", edits: []edit{replace("recommit.go", " && description.ID == s.in.saved[r.topic].TopicID", "")}},
}

// sources returns the changed files by absolute path.
func (m missingCheck) sources(t *testing.T) map[string]string {
	return mutant.Apply(t, "../../../protect", m.edits)
}

func TestEveryInvariantHasAMutantThatApplies(t *testing.T) {
	covered := map[int]bool{}
	for _, m := range slices.Concat(mutants, readerMutants, incidentMutants) {
		m.sources(t)
		covered[m.invariant] = true
	}
	for invariant := 1; invariant <= 10; invariant++ {
		if !covered[invariant] {
			t.Errorf("invariant %d has no mutant", invariant)
		}
	}
}

// The two tests are the controls: they pass with the same seeds on the product.
func TestMutantsAreCaught(t *testing.T) {
	tier.Full(t)
	for _, m := range mutants {
		m.expectCaught(t, "TestRandomRuns")
	}
	for _, m := range readerMutants {
		m.expectCaught(t, "TestRandomReaders")
	}
	for _, m := range incidentMutants {
		if out := mutant.Test(t, m.sources(t), "^"+m.name+"$"); !strings.Contains(out, "--- FAIL: "+m.name) {
			t.Errorf("%s does not fail:\n%s", m.name, out)
		}
	}
}

// expectCaught runs a test on the mutant, and expects it to fail for the mutant's invariant.
func (m missingCheck) expectCaught(t *testing.T, test string) {
	t.Run(fmt.Sprint(m.invariant, " ", m.name), func(t *testing.T) {
		t.Parallel()
		out := mutant.Test(t, m.sources(t), "^"+test+"$", "SEED=1", fmt.Sprint("INVARIANT=", m.invariant))
		caught := regexp.MustCompile(fmt.Sprintf(`FAIL: %s/seed/(\d+) .*\n.* (invariant %d: .*)`, test, m.invariant)).FindStringSubmatch(out)
		if caught == nil {
			t.Fatalf("no run failed for invariant %d:\n%s", m.invariant, out)
		}
		t.Logf("seed %s: %s", caught[1], caught[2])
	})
}
