// Package clientconfig combines the connection flags with the client.properties of Kafka's Java client or of
// librdkafka. A flag overrides the file. The file and all secrets are read again for each connection.
//
// Package clientoptions decides about the options that it does not use. Errors name keys and never quote a secret.
package clientconfig

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/clientoptions"
	"kafka-retention-exporter/internal/input"
)

// Config holds the connection settings of a properties file.
type Config struct {
	Brokers    []string
	ClientID   string
	TLSEnabled bool
	TLS        collector.TLSFiles
	SASL       login.Settings
	Unused     []string // keys and JAAS options without effect, such as acks
	Warnings   []string // where the login may differ from the intended one
}

var (
	protocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}
	// securityKey matches an undocumented key that may be meant to decide who logs in or who is trusted.
	securityKey = regexp.MustCompile(`(?i)ssl|tls|sasl|security|jaas|keystore|truststore|kerberos|oauth|^(username|password|extension_|clientsecret|aws|https\.ca\.)`)
	// protocolRepeat matches what Connect, Streams and brokers have besides security.protocol.
	protocolRepeat = regexp.MustCompile(`^(producer|consumer|admin|security)\.`)
)

// Parse reads the text of a properties file, and the files and variables in its placeholders.
func Parse(text string, env login.Lookup) (Config, error) {
	values, err := parseProperties(text)
	if err != nil {
		return Config{}, err
	}
	file := newOptions(values)
	file.expand = newProviders(file, env).expand

	c := Config{ClientID: file.get("client.id")}
	if c.Brokers, err = input.Addresses(file.get("bootstrap.servers", "metadata.broker.list")); err != nil {
		file.fail("bootstrap.servers or metadata.broker.list", err.Error())
	}
	protocol := file.oneOf("security.protocol", protocols...)
	if c.TLSEnabled = strings.HasSuffix(protocol, "SSL"); c.TLSEnabled {
		c.TLS = readTLS(file)
	}
	var jaasUnused []string
	if strings.HasPrefix(protocol, "SASL") {
		c.SASL, jaasUnused = readSASL(file, env)
	}
	c.Warnings = slices.Concat(mskWarnings(c.SASL.AWS), encodingWarnings(text, file), file.warnings)
	for _, key := range file.unread() {
		if reason := whyRefused(key, values, protocol); reason != "" {
			file.fail(displayKey(key), reason)
		}
		c.Unused = append(c.Unused, displayKey(key))
	}
	c.Unused = append(c.Unused, jaasUnused...)
	return c, file.err
}

var errNotProperties = errors.New("want client properties with lines such as security.protocol=SASL_SSL; YAML goes into --config.file, and a JAAS entry after sasl.jaas.config=")

// springPrefix precedes the client properties in the configuration of Spring Boot.
const springPrefix = "spring.kafka.properties."

// whyRefused returns why a key that was not read cannot be skipped, or "" if it can.
func whyRefused(key string, values map[string]string, protocol string) string {
	if strings.HasPrefix(key, "config.providers") {
		return ""
	}
	row := clientoptions.Find(clientoptions.Property, key)
	if protocol == "" && protocolRepeat.MatchString(key) {
		row = clientoptions.Row{} // it may be meant for this client, which would connect in plaintext
	}
	isTLS, isSASL := strings.HasPrefix(key, "ssl."), strings.HasPrefix(key, "sasl.")
	switch {
	case row.Handling == clientoptions.Ignored:
		return ""
	case strings.HasPrefix(key, springPrefix) && securityKey.MatchString(key):
		return "remove " + springPrefix + " from the start of each key, and give the brokers as bootstrap.servers"
	case protocol == "" && slices.Contains(protocols, strings.ToUpper(values[key])):
		return "unknown key; write security.protocol"
	case protocol == "" && (isTLS || isSASL):
		return fmt.Sprintf("needs security.protocol, one of %s", strings.Join(protocols, ", "))
	case isTLS && !strings.HasSuffix(protocol, "SSL"), isSASL && !strings.HasPrefix(protocol, "SASL"):
		return "" // turned off by the protocol, as in Kafka's clients
	case row.Handling == clientoptions.Refused:
		return row.Reason
	case row.Handling == clientoptions.Honoured && isSASL && values["sasl.mechanism"]+values["sasl.mechanisms"]+values[jaasKey] == "":
		return "is not used by GSSAPI, the default; set sasl.mechanism"
	case row.Handling == clientoptions.Honoured:
		return "" // for another mechanism, or overridden
	case !securityKey.MatchString(key):
		return ""
	case !strings.Contains(key, "."):
		return `unknown key; if it continues sasl.jaas.config, end the line before it with \`
	}
	return "this security setting is unknown; correct or remove it"
}

var knownKeyShape = regexp.MustCompile(`^([a-zA-Z][a-zA-Z0-9_-]{0,20}(\.[a-zA-Z0-9_-]{1,30})+|acks|retries|debug|username|password|(?i:kafka|ssl|sasl|security)[_-][\w-]+)$`)

// displayKey hides what does not look like a key: a stray line may be part of a secret.
func displayKey(key string) string {
	if knownKeyShape.MatchString(key) {
		return key
	}
	return "(a line without a property name)"
}
