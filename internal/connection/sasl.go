package connection

import (
	"cmp"

	"kafka-retention-exporter/collector/login"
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

// fileKeys names the keys that a file needs for a mechanism.
func fileKeys(mechanism string) string {
	switch family(mechanism) {
	case "OAUTHBEARER":
		return "sasl.oauthbearer.token.endpoint.url, sasl.oauthbearer.client.id and .secret, or sasl.jaas.config"
	case "GSSAPI":
		return "sasl.mechanism, principal and keyTab in sasl.jaas.config, or sasl.kerberos.principal and sasl.kerberos.keytab"
	}
	return "username and password in sasl.jaas.config, or sasl.username and sasl.password"
}
