package clientconfig

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/magiconair/properties"
	"golang.org/x/text/encoding/charmap"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/secretfile"
)

var (
	librdkafkaKey = regexp.MustCompile(`(?m)^\s*(sasl\.(mechanisms|username|password|oauthbearer\.method)|ssl\.(ca|key|certificate)\.(location|pem))\s*=`)
	javaKey       = regexp.MustCompile(`(?m)^\s*(sasl\.jaas\.config|ssl\.truststore\.)`)
	secretLine    = regexp.MustCompile(`(?m)^\s*[a-z.]+\.(username|password|secret|extensions)\s*=.*$`)
	otherFormat   = regexp.MustCompile(`(?m)^(kafka:\s*$|kafka\.brokers:|apiVersion:|\s*(KafkaClient\s*)?\{)|\A\s*-----BEGIN`)
	// credentialLine matches the logical lines of a Java file that hold a name or a secret.
	credentialLine = regexp.MustCompile(`(?m)^(sasl\.jaas\.config|[a-z.]+\.(password|secret|credentials\.client\.id))\b.*$`)
	// escape matches a surrogate pair, or else the start of any other escape.
	escape = regexp.MustCompile(`\\u(?i:d[89ab][0-9a-f]{2})\\u(?i:d[c-f][0-9a-f]{2})|\\.`)
)

// ReadFile returns the text of client properties. Kafka's tools read them as ISO 8859-1 even if they
// were saved as UTF-8, so the credentials of a Java file are read that way: the broker gets the same ones.
func ReadFile(path string) (string, error) {
	text, unmarkedUTF8, err := readText(path)
	if !unmarkedUTF8 || !javaKey.MatchString(text) {
		return text, err
	}
	return credentialLine.ReplaceAllStringFunc(logicalLines(text), fromLatin1), nil
}

// readText reads what is not Unicode as ISO 8859-1. unmarkedUTF8 means UTF-8 without a byte order mark.
func readText(path string) (_ string, unmarkedUTF8 bool, _ error) {
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return "", false, secretfile.HidePath(err)
	}
	hasNUL := bytes.Contains(data, []byte{0})
	text, err := input.Text(data)
	if err != nil && !hasNUL {
		text, err = input.Text([]byte(fromLatin1(string(data))))
	}
	if err != nil {
		return "", false, fmt.Errorf("%s: %w", path, err)
	}
	return string(text), utf8.Valid(data) && !hasNUL && !bytes.HasPrefix(data, []byte("\ufeff")), nil
}

func fromLatin1(raw string) string {
	text, _ := charmap.ISO8859_1.NewDecoder().String(raw) // every byte is valid
	return text
}

// encodingWarnings names the credentials in use that are UTF-8 read as ISO 8859-1. The broker's
// refusal of such a password gives no hint of the cause.
func encodingWarnings(file *options) (all []string) {
	for _, key := range slices.Sorted(maps.Keys(file.values)) {
		value := file.values[key]
		raw, err := charmap.ISO8859_1.NewEncoder().String(value)
		if file.read[key] && credentialLine.MatchString(key) && err == nil && raw != value && utf8.ValidString(raw) {
			all = append(all, key+` has UTF-8 characters, but is read as ISO 8859-1, as by Kafka's tools; if the login fails, write them as \uXXXX`)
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

// trim is Java's String.trim. strings.TrimSpace would also remove U+0085 and U+00A0 from a secret.
func trim(value string) string { return strings.TrimFunc(value, func(r rune) bool { return r <= ' ' }) }

// loadProperties follows java.util.Properties. The library joins neither surrogate pairs nor continued keys.
func loadProperties(text string) (map[string]string, error) {
	text = escape.ReplaceAllStringFunc(logicalLines(text), func(match string) string {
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
