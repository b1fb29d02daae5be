// Package human formats names and quantities for people to read, and names for a shell.
//
// Names are untrusted: any Kafka client can choose a group ID, with any characters.
package human

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Escape makes text safe for one line of a terminal. Control characters, invisible formatting
// characters and invalid UTF-8 become escapes such as \n and \x1b. Backslashes are kept, so escaping
// twice, or escaping a shell command, changes nothing.
func Escape(text string) string {
	if visible(text) {
		return text
	}
	var out strings.Builder
	for char := range strings.SplitSeq(text, "") {
		if !visible(char) {
			char = strings.Trim(strconv.Quote(char), `"`)
		}
		out.WriteString(char)
	}
	return out.String()
}

func visible(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsGraphic(r) })
}

// ShellQuote quotes text as one shell argument on one line. Text that [Escape] would change uses the
// $'...' form of bash and zsh. A shell without that form still sees one harmless argument.
func ShellQuote(text string) string {
	if visible(text) {
		return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
	}
	var out strings.Builder
	for _, b := range []byte(text) {
		switch {
		case b == 0: // a real NUL would end the argument, which could then name another group
			out.WriteString(`\\000`)
		case b < ' ' || b > '~' || b == '\'' || b == '\\' || b == '!':
			fmt.Fprintf(&out, `\%03o`, b)
		default:
			out.WriteByte(b)
		}
	}
	return "$'" + out.String() + "'"
}

// plainCharacters have no special meaning in a shell.
const plainCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:/@+,-"

// ShellWord is like [ShellQuote], but returns text unchanged if it needs no quotes.
func ShellWord(text string) string {
	if isPlain := text != "" && strings.TrimLeft(text, plainCharacters) == ""; isPlain {
		return text
	}
	return ShellQuote(text)
}

// List joins up to limit names and counts the rest, as in "a, b and 3 more".
func List(names []string, limit int) string {
	var shown []string
	for _, name := range names[:min(limit, len(names))] {
		shown = append(shown, Name(name))
	}
	if len(names) <= limit {
		return strings.Join(shown, ", ")
	}
	return strings.Join(shown, ", ") + " and " + Int(len(names)-limit) + " more"
}

// Name returns a name as it is, or two quotes for the empty one, which Kafka allows as a group's ID.
func Name(name string) string { return cmp.Or(name, `""`) }
