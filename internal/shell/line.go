// Package shell builds the commands that a person pastes. A command stays a value until it is printed, because only then is it
// known whether it gets a login option. JSON and the state file have none, so that a script can add its own.
package shell

import "strings"

// Login says whether a command needs a file of client properties to reach a cluster, as it does with TLS or SASL.
type Login bool

// These are the values of a Login.
const (
	NoLogin    Login = false
	NeedsLogin Login = true
)

// LoginOption names the file of client properties, for Kafka's tools and for this program.
const LoginOption = "--command-config admin.properties"

// Bootstrap is the address of the cluster. The reader sets the variable.
const Bootstrap = `"$BOOTSTRAP"`

// Line is a command, a part of one, or several. The zero value is empty.
type Line struct{ plain, withLogin string }

// Text returns words that are quoted already, and are the same with a login.
func Text(words string) Line { return Line{words, words} }

// Address returns words that end with the address of a cluster. The login option follows them.
func Address(words string) Line { return Line{words, words + " " + LoginOption} }

// Tool returns the start of a command for one of Kafka's scripts, such as kafka-configs.sh.
func Tool(script string) Line { return Address(script + " --bootstrap-server " + Bootstrap) }

// Add returns the line followed by a text, which must begin with its own separator.
func (l Line) Add(text string) Line { return Line{l.plain + text, l.withLogin + text} }

// Join returns the lines with a separator between them.
func Join(lines []Line, separator string) Line {
	plain, withLogin := make([]string, len(lines)), make([]string, len(lines))
	for i, l := range lines {
		plain[i], withLogin[i] = l.plain, l.withLogin
	}
	return Line{strings.Join(plain, separator), strings.Join(withLogin, separator)}
}

// For returns the text of the line, with the login option if that is needed.
func (l Line) For(login Login) string {
	if login == NeedsLogin {
		return l.withLogin
	}
	return l.plain
}

// String returns the text without a login option.
func (l Line) String() string { return l.plain }

// IsEmpty reports whether there is no command.
func (l Line) IsEmpty() bool { return l.plain == "" }
