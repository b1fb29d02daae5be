package clientconfig

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

const jaasSpace = `(?:\s|/\*(?:[^*]|\*+[^*/])*\*+/|//.*(?:\n|$))*` // with comments

var (
	jaasModule = regexp.MustCompile(`^` + jaasSpace + `([\w.$]+)\s+(?i:required|requisite|sufficient|optional)`)
	jaasOption = optionPattern(`(?:/*[^\s"';=“”‘’\x80-\x9f/*]|\*)+`)
	// looseJAASOption also takes unquoted values that Java refuses, such as one that ends with a slash.
	looseJAASOption = optionPattern(`[^\s"';=“”‘’]+`)
	jaasEnd         = regexp.MustCompile(`^` + jaasSpace + `;` + jaasSpace + `$`)
	jaasEscape      = regexp.MustCompile(`\\([0-3][0-7]{2}|[0-7]{1,2}|.)`)

	errJAAS = errors.New(`want one entry like org.apache.kafka.common.security.scram.ScramLoginModule required username="u" password="p"; ` +
		`with straight quotes, the final semicolon, and \ at the end of each continued line`)
)

// optionPattern matches an option, and captures its name and its value in double, single or no quotes.
func optionPattern(unquoted string) *regexp.Regexp {
	return regexp.MustCompile(`^` + jaasSpace + `["']?([\w.$-]+)["']?\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|(` + unquoted + `))`)
}

// parseJAAS reads one login module entry as Kafka's JaasConfig does, or else loosely.
func parseJAAS(text string) (module string, values map[string]string, err error) {
	module, values, err = parseJAASWith(jaasOption, text)
	if err != nil {
		return parseJAASWith(looseJAASOption, text)
	}
	return module, values, nil
}

func parseJAASWith(option *regexp.Regexp, text string) (module string, values map[string]string, err error) {
	match := jaasModule.FindStringSubmatch(text)
	if match == nil {
		return "", nil, errJAAS
	}
	module, values = match[1], map[string]string{}
	for text = text[len(match[0]):]; !jaasEnd.MatchString(text); text = text[len(match[0]):] {
		if match = option.FindStringSubmatch(text); match == nil {
			return "", nil, errJAAS
		}
		values[match[1]] = jaasEscape.ReplaceAllStringFunc(match[2]+match[3], unescapeJAAS) + match[4]
	}
	return module, values, nil
}

// unescapeJAAS decodes one escape of java.io.StreamTokenizer.
func unescapeJAAS(escape string) string {
	code := escape[1:]
	if n, err := strconv.ParseUint(code, 8, 8); err == nil {
		return string(rune(n))
	}
	if i := strings.Index("abfnrtv", code); i >= 0 {
		return "\a\b\f\n\r\t\v"[i : i+1]
	}
	return code
}
