package positions_test

import (
	"maps"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
)

func TestTablesThatASpreadsheetSaves(t *testing.T) {
	const rows = "orders,0,1234567\norders,1,1042\n"
	want := map[model.PartitionKey]model.Offset{{Topic: "orders"}: 1234567, {Topic: "orders", Partition: 1}: 1042}
	for name, text := range map[string]string{
		"commas":              "orders,0,\"1,234,567\"\norders,1,\"1,042\"",
		"points":              "orders;0;1.234.567\norders;1;1.042",
		"spaces":              "orders;0;1\u00a0234\u00a0567\norders;1;1\u202f042",
		"apostrophes":         "orders;0;1'234'567\norders;1;1’042",
		"decimals":            "orders,0.0,1234567.0\norders,1E+00,1042.00",
		"title":               "Offsets of billing,,\n,,\n" + rows,
		"total":               rows + "Total,1,1235609",
		"total of one column": rows + "Grand Total,,\"1,235,609\"",
		"total with a group":  "g,orders,0,1234567\ng,orders,1,1042\nSum,,1,1235609",
	} {
		if got, err := read(t, file(t, text)); err != nil || !maps.Equal(got.Offsets, want) {
			t.Errorf("%s: have %v, %v", name, got.Offsets, err)
		}
	}
}

func TestATopicNamedTotalIsKept(t *testing.T) {
	for _, text := range []string{
		"a,0,2\nb,0,3\ntotal,0,6", "a,0,2\nb,0,3\ntotal,1,5", "a,0,5\ntotal,0,5", "a,0,0\nb,0,0\ntotal,0,0", "total,0,0",
	} {
		got, err := read(t, file(t, text))
		if rows := 1 + strings.Count(text, "\n"); err != nil || len(got.Offsets) != rows {
			t.Errorf("%q: have %v, %v", text, got.Offsets, err)
		}
	}
}
