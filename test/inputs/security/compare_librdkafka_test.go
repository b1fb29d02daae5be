package security

import "kafka-retention-exporter/connection/diagnosis"

// The beginnings of files.
const (
	rdPlain = "security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\n"
	rdTLS   = "security.protocol=ssl\nssl.ca.location="
	rdCA    = rdTLS + "<dir>/ca.pem\n"
	rdErin  = rdCA + "ssl.certificate.location=<dir>/erin.crt\nssl.key.location="
	rdOIDC  = "security.protocol=sasl_plaintext\nsasl.mechanisms=OAUTHBEARER\nsasl.oauthbearer.method=oidc\nsasl.oauthbearer.client.id=app\n"
	rdApp   = rdOIDC + "sasl.oauthbearer.client.secret=secret"
)

var librdkafkaShapes = []shape{
	// PLAIN and SCRAM.
	{"PLAIN", "sasl", rdPlain + "sasl.username=alice\nsasl.password=alice-secret", same("alice")},
	{"aliases of keys", "sasl", "metadata.broker.list=<sasl>\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=alice\nsasl.password=alice-secret", same("alice")},
	{"brokers with a protocol", "sasl", "bootstrap.servers=SASL_PLAINTEXT://<sasl>\n" + rdPlain + "sasl.username=alice\nsasl.password=alice-secret", same("alice")},
	{"password with symbols", "sasl", rdPlain + "sasl.username=symbols\nsasl.password=a=b:c#d!e;f g//h/*i*/", same("symbols")},
	{"password with quotes", "sasl", rdPlain + "sasl.username=quotes\nsasl.password=a\"b'c", same("quotes")},
	{"a backslash is no escape", "sasl", rdPlain + "sasl.username=backslash\nsasl.password=a\\tb", same("backslash")},
	{"UTF-8", "sasl", rdPlain + "sasl.username=umlaut\nsasl.password=päss", same("umlaut")},
	{"comments, CRLF and duplicates", "sasl", rdPlain + "sasl.username=alice\r\nsasl.username=bob \r\n# sasl.username=alice\r\nsasl.password=bob-secret\r\n", same("bob")},
	{"tuning keys", "sasl", rdPlain + "sasl.username=bob\nsasl.password=bob-secret\nsocket.keepalive.enable=true\napi.version.request=true\nsasl.kerberos.min.time.before.relogin=0", same("bob")},
	{"wrong password", "sasl", rdPlain + "sasl.username=alice\nsasl.password=\"alice-secret\"", fails("Invalid username or password", diagnosis.WrongCredentials)},
	{"SCRAM over TLS", "sasl-tls", rdCA + "security.protocol=sasl_ssl\nsasl.mechanisms=SCRAM-SHA-512\nsasl.username=carol\nsasl.password=carol-secret", same("carol")},
	{"SCRAM name with = and comma", "sasl", "security.protocol=sasl_plaintext\nsasl.mechanisms=SCRAM-SHA-256\nsasl.username=a=b,c\nsasl.password=carol-secret", same("a=b,c")},

	// Trust in the broker.
	{"CA file", "tls", rdCA, same(anonymous)},
	{"CA directory", "tls", rdTLS + "<dir>/hashed", same(anonymous)},
	{"OpenSSL's name of a cipher suite", "tls", rdCA + "ssl.cipher.suites=ECDHE-ECDSA-AES256-GCM-SHA384", same(anonymous)},
	{"wrong CA", "tls", rdTLS + "<dir>/foreign.pem", fails("certificate verify failed", diagnosis.UnknownCA)},
	{"the system's CAs", "tls", rdTLS + "probe", fails("certificate verify failed", diagnosis.UnknownCA)},
	{"wrong CA without a host check", "tls", rdTLS + "<dir>/foreign.pem\nssl.endpoint.identification.algorithm=none", fails("certificate verify failed", diagnosis.UnknownCA)},
	{"wrong CA without verification", "tls", rdTLS + "<dir>/foreign.pem\nenable.ssl.certificate.verification=false", same(anonymous)},
	{"expired certificate", "expired", rdCA, fails("certificate verify failed", diagnosis.CertificateDates)},
	{"wrong host name", "other-name", rdCA, fails("certificate verify failed", diagnosis.WrongHostName)},
	{"wrong host name without a host check", "other-name", rdCA + "ssl.endpoint.identification.algorithm=none", same(anonymous)},
	{"host in the common name", "common-name", rdCA, same(anonymous)},
	{"revocation list", "tls", rdCA + "ssl.crl.location=<dir>/ca.crl", refused(anonymous, "ssl.crl.location")},

	// Client certificates.
	{"PEM certificate and key", "tls", rdErin + "<dir>/erin.key", same("CN=erin")},
	{"key encrypted with AES", "tls", rdErin + "<dir>/erin-aes.key\nssl.key.password=key-secret", same("CN=erin")},
	{"key in OpenSSL's traditional format", "tls", rdErin + "<dir>/erin-traditional.key\nssl.key.password=key-secret", same("CN=erin")},
	{"one file with the key and an intermediate CA", "tls", rdCA + "ssl.certificate.location=<dir>/grace.pem\nssl.key.location=<dir>/grace.pem", same("CN=grace")},
	{"PKCS12 keystore", "tls", rdCA + "ssl.keystore.location=<dir>/frank.p12\nssl.keystore.password=store-secret", same("CN=frank")},
	{"PEM files beside a keystore", "tls", rdErin + "<dir>/erin.key\nssl.keystore.location=<dir>/frank.p12\nssl.keystore.password=store-secret", refused("CN=frank", "ssl.keystore.location")},

	// OAuth. The identity is "client:secret parameters {extensions}".
	{"OIDC", "sasl", rdApp + endpoint + "<http>/token\nsasl.oauthbearer.scope=kafka api://a/.default", same("app:secret scope=kafka api://a/.default")},
	{"OIDC secret with +/=", "sasl", rdOIDC + "sasl.oauthbearer.client.secret=a+b/c=%41" + endpoint + "<http>/token", same("app:a+b/c=%41")},
	{"OIDC secret with a backslash", "sasl", rdOIDC + `sasl.oauthbearer.client.secret=a\tb` + endpoint + "<http>/token", same(`app:a\tb`)},
	{"OIDC scope that is already encoded", "sasl", rdApp + endpoint + "<http>/token\nsasl.oauthbearer.scope=a%20b", same("app:secret scope=a b")},
	{"OIDC without expires_in", "sasl", rdApp + endpoint + "<http>/no-expiry", same("app:secret")},
	{"OIDC with a fraction in expires_in", "sasl", rdApp + endpoint + "<http>/fraction", same("app:secret")},
	{"OIDC URL without a scheme", "sasl", rdApp + endpoint + "<http-host>/token", same("app:secret")},
	{"OIDC extensions", "sasl", rdApp + endpoint + "<http>/token\nsasl.oauthbearer.extensions=logicalCluster=lkc-1,identityPoolId=pool-1", same("app:secret {identityPoolId=pool-1, logicalCluster=lkc-1}")},
	{"OIDC extension with an escaped comma", "sasl", rdApp + endpoint + "<http>/token\n" + `sasl.oauthbearer.extensions=identityPoolId=pool-1\,pool-2`, same("app:secret {identityPoolId=pool-1,pool-2}")},
	{"OIDC over TLS", "sasl", rdApp + endpoint + "<https>/token\nhttps.ca.location=<dir>/ca.pem", same("app:secret")},
	{"OIDC endpoint with the system's CAs", "sasl", rdApp + endpoint + "<https>/token\nhttps.ca.location=probe", fails("Failed to acquire", diagnosis.NoCredentials)},
	{"OIDC without TLS beside the system's CAs", "sasl", rdApp + endpoint + "<http>/token\nhttps.ca.location=probe", same("app:secret")},
	{"OIDC endpoint with the wrong host name", "sasl", rdApp + endpoint + "<https-other-name>/token\nhttps.ca.location=<dir>/ca.pem", fails("certificate", diagnosis.NoCredentials)},
	{"OAuth with an unsecured token", "sasl", "security.protocol=sasl_plaintext\nsasl.mechanisms=OAUTHBEARER\nenable.sasl.oauthbearer.unsecure.jwt=true\nsasl.oauthbearer.config=principal=ivan", refused("ivan", "sasl.oauthbearer.")},
}
