package human_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/human"
)

func TestALongNameWidensOnlyItsOwnRow(t *testing.T) {
	group, topic := strings.Repeat("g", 3000), strings.Repeat("t", 249)
	var out strings.Builder
	err := human.WriteTable(&out, []string{"GROUP", "TOPIC", "LEFT"}, [][]string{
		{"billing", "orders", "1h"},
		{group, "logs", "2h"},
		{"café\t", topic, "3h"},
	})
	want := "GROUP    TOPIC   LEFT\n" +
		"billing  orders  1h\n" +
		group + "  logs    2h\n" +
		`café\t   ` + topic + "  3h\n"
	if err != nil || out.String() != want {
		t.Errorf("got %v and\n%s\nwant\n%s", err, &out, want)
	}
}
