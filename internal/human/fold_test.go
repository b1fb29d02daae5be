package human

import (
	"fmt"
	"strings"
	"testing"
)

func TestFoldKeepsEachItemAndTheOrder(t *testing.T) {
	items := strings.Fields("a1 b1 c1 b2 a2 b3 a3 b4 c2")
	letter := func(item string) byte { return item[0] }
	if got := fmt.Sprint(Fold(items, letter)); got != "[[a1] [b1 b2 b3 b4] [c1] [a2] [a3] [c2]]" {
		t.Errorf("got %s", got)
	}
	if got := FoldUnless(true, items, letter); len(got) != len(items) {
		t.Errorf("the detail is %v", got)
	}
}

func TestCellsHoldForTheWholeRow(t *testing.T) {
	name := func(item string) string { return item }
	size := func(item string) int64 { return int64(len(item)) }
	for items, want := range map[string]string{
		"orders":             "orders; 6; 6",
		"orders orders":      "orders; 12; 6",
		"orders ads payouts": "3 topics (orders, ...); 16; 3 to 7",
	} {
		row := strings.Fields(items)
		got := fmt.Sprintf("%s; %d; %s", Names(row, "topic", name), Sum(row, size), Span(row, size, Int))
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
