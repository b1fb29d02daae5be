// Package namematch finds the entries of a file whose patterns match a group and a topic. The cost of a lookup does not
// grow with the number of entries that do not match.
package namematch

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"kafka-retention-exporter/internal/input"
)

// Pattern is a regular expression that must match a whole name, as in a label matcher of Prometheus.
type Pattern struct {
	text     string
	literals []string // literals is sorted.
	anchored string
	// compiled is set at its first use, because a Set needs no regular expression for a plain name.
	compiled    *regexp.Regexp
	compileOnce sync.Once
}

// Compiler compiles the patterns of one file, and limits their total size. The zero value is ready for use.
type Compiler struct {
	budget input.PatternBudget
	byText map[string]*Pattern
}

// Compile returns the pattern for a text. Equal texts give the same pattern, and count once towards the limit.
func (c *Compiler) Compile(text string) (*Pattern, error) {
	if known := c.byText[text]; known != nil {
		return known, nil
	}
	if err := c.budget.Add(text); err != nil {
		return nil, err
	}
	anchored, err := input.WholeName(text)
	if err != nil {
		return nil, err
	}
	p := &Pattern{text: text, anchored: anchored, literals: input.Literals(text)}
	slices.Sort(p.literals)
	if c.byText == nil {
		c.byText = map[string]*Pattern{}
	}
	c.byText[text] = p
	return p, nil
}

// MustCompile returns the pattern for a text that is known to be valid.
func MustCompile(text string) *Pattern {
	p, err := new(Compiler).Compile(text)
	if err != nil {
		panic(err)
	}
	return p
}

// String returns the text of the pattern.
func (p *Pattern) String() string { return p.text }

// MatchString reports whether the pattern matches the whole name.
func (p *Pattern) MatchString(name string) bool {
	p.compileOnce.Do(func() { p.compiled = regexp.MustCompile(p.anchored) })
	return p.compiled.MatchString(name)
}

// Literals returns the sorted plain names among the alternatives of the pattern. A dot counts as itself.
func (p *Pattern) Literals() []string { return p.literals }

// Spells reports whether name is among the pattern's Literals.
func (p *Pattern) Spells(name string) bool {
	_, found := slices.BinarySearch(p.literals, name)
	return found
}

// anyCharacter stands for an unescaped dot in a prefix.
const anyCharacter rune = -1

// ending says what follows a prefix in its pattern.
type ending int

const (
	endOfName  ending = iota // Nothing follows.
	anyText                  // ".*" follows.
	expression               // Only the regular expression can tell whether the name matches.
)

// prefix is how the names begin that one alternative of a pattern matches.
type prefix struct {
	characters []rune
	then       ending
}

// setsFlags matches a group such as (?i), which also applies to the alternatives after it.
var setsFlags = regexp.MustCompile(`\(\?[a-zA-Z-]*\)`)

// prefixes returns a prefix for each alternative. Every name that the pattern matches begins with one of them.
func (p *Pattern) prefixes() (all []prefix) {
	alternatives := input.Alternatives(p.text)
	mayQuoteBar := strings.Contains(p.text, "|") && (strings.Contains(p.text, "[") || strings.Contains(p.text, `\Q`))
	hasEmptyAlternative := p.text == "" || strings.Join(alternatives, "|") != p.text
	if mayQuoteBar || hasEmptyAlternative || setsFlags.MatchString(p.text) {
		return []prefix{{then: expression}}
	}
	for _, alternative := range alternatives {
		all = append(all, prefixOf(alternative))
	}
	return all
}

// special has the characters that stand for themselves only after a backslash.
const special = `\.+*?()|[]{}^$`

func prefixOf(alternative string) prefix {
	var characters []rune
	rest := []rune(strings.TrimPrefix(alternative, "^"))
	for {
		if then, isEnd := endingOf(rest); isEnd {
			return prefix{characters, then}
		}
		character, length := firstCharacter(rest)
		if length == 0 {
			// An operator such as "?" can make the last character optional.
			return prefix{characters[:max(0, len(characters)-1)], expression}
		}
		characters = append(characters, character)
		rest = rest[length:]
	}
}

// endingOf reports whether the rest of an alternative needs no regular expression.
func endingOf(rest []rune) (then ending, isEnd bool) {
	if len(rest) > len(".*$") {
		return expression, false
	}
	switch string(rest) {
	case "", "$":
		return endOfName, true
	case ".*", ".*$":
		return anyText, true
	}
	return expression, false
}

// firstCharacter returns the one character that the start of text matches. length is 0 if text starts with anything else.
func firstCharacter(text []rune) (character rune, length int) {
	switch {
	case text[0] == '.':
		return anyCharacter, 1
	case text[0] == '\\' && len(text) > 1 && strings.ContainsRune(special+"-_", text[1]):
		return text[1], 2
	case strings.ContainsRune(special, text[0]):
		return 0, 0
	}
	return text[0], 1
}
