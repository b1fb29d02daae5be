package clientconfig

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/magiconair/properties"
	"golang.org/x/text/encoding/charmap"

	"kafka-retention-exporter/internal/input"
)

var (
	librdkafkaKey = regexp.MustCompile(`(?m)^\s*(sasl\.(mechanisms|username|password|oauthbearer\.method)|ssl\.(ca|key|certificate)\.(location|pem))\s*=`)
	javaKey       = regexp.MustCompile(`(?m)^\s*(sasl\.jaas\.config|ssl\.truststore\.)`)
	secretLine    = regexp.MustCompile(`(?m)^\s*[a-z.]+\.(username|password|secret|extensions)\s*=.*$`)
	otherFormat   = regexp.MustCompile(`(?m)^(kafka:\s*$|kafka\.brokers:|apiVersion:|\s*(KafkaClient\s*)?\{)|\A\s*-----BEGIN`)
	// nonASCIICredential matches a logical line with a name or a secret, and captures its key.
	nonASCIICredential = regexp.MustCompile(`(?m)^(sasl\.jaas\.config|[a-z.]+\.(?:password|secret|credentials\.client\.id))\b.*[^[:ascii:]]`)
	// edgeSpace matches the spaces outside ASCII around a value, as a copy from a web page leaves them.
	edgeSpace = regexp.MustCompile(`(?m)(?:(^[^=\n]*=)[ \t]*[^\P{Zs} ][\p{Zs}\t]*|[^\P{Zs} ][\p{Zs}\t]*$)`)
	// escape matches a surrogate pair, or else the start of any other escape.
	escape = regexp.MustCompile(`\\u(?i:d[89ab][0-9a-f]{2})\\u(?i:d[c-f][0-9a-f]{2})|\\.`)
)

// ReadFile returns the text of a properties file. What is not Unicode is read as ISO 8859-1.
func ReadFile(path string) (string, error) {
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return "", input.HideSecretPath(err)
	}
	text, err := input.Text(data)
	if err != nil && !bytes.Contains(data, []byte{0}) {
		data, _ = charmap.ISO8859_1.NewDecoder().Bytes(data) // every byte is valid
		text, err = input.Text(data)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return string(text), nil
}

// encodingWarnings names the credentials in use that Kafka's tools may read differently. They take a
// UTF-8 file for ISO 8859-1. The exporter does not, because that would change passwords that work.
func encodingWarnings(text string, file *options) (all []string) {
	if !javaKey.MatchString(text) {
		return nil
	}
	for _, line := range nonASCIICredential.FindAllStringSubmatch(logicalLines(text), -1) {
		if key := line[1]; file.read[key] {
			all = append(all, key+` has characters outside ASCII, which Kafka's tools misread in a UTF-8 file; write them as \uXXXX, so that both send the same`)
		}
	}
	return all
}

// parseProperties reads client properties and trims the values, as Kafka's ConfigDef does.
// librdkafka's files have no escapes, so a backslash in their credentials is kept.
func parseProperties(text string) (map[string]string, error) {
	if otherFormat.MatchString(text) {
		return nil, errNotProperties
	}
	if librdkafkaKey.MatchString(text) && !javaKey.MatchString(text) {
		text = secretLine.ReplaceAllStringFunc(text, func(line string) string { return strings.ReplaceAll(line, `\`, `\\`) })
	}
	values, err := loadProperties(text)
	for key, value := range values {
		values[key] = trim(value)
	}
	return values, err
}

// trim is Java's String.trim. It keeps a no-break space that is written as \u00a0.
func trim(value string) string { return strings.TrimFunc(value, func(r rune) bool { return r <= ' ' }) }

// loadProperties follows java.util.Properties. The library joins neither surrogate pairs nor continued keys.
func loadProperties(text string) (map[string]string, error) {
	text = edgeSpace.ReplaceAllString(logicalLines(text), "$1 ")
	text = escape.ReplaceAllStringFunc(text, func(match string) string {
		if len(match) == len(`\ud800\udc00`) {
			_ = json.Unmarshal([]byte(`"`+match+`"`), &match) // JSON has the same escape
		}
		return match
	})
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	parsed, err := loader.LoadBytes([]byte(text + "\n"))
	if err != nil { // it may quote the text
		return nil, errors.New(`a line has no key or an invalid \u escape; write key=value, and a backslash as \\`)
	}
	return parsed.Map(), nil
}

// logicalLines joins continued lines, and drops indentation and comments.
func logicalLines(text string) string {
	var joined strings.Builder
	continued := false
	for line := range strings.Lines(text) {
		line = strings.TrimLeft(strings.TrimRight(line, "\r\n"), " \t\f")
		if !continued && strings.IndexAny(line, "#!") == 0 {
			continue
		}
		backslashes := len(line) - len(strings.TrimRight(line, `\`))
		continued = backslashes%2 == 1
		if continued {
			joined.WriteString(line[:len(line)-1])
		} else {
			joined.WriteString(line + "\n")
		}
	}
	return joined.String()
}
