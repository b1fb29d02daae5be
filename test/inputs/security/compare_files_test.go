package security

import (
	"crypto/rand"
	"crypto/x509"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
)

// writeStores fills <dir> with certificates and keys, converted by openssl and keytool. The broker trusts
// erin, frank and, through an intermediate CA, grace. It does not trust mallory's CA, foreign.pem.
func (s *servers) writeStores(t *testing.T) {
	run := func(line string) string {
		words := strings.Fields(line)
		for i := range words {
			words[i] = s.expand(words[i])
		}
		return runTool(t, words[0], words[1:]...)
	}
	foreign := newAuthority(t, "foreign")
	foreign.folder = s.ca.folder
	foreign.write(t, "foreign.pem", block("CERTIFICATE", foreign.cert.Raw))
	foreign.write(t, "both.pem", block("CERTIFICATE", foreign.cert.Raw), block("CERTIFICATE", s.ca.cert.Raw))
	foreign.sign(t, "mallory")
	s.ca.sign(t, "erin")
	s.ca.sign(t, "frank")
	s.ca.intermediate(t, "intermediate").sign(t, "grace")
	list := &x509.RevocationList{Number: big.NewInt(1), ThisUpdate: s.ca.cert.NotBefore, NextUpdate: s.ca.cert.NotAfter}
	crl, err := x509.CreateRevocationList(rand.Reader, list, s.ca.cert, s.ca.key)
	harness.Must(t, err)
	s.ca.write(t, "ca.crl", block("X509 CRL", crl))

	for _, name := range []string{"erin", "frank", "grace", "mallory"} {
		run(strings.ReplaceAll("openssl pkcs12 -export -in <dir>/NAME.pem -name NAME -passout pass:store-secret -out <dir>/NAME.p12", "NAME", name))
	}
	const keytool = "keytool -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -noprompt "
	addKey := func(name, store, options string) {
		run(keytool + "-importkeystore -srcstorepass store-secret -deststorepass store-secret -srcalias " + name +
			" -srckeystore <dir>/" + name + ".p12 -destkeystore <dir>/" + store + " " + options)
	}
	copyStore := func(from, to string) { run("cp <dir>/" + from + " <dir>/" + to) }
	addKey("erin", "erin.jks", "-deststoretype JKS")
	addKey("frank", "key-password.jks", "-deststoretype JKS -destkeypass key-secret")
	addKey("erin", "erin.jceks", "-deststoretype JCEKS")
	copyStore("erin.jks", "erin-frank.jks")
	addKey("frank", "erin-frank.jks", "")
	addKey("mallory", "mallory-frank.jks", "-deststoretype JKS -destalias a")
	addKey("frank", "mallory-frank.jks", "")
	copyStore("mallory.p12", "mallory-frank.p12")
	addKey("frank", "mallory-frank.p12", "")
	run(keytool + "-importcert -file <dir>/ca.pem -storepass store-secret -storetype JKS -keystore <dir>/ca.jks")
	run(keytool + "-importcert -file <dir>/ca.pem -storepass store-secret -storetype PKCS12 -keystore <dir>/ca.p12")
	copyStore("ca.p12", "ca-erin.p12")
	addKey("erin", "ca-erin.p12", "")

	run("openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -in <dir>/erin.key -passout pass:key-secret -out <dir>/erin-3des.key")
	run("openssl pkcs8 -topk8 -v2 aes-256-cbc -in <dir>/erin.key -passout pass:key-secret -out <dir>/erin-aes.key")
	run("openssl ec -aes128 -in <dir>/erin.key -passout pass:key-secret -out <dir>/erin-traditional.key")
	harness.Must(t, os.Mkdir(filepath.Join(s.ca.folder, "hashed"), 0o700))
	copyStore("ca.pem", "hashed/ca.pem")
	run("openssl rehash <dir>/hashed")

	// <FILE> is a file's text, continued over several lines of a properties file.
	for name, file := range map[string]string{"ca.pem": "ca.pem", "erin.crt": "erin.crt", "erin.key": "erin.key", "encrypted.key": "erin-3des.key"} {
		text, err := os.ReadFile(filepath.Join(s.ca.folder, file))
		harness.Must(t, err)
		s.values[name] = strings.ReplaceAll(strings.TrimSpace(string(text)), "\n", " \\\n  ")
	}
	s.values["ca.jaas"] = strings.ReplaceAll(string(block("CERTIFICATE", s.ca.cert.Raw)), "\n", `\\n`)
}

// writeSecrets adds to <dir> what config providers and file: URLs read.
func (s *servers) writeSecrets(t *testing.T) {
	s.values["jwt"] = signedJWT("from-a-file")
	for name, text := range map[string]string{
		"jwt":                s.values["jwt"],
		"assertion":          s.values["jwt"],
		"password":           "bob-secret",
		"spaces":             " a b ",
		"secrets.properties": "user = bob\npassword : bob-\\\n  secret\numlaut=päss\nspaces=\\ a b \n",
	} {
		s.ca.write(t, name, []byte(text))
	}
}
