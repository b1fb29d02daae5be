package positions

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// maxLine bounds the cells of a row.
const maxLine = 64 * input.KiB

var (
	legalTopic = regexp.MustCompile(`^[\w.-]+$`)
	scientific = regexp.MustCompile(`\d[eE]\+?\d`)
)

// columns holds the index of each field in a row. group is -1 if there is none.
type columns struct{ group, topic, partition, offset, width int }

// table parses the CSV of kafka-consumer-groups.sh --export (CsvUtils), with or without the group
// column, and any table whose header names the columns.
type table struct {
	offsets   offsetSet
	columns   columns // zero until the header or the first row
	separator rune
	tool      *toolHeader // nil unless the header is like that of --describe
	// endsInText is set if spaces separate the cells and the last column describes a member, so it may have several words.
	endsInText bool
	group      string
	sums       sums          // of the rows so far
	buffer     *bufio.Reader // shared by the CSV readers of all lines
}

func parseTable(text string) (offsetSet, error) {
	t := table{offsets: offsetSet{}, buffer: bufio.NewReader(nil)}
	number := 0
	title := 0 // the first line that is not a row; an error unless a header follows
	for line := range strings.Lines(text) {
		number++
		tooLong := maxLine.Check(int64(len(line)))
		if t.tool != nil && tooLong == nil {
			// An aligned row comes first, because its group or client ID may look like a comment or a header.
			if cells := t.tool.alignedRow(line); cells != nil {
				if err := t.addRow(cells); err != nil {
					return nil, fmt.Errorf("line %d: %w", number, err)
				}
				continue
			}
		}
		if isDecoration(line) {
			continue
		}
		if tooLong != nil {
			return nil, fmt.Errorf("line %d: %w", number, tooLong)
		}
		if t.columns.width == 0 {
			t.separator = separatorOf(line)
		}
		cells := t.split(line)
		if named, ok := namedColumns(cells); ok {
			t.columns, title = named, 0
			t.tool = newToolHeader(line, t.separator, named)
			t.endsInText = t.separator == ' ' && memberColumn.MatchString(cells[len(cells)-1])
			continue
		}
		if t.columns = cmp.Or(t.columns, exportColumns(cells)); t.columns.width == 0 {
			if !t.isSpreadsheetTitle(cells) {
				title = cmp.Or(title, number)
			}
			continue
		}
		if title != 0 {
			break
		}
		if err := t.addLooseRow(cells); err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
	}
	switch {
	case title != 0:
		return nil, fmt.Errorf("line %d is neither topic,partition,offset nor a header with these names; %s", title, wantFormat)
	case len(t.offsets) == 0:
		return nil, fmt.Errorf("%w: the table has no row with one; %s", errNoOffsets, wantFormat)
	}
	return t.offsets, nil
}

// isDecoration reports whether line is an empty row, a ruler, a comment, Excel's separator hint or a notice of --describe.
func isDecoration(line string) bool {
	line = strings.TrimSpace(line)
	return strings.Trim(line, " \t,;|+-\"") == "" || line[0] == '#' || strings.HasPrefix(line, "sep=") || groupNotice.MatchString(line)
}

// separatorOf returns the separator of a line with at least three cells. A space means any white space.
func separatorOf(line string) rune {
	for _, separator := range "\t;,|" {
		if strings.Count(strings.TrimSpace(line), string(separator)) >= 2 {
			return separator
		}
	}
	if len(strings.Fields(line)) == 1 { // so that a time of day in a title is not a row
		return ':'
	}
	return ' '
}

// split returns a line's trimmed cells without the empty ones at its end, or nil if its quotes are unbalanced.
func (t *table) split(line string) []string {
	if t.separator == ' ' {
		return strings.Fields(line)
	}
	t.buffer.Reset(strings.NewReader(strings.TrimRight(line, " \t\n")))
	reader := csv.NewReader(t.buffer)
	reader.Comma, reader.TrimLeadingSpace = t.separator, t.separator != '\t'
	cells, err := reader.Read()
	if err != nil {
		return nil
	}
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

// namedColumns reads a header. The offset's other names are those of --describe and --reset-offsets.
func namedColumns(cells []string) (c columns, ok bool) {
	index := func(names ...string) int {
		for _, name := range names {
			if i := slices.IndexFunc(cells, func(cell string) bool { return strings.EqualFold(cell, name) }); i >= 0 {
				return i
			}
		}
		return -1
	}
	c = columns{index("group"), index("topic"), index("partition"), index("offset", "current-offset", "new-offset"), len(cells)}
	return c, min(c.topic, c.partition, c.offset) >= 0
}

// exportColumns returns the layout of a row without a header, or zero if it is no such row.
func exportColumns(cells []string) columns {
	switch {
	case len(cells) == 3 && isWhole(cells[1]):
		return columns{group: -1, topic: 0, partition: 1, offset: 2, width: 3}
	case len(cells) == 4 && isWhole(cells[2]) && !isWhole(cells[1]): // not orders,0,1,042
		return columns{group: 0, topic: 1, partition: 2, offset: 3, width: 4}
	}
	return columns{}
}

func isWhole(cell string) bool {
	_, err := input.Int(cell)
	return err == nil
}

// addLooseRow adds a row whose cells need not stand below their headers.
func (t *table) addLooseRow(cells []string) (err error) {
	if t.tool != nil {
		cells, err = t.tool.looseRow(cells)
		if err != nil {
			return err
		}
	}
	return t.addRow(cells)
}

func (t *table) addRow(cells []string) error {
	c := t.columns
	hasExtraCells := len(cells) > c.width && !t.endsInText
	if hasExtraCells || len(cells) <= max(c.group, c.topic, c.partition, c.offset) {
		return fmt.Errorf("want %d fields separated by %q, as in the lines above, with paired quotes, also around a number with thousands separators", c.width, t.separator)
	}
	topic, partition, offset := cells[c.topic], cells[c.partition], withoutGrouping(cells[c.offset])
	if t.sums.areIn(cmp.Or(topic, cells[0]), partition, offset) {
		return nil
	}
	if c.group >= 0 {
		if t.group = cmp.Or(t.group, cells[c.group]); cells[c.group] != t.group {
			return fmt.Errorf("group %s follows group %s; want one group per source", input.Name(cells[c.group]), input.Name(t.group))
		}
	}
	switch {
	case !legalTopic.MatchString(topic):
		return fmt.Errorf("topic: %s is not a topic name; want letters, digits, '.', '_' and '-'", input.Quote(topic))
	case offset == "-" && t.separator == ' ': // --describe prints this for a partition without a commit
		return nil
	case scientific.MatchString(offset):
		return fmt.Errorf("offset: %s may have been rounded by a spreadsheet; want all digits", input.Quote(offset))
	}
	t.sums.add(partition, offset)
	return t.offsets.add(topic, partition, offset)
}
