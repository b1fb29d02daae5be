package clientconfig

import (
	"crypto/tls"
	"slices"
	"strings"

	"kafka-retention-exporter/collector"
)

var storeTypes = []string{"JKS", "PKCS12", "PEM"}

func readTLS(file *options) collector.TLSFiles {
	t := collector.TLSFiles{
		CA:           withoutProbe(file.get("ssl.truststore.location", "ssl.ca.location")),
		CAPEM:        file.get("ssl.truststore.certificates", "ssl.ca.pem"),
		CAPassword:   file.get("ssl.truststore.password"),
		Cert:         file.get("ssl.keystore.location", "ssl.certificate.location"),
		CertPEM:      file.get("ssl.keystore.certificate.chain", "ssl.certificate.pem"),
		CertPassword: file.get("ssl.keystore.password"),
		Key:          file.get("ssl.key.location"),
		KeyPEM:       file.get("ssl.keystore.key", "ssl.key.pem"),
		KeyPassword:  file.get("ssl.key.password"),
		CipherSuites: readCipherSuites(file),
		HostCheck:    collector.HostInSANOrCommonName,
	}
	// A truststore or JAAS entry marks a file for the Java client, which does not know this key and always verifies.
	const verification = "enable.ssl.certificate.verification"
	t.InsecureSkipVerify = !file.boolean(verification, true)
	if t.InsecureSkipVerify && file.get("ssl.truststore.location")+file.get("ssl.truststore.certificates")+file.values[jaasKey] != "" {
		t.InsecureSkipVerify = false
		file.warn(verification, "has no effect in a file for the Java client, so the handshake fails unless the brokers' CA is trusted; "+
			"add that CA, or use --kafka.tls.insecure-skip-verify")
	}
	const identification = "ssl.endpoint.identification.algorithm"
	if file.has(identification) && file.oneOf(identification, "https", "none") != "https" {
		t.HostCheck = collector.HostUnchecked
	}
	t.MinVersion, t.MaxVersion = readVersions(file)

	// These need no action: the content decides a store's format.
	file.oneOf("ssl.truststore.type", storeTypes...)
	file.oneOf("ssl.keystore.type", storeTypes...)
	file.oneOf("ssl.keymanager.algorithm", "SunX509", "PKIX", "NewSunX509")
	file.oneOf("ssl.trustmanager.algorithm", "PKIX", "SunX509", "SunPKIX", "X509", "X.509")
	file.only("ssl.engine.factory.class", "plug-ins cannot be loaded; give keys and CAs as files", kafkaSecurity+"ssl.DefaultSslEngineFactory")
	file.only("ssl.ca.certificate.stores", "only Root, the system's CAs, is supported; export the others and name the file in ssl.ca.location", "Root")
	return t
}

// withoutProbe returns "" for probe, librdkafka's name for the system's CAs.
func withoutProbe(location string) string {
	if location == "probe" {
		return ""
	}
	return location
}

// readCipherSuites returns the IANA names that the Java client takes. librdkafka takes a pattern in
// OpenSSL's syntax, which stays unread: Go offers only secure suites.
func readCipherSuites(file *options) string {
	const key = "ssl.cipher.suites"
	value := file.get(key)
	names := splitList(strings.ReplaceAll(value, ":", ","))
	if !strings.Contains(value, "_") || strings.Contains(value, "-") {
		file.read[key] = false
		return ""
	}
	if !slices.ContainsFunc(tls.CipherSuites(), func(suite *tls.CipherSuite) bool { return slices.Contains(names, suite.Name) }) {
		file.fail(key, "none of these is supported; want names such as TLS_AES_256_GCM_SHA384")
	}
	return strings.Join(names, ",")
}

// readVersions returns the bounds on the TLS version, or 0 where the file sets none.
func readVersions(file *options) (lowest, highest uint16) {
	if file.oneOf("ssl.protocol", "TLSv1.3", "TLSv1.2", "TLS", "SSL") == "TLSv1.2" {
		highest = tls.VersionTLS12
	}
	const key = "ssl.enabled.protocols"
	enabled := splitList(file.get(key))
	switch has12, has13 := slices.Contains(enabled, "TLSv1.2"), slices.Contains(enabled, "TLSv1.3"); {
	case has12 && !has13:
		return 0, tls.VersionTLS12
	case has13 && !has12:
		return tls.VersionTLS13, 0
	case !has12 && len(enabled) > 0:
		file.fail(key, "must include TLSv1.2 or TLSv1.3")
	}
	return 0, highest
}
