package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/connection/certstore"
	"kafka-retention-exporter/internal/connection/clientconfig"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

type tlsSettings struct {
	enabled, insecureSkipVerify           bool
	caFile, certFile, keyFile, serverName string
	caPasswordFile, keyPasswordFile       string
}

func (c *commandLine) kafkaFlags() {
	c.app.Flag("kafka.brokers", "Bootstrap brokers as host:port, comma-separated or repeated.").SetValue(appendTo(&c.brokers, input.Addresses))
	c.app.Flag("command-config", "client.properties of Kafka's Java client or librdkafka, for the brokers, TLS and SASL. All other settings override it.").StringVar(&c.commandConfig)
	c.app.Flag("kafka.tls.enabled", "Connect to brokers with TLS.").BoolVar(&c.tls.enabled)
	c.app.Flag("kafka.tls.ca-file", "CA certificates for verifying brokers: PEM, DER, JKS or PKCS12. Defaults to the system's CAs.").StringVar(&c.tls.caFile)
	c.app.Flag("kafka.tls.ca-password-file", "File with the password of a truststore.").StringVar(&c.tls.caPasswordFile)
	c.app.Flag("kafka.tls.cert-file", "Client certificate for mutual TLS: PEM or DER, or a JKS or PKCS12 keystore.").StringVar(&c.tls.certFile)
	c.app.Flag("kafka.tls.key-file", "The client certificate's private key, unless the certificate file holds it.").StringVar(&c.tls.keyFile)
	c.app.Flag("kafka.tls.key-password-file", "File with the password of a keystore or an encrypted key.").StringVar(&c.tls.keyPasswordFile)
	c.app.Flag("kafka.tls.server-name", "Server name to verify in broker certificates. Defaults to each broker's host name.").StringVar(&c.tls.serverName)
	c.app.Flag("kafka.tls.insecure-skip-verify", "Do not verify broker certificates.").BoolVar(&c.tls.insecureSkipVerify)
	c.saslFlags()
}

func (c *commandLine) saslFlags() {
	flag := func(name, help string) *kingpin.FlagClause { return c.app.Flag("kafka.sasl."+name, help) }
	flag("mechanism", "SASL mechanism: "+strings.Join(login.Mechanisms(), ", ")+". SASL is disabled if empty.").StringVar(&c.sasl.Mechanism)
	flag("username", "SASL user name. For OAUTHBEARER, the client ID; for GSSAPI, the principal without its realm.").StringVar(&c.sasl.Username)
	flag("password-file", "File with the password or OAuth client secret, read at each login. Alternatively, set the environment variable "+login.PasswordVariable+".").StringVar(&c.sasl.PasswordFile)
	flag("token-file", "OAUTHBEARER: file with the token, read at each login.").StringVar(&c.sasl.TokenFile)
	flag("token-url", "OAUTHBEARER: token endpoint for the client credentials grant.").StringVar(&c.sasl.TokenURL)
	flag("token-scope", "OAUTHBEARER: space-separated scopes to request.").StringVar(&c.sasl.TokenScope)
	flag("token-audience", "OAUTHBEARER: audience to request.").StringVar(&c.sasl.TokenAudience)
	flag("token-ca-file", "OAUTHBEARER: CA certificates for verifying the token endpoint. Defaults to the system's CAs.").StringVar(&c.sasl.TokenCA)
	flag("extensions", "OAUTHBEARER: SASL extensions such as logicalCluster=lkc-1, comma-separated or repeated.").SetValue(repeatable{func(text string) error {
		c.sasl.Extensions = strings.Trim(c.sasl.Extensions+","+text, ",")
		return nil
	}})
	flag("krb5-file", "GSSAPI: Kerberos configuration file. KRB5_CONFIG replaces the default.").Default("/etc/krb5.conf").StringVar(&c.sasl.Kerberos.ConfigFile)
	flag("keytab-file", "GSSAPI: keytab to use instead of a password, read at each login.").StringVar(&c.sasl.Kerberos.KeytabFile)
	flag("realm", "GSSAPI: the user's realm. Defaults to default_realm in the Kerberos configuration.").StringVar(&c.sasl.Kerberos.Realm)
	flag("service", "GSSAPI: the brokers' Kerberos service name.").Default(clientconfig.DefaultKerberosService).StringVar(&c.sasl.Kerberos.Service)
}

// applyConnection sets the brokers, TLS and SASL of c. A flag's default does not override --command-config.
func (s *settings) applyConnection(c *collector.Config, env login.Lookup) error {
	ifGiven := func(flag string, value bool) model.Maybe[bool] {
		if s.origin[flag] == fromDefault {
			return model.Maybe[bool]{}
		}
		return model.Known(value)
	}
	flags := clientconfig.Flags{CommandConfig: s.commandConfig, Brokers: s.brokers, SASL: s.sasl, TLS: clientconfig.TLSFlags{
		Enabled:            ifGiven("kafka.tls.enabled", s.tls.enabled),
		InsecureSkipVerify: ifGiven("kafka.tls.insecure-skip-verify", s.tls.insecureSkipVerify),

		CAFile: s.tls.caFile, CertFile: s.tls.certFile, KeyFile: s.tls.keyFile, ServerName: s.tls.serverName,
		CAPasswordFile: s.tls.caPasswordFile, KeyPasswordFile: s.tls.keyPasswordFile,
	}}
	if s.origin["kafka.sasl.service"] == fromDefault {
		flags.SASL.Kerberos.Service = ""
	}
	if files, _ := env("KRB5_CONFIG"); files != "" && s.origin["kafka.sasl.krb5-file"] == fromDefault {
		flags.SASL.Kerberos.ConfigFile = files
	}
	result, err := flags.Apply(c, env)
	s.user, s.warnings = result.User, append(s.warnings, result.Warnings...)
	return err
}

// explainTLS adds the settings that fix an error about a store.
func (s *settings) explainTLS(err error) error {
	switch noPassword := errors.Is(err, certstore.ErrNoPassword); {
	case noPassword && s.commandConfig != "":
		return fmt.Errorf("%w; set ssl.truststore.password, ssl.keystore.password or ssl.key.password in %s", err, s.commandConfig)
	case noPassword:
		return fmt.Errorf("%w; set --kafka.tls.ca-password-file for a truststore, --kafka.tls.key-password-file for a key or keystore", err)
	case s.commandConfig != "" && strings.HasPrefix(err.Error(), "kafka.tls"):
		return fmt.Errorf("%w (see %s in %s)", err, storeKeys(err), s.commandConfig)
	}
	return err
}

// storeKeys names the properties that give the store of a TLS error.
func storeKeys(err error) string {
	if strings.Contains(err.Error(), "read CA file") {
		return "ssl.truststore.location, ssl.truststore.certificates, ssl.ca.location or ssl.ca.pem"
	}
	return "ssl.keystore.location, ssl.keystore.key, ssl.certificate.location, ssl.key.location or ssl.key.pem"
}
