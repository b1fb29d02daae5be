package clientconfig

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/clientoptions"
)

const (
	jaasKey         = "sasl.jaas.config"
	kafkaSecurity   = "org.apache.kafka.common.security."
	loginHandlerKey = "sasl.login.callback.handler.class"
)

// moduleMechanisms maps a login module to its mechanisms. Kafka's client takes a user and password
// from either of the first two.
var moduleMechanisms = map[string][]string{
	kafkaSecurity + "plain.PlainLoginModule":             {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"},
	kafkaSecurity + "scram.ScramLoginModule":             {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"},
	kafkaSecurity + "oauthbearer.OAuthBearerLoginModule": {"OAUTHBEARER"},
	"com.sun.security.auth.module.Krb5LoginModule":       {"GSSAPI"},
	mskPackage + "IAMLoginModule":                        {"AWS_MSK_IAM"},
}

// readSASL also returns the JAAS options that have no effect.
func readSASL(file *options, env login.Lookup) (s login.Settings, unused []string) {
	file.oneOf("sasl.mechanism", login.Mechanisms()...)
	file.oneOf("sasl.mechanisms", login.Mechanisms()...)
	mechanism := cmp.Or(strings.ToUpper(file.get("sasl.mechanism", "sasl.mechanisms")), "GSSAPI") // both clients' default
	jaas := readJAAS(file, mechanism)
	if mechanism == "OAUTHBEARER" && unshaded(file.get(loginHandlerKey)) == mskOAuth {
		mechanism = "AWS_MSK_IAM" // MSK's IAM listener accepts both mechanisms for the same identity
	}
	checkClasses(file, mechanism)
	switch mechanism {
	case "AWS_MSK_IAM":
		s.AWS = readMSK(jaas)
	case "OAUTHBEARER":
		s = readOAuth(file, jaas, env)
	case "GSSAPI":
		s = readKerberos(file, jaas)
	default:
		s.Username = first(setting{jaas, "username"}, setting{file, "sasl.username"})
		s.Password = first(setting{jaas, "password"}, setting{file, "sasl.password"})
		s.DelegationToken = mechanism != "PLAIN" && jaas.boolean("tokenauth", false)
	}
	s.Mechanism = mechanism

	unused = jaas.unread()
	for _, key := range unused {
		switch row := clientoptions.Find(clientoptions.JAAS, key); row.Handling {
		case clientoptions.Honoured, clientoptions.Ignored: // as in Java, if it is for another mechanism
		case clientoptions.Refused:
			jaas.fail(key, row.Reason)
		default:
			jaas.fail(key, "this option is unknown; correct or remove it")
		}
	}
	if jaas.err != nil {
		file.fail(jaasKey, jaas.err.Error())
	}
	return s, unused
}

func readJAAS(file *options, mechanism string) *options {
	text := file.get(jaasKey)
	if text == "" {
		return newOptions(map[string]string{})
	}
	module, values, err := parseJAAS(text)
	switch mechanisms, known := moduleMechanisms[unshaded(module)]; {
	case err != nil:
		file.fail(jaasKey, err.Error())
		values = map[string]string{}
	case !known:
		file.fail(jaasKey, "login module "+module+" is not supported; use that of PLAIN, SCRAM, OAUTHBEARER, Kerberos or MSK IAM")
	case !slices.Contains(mechanisms, mechanism):
		file.fail("sasl.mechanism", fmt.Sprintf("%s does not fit the login module; want %s", mechanism, strings.Join(mechanisms, " or ")))
	}
	return newOptions(values)
}

// checkClasses refuses Java classes that may log in differently from the built-in mechanism.
func checkClasses(file *options, mechanism string) {
	const (
		authenticator = kafkaSecurity + "authenticator."
		reason        = "Java classes cannot be loaded; remove it, and give the credentials in sasl.jaas.config"
	)
	loginHandlers := []string{authenticator + "AbstractLogin$DefaultLoginCallbackHandler"}
	clientHandlers := []string{
		authenticator + "SaslClientCallbackHandler", kafkaSecurity + "kerberos.KerberosClientCallbackHandler",
		kafkaOAuth + "internals.OAuthBearerSaslClientCallbackHandler",
	}
	whyNoLoginHandler := reason
	switch mechanism {
	case "AWS_MSK_IAM":
		loginHandlers, clientHandlers = append(loginHandlers, mskOAuth, mskHandler), append(clientHandlers, mskOAuth, mskHandler)
	case "OAUTHBEARER":
		loginHandlers, whyNoLoginHandler = oauthHandlers, whyNoOAuthHandler(file.get(loginHandlerKey))
	}
	file.only(loginHandlerKey, whyNoLoginHandler, loginHandlers...)
	file.only("sasl.client.callback.handler.class", reason, clientHandlers...)
	file.only("sasl.login.class", reason, authenticator+"DefaultLogin", kafkaSecurity+"kerberos.KerberosLogin", kafkaOAuth+"internals.OAuthBearerRefreshingLogin")
}
