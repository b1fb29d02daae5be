package lowering

import (
	"cmp"
	"flag"
	"os"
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
		Protect:  {blocks: "waits", doubts: "waits", delays: "waits a while", named: "names it"},
	}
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
		rows = append(rows, row)
	}
	have, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want, err := docs.Replace(string(have), "objections", docs.Table([]string{"Objection", "`rollback`", "`whatif`", "`protect`"}, rows))
	if err == nil && *update {
		err = os.WriteFile(path, []byte(want), 0o644)
	} else if want != string(have) {
		t.Error("the table in docs/design/lowering.md is out of date: run make docs")
	}
	if err != nil {
		t.Fatal(err)
	}
}
