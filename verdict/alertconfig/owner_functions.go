package alertconfig

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"text/template"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/memo"
)

const (
	// maxEstimate limits a generous estimate of a function's result, which is made before the function runs.
	maxEstimate = 4 * input.MiB
	// maxWidth is the largest width or precision that wideVerb lets through.
	maxWidth          = 999
	patternCacheBytes = 8 << 20
	bytesOfSizeUnit   = 200 // A compiled expression takes at most about this much for each unit of input.PatternSize.
)

var (
	errLongText = fmt.Errorf("the text is %w: the limit is %s", input.ErrTooLarge, maxOwnerText)
	// wideVerb matches a verb of printf whose width or precision has four digits, or comes from an argument.
	wideVerb = regexp.MustCompile(`%[^a-zA-Z%]*(\*|\d{4})`)
)

// ownerFunctions returns the functions of a template. It replaces the built-in ones that can make a text longer,
// because a few lines could otherwise double a text until the memory is full.
func ownerFunctions() template.FuncMap {
	patterns := memo.New(patternCacheBytes, compilePattern, func(_ string, p compiledPattern) int { return p.bytes })
	return template.FuncMap{
		"toUpper": strings.ToUpper,
		"toLower": strings.ToLower,
		"match": func(pattern, text string) (bool, error) {
			p := patterns.Get(pattern)
			return p.err == nil && p.MatchString(text), p.err
		},
		"reReplaceAll": func(pattern, replacement, text string) (string, error) {
			return patterns.Get(pattern).replaceAll(replacement, text)
		},
		"printf":   limitedPrintf,
		"print":    limited(fmt.Sprint),
		"println":  limited(fmt.Sprintln),
		"html":     limited(template.HTMLEscaper),
		"js":       limited(template.JSEscaper),
		"urlquery": limited(template.URLQueryEscaper),
	}
}

// buildText calls build unless the estimate of its result is too large, and then checks the real length.
func buildText(estimate int64, build func() string) (string, error) {
	if estimate > int64(maxEstimate) {
		return "", errLongText
	}
	text := build()
	if len(text) > int(maxOwnerText) {
		return "", errLongText
	}
	return text, nil
}

func printedLength(arguments []any) (length int64) {
	for _, argument := range arguments {
		length += int64(len(fmt.Sprint(argument)))
	}
	return length
}

func limited(join func(...any) string) func(...any) (string, error) {
	return func(arguments ...any) (string, error) {
		return buildText(printedLength(arguments), func() string { return join(arguments...) })
	}
}

func limitedPrintf(format string, arguments ...any) (string, error) {
	if err := checkFormat(format); err != nil {
		return "", err
	}
	verbs := int64(strings.Count(format, "%"))
	estimate := (verbs + 1) * (maxWidth + printedLength(arguments))
	return buildText(estimate, func() string { return fmt.Sprintf(format, arguments...) })
}

func checkFormat(format string) error {
	if wideVerb.MatchString(strings.ReplaceAll(format, "%%", "%v")) {
		return errors.New("a width or precision of printf must be a number of at most three digits")
	}
	return nil
}

// compiledPattern is a regular expression of a template, or the reason why it cannot be used.
type compiledPattern struct {
	*regexp.Regexp
	bytes int
	err   error
}

func compilePattern(text string) compiledPattern {
	size, err := input.PatternSize(text)
	if err != nil {
		return compiledPattern{bytes: len(text), err: err}
	}
	compiled, err := regexp.Compile(text)
	return compiledPattern{compiled, size * bytesOfSizeUnit, err}
}

func (p compiledPattern) replaceAll(replacement, text string) (string, error) {
	if p.err != nil {
		return "", p.err
	}
	// There is at most a match for each position, and a reference such as $1 copies at most the text over all matches.
	estimate := int64(len(text)+1) * int64(len(replacement)+1)
	return buildText(estimate, func() string { return p.ReplaceAllString(text, replacement) })
}
