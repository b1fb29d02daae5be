package lowering

import (
	"cmp"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/wording"
)

var update = flag.Bool("update", false, "rewrite the table of objections in the manual")

func TestAKindWithoutARowBlocksEveryAsker(t *testing.T) {
	for asker := range askers {
		if got := EffectOf(objection.Kinds, asker); got != objection.Blocks {
			t.Errorf("asker %d gets the effect %d", asker, got)
		}
	}
}

func TestAForcedRestoreAlertsForEachObjectionThatBlocksProtect(t *testing.T) {
	for kind := range objection.Kinds + 1 {
		blocksProtect := !objection.List{{Kind: kind, Effect: EffectOf(kind, Protect)}}.Allows()
		if alerts := AlarmOf(kind) != Silent; alerts != blocksProtect {
			t.Errorf("kind %d blocks protect: %t, but alerts: %t", kind, blocksProtect, alerts)
		}
	}
}

func TestProtectWaitsWhereRollbackRefusesForUnreadRecords(t *testing.T) {
	aboutOtherThings := []objection.Kind{
		objection.LosesBySchedule, objection.HabitInDoubt, objection.RepeatedOutages, objection.LocalLimit, objection.Settling,
	}
	for kind := range objection.Kinds {
		refusal := EffectOf(kind, Rollback)
		refuses := refusal == blocks || refusal == doubts
		if refuses && !slices.Contains(aboutOtherThings, kind) && EffectOf(kind, Protect) != refusal {
			t.Errorf("protect does not wait for kind %d", kind)
		}
	}
}

// details stands in for the evidence of a kind in the manual.
var details = map[objection.Kind]string{
	objection.LocalLimit:      "the brokers would reject the limit, because of `local.retention.*`",
	objection.OnlyPart:        "the exporter is a shard, or a sidecar that watches only some partitions",
	objection.Unseen:          "an input is missing, such as a list of groups or a source of external offsets",
	objection.Unreadable:      "with the reason",
	objection.HabitInDoubt:    "the [habits](../reference/commands.md#habits) of a group leave a doubt",
	objection.RepeatedOutages: "two weekends",
	objection.Unverified:      "a broker is not known to follow the retention rules of Apache Kafka",
	objection.Settling:        "15 minutes have passed, or a tenth of the old `retention.ms` if that is less, but at least five polls",
}

func TestManualTables(t *testing.T) {
	const path = "../../docs/design/lowering.md"
	words := [askers]map[objection.Effect]string{
		Rollback: {blocks: "refuses", doubts: "refuses", named: "names it"},
		WhatIf:   {blocks: "exits with 1", doubts: "exits with 2"},
		Protect:  {blocks: "waits", doubts: "waits", delays: "waits for `release_after`", named: "names it"},
	}
	alarms := map[Alarm]string{Pages: "pages", PagesIfCovered: "pages if the policy covers G, and otherwise warns", Warns: "warns", Silent: "-"}
	var rows [][]string
	for kind := range objection.Kinds {
		clause := wording.Clauses(objection.List{{Kind: kind, Group: "G", Detail: details[kind]}}, 1)[0]
		if clause == "" {
			t.Fatalf("kind %d has no sentence", kind)
		}
		row := []string{strings.ToUpper(clause[:1]) + clause[1:] + "."}
		for asker := range askers {
			row = append(row, cmp.Or(words[asker][EffectOf(kind, asker)], "-"))
		}
		rows = append(rows, append(row, alarms[AlarmOf(kind)]))
	}
	have, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want, err := docs.Replace(string(have), "objections", docs.Table([]string{"Objection", "`rollback`", "`whatif`", "`protect`", "A forced restore"}, rows))
	if err == nil && *update {
		err = os.WriteFile(path, []byte(want), 0o644)
	} else if want != string(have) {
		t.Error("the table in docs/design/lowering.md is out of date: run make docs")
	}
	if err != nil {
		t.Fatal(err)
	}
}
