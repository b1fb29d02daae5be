package clientoptions

var jaas = []Row{
	{JAAS, Honoured, "username password tokenauth", "PLAIN, SCRAM"},
	{JAAS, Honoured, `clientId clientSecret scope extension_*
		ssl.truststore.location ssl.truststore.password ssl.truststore.type ssl.truststore.certificates`, "OAuth"},
	{JAAS, Honoured, `oauth.token.endpoint.uri oauth.client.id oauth.client.secret oauth.scope oauth.audience
		oauth.client.credentials.grant.type oauth.access.token oauth.access.token.location oauth.sasl.extension.*
		oauth.ssl.truststore.location oauth.ssl.truststore.password oauth.ssl.truststore.type oauth.ssl.truststore.certificates
		oauth.ssl.endpoint.identification.algorithm`, "Strimzi OAuth"},
	{JAAS, Honoured, "principal keyTab useKeyTab useTicketCache serviceName", "Kerberos"},
	{JAAS, Honoured, `awsProfileName awsRoleArn awsRoleSessionName awsRoleExternalId awsStsRegion
		awsRoleAccessKeyId awsRoleSecretAccessKey awsRoleSessionToken awsAddDefaultProviders`, "MSK IAM"},

	{JAAS, Ignored, `oauth.connect.timeout.seconds oauth.read.timeout.seconds oauth.http.retries oauth.http.retry.pause.millis
		oauth.max.token.expiry.seconds awsMaxRetries awsMaxBackOffTimeMs renewTGT renewTicket`, "timeouts, retries and renewal times"},
	{JAAS, Ignored, `debug awsDebugCreds oauth.enable.metrics oauth.config.id oauth.username.claim oauth.username.prefix
		oauth.fallback.username.claim oauth.fallback.username.prefix`, "logging and metrics"},
	{JAAS, Ignored, "user_*", "broker settings"},
	{JAAS, Ignored, "oauth.access.token.is.jwt oauth.tokens.not.jwt", "token validation, which is the broker's job"},
	{JAAS, Ignored, "oauth.client.assertion.type ticketCache", "parameters of a feature that is not turned on"},
	// Kafka's handler verifies the token endpoint's host name whatever the identification algorithm is.
	{JAAS, Ignored, `oauth.include.accept.header oauth.ssl.secure.random.implementation ssl.secure.random.implementation ssl.provider
		ssl.protocol ssl.enabled.protocols ssl.cipher.suites ssl.endpoint.identification.algorithm`, "tuning of the request to the token endpoint"},
	{JAAS, Ignored, "storeKey doNotPrompt refreshKrb5Config isInitiator client useFirstPass tryFirstPass storePass clearPass",
		"internals of the JVM and librdkafka"},

	{JAAS, Refused, `oauth.refresh.token oauth.refresh.token.location oauth.password.grant.username oauth.password.grant.password
		oauth.client.assertion oauth.client.assertion.location`, OtherGrant},
	{JAAS, Refused, "unsecuredLogin*", UnsecuredToken},
	{JAAS, Refused, "ssl.keystore.* ssl.key.password", "no client certificate is sent to the token endpoint; " +
		"remove it, or let another process write the token to a file, and set sasl.oauthbearer.token.endpoint.url=file:///PATH"},
	{JAAS, Refused, "awsMskRegionProvider", "plug-ins cannot be loaded; set AWS_REGION"},
}
