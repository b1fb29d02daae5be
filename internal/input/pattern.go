package input

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"

	"gopkg.in/yaml.v3"
)

var (
	globCharacters = regexp.MustCompile(`^[\w.*?|-]+$`)
	globStar       = regexp.MustCompile(`(^|[^.])\*`)
	lookaround     = regexp.MustCompile(`\(\?<?[=!]`)
)

// Pattern compiles a regular expression, or returns nil for an empty one. For a glob that does not
// compile, the error offers the equivalent expression.
func Pattern(text string) (*regexp.Regexp, error) {
	if text == "" {
		return nil, nil
	}
	if _, err := PatternSize(text); err != nil {
		return nil, err
	}
	return regexp.Compile(text)
}

// explainPattern turns the parser's error into advice.
func explainPattern(text string, err error) error {
	fault, ok := errors.AsType[*syntax.Error](err)
	if !ok {
		return err
	}
	if hint, ok := GlobHint(text); ok {
		return invalid(text, "is a glob", "a regular expression: "+hint)
	}
	if lookaround.MatchString(text) {
		return invalid(text, "uses lookahead or lookbehind", "a regular expression in RE2 syntax, with exceptions in a separate pattern")
	}
	return invalid(text, "is malformed ("+fault.Code.String()+")", `a regular expression such as ^orders-.* or .*\.dlq`)
}

// GlobHint reports whether text looks like a glob, such as billing-*, and returns the regular
// expression that matches the same names. Such text may compile, yet mean something else.
func GlobHint(text string) (pattern string, ok bool) {
	if !globCharacters.MatchString(text) || !globStar.MatchString(text) {
		return "", false
	}
	return strings.NewReplacer(".", `\.`, "**", ".*", "*", ".*", "?", ".").Replace(text), true
}

// PatternHint offers a regular expression in place of globs or a comma-separated list.
func PatternHint(pattern string) string {
	parts := strings.Split(pattern, "|")
	if strings.Contains(pattern, ",") && !strings.ContainsAny(pattern, `{[\`) {
		parts = List(strings.Join(parts, ","))
	}
	for i, part := range parts {
		if expr, ok := GlobHint(part); ok {
			parts[i] = expr
		}
	}
	meant := strings.Join(parts, "|")
	if meant == pattern {
		return ""
	}
	return fmt.Sprintf("%s is read as a regular expression; you may mean '%s'", Quote(pattern), meant)
}

// WholeName anchors a valid [Pattern] as Prometheus does in a label matcher, so that it must match the whole name. The
// result is certain to compile.
func WholeName(text string) (anchored string, err error) {
	anchored = "^(?s:" + text + ")$"
	if _, err := syntax.Parse(anchored, syntax.Perl); err != nil {
		return "", explainPattern(text, err)
	}
	return anchored, nil
}

// Patterns returns the text of a regular expression, or joins a list of alternatives. It is empty for a blank value.
func Patterns(n *yaml.Node) (string, error) {
	if n.Kind != yaml.SequenceNode {
		return OptionalScalar(n)
	}
	var patterns []string
	for _, item := range Items(n) {
		pattern, err := OptionalScalar(item)
		if err != nil {
			return "", err
		}
		if strings.Contains(pattern, "(?") { // keep flags such as (?i) from reaching later items
			pattern = fmt.Sprintf("(?:%s)", pattern)
		}
		if pattern != "" {
			patterns = append(patterns, pattern)
		}
	}
	if len(patterns) == 0 {
		return "", errors.New("the list is empty; add a name, or write '.*' to match all")
	}
	return strings.Join(patterns, "|"), nil
}

// Literals returns the plain names among the alternatives of a pattern. A dot counts as itself.
func Literals(pattern string) (names []string) {
	for _, alternative := range Alternatives(pattern) {
		name := unescapeName.Replace(strings.TrimSuffix(strings.TrimPrefix(alternative, "^"), "$"))
		if name != "" && !strings.ContainsAny(name, `\+*?()|[]{}^$`) {
			names = append(names, name)
		}
	}
	return names
}

// Alternatives splits a pattern at each "|" outside parentheses and brackets. It leaves out empty alternatives.
func Alternatives(pattern string) (alternatives []string) {
	depth, from := 0, 0
	for i := 0; i <= len(pattern); i++ {
		switch {
		case i == len(pattern) || pattern[i] == '|' && depth == 0:
			if i > from {
				alternatives = append(alternatives, pattern[from:i])
			}
			from = i + 1
		case pattern[i] == '\\' && i+1 < len(pattern):
			i++
		case pattern[i] == '(' || pattern[i] == '[':
			depth++
		case pattern[i] == ')' || pattern[i] == ']':
			depth--
		}
	}
	return alternatives
}

var unescapeName = strings.NewReplacer(`\.`, ".", `\-`, "-")
