package security

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const storePassword = "store-secret-4716"

// sameFileAsJavaClient gives each client.properties to kafka-topics.sh and to the exporter. Both see
// topics only if they authenticate as a principal with ACLs.
func (s *secured) sameFileAsJavaClient(t *testing.T, acls []acl) {
	s.grant(t, "User:CN=properties", acls...)
	client, dir := s.ca.sign(t, "properties"), t.TempDir()
	env := []string{"SCRAM_PASSWORD=" + userPassword}
	run := func(t *testing.T, name string, args ...string) string {
		t.Helper()
		var stderr strings.Builder
		cmd := exec.CommandContext(s.ctx, name, args...)
		cmd.Env, cmd.Stderr = append(cmd.Environ(), env...), &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s%s", name, err, out, &stderr)
		}
		return string(out)
	}
	jks, p12 := filepath.Join(dir, "truststore.jks"), filepath.Join(dir, "keystore.p12")
	run(t, "keytool", "-importcert", "-noprompt", "-file", s.ca.file, "-storetype", "JKS", "-keystore", jks, "-storepass", storePassword)
	run(t, "openssl", "pkcs12", "-export", "-in", client.cert, "-inkey", client.key, "-certfile", s.ca.file, "-passout", "pass:"+storePassword, "-out", p12)
	inlinePEM := func(opensslArgs ...string) string {
		return strings.ReplaceAll(strings.TrimSpace(run(t, "openssl", opensslArgs...)), "\n", " \\\n  ")
	}
	topics := filepath.Join(kafkatest.Tools(t), "kafka-topics.sh")

	for name, c := range map[string]struct {
		address string
		lines   []string
	}{
		"SCRAM with a JKS truststore": {s.sasl, []string{
			"security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512",
			"ssl.truststore.location=" + jks, "ssl.truststore.password=" + storePassword,
			"config.providers=env", "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
			`sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \`,
			`  username='retention\\055exporter' password="${env:SCRAM_PASSWORD}";`,
		}},
		"mutual TLS with PKCS12": {s.mutual, []string{
			"security.protocol=SSL", "ssl.truststore.location=" + jks,
			"ssl.keystore.type=PKCS12", "ssl.keystore.location=" + p12, "ssl.keystore.password=" + storePassword,
		}},
		"mutual TLS with inline PEM": {s.mutual, []string{
			"security.protocol=SSL", "ssl.endpoint.identification.algorithm=", "ssl.truststore.type=PEM", "ssl.keystore.type=PEM",
			"ssl.truststore.certificates=" + inlinePEM("x509", "-in", s.ca.file),
			"ssl.keystore.certificate.chain=" + inlinePEM("x509", "-in", client.cert),
			"ssl.keystore.key=" + inlinePEM("pkcs8", "-topk8", "-v1", "PBE-SHA1-3DES", "-in", client.key, "-passout", "pass:"+storePassword),
			"ssl.key.password=" + storePassword,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			file := s.write(t, strings.Join(c.lines, "\n"))
			exporter := endtoend.Run(t, s.binary, []string{c.address}, env, endtoend.FullDetail, "--command-config", file)
			if out := run(t, topics, "--bootstrap-server", c.address, "--command-config", file, "--list"); !strings.Contains(out, "sized") {
				t.Errorf("kafka-topics.sh lists:\n%s", out)
			}
			exporter.Await(t, "all forecasts", endtoend.Patience, complete)
			checkNoSecrets(t, map[string]*endtoend.Program{name: exporter}, userPassword, storePassword, privateKey)
		})
	}
}
