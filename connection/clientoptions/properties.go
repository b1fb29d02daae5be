package clientoptions

// Reasons for refusing several options, or certain values of honoured ones.
const (
	OtherGrant = "only the client credentials grant with a secret is supported; " +
		"let another process write the token to a file, and set sasl.oauthbearer.token.endpoint.url=file:///PATH"
	UnsecuredToken = "unsecured tokens are not created; write one to a file, and set sasl.oauthbearer.token.endpoint.url=file:///PATH"
)

var properties = []Row{
	{Property, Honoured, "bootstrap.servers metadata.broker.list client.id security.protocol", "Cluster"},
	{Property, Honoured, `ssl.truststore.location ssl.truststore.password ssl.truststore.type ssl.truststore.certificates
		ssl.ca.location ssl.ca.pem`, "CAs"},
	{Property, Honoured, `ssl.keystore.location ssl.keystore.password ssl.keystore.type ssl.keystore.key ssl.keystore.certificate.chain
		ssl.key.password ssl.key.location ssl.key.pem ssl.certificate.location ssl.certificate.pem`, "Client certificate"},
	{Property, Honoured, `ssl.endpoint.identification.algorithm enable.ssl.certificate.verification
		ssl.protocol ssl.enabled.protocols ssl.cipher.suites`, "Handshake"},
	{Property, Honoured, "sasl.mechanism sasl.mechanisms sasl.jaas.config", "Mechanism"},
	{Property, Honoured, "sasl.username sasl.password", "PLAIN, SCRAM"},
	{Property, Honoured, `sasl.oauthbearer.token.endpoint.url sasl.oauthbearer.client.credentials.client.id
		sasl.oauthbearer.client.credentials.client.secret sasl.oauthbearer.client.id sasl.oauthbearer.client.secret
		sasl.oauthbearer.scope sasl.oauthbearer.extensions sasl.oauthbearer.header.urlencode https.ca.location https.ca.pem`, "OAuth"},
	{Property, Honoured, "sasl.kerberos.service.name sasl.kerberos.principal sasl.kerberos.keytab", "Kerberos"},
	{Property, Honoured, `sasl.login.callback.handler.class sasl.client.callback.handler.class sasl.login.class
		sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.method sasl.oauthbearer.grant.type
		sasl.oauthbearer.metadata.authentication.type enable.sasl.oauthbearer.unsecure.jwt sasl.kerberos.kinit.cmd
		ssl.engine.factory.class ssl.keymanager.algorithm ssl.trustmanager.algorithm ssl.ca.certificate.stores`,
		"Only with a value that selects what is supported"},

	{Property, Ignored, `sasl.login.refresh.* sasl.login.retry.* sasl.login.connect.* sasl.login.read.*
		sasl.kerberos.ticket.renew.* sasl.kerberos.min.time.before.relogin`, "timeouts, retries and renewal times"},
	{Property, Ignored, `sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name sasl.oauthbearer.jwt.validator.class
		sasl.oauthbearer.jwks.* sasl.oauthbearer.expected.* sasl.oauthbearer.allow.unverified.* sasl.oauthbearer.clock.skew.seconds`,
		"token validation, which is the broker's job"},
	{Property, Ignored, `sasl.oauthbearer.assertion.algorithm sasl.oauthbearer.assertion.claim.exp.seconds
		sasl.oauthbearer.assertion.claim.nbf.seconds sasl.oauthbearer.assertion.claim.jti.include ssl.engine.id`,
		"parameters of a feature that is not turned on"},
	{Property, Ignored, "ssl.provider ssl.providers ssl.secure.random.implementation ssl.curves.list ssl.sigalgs.list",
		"the choice of TLS library, curves and signature algorithms"},
	{Property, Ignored, "plugin.library.paths builtin.features org.apache.kafka.sasl.oauthbearer.allowed.*", "internals of the JVM and librdkafka"},
	{Property, Ignored, `ssl.client.auth ssl.principal.mapping.rules ssl.allow.dn.changes ssl.allow.san.changes sasl.enabled.mechanisms
		sasl.mechanism.inter.broker.protocol sasl.mechanism.controller.protocol sasl.server.* sasl.kerberos.principal.to.local.rules
		security.inter.broker.protocol`, "broker settings"},
	{Property, Ignored, `schema.registry.* basic.auth.* bearer.auth.* confluent.* apicurio.* listeners.https.* key.converter.* value.converter.*
		producer.* consumer.* admin.*`, "settings of other clients"},

	{Property, Refused, "sasl.oauthbearer.assertion.*", OtherGrant},
	{Property, Refused, "sasl.oauthbearer.config", UnsecuredToken},
	{Property, Refused, "ssl.crl.location", "revocation lists are not checked; remove it to connect without that check"},
	{Property, Refused, "ssl.engine.location security.providers", "plug-ins cannot be loaded; give keys and CAs as files"},
	{Property, Refused, "java.security.auth.login.config", "a JAAS file is not read; copy its KafkaClient entry to sasl.jaas.config"},
	{Property, Refused, "java.security.krb5.conf", "this is an option of the JVM; use --kafka.sasl.krb5-file"},
	{Property, Refused, "javax.net.ssl.*", "this is an option of the JVM; write ssl.truststore.location or ssl.keystore.location"},
}
