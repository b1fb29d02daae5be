package answers

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// maxNames is how many names or messages of one kind a summary shows.
const maxNames = 3

// useDetail follows a summary that leaves something out.
const useDetail = "Use --detail to list everything."

// Block is a line or a table of an answer, for a page. Its text is not escaped.
type Block struct {
	Label, Text string
	Head        []string
	Rows        [][]string
}

// printer writes lines and tables. It escapes all text, because names occur in messages too.
type printer struct {
	out          *bufio.Writer // keeps the first error until Flush
	started, gap bool
	brief        bool            // it leaves out the Strimzi patches
	patches      map[string]bool // the Strimzi patches written so far
	blocks       *[]Block        // if set, it gets the lines and tables instead
}

func newPrinter(w io.Writer) *printer {
	return &printer{out: bufio.NewWriter(w), patches: map[string]bool{}}
}

// section puts a blank line between the previous and the next output, if both exist.
func (p *printer) section() { p.gap = p.started }

func (p *printer) begin() {
	if p.gap {
		fmt.Fprintln(p.out)
	}
	p.started, p.gap = true, false
}

func (p *printer) linef(format string, args ...any) {
	p.lines("", []string{fmt.Sprintf(format, args...)})
}

func (p *printer) lines(prefix string, lines []string) {
	for _, line := range lines {
		if p.blocks != nil {
			*p.blocks = append(*p.blocks, Block{Label: strings.TrimSpace(prefix), Text: line})
			continue
		}
		p.begin()
		fmt.Fprintln(p.out, human.Escape(prefix+line))
	}
}

// strimzi writes the Strimzi form of alternative commands, each only once. Only the first gives the reason.
func (p *printer) strimzi(commands ...topicconfig.Command) {
	if p.brief {
		return
	}
	intro := "With Strimzi:"
	if len(p.patches) == 0 {
		intro = topicconfig.StrimziNote
	}
	for _, command := range commands {
		if command.Strimzi != "" && !p.patches[command.Strimzi] {
			p.linef("  %s", intro)
			p.linef("    %s", command.StrimziLine())
			p.patches[command.Strimzi], intro = true, "or:"
		}
	}
}

// table writes rows in aligned columns, or nothing if there are none.
func (p *printer) table(head []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	if p.blocks != nil {
		*p.blocks = append(*p.blocks, Block{Head: head, Rows: rows})
		return
	}
	p.begin()
	_ = human.WriteTable(p.out, head, rows) // finish reports the error
}

// finish writes the summary line and returns the first write error.
func (p *printer) finish(summary string) error {
	p.section()
	p.linef("%s", summary)
	return p.out.Flush()
}

// groupBy splits items by key. Groups and their items keep the order of the input.
func groupBy[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, item := range items {
		k := key(item)
		if _, seen := index[k]; !seen {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], item)
	}
	return groups
}

// distinct returns each name once, in the order of the input.
func distinct[T any](items []T, name func(T) string) (names []string) {
	for _, group := range groupBy(items, name) {
		names = append(names, name(group[0]))
	}
	return names
}

// isFolded reports whether some items share a row.
func isFolded[T any](rows [][]T) bool {
	return slices.ContainsFunc(rows, func(row []T) bool { return len(row) > 1 })
}

// moreLikeIt follows a message that stands for n others too.
func moreLikeIt(n int) string { return " (and " + human.Int(n) + " more like it)" }

// readerNames names the first groups with their topics, as in "billing on 50 topics (orders, ...), audit on logs".
func readerNames[T any](items []T, keyOf func(T) model.ReaderKey) string {
	keys := convert(groupBy(items, keyOf), func(same []T) model.ReaderKey { return keyOf(same[0]) })
	var names []string
	for _, ofGroup := range human.Fold(keys, func(key model.ReaderKey) string { return key.Group }) {
		topics := human.Names(ofGroup, "topic", func(key model.ReaderKey) string { return cmp.Or(key.Topic, "all topics") })
		names = append(names, ofGroup[0].Group+" on "+topics)
	}
	return human.List(names, maxNames)
}

// subject matches what varies among messages of one kind: a leading group, partitions and numbers.
var subject = regexp.MustCompile(`(?s)^group .*?: |\S+/\d+|\d+`)

// partitionNumber matches the "/3" of "orders/3".
var partitionNumber = regexp.MustCompile(`/\d+`)

// kindOfMessage returns what messages of one kind have in common.
func kindOfMessage(message string) string { return subject.ReplaceAllString(message, "") }

// foldMessages keeps a few messages of each kind, at most one per group and topic, and counts the rest.
func foldMessages(messages []string) (out []string) {
	for _, kind := range groupBy(messages, kindOfMessage) {
		withoutPartition := func(message string) string { return partitionNumber.ReplaceAllString(message, "") }
		out = append(out, examplesOf(kind, withoutPartition, func(message string) string { return message })...)
	}
	return out
}

// examplesOf returns the texts of a few items of one kind, at most one for each subject, and counts the rest.
func examplesOf[T any](alike []T, subject, text func(T) string) (lines []string) {
	bySubject := groupBy(alike, subject)
	for _, same := range bySubject[:min(len(bySubject), maxNames)] {
		lines = append(lines, text(same[0]))
	}
	if rest := len(alike) - len(lines); rest > 0 {
		lines[len(lines)-1] += moreLikeIt(rest)
	}
	return lines
}

// total is a sum of which parts may be unknown.
type total struct {
	sum        int64
	incomplete bool
}

func (t *total) add(n int64, known bool) {
	t.sum, t.incomplete = model.Sum(t.sum, n), t.incomplete || !known
}

// totalOf adds up a part of each item.
func totalOf[T any](items []T, partOf func(T) total) (t total) {
	for _, item := range items {
		part := partOf(item)
		t.add(part.sum, !part.incomplete)
	}
	return t
}

func (t total) format(unit func(int64) string) string {
	switch {
	case !t.incomplete:
		return unit(t.sum)
	case t.sum == 0:
		return "unknown"
	}
	return "at least " + unit(t.sum)
}

func (t total) exact() string { return t.format(func(n int64) string { return fmt.Sprint(n) }) }

func (t total) bytes() string { return t.format(human.Bytes) }

func (n Number) total() total { return total{n.Or(0), !n.IsKnown()} }

func (n Number) bytes() string { return n.total().bytes() }

// timeLeft returns the time from now until w, "never" or "unknown".
func (w When) timeLeft(now model.Instant) string {
	if t, ok := w.Get(); ok && t != model.Forever {
		return human.Duration(t.Sub(now))
	}
	return w.String()
}

// sortKey orders an unknown time after every date and before never.
func (w When) sortKey() model.Instant { return w.Or(model.Forever - 1) }

func spaced(label string) string { return strings.ReplaceAll(label, "_", " ") }

// statusWords returns the value of the JSON field status in plain words.
func statusWords(status string) string {
	if status == forecast.StatusRemainder.String() {
		return wording.Cause(verdict.Remainder)
	}
	return spaced(status)
}

// sortedBy returns a sorted copy.
func sortedBy[T any](items []T, compare func(a, b T) int) []T {
	return slices.SortedStableFunc(slices.Values(items), compare)
}
