package security

import (
	"strings"

	"kafka-retention-exporter/connection/diagnosis"
)

// strimziJars are Strimzi's OAuth client and what it needs besides Kafka's jars.
var strimziJars = []string{
	"io.strimzi:kafka-oauth-client:0.16.2:jar", "io.strimzi:kafka-oauth-common:0.16.2:jar", "com.nimbusds:nimbus-jose-jwt:9.37.2:jar",
}

// The beginnings of files. Those that end in a login module lack its options and the semicolon.
const (
	saslPlain   = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
	plainJAAS   = "sasl.jaas.config=<security>.plain.PlainLoginModule required "
	plainLogin  = saslPlain + plainJAAS
	alice       = `username="alice" password="alice-secret";`
	scramJAAS   = "sasl.jaas.config=<security>.scram.ScramLoginModule required "
	scramLogin  = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n" + scramJAAS
	krb5Login   = "security.protocol=SASL_PLAINTEXT\nsasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required "
	oauthModule = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=<security>.oauthbearer.OAuthBearerLoginModule required "
	oauthLogin  = "sasl.login.callback.handler.class=<security>.oauthbearer.OAuthBearerLoginCallbackHandler\nsasl.login.retry.backoff.max.ms=200\n" + oauthModule
	strimzi     = "sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler\n" + oauthModule
	strimziApp  = strimzi + `oauth.client.id="app" oauth.client.secret="secret" `
	endpoint    = "\nsasl.oauthbearer.token.endpoint.url="
	app         = `clientId="app" clientSecret="secret" `
	tokenCA     = `ssl.truststore.type="PEM" ssl.truststore.location="<dir>/ca.pem" `
	trustPEM    = "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location="
	trustCA     = trustPEM + "<dir>/ca.pem\n"
	keystore    = trustCA + "ssl.keystore.password=store-secret\nssl.keystore.location="
	noHostCheck = "ssl.endpoint.identification.algorithm=\n"
	providers   = "config.providers=env,file,dir\nconfig.providers.env.class=<provider>.EnvVarConfigProvider\n" +
		"config.providers.file.class=<provider>.FileConfigProvider\nconfig.providers.dir.class=<provider>.DirectoryConfigProvider\n"
)

// anonymous is the principal of a TLS client without a certificate.
const anonymous = "ANONYMOUS"

var javaShapes = []shape{
	// The syntax of properties.
	{"PLAIN", "sasl", plainLogin + alice, same("alice")},
	{"colon and space as separators", "sasl", "security.protocol : SASL_PLAINTEXT\n\t sasl.mechanism PLAIN\n" + plainJAAS + alice, same("alice")},
	{"trailing spaces", "sasl", "security.protocol=SASL_PLAINTEXT  \nsasl.mechanism=PLAIN\t\n" + plainJAAS + alice + "  ", same("alice")},
	{"protocol in lower case", "sasl", "security.protocol=sasl_plaintext\nsasl.mechanism=PLAIN\n" + plainJAAS + alice, same("alice")},
	{"the last of duplicate keys", "sasl", plainLogin + alice + "\n" + plainJAAS + `username="bob" password="bob-secret";`, same("bob")},
	{"continuation inside a password", "sasl", plainLogin + "\\\n  username=\"alice\" \\\n\tpassword=\"alice-\\\n    secret\";", same("alice")},
	{"continuation with CRLF", "sasl", strings.ReplaceAll(plainLogin+"\\\n  "+alice+"\n", "\n", "\r\n"), same("alice")},
	{"CR as the line end", "sasl", strings.ReplaceAll(plainLogin+"\\\n  "+alice+"\n", "\n", "\r"), same("alice")},
	{"continuation inside a key", "sasl", saslPlain + "sasl.jaas.\\\n  config=<security>.plain.PlainLoginModule required " + alice, same("alice")},
	{"continuation at the end of the file", "sasl", plainLogin + alice + `\`, same("alice")},
	{"a comment is not continued", "sasl", plainLogin + alice + "\n! old \\\n" + plainJAAS + `username="bob" password="bob-secret";` + "\n# " + plainJAAS + alice, same("bob")},
	{"escapes of Properties.store", "sasl", plainLogin + `username\="symbols" password\="a\=b\:c\#d\!e;f g//h/*i*/";`, same("symbols")},
	{"Unicode escape", "sasl", plainLogin + `username="umlaut" password="p\u00E4ss";`, same("umlaut")},
	{"surrogate pair", "sasl", plainLogin + `username="emoji" password="a\ud83d\udd11b";`, same("emoji")},
	{"ISO 8859-1", "sasl", plainLogin + "username=\"umlaut\" password=\"p\xe4ss\";", same("umlaut")},
	{"UTF-8, which Java reads as ISO 8859-1", "sasl", plainLogin + `username="bytes" password="päss";`, rejected("bytes", "sasl.jaas.config")},
	{"dollar signs", "sasl", plainLogin + `username="dollar" password="a${b}c$d";`, same("dollar")},
	{"keys of other clients", "sasl", "acks=all\ngroup.id=g\nschema.registry.ssl.truststore.location=/none\nbasic.auth.user.info=a:b\n" + plainLogin + alice, same("alice")},
	{"JAAS wins over librdkafka's keys", "sasl", "sasl.username=bob\nsasl.password=bob-secret\n" + plainLogin + alice, same("alice")},

	// The syntax of JAAS.
	{"JAAS with single quotes", "sasl", plainLogin + `username='quotes' password='a"b\\'c';`, same("quotes")},
	{"JAAS with an escaped quote", "sasl", plainLogin + `username="quotes" password="a\\"b'c";`, same("quotes")},
	{"JAAS with a backslash", "sasl", plainLogin + `username="backslash" password="a\\\\tb";`, same("backslash")},
	{"JAAS with tab and octal escapes", "sasl", plainLogin + `username="t\\141b" password="a\\tb";`, same("tab")},
	{"JAAS keeps spaces in quotes", "sasl", plainLogin + `username = "spaces" password = " a b " ;`, same("spaces")},
	{"JAAS keeps leading zeros", "sasl", plainLogin + `username=digits password="007";`, same("digits")},
	{"JAAS without quotes", "sasl", plainLogin + `username=word password=a-b_c$d.e;`, same("word")},
	{"JAAS with comments", "sasl", plainLogin + `/* username="bob" */ ` + alice + ` // password="bob-secret";`, same("alice")},
	{"JAAS with a comment after a word", "sasl", plainLogin + `username=alice/*bob*/ password="alice-secret";`, same("alice")},
	{"JAAS with a comment over lines", "sasl", plainLogin + `/* a\nb */ // c\n` + alice, same("alice")},
	{"JAAS with a quoted option name", "sasl", plainLogin + `"username"="alice" password="alice-secret";`, same("alice")},
	{"JAAS with duplicate options", "sasl", plainLogin + `username="bob" password="bob-secret" ` + alice, same("alice")},
	{"JAAS with another flag", "sasl", saslPlain + "sasl.jaas.config=<security>.plain.PlainLoginModule SUFFICIENT " + alice, same("alice")},
	{"JAAS copied from a broker", "sasl", plainLogin + `user_bob="bob-secret" ` + alice, same("alice")},
	{"wrong password", "sasl", plainLogin + `username="alice" password="alice-secret ";`, fails("Invalid username or password", diagnosis.WrongCredentials)},

	// SCRAM and Kerberos.
	{"SCRAM-SHA-512", "sasl", scramLogin + `username="carol" password="carol-secret";`, same("carol")},
	{"SCRAM-SHA-256 over TLS", "sasl-tls", trustCA + "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\n" + scramJAAS + `username="carol" password="carol-secret";`, same("carol")},
	{"SCRAM name with = and comma", "sasl", scramLogin + `username="a=b,c" password="carol-secret";`, same("a=b,c")},
	{"SCRAM password is not normalized", "sasl", scramLogin + `username="heidi" password="p\u00e4ss\u00a0\u2168";`, same("heidi")},
	{"SCRAM with a delegation token", "sasl", scramLogin + `username="<token-id>" password="<token-hmac>" tokenauth="true";`, same("alice")},
	{"Kerberos keytab", "sasl", krb5Login + `useKeyTab=true storeKey=true keyTab="<keytab>" principal="dave@` + realm + `";` + "\nsasl.kerberos.service.name=kafka", same("dave")},
	{"Kerberos with a broker's IP address", "sasl-tls", trustCA + krb5Login + `useKeyTab=true keyTab="<keytab>" principal="dave" serviceName="kafka";` + "\nsecurity.protocol=SASL_SSL", same("dave")},
	{"Kerberos with the default realm", "sasl", krb5Login + `useKeyTab=true doNotPrompt=true keyTab="<keytab>" principal="dave" serviceName="kafka";`, same("dave")},

	// Config providers.
	{"environment provider", "sasl", providers + plainLogin + `username="${env:LOGIN_USER}" password="${env:LOGIN_PASSWORD}";`, same("bob")},
	{"file provider", "sasl", providers + plainLogin + `username="${file:<dir>/secrets.properties:user}" password="${file:<dir>/secrets.properties:password}";`, same("bob")},
	{"file provider reads UTF-8", "sasl", providers + plainLogin + `username="umlaut" password="${file:<dir>/secrets.properties:umlaut}";`, same("umlaut")},
	{"file provider keeps spaces", "sasl", providers + plainLogin + `username="spaces" password="${file:<dir>/secrets.properties:spaces}";`, same("spaces")},
	{"directory provider", "sasl", providers + "config.providers.dir.param.allowed.paths=<dir>\n" + plainLogin + `username="bob" password="${dir:<dir>:password}";`, same("bob")},
	{"directory provider keeps spaces", "sasl", providers + plainLogin + `username="spaces" password="${dir:<dir>:spaces}";`, same("spaces")},
	{"placeholder without a provider", "sasl", oauthLogin + `clientId="app" clientSecret="${vault:a:b}";` + endpoint + "<http>/token", refused("app:${vault:a:b}", "sasl.jaas.config")},

	// Trust in the broker.
	{"JKS truststore without its password", "tls", "security.protocol=SSL\nssl.truststore.location=<dir>/ca.jks", same(anonymous)},
	{"PKCS12 truststore", "tls", "security.protocol=SSL\nssl.truststore.type=PKCS12\nssl.truststore.location=<dir>/ca.p12\nssl.truststore.password=store-secret", same(anonymous)},
	{"two CAs", "tls", trustPEM + "<dir>/both.pem", same(anonymous)},
	{"TLS 1.2 with one cipher suite", "tls", trustCA + "ssl.enabled.protocols=TLSv1.2\nssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", same(anonymous)},
	{"wrong CA", "tls", trustPEM + "<dir>/foreign.pem", fails("PKIX path", diagnosis.UnknownCA)},
	{"the system's CAs", "tls", "security.protocol=SSL", fails("PKIX path", diagnosis.UnknownCA)},
	{"wrong CA without a host check", "tls", noHostCheck + trustPEM + "<dir>/foreign.pem", fails("PKIX path", diagnosis.UnknownCA)},
	{"librdkafka's switch does not turn verification off", "tls", "enable.ssl.certificate.verification=false\n" + trustPEM + "<dir>/foreign.pem", fails("PKIX path", diagnosis.UnknownCA)},
	{"librdkafka's switch beside JAAS", "sasl-tls", "enable.ssl.certificate.verification=false\n" + plainLogin + alice + "\nsecurity.protocol=SASL_SSL", fails("PKIX path", diagnosis.UnknownCA)},
	{"the broker's own certificate as the truststore", "tls", trustPEM + "<dir>/broker.crt", same(anonymous)},
	{"the keystore's CA is not trusted", "tls", "security.protocol=SSL\nssl.keystore.password=store-secret\nssl.keystore.location=<dir>/erin.p12", fails("PKIX path", diagnosis.UnknownCA)},
	{"a keystore as the truststore", "tls", "security.protocol=SSL\nssl.truststore.password=store-secret\nssl.truststore.location=<dir>/erin.jks", fails("PKIX path", diagnosis.UnknownCA)},
	{"a PKCS12 keystore as the truststore", "tls", "security.protocol=SSL\nssl.truststore.password=store-secret\nssl.truststore.location=<dir>/erin.p12", fails("PKIX path", diagnosis.UnknownCA)},
	{"expired certificate", "expired", noHostCheck + trustCA, fails("NotAfter", diagnosis.CertificateDates)},
	{"a client's certificate on the broker", "client-usage", noHostCheck + trustCA, fails("Extended key usage", diagnosis.TLSFailed)},
	{"host name in another case", "dns-name", trustCA, same(anonymous)},
	{"wrong host name", "other-name", trustCA, fails("No subject alternative DNS name", diagnosis.WrongHostName)},
	{"wrong host name without a host check", "other-name", noHostCheck + trustCA, same(anonymous)},
	{"host in the common name", "common-name", trustCA, same(anonymous)},
	{"IP address in the common name", "common-name-ip", trustCA, fails("No subject alternative names", diagnosis.WrongHostName)},

	// Client certificates.
	{"JKS keystore", "tls", keystore + "<dir>/erin.jks", same("CN=erin")},
	{"JKS with a key password", "tls", keystore + "<dir>/key-password.jks\nssl.key.password=key-secret", same("CN=frank")},
	{"JKS with keys from two CAs", "tls", keystore + "<dir>/mallory-frank.jks", same("CN=frank")},
	{"JKS with two keys from one CA", "tls", keystore + "<dir>/erin-frank.jks", other("CN=frank", "CN=erin")},
	{"PKCS12 keystore of the default type", "tls", keystore + "<dir>/erin.p12", same("CN=erin")},
	{"PKCS12 with an intermediate CA", "tls", keystore + "<dir>/grace.p12\nssl.keystore.type=PKCS12", same("CN=grace")},
	{"PKCS12 with keys from two CAs", "tls", keystore + "<dir>/mallory-frank.p12", refused("CN=frank", "ssl.keystore.location")},
	{"JCEKS keystore", "tls", keystore + "<dir>/erin.jceks\nssl.keystore.type=JCEKS", refused("CN=erin", "ssl.keystore.type")},
	{"a certificate that the broker does not ask for", "tls", keystore + "<dir>/mallory.p12", same(anonymous)},
	{"one PKCS12 store with a key and a trusted CA", "tls", "security.protocol=SSL\nssl.truststore.password=store-secret\nssl.truststore.location=<dir>/ca-erin.p12\n" +
		"ssl.keystore.password=store-secret\nssl.keystore.location=<dir>/ca-erin.p12", same("CN=erin")},
	{"PEM keystore", "tls", trustCA + "ssl.keystore.type=PEM\nssl.keystore.location=<dir>/grace.pem", same("CN=grace")},
	{"inline PEM", "tls", "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.certificates=<ca.pem>\n" +
		"ssl.keystore.type=PEM\nssl.keystore.certificate.chain=<erin.crt>\nssl.keystore.key=<erin.key>", same("CN=erin")},
	{"inline encrypted key", "tls", trustCA + "ssl.keystore.type=PEM\nssl.keystore.certificate.chain=<erin.crt>\nssl.keystore.key=<encrypted.key>\nssl.key.password=key-secret", same("CN=erin")},
	{"SASL wins over the certificate", "sasl-tls", keystore + "<dir>/erin.jks\n" + plainLogin + alice + "\nsecurity.protocol=SASL_SSL", same("alice")},
	{"SSL ignores the SASL settings", "tls", plainLogin + alice + "\n" + keystore + "<dir>/erin.jks", same("CN=erin")},

	// OAuth. The identity is "client:secret parameters {extensions}".
	{"OAuth in JAAS", "sasl", oauthLogin + app + `scope="kafka api://a/.default";` + endpoint + "<http>/token", same("app:secret scope=kafka api://a/.default")},
	{"OAuth properties win over JAAS", "sasl", oauthLogin + app + `scope="old";` + endpoint + "<http>/token\nsasl.oauthbearer.scope=new\n" +
		"sasl.oauthbearer.client.credentials.client.id=other\nsasl.oauthbearer.client.credentials.client.secret=hers", same("other:hers scope=new")},
	{"OAuth secret with +/=", "sasl", oauthLogin + `clientId="a@b" clientSecret="a+b/c=%41";` + endpoint + "<http>/token", same("a@b:a+b/c=%41")},
	{"OAuth with urlencode", "sasl", oauthLogin + `clientId="a@b" clientSecret="a+b/c= d";` + endpoint + "<http>/token\nsasl.oauthbearer.header.urlencode=true", same("a%40b:a%2Bb%2Fc%3D+d")},
	{"OAuth with urlencode of ~ and *", "sasl", oauthLogin + `clientId="app" clientSecret="a~b*c";` + endpoint + "<http>/token\nsasl.oauthbearer.header.urlencode=true", same("app:a%7Eb*c")},
	{"OAuth credentials are trimmed", "sasl", oauthLogin + `clientId=" app " clientSecret=" secret ";` + endpoint + "<http>/token", same("app:secret")},
	{"OAuth scope that is already encoded", "sasl", oauthLogin + app + `scope="a%20b+c";` + endpoint + "<http>/token", same("app:secret scope=a b c")},
	{"OAuth scope with urlencode", "sasl", oauthLogin + app + `scope="a+b%20";` + endpoint + "<http>/token\nsasl.oauthbearer.header.urlencode=true", same("app:secret scope=a+b%20")},
	{"OAuth without expires_in", "sasl", oauthLogin + app + ";" + endpoint + "<http>/no-expiry", same("app:secret")},
	{"OAuth with a fraction in expires_in", "sasl", oauthLogin + app + ";" + endpoint + "<http>/fraction", same("app:secret")},
	{"OAuth with a query in the URL", "sasl", oauthLogin + app + ";" + endpoint + "<http>/token?tenant=a", same("app:secret tenant=a")},
	{"OAuth extensions", "sasl", oauthLogin + app + `extension_logicalCluster="lkc-1" extension_identityPoolId="pool-1";` + endpoint + "<http>/token", same("app:secret {identityPoolId=pool-1, logicalCluster=lkc-1}")},
	{"OAuth extension with a comma", "sasl", oauthLogin + app + `extension_identityPoolId="pool-1,pool-2" extension_trace="a,b=c";` + endpoint + "<http>/token", same("app:secret {identityPoolId=pool-1,pool-2, trace=a,b=c}")},
	{"OAuth token at file:", "sasl", oauthLogin + ";" + endpoint + "file:<dir>/jwt", same("from-a-file")},
	{"OAuth token at file:// beside a client ID", "sasl", oauthLogin + app + ";" + endpoint + "file://<dir>/jwt", same("from-a-file")},
	{"OAuth over TLS", "sasl", oauthLogin + app + tokenCA + ";" + endpoint + "<https>/token", same("app:secret")},
	{"OAuth endpoint with the wrong CA", "sasl", oauthLogin + app + `ssl.truststore.type="PEM" ssl.truststore.location="<dir>/foreign.pem";` + endpoint + "<https>/token", fails("PKIX path", diagnosis.NoCredentials)},
	{"OAuth endpoint is not trusted by the brokers' CA", "sasl-tls", trustCA + oauthLogin + app + ";" + endpoint + "<https>/token\nsecurity.protocol=SASL_SSL", fails("PKIX path", diagnosis.NoCredentials)},
	{"OAuth endpoint with the wrong host name", "sasl", oauthLogin + app + tokenCA + ";" + endpoint + "<https-other-name>/token", fails("No subject alternative names", diagnosis.NoCredentials)},
	{"OAuth JWT bearer grant", "sasl", oauthLogin + ";" + endpoint + "<http>/token\nsasl.oauthbearer.assertion.file=<dir>/assertion\n" +
		"sasl.oauthbearer.jwt.retriever.class=<security>.oauthbearer.JwtBearerJwtRetriever", refused(": grant=urn:ietf:params:oauth:grant-type:jwt-bearer", "sasl.oauthbearer.")},
	{"OAuth with an unsecured token", "sasl", oauthModule + `unsecuredLoginStringClaim_sub="ivan";`, refused("ivan", "unsecuredLoginStringClaim_sub")},

	// Strimzi's OAuth client.
	{"Strimzi client credentials", "sasl", strimziApp + `oauth.token.endpoint.uri="<http>/token" oauth.scope="a b" oauth.audience="kafka" oauth.sasl.extension.pool="p";`, same("app:secret scope=a b audience=kafka {pool=p}")},
	{"Strimzi secret with +/=", "sasl", strimzi + `oauth.client.id="app" oauth.client.secret="a+b/c=" oauth.token.endpoint.uri="<http>/token";`, same("app:a+b/c=")},
	{"Strimzi with retries and metrics", "sasl", strimziApp + `oauth.token.endpoint.uri="<http>/token" oauth.http.retries="2" oauth.enable.metrics="false";`, same("app:secret")},
	{"Strimzi with an inline CA", "sasl", strimziApp + `oauth.token.endpoint.uri="<https>/token" oauth.ssl.truststore.type="PEM" oauth.ssl.truststore.certificates="<ca.jaas>";`, same("app:secret")},
	{"Strimzi with the wrong CA", "sasl", strimziApp + `oauth.token.endpoint.uri="<https>/token" oauth.ssl.truststore.type="PEM" oauth.ssl.truststore.location="<dir>/foreign.pem";`, fails("retrieving token", diagnosis.NoCredentials)},
	{"Strimzi with a CA file", "sasl", strimziApp + `oauth.token.endpoint.uri="<https>/token" oauth.ssl.truststore.type="PEM" oauth.ssl.truststore.location="<dir>/ca.pem";`, same("app:secret")},
	{"Strimzi without a host check", "sasl", strimziApp + `oauth.token.endpoint.uri="<https-other-name>/token" oauth.ssl.endpoint.identification.algorithm="" ` +
		`oauth.ssl.truststore.type="PEM" oauth.ssl.truststore.location="<dir>/ca.pem";`, same("app:secret")},
	{"Strimzi with the wrong CA and no host check", "sasl", strimziApp + `oauth.token.endpoint.uri="<https>/token" oauth.ssl.endpoint.identification.algorithm="" ` +
		`oauth.ssl.truststore.type="PEM" oauth.ssl.truststore.location="<dir>/foreign.pem";`, fails("retrieving token", diagnosis.NoCredentials)},
	{"Strimzi token", "sasl", strimzi + `oauth.access.token="<jwt>";`, same("from-a-file")},
	{"Strimzi token wins over client credentials", "sasl", strimziApp + `oauth.token.endpoint.uri="<http>/token" oauth.access.token="<jwt>";`, same("from-a-file")},
	{"Strimzi token file", "sasl", strimzi + `oauth.access.token.location="<dir>/jwt";`, same("from-a-file")},
	{"Strimzi refresh token", "sasl", strimziApp + `oauth.token.endpoint.uri="<http>/token" oauth.refresh.token="r";`, refused("app:secret grant=refresh_token refresh_token=r", "oauth.refresh.token")},
	{"Strimzi password grant", "sasl", strimziApp + `oauth.token.endpoint.uri="<http>/token" oauth.password.grant.username="u" oauth.password.grant.password="p";`, refused("app:secret grant=password username=u", "oauth.password.grant.")},
}
