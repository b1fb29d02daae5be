package positions

import (
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/input"
)

var (
	grouped = regexp.MustCompile(`^[1-9]\d{0,2}(?:(?:,\d{3})+|(?:\.\d{3})+|(?:[\p{Zs}'’]\d{3})+)$`)
	// threeDecimals matches 5.000, which may be five or five thousand.
	threeDecimals = regexp.MustCompile(`^\d+[.,]000$`)
	nonDigit      = regexp.MustCompile(`\D`)
	totalLabel    = regexp.MustCompile(`(?i)^((grand )?totals?|sum):?$`)
)

// withoutGrouping removes thousands separators from an offset. An offset has no fraction, so 1.042 is 1042.
func withoutGrouping(cell string) string {
	if !grouped.MatchString(cell) || threeDecimals.MatchString(cell) {
		return cell
	}
	return nonDigit.ReplaceAllString(cell, "")
}

// isSpreadsheetTitle reports whether a line is several words in one cell, followed by empty cells. A damaged row
// cannot look like that, because a topic name has no spaces.
func (t *table) isSpreadsheetTitle(cells []string) bool {
	return t.separator != ' ' && len(cells) == 1 && strings.Contains(cells[0], " ")
}

// sums adds up the columns of a table, to tell a row of totals from a topic that is named "total".
type sums struct{ rows, partitions, offsets int64 }

// add counts a row. An invalid number counts as 0, since it fails the whole table.
func (s *sums) add(partition, offset string) {
	index, _ := input.Int(partition)
	next, _ := input.Int(offset)
	s.rows++
	s.partitions += index
	s.offsets += next
}

// areIn reports whether a row holds the totals of the rows above it.
func (s *sums) areIn(label, partition, offset string) bool {
	if !totalLabel.MatchString(label) || !isNumber(offset, s.offsets) {
		return false
	}
	// One row, or rows of zeros, could equal a topic's offset by chance.
	isTelling := s.rows > 1 && s.offsets > 0
	return partition == "" || isTelling && isNumber(partition, s.partitions)
}

func isNumber(cell string, want int64) bool {
	n, err := input.Int(cell)
	return err == nil && n == want
}
