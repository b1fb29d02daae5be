package positions_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"unicode/utf16"

	"kafka-retention-exporter/model"
)

// padded aligns rows as kafka-consumer-groups.sh does. A column is at least 15 UTF-16 units wide.
func padded(rows ...[]string) string {
	units := func(cell string) int { return len(utf16.Encode([]rune(cell))) }
	var text strings.Builder
	for _, row := range rows {
		for column, cell := range row {
			width := 15
			for _, other := range rows {
				width = max(width, units(other[column]))
			}
			text.WriteString(cell + strings.Repeat(" ", width-units(cell)+1))
		}
		text.WriteString("\n")
	}
	return text.String()
}

func TestDescribeWithOddNames(t *testing.T) {
	const member = " CONSUMER-ID HOST CLIENT-ID"
	headers := []string{
		"GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG" + member,
		"GROUP TOPIC PARTITION LEADER-EPOCH CURRENT-OFFSET LOG-END-OFFSET LAG" + member,
		"GROUP TOPIC PARTITION NEW-OFFSET",
	}
	names := []string{
		"billing", "my group", "job 1 2 3", " two  gaps ", "#7 job", "a,b,1,c", "a;b|c\td", "topic partition offset", "日本 🚀🚀", "sep= x", "", "-",
		"a name that is longer than its column",
	}
	for _, header := range headers {
		for _, name := range names {
			for _, topic := range []string{"orders", "7"} {
				row := func(topic, partition, offset, client string) (cells []string) {
					values := map[string]string{
						"GROUP": name, "TOPIC": topic, "PARTITION": partition, "LEADER-EPOCH": "3", "CURRENT-OFFSET": offset, "NEW-OFFSET": offset,
						"LOG-END-OFFSET": "50", "LAG": "8", "CONSUMER-ID": client + "-5f1c", "HOST": "/fe80:0:0:0:0:0:0:1%2", "CLIENT-ID": client,
					}
					for column := range strings.FieldsSeq(header) {
						cells = append(cells, values[column])
					}
					return cells
				}
				table := padded(strings.Fields(header), row(topic, "0", "42", name), row(topic, "1", "0", "app 1 2"), row(topic, "2", "-", ""), row("-", "-", "-", name))
				text := fmt.Sprintf("\nWarning: Consumer group '%[1]s' is rebalancing.\n\n%[2]s\nConsumer group '%[1]s' has no active members.\n", name, table)
				want := map[model.PartitionKey]model.Offset{{Topic: topic}: 42, {Topic: topic, Partition: 1}: 0}
				if got, err := read(t, file(t, text)); err != nil || !maps.Equal(got.Offsets, want) {
					t.Errorf("have %v, %v from%s", got.Offsets, err, text)
				}
			}
		}
	}
}

func TestDescribeThatIsNotAligned(t *testing.T) {
	const header = "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID\n"
	for _, text := range []string{
		header + "my job 2 orders 0 42 50 8 - - -\nmy job 2 orders 1 0 5 5 my app-5f1c /10.0.0.1 my app\n",
		"GROUP TOPIC PARTITION NEW-OFFSET\nmy job orders 0 42\n# a comment\nmy job orders 1 0\n",
		"TOPIC PARTITION CURRENT-OFFSET CONSUMER-ID HOST CLIENT-ID\norders 0 42 my app-5f1c /10.0.0.1 my app\norders 1 0 - - -\n",
	} {
		if got, err := read(t, file(t, text)); err != nil || !maps.Equal(got.Offsets, want()) {
			t.Errorf("have %v, %v from\n%s", got.Offsets, err, text)
		}
	}
	for text, cause := range map[string]string{
		header + "my job 7 0 42 50 8 - - -\n":                                 "line 2: it is unclear which word is the topic",
		header + "my job orders 0 42 50 8 - - -\nmy app orders 1 0 5 5 - - -": "one group per source",
		"GROUP TOPIC PARTITION NEW-OFFSET\njob orders 0 1 042\n":              "line 2",
	} {
		if got, err := read(t, file(t, text)); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("have %v, %v; want an error about %q from\n%s", got.Offsets, err, cause, text)
		}
	}
}
