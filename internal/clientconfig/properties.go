package clientconfig

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/magiconair/properties"
	"golang.org/x/text/encoding/charmap"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/secretfile"
)

var (
	librdkafkaKey = regexp.MustCompile(`(?m)^\s*(sasl\.(mechanisms|username|password|oauthbearer\.method)|ssl\.(ca|key|certificate)\.(location|pem))\s*=`)
	javaKey       = regexp.MustCompile(`(?m)^\s*(sasl\.jaas\.config|ssl\.truststore\.)`)
	secretLine    = regexp.MustCompile(`(?m)^\s*[a-z.]+\.(username|password|secret)\s*=.*$`)
	otherFormat   = regexp.MustCompile(`(?m)^(kafka:\s*$|kafka\.brokers:|apiVersion:|\s*(KafkaClient\s*)?\{)|\A\s*-----BEGIN`)
)

// ReadFile returns the text of a properties file. What is not Unicode is read as ISO 8859-1, Java's
// encoding for these files.
func ReadFile(path string) (string, error) {
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return "", secretfile.HidePath(err)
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

// parseProperties follows java.util.Properties and trims the values, as Kafka's ConfigDef does.
// librdkafka's files have no escapes, so a backslash in their credentials is kept.
func parseProperties(text string) (map[string]string, error) {
	if otherFormat.MatchString(text) {
		return nil, errNotProperties
	}
	if librdkafkaKey.MatchString(text) && !javaKey.MatchString(text) {
		text = secretLine.ReplaceAllStringFunc(text, func(line string) string { return strings.ReplaceAll(line, `\`, `\\`) })
	}
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	parsed, err := loader.LoadBytes([]byte(text + "\n\n"))
	if err != nil { // it may quote the text
		return nil, errors.New(`a line has no key or an invalid \u escape; write key=value, and a backslash as \\`)
	}
	values := parsed.Map()
	for key, value := range values {
		values[key] = strings.TrimSpace(value)
	}
	return values, nil
}
