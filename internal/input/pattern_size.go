package input

import (
	"fmt"
	"regexp/syntax"
	"strings"
)

// Limits on regular expressions. A size is about the length of the expression with its counted repetitions written out,
// and a compiled expression takes 40 to 200 bytes for each unit of it.
const (
	maxPatternGrowth = 50_000    // One expression may exceed the length of its text by this much.
	maxPatternsSize  = 1_500_000 // All expressions of a file may have this size together.
	// maxUnicodeClasses limits classes such as \pL before they are parsed, because each takes some KiB.
	maxUnicodeClasses = 1000
)

// PatternSize checks a regular expression without compiling it, and returns its size.
func PatternSize(text string) (int, error) {
	if strings.Count(text, `\p`)+strings.Count(text, `\P`) > maxUnicodeClasses {
		return 0, invalid(text, "is too large", "at most 1,000 Unicode classes")
	}
	parsed, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		return 0, explainPattern(text, err)
	}
	size := expandedSize(parsed)
	if size > len(text)+maxPatternGrowth {
		return 0, invalid(text, "is too large", "repetitions that add at most 50,000 characters when written out; use + or * in place of a count")
	}
	return max(size, len(text)), nil
}

func expandedSize(re *syntax.Regexp) int {
	size := 0
	for _, sub := range re.Sub {
		size += expandedSize(sub)
	}
	switch re.Op {
	case syntax.OpConcat:
		return size
	case syntax.OpLiteral:
		return len(re.Rune)
	case syntax.OpCharClass:
		return 1 + len(re.Rune)/16 // Rune has the two ends of each range.
	case syntax.OpRepeat:
		return size * max(1, re.Min, re.Max)
	}
	return size + 1
}

// PatternBudget limits the total size of the regular expressions in a file. The zero value has counted none.
type PatternBudget struct{ size int }

// Add checks a regular expression and counts it.
func (b *PatternBudget) Add(text string) error {
	size, err := PatternSize(text)
	if err != nil {
		return err
	}
	b.size += size
	if b.size > maxPatternsSize {
		return fmt.Errorf("the patterns up to %s are %w: the limit is 1,500,000 characters, with repetitions written out", Quote(text), ErrTooLarge)
	}
	return nil
}
