package positions

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
)

var (
	// groupNotice matches what kafka-consumer-groups.sh says about a group beside its table.
	groupNotice = regexp.MustCompile(`^(Warning: )?Consumer group '.*' (has no active members|is rebalancing)\.$`)
	// numberColumn and memberColumn match the headers of that tool's numbers, and of the text that clients choose.
	numberColumn = regexp.MustCompile(`(?i)^(partition|leader-epoch|(current-|log-end-|new-)?offset|lag)$`)
	memberColumn = regexp.MustCompile(`(?i)^(consumer-id|host|client-id|owner)$`)
)

// toolHeader is the header of a table of kafka-consumer-groups.sh. That tool separates its columns by spaces, but does not
// quote the spaces in a group's name or a client ID.
type toolHeader struct {
	columns
	starts  []int // starts has the position of each column in the line.
	numbers []int // numbers has the indexes of the columns that hold a number or "-".
}

// newToolHeader returns nil if the header is not separated by spaces, or has no group before its topic.
func newToolHeader(line string, separator rune, c columns) *toolHeader {
	if separator != ' ' || c.group != 0 || c.topic != 1 {
		return nil
	}
	names := strings.Fields(line)
	h := &toolHeader{columns: c, starts: wordStarts(line, names)}
	for i, name := range names {
		if numberColumn.MatchString(name) {
			h.numbers = append(h.numbers, i)
		}
	}
	return h
}

// wordStarts returns the position of each word in its line. It counts UTF-16 units, as Java does when it pads a column.
func wordStarts(line string, words []string) (starts []int) {
	units := func(text string) int { return len(utf16.Encode([]rune(text))) }
	position := 0
	for _, word := range words {
		gap, rest, _ := strings.Cut(line, word)
		starts = append(starts, position+units(gap))
		position += units(gap) + units(word)
		line = rest
	}
	return starts
}

// alignedRow returns the cells of a row whose topic, partition and offset stand exactly below their headers, or nil.
func (h *toolHeader) alignedRow(line string) []string {
	words := strings.Fields(line)
	starts := wordStarts(line, words)
	groupWords := slices.Index(starts, h.starts[h.topic])
	if groupWords < 0 {
		return nil
	}
	for _, column := range []int{h.partition, h.offset} {
		word := groupWords + column - 1
		if word >= len(words) || starts[word] != h.starts[column] || !isNumberOrDash(words[word]) {
			return nil
		}
	}
	return joinGroup(words, groupWords)
}

// looseRow returns the cells of a row that is not aligned. If it has more words than the header, the numbers show where the
// group ends. A row that fits in no way is returned as it is.
func (h *toolHeader) looseRow(words []string) (cells []string, err error) {
	found := 0
	for groupWords := 1; groupWords <= len(words)-h.width+1; groupWords++ {
		row := words[groupWords-1:] // The group's last word stands for the group.
		lacksNumber := slices.ContainsFunc(h.numbers, func(column int) bool { return !isNumberOrDash(row[column]) })
		if lacksNumber {
			continue
		}
		if found > 0 {
			return nil, errors.New("it is unclear which word is the topic; keep the columns aligned as kafka-consumer-groups.sh prints them")
		}
		found = groupWords
	}
	if found == 0 {
		return words, nil
	}
	return joinGroup(words, found), nil
}

// joinGroup returns the words with the first groupWords of them in one cell.
func joinGroup(words []string, groupWords int) []string {
	return append([]string{strings.Join(words[:groupWords], " ")}, words[groupWords:]...)
}

func isNumberOrDash(word string) bool { return word == "-" || isWhole(withoutGrouping(word)) }
