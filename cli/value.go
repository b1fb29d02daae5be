package cli

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// setter parses a flag's text and stores the result. It is a kingpin.Value.
type setter func(text string) error

func (s setter) Set(text string) error { return s(text) }
func (setter) String() string          { return "" }

// repeatable is the value of a flag that may be given several times, or as a YAML list.
type repeatable struct{ setter }

func (repeatable) IsCumulative() bool { return true }

// optionalSwitch is the value of a boolean flag that stays unknown unless it is given.
type optionalSwitch struct{ target *model.Maybe[bool] }

func (s optionalSwitch) Set(text string) error {
	on, err := input.Switch(text)
	*s.target = model.MaybeOf(on, err == nil)
	return err
}

func (optionalSwitch) String() string   { return "" }
func (optionalSwitch) IsBoolFlag() bool { return true }

func parseInto[T any](target *T, parse func(string) (T, error)) setter {
	return func(text string) error {
		v, err := parse(text)
		if err == nil {
			*target = v
		}
		return err
	}
}

func textInto(target *string) setter {
	return func(text string) error { *target = text; return nil }
}

func appendTo(target *[]string, parse func(string) ([]string, error)) repeatable {
	return repeatable{func(text string) error {
		items, err := parse(text)
		*target = append(*target, items...)
		return err
	}}
}

// oneOf calls set with the option that the text names.
func oneOf(set setter, options ...string) setter {
	return func(text string) error {
		option, err := input.Choice(text, options...)
		if err != nil {
			return err
		}
		return set(option)
	}
}

// patternFlag defines a repeatable filter. target matches a name if any of the patterns does.
func (c *commandLine) patternFlag(name, help string, target **regexp.Regexp) {
	var alternatives []string
	c.app.Flag(name, help+" Repeatable.").SetValue(repeatable{func(text string) error {
		pattern, err := input.Pattern(text)
		if pattern == nil {
			return err
		}
		if hint, ok := input.GlobHint(text); ok {
			c.warn("%s: %s is read as a regular expression; for the glob, write ^(%s)$", name, input.Quote(text), hint)
		} else if strings.Contains(text, ",") && !strings.ContainsAny(text, "{[") {
			c.warn("%s: %s matches only names with a comma; for a list, write %s", name, input.Quote(text), strings.Join(input.List(text), "|"))
		}
		if alternatives = append(alternatives, "(?:"+text+")"); len(alternatives) > maxPatterns {
			return fmt.Errorf("more than %d patterns; join them with |", maxPatterns)
		} else if len(alternatives) > 1 {
			pattern, err = input.Pattern(strings.Join(alternatives, "|"))
		}
		*target = pattern
		return err
	}})
}

// maxPatterns bounds the work for one filter, which is recompiled for each pattern.
const maxPatterns = 1000

// parseLogDirs splits a list as in server.properties, unless the whole text is an existing path.
func parseLogDirs(text string) ([]string, error) {
	dirs := input.List(text)
	if _, err := os.Stat(text); err == nil || len(dirs) == 0 {
		return []string{text}, nil // the collector rejects an empty path
	}
	return dirs, nil
}

func parseListenAddresses(text string) ([]string, error) {
	addresses := input.List(text)
	for _, address := range addresses {
		if _, err := input.ListenAddress(address); err != nil {
			return nil, err
		}
	}
	return addresses, nil
}

func parseOptionalURL(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	u, err := input.URL(text)
	if err != nil {
		return "", err
	}
	return u.String(), nil
}
