package clientconfig

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/clientoptions"
)

const (
	oauthPrefix    = "sasl.oauthbearer."
	kafkaOAuth     = kafkaSecurity + "oauthbearer."
	kafkaHandler   = kafkaOAuth + "OAuthBearerLoginCallbackHandler"
	strimziHandler = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler"
)

var oauthHandlers = []string{kafkaHandler, kafkaOAuth + "secured.OAuthBearerLoginCallbackHandler", strimziHandler}

func whyNoOAuthHandler(class string) string {
	if strings.HasSuffix(class, ".GcpLoginCallbackHandler") {
		return "Google's Java handler cannot be loaded; run the local auth server of github.com/googleapis/managedkafka, and write " +
			loginHandlerKey + "=" + kafkaHandler + ", " + oauthPrefix + "token.endpoint.url=http://localhost:14293, " +
			`and clientId="unused" clientSecret="unused" in sasl.jaas.config`
	}
	return "Java classes cannot be loaded; use " + kafkaHandler + " or Strimzi's, with client credentials or a token file in " + oauthPrefix + "token.endpoint.url"
}

// readOAuth reads a token or the client credentials grant, as Kafka, librdkafka and Strimzi spell them.
func readOAuth(file, jaas *options, env login.Lookup) login.Settings {
	isStrimzi := strings.EqualFold(file.get(loginHandlerKey), strimziHandler)
	if isStrimzi {
		addStrimziVariables(jaas, env)
	}
	// either prefers the spelling that the file's handler reads.
	either := func(strimziKey string, others ...setting) string {
		if isStrimzi {
			return first(append([]setting{{jaas, strimziKey}}, others...)...)
		}
		return first(append(others, setting{jaas, strimziKey})...)
	}
	property := func(name string) setting { return setting{file, oauthPrefix + name} }
	checkGrant(file, jaas)
	s := login.Settings{
		Username:       either("oauth.client.id", property("client.credentials.client.id"), setting{jaas, "clientId"}, property("client.id")),
		Password:       either("oauth.client.secret", property("client.credentials.client.secret"), setting{jaas, "clientSecret"}, property("client.secret")),
		TokenURL:       either("oauth.token.endpoint.uri", property("token.endpoint.url")),
		TokenScope:     either("oauth.scope", property("scope"), setting{jaas, "scope"}),
		TokenAudience:  jaas.get("oauth.audience"),
		TokenURLEncode: readURLEncode(file),
		Token:          jaas.get("oauth.access.token"),
		TokenFile:      jaas.get("oauth.access.token.location"),
		Extensions:     readExtensions(file, jaas),

		TokenCA:         withoutProbe(either("oauth.ssl.truststore.location", setting{jaas, "ssl.truststore.location"}, setting{file, "https.ca.location"})),
		TokenCAPEM:      either("oauth.ssl.truststore.certificates", setting{jaas, "ssl.truststore.certificates"}, setting{file, "https.ca.pem"}),
		TokenCAPassword: either("oauth.ssl.truststore.password", setting{jaas, "ssl.truststore.password"}),
	}
	if !isStrimzi {
		s.Username, s.Password = trim(s.Username), trim(s.Password)
		// Kafka's clients put the scope into the form as it is, so the endpoint decodes it.
		scope, err := url.QueryUnescape(s.TokenScope)
		if err == nil && !s.TokenURLEncode {
			s.TokenScope = scope
		}
	}
	if s.TokenCA != "" && s.TokenCAPEM != "" {
		s.TokenCAPEM = ""
		file.warn("the token endpoint's CAs", "are given as a file, which is used, and as text; keep one of them")
	}
	jaas.oneOf("ssl.truststore.type", storeTypes...)
	jaas.oneOf("oauth.ssl.truststore.type", storeTypes...)
	const identification = "oauth.ssl.endpoint.identification.algorithm"
	s.TokenHostUnchecked = isStrimzi && jaas.has(identification) && jaas.oneOf(identification, "https") == ""
	if endpoint, err := url.Parse(s.TokenURL); err == nil && endpoint.Scheme == "file" {
		s.TokenURL, s.TokenFile = "", cmp.Or(endpoint.Path, endpoint.Opaque)
	}
	return s
}

// readURLEncode need not refuse a value, because the encoded form is also tried if the endpoint refuses the plain one.
func readURLEncode(file *options) bool {
	const key = oauthPrefix + "header.urlencode"
	value := cmp.Or(file.get(key), "false")
	on, err := strconv.ParseBool(strings.ToLower(value))
	if err != nil {
		file.warn(key, "is neither true nor false, and counts as false")
	}
	return on
}

// checkGrant refuses what selects another way to get the token.
func checkGrant(file, jaas *options) {
	reason := clientoptions.OtherGrant
	file.only(oauthPrefix+"jwt.retriever.class", reason, kafkaOAuth+"ClientCredentialsJwtRetriever", kafkaOAuth+"DefaultJwtRetriever", kafkaOAuth+"FileJwtRetriever")
	file.only(oauthPrefix+"grant.type", reason, "client_credentials")
	file.only(oauthPrefix+"metadata.authentication.type", reason, "none")
	jaas.only("oauth.client.credentials.grant.type", reason, "client_credentials")
	file.oneOf(oauthPrefix+"method", "oidc")
	if file.boolean("enable.sasl.oauthbearer.unsecure.jwt", false) {
		file.fail("enable.sasl.oauthbearer.unsecure.jwt", clientoptions.UnsecuredToken)
	}
	for _, name := range []string{"client.id", "client.secret"} { // aliases in librdkafka
		if file.has(oauthPrefix+name) && file.has(oauthPrefix+"client.credentials."+name) {
			file.get(oauthPrefix+"client.credentials."+name, oauthPrefix+name)
		}
	}
}

// addStrimziVariables overrides JAAS options from the environment, as Strimzi's handler does:
// OAUTH_CLIENT_ID or oauth.client.id sets oauth.client.id.
func addStrimziVariables(jaas *options, env login.Lookup) {
	for _, row := range clientoptions.Rows(clientoptions.JAAS) {
		for _, key := range row.Options() {
			if !strings.HasPrefix(key, "oauth.") || strings.HasSuffix(key, "*") {
				continue
			}
			for _, name := range []string{key, strings.ToUpper(strings.ReplaceAll(key, ".", "_"))} {
				if value, ok := env(name); ok {
					jaas.values[key] = strings.TrimRight(value, "\r\n")
				}
			}
		}
	}
}

// readExtensions returns the SASL extensions in the form of sasl.oauthbearer.extensions.
func readExtensions(file, jaas *options) string {
	all := file.get(oauthPrefix + "extensions")
	for _, key := range jaas.unread() {
		for _, prefix := range []string{"extension_", "oauth.sasl.extension."} {
			name, ok := strings.CutPrefix(key, prefix)
			if !ok {
				continue
			}
			value := jaas.get(key)
			if strings.Contains(value, "=") {
				value = strings.ReplaceAll(value, ",", `\,`)
			}
			all = strings.TrimPrefix(all+","+name+"="+value, ",")
		}
	}
	return all
}
