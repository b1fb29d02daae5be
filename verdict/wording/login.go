package wording

import "regexp"

// Login says whether Kafka's tools need a file of client properties to reach a cluster, as they do with TLS or SASL.
type Login bool

// These are the values of a Login.
const (
	NoLogin    Login = false
	NeedsLogin Login = true
)

// LoginOption names the file of client properties, for Kafka's tools and for this program.
const LoginOption = "--command-config admin.properties"

// AddTo returns a text in which each of Kafka's tools has the option that it needs to log in. That is for people, who paste
// a command. The JSON API leaves the option out, because scripts add their own.
func (l Login) AddTo(text string) string {
	if l == NoLogin {
		return text
	}
	return toolWithServer.ReplaceAllString(text, "$0 "+LoginOption)
}

var toolWithServer = regexp.MustCompile(`\.sh --bootstrap-server \S+`)
