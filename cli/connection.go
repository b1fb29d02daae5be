package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"kafka-retention-exporter/cli/clientconfig"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/certstore"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/internal/input"
)

func (c *commandLine) kafkaFlags() {
	c.app.Flag("kafka.brokers", "Bootstrap brokers as host:port, comma-separated or repeated.").SetValue(appendTo(&c.connection.Brokers, input.Addresses))
	c.app.Flag("command-config", "client.properties of Kafka's Java client or librdkafka, for the brokers, TLS and SASL. All other settings override it.").StringVar(&c.connection.CommandConfig)
	c.app.Flag("kafka.tls.enabled", "Connect to brokers with TLS.").SetValue(optionalSwitch{&c.connection.TLSEnabled})
	c.app.Flag("kafka.tls.ca-file", "CA certificates for verifying brokers: PEM, DER, JKS or PKCS12. Defaults to the system's CAs.").StringVar(&c.connection.TLS.CA)
	c.app.Flag("kafka.tls.ca-password-file", "File with the password of a truststore.").StringVar(&c.connection.CAPasswordFile)
	c.app.Flag("kafka.tls.cert-file", "Client certificate for mutual TLS: PEM or DER, or a JKS or PKCS12 keystore.").StringVar(&c.connection.TLS.Cert)
	c.app.Flag("kafka.tls.key-file", "The client certificate's private key, unless the certificate file holds it.").StringVar(&c.connection.TLS.Key)
	c.app.Flag("kafka.tls.key-password-file", "File with the password of a keystore or an encrypted key.").StringVar(&c.connection.KeyPasswordFile)
	c.app.Flag("kafka.tls.server-name", "Server name to verify in broker certificates. Defaults to each broker's host name.").StringVar(&c.connection.TLS.ServerName)
	c.app.Flag("kafka.tls.insecure-skip-verify", "Do not verify broker certificates.").SetValue(optionalSwitch{&c.connection.InsecureSkipVerify})
	c.saslFlags()
}

func (c *commandLine) saslFlags() {
	flag := func(name, help string) *kingpin.FlagClause { return c.app.Flag("kafka.sasl."+name, help) }
	flag("mechanism", "SASL mechanism: "+strings.Join(login.Mechanisms(), ", ")+". SASL is disabled if empty.").StringVar(&c.connection.SASL.Mechanism)
	flag("username", "SASL user name. For OAUTHBEARER, the client ID; for GSSAPI, the principal without its realm.").StringVar(&c.connection.SASL.Username)
	flag("password-file", "File with the password or OAuth client secret, read at each login. Alternatively, set the environment variable "+login.PasswordVariable+".").StringVar(&c.connection.SASL.PasswordFile)
	flag("token-file", "OAUTHBEARER: file with the token, read at each login.").StringVar(&c.connection.SASL.TokenFile)
	flag("token-url", "OAUTHBEARER: token endpoint for the client credentials grant.").StringVar(&c.connection.SASL.TokenURL)
	flag("token-scope", "OAUTHBEARER: space-separated scopes to request.").StringVar(&c.connection.SASL.TokenScope)
	flag("token-audience", "OAUTHBEARER: audience to request.").StringVar(&c.connection.SASL.TokenAudience)
	flag("token-ca-file", "OAUTHBEARER: CA certificates for verifying the token endpoint. Defaults to the system's CAs.").StringVar(&c.connection.SASL.TokenCA)
	flag("extensions", "OAUTHBEARER: SASL extensions such as logicalCluster=lkc-1, comma-separated or repeated.").SetValue(repeatable{func(text string) error {
		c.connection.SASL.Extensions = strings.Trim(c.connection.SASL.Extensions+","+text, ",")
		return nil
	}})
	flag("krb5-file", "GSSAPI: Kerberos configuration file. KRB5_CONFIG replaces the default.").Default("/etc/krb5.conf").StringVar(&c.connection.SASL.Kerberos.ConfigFile)
	flag("keytab-file", "GSSAPI: keytab to use instead of a password, read at each login.").StringVar(&c.connection.SASL.Kerberos.KeytabFile)
	flag("realm", "GSSAPI: the user's realm. Defaults to default_realm in the Kerberos configuration.").StringVar(&c.connection.SASL.Kerberos.Realm)
	flag("service", "GSSAPI: the brokers' Kerberos service name.").Default(clientconfig.DefaultKerberosService).StringVar(&c.connection.SASL.Kerberos.Service)
}

// applyConnection sets the brokers, TLS and SASL of c. A flag's default does not override --command-config.
func (s *settings) applyConnection(c *collector.Config, env login.Lookup) error {
	flags := s.connection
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
	file := s.connection.CommandConfig
	invalid, named := errors.AsType[*input.SettingError](err)
	switch noPassword := errors.Is(err, certstore.ErrNoPassword); {
	case noPassword && file != "":
		return fmt.Errorf("%w; set ssl.truststore.password, ssl.keystore.password or ssl.key.password in %s", err, file)
	case noPassword:
		return fmt.Errorf("%w; set --kafka.tls.ca-password-file for a truststore, --kafka.tls.key-password-file for a key or keystore", err)
	case file != "" && named && invalid.Name == "kafka.tls":
		return fmt.Errorf("%w (see %s in %s)", err, storeKeys(err), file)
	}
	return err
}

// storeKeys names the properties that give the store of a TLS error.
func storeKeys(err error) string {
	if errors.Is(err, kafkaconn.ErrReadCA) {
		return "ssl.truststore.location, ssl.truststore.certificates, ssl.ca.location or ssl.ca.pem"
	}
	return "ssl.keystore.location, ssl.keystore.key, ssl.certificate.location, ssl.key.location or ssl.key.pem"
}
