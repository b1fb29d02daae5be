package clientconfig

import (
	"cmp"
	"errors"
	"fmt"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/input"
)

// DefaultKerberosService applies if neither a flag nor the file names the brokers' service.
const DefaultKerberosService = "kafka"

// mergeSASL overrides the file's settings with the flags that are set. It drops those of the file's
// settings that the flags exclude, such as a token endpoint if a token file is given.
func mergeSASL(flags, file login.Settings) login.Settings {
	s := file
	switch {
	case flags.Mechanism != "" && family(flags.Mechanism) != family(file.Mechanism):
		s = login.Settings{}
	case flags.TokenFile != "":
		s = login.Settings{Mechanism: file.Mechanism, Extensions: file.Extensions}
	case flags.TokenURL != "":
		s.Token, s.TokenFile = "", ""
	case file.Token+file.TokenFile != "": // as in Kafka's clients, the token makes the grant unnecessary
		s = login.Settings{Mechanism: file.Mechanism, Extensions: file.Extensions, Token: file.Token, TokenFile: file.TokenFile}
	case flags.PasswordFile != "":
		s.Kerberos.KeytabFile = ""
	}
	if flags.TokenCA != "" {
		s.TokenCAPEM = ""
	}
	for target, flag := range map[*string]string{
		&s.Mechanism:           flags.Mechanism,
		&s.Username:            flags.Username,
		&s.PasswordFile:        flags.PasswordFile,
		&s.TokenFile:           flags.TokenFile,
		&s.TokenURL:            flags.TokenURL,
		&s.TokenScope:          flags.TokenScope,
		&s.TokenAudience:       flags.TokenAudience,
		&s.TokenCA:             flags.TokenCA,
		&s.Extensions:          flags.Extensions,
		&s.Kerberos.ConfigFile: flags.Kerberos.ConfigFile,
		&s.Kerberos.KeytabFile: flags.Kerberos.KeytabFile,
		&s.Kerberos.Realm:      flags.Kerberos.Realm,
		&s.Kerberos.Service:    flags.Kerberos.Service,
	} {
		*target = cmp.Or(flag, *target)
	}
	s.Kerberos.Service = cmp.Or(s.Kerberos.Service, DefaultKerberosService)
	return s
}

// family is equal for mechanisms that take the same credentials.
func family(mechanism string) string {
	switch mechanism = login.Canonical(mechanism); mechanism {
	case "SCRAM-SHA-256", "SCRAM-SHA-512":
		return "PLAIN"
	}
	return mechanism
}

// withFileKeys adds the keys of a properties file that stand for the flag that err names.
func withFileKeys(err error, mechanism string) error {
	const endpoint = "sasl.oauthbearer.token.endpoint.url, or oauth.token.endpoint.uri in sasl.jaas.config"
	keys := map[string]string{
		"username":      "sasl.username, or username in sasl.jaas.config",
		"password-file": "sasl.password, or password in sasl.jaas.config",
		"keytab-file":   "sasl.kerberos.keytab, or keyTab in sasl.jaas.config",
		"token-url":     endpoint,
		"token-file":    endpoint,
		"token-ca-file": "https.ca.location, https.ca.pem, or the ssl.truststore options in sasl.jaas.config",
		"extensions":    "sasl.oauthbearer.extensions, or extension_NAME in sasl.jaas.config",
	}
	switch mechanism {
	case "OAUTHBEARER":
		keys["username"] = "sasl.oauthbearer.client.id, or clientId in sasl.jaas.config"
		keys["password-file"] = "sasl.oauthbearer.client.secret, or clientSecret in sasl.jaas.config"
	case "GSSAPI":
		keys["username"] = "sasl.mechanism and sasl.kerberos.principal, or principal in sasl.jaas.config"
		keys["password-file"] = keys["keytab-file"]
	}
	invalid, ok := errors.AsType[*input.SettingError](err)
	if !ok || keys[invalid.Name] == "" {
		return err
	}
	return fmt.Errorf("%w; see %s", err, keys[invalid.Name])
}
