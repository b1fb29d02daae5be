package clientconfig

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/certstore"
	"kafka-retention-exporter/connection/secretfile"
)

// checkTLSUnused rejects TLS flags while TLS is off: a user who names a CA does not expect plaintext.
func (f Flags) checkTLSUnused() error {
	if f.InsecureSkipVerify.Or(false) || f.TLS != (collector.TLSFiles{}) || f.CAPasswordFile+f.KeyPasswordFile != "" {
		return errors.New("kafka.tls.enabled: other TLS settings are given, but TLS is off")
	}
	return nil
}

// tlsReader returns a function that reads the current TLS settings.
func (f Flags) tlsReader(properties propertiesReader) func() (collector.TLSFiles, error) {
	readCAPassword, readKeyPassword := rereadable(f.CAPasswordFile, secretfile.Read), rereadable(f.KeyPasswordFile, secretfile.Read)
	return func() (t collector.TLSFiles, err error) {
		file, err := properties()
		if err != nil {
			return t, fmt.Errorf("command-config: %w", err)
		}
		caPassword, err := readCAPassword()
		if err != nil {
			return t, fmt.Errorf("kafka.tls.ca-password-file: %w", err)
		}
		keyPassword, err := readKeyPassword()
		if err != nil {
			return t, fmt.Errorf("kafka.tls.key-password-file: %w", err)
		}
		t = f.overrideTLS(file.TLS)
		t.CAPassword = cmp.Or(caPassword, t.CAPassword)
		if f.TLS.CA == "" {
			t = withoutKeystoreCAs(t)
		}
		if keyPassword != "" {
			t.CertPassword, t.KeyPassword = keyPassword, keyPassword
		}
		return t, nil
	}
}

// withoutKeystoreCAs follows Java if the truststore is a keystore: the issuers of its key are not trusted.
func withoutKeystoreCAs(t collector.TLSFiles) collector.TLSFiles {
	if own := peekStore(t.CA, t.CAPassword).OwnCertificate(); own != "" && t.CAPEM == "" {
		t.CA, t.CAPEM = "", own
	}
	return t
}

// peekStore returns an empty store for a pipe, which can be read only once, and after an error, which the
// connection reports.
func peekStore(path, password string) (store certstore.Store) {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		store, _ = certstore.Read(path, password)
	}
	return store
}

// storeWarnings says where a store may not mean what its owner thinks. inFile are the settings of the properties
// file, and used those that apply.
func (f Flags) storeWarnings(inFile, used collector.TLSFiles) (all []string) {
	path := cmp.Or(f.TLS.CA, inFile.CA)
	switch trust := peekStore(path, used.CAPassword); {
	case used.CA == "" && trust.OwnCertificate() != "", trust.HasOnlyJKSKeys():
		all = append(all, path+" is a keystore without a trusted certificate entry. As in Java, the issuer of its key is not trusted, "+
			"so the handshake will fail; add the brokers' CA with keytool -importcert")
	case trust.MixesKeyAndTrusted():
		all = append(all, path+" holds a key and trusted certificates. The issuers of that key are trusted too, unlike in Java; use a separate truststore")
	}
	if subject := peekStore(used.Cert, used.CertPassword).AmbiguousIdentity(); subject != "" {
		all = append(all, used.Cert+" holds keys for several subjects from one CA. The exporter logs in as "+subject+
			"; remove the others with keytool -delete")
	}
	return all
}

func (f Flags) overrideTLS(t collector.TLSFiles) collector.TLSFiles {
	if f.TLS.CA != "" {
		t.CA, t.CAPEM = f.TLS.CA, ""
	}
	if f.TLS.Cert != "" {
		t.Cert, t.CertPEM = f.TLS.Cert, ""
	}
	if f.TLS.Cert != "" || f.TLS.Key != "" { // the file's key belongs to the file's certificate
		t.Key, t.KeyPEM = f.TLS.Key, ""
	}
	t.ServerName = f.TLS.ServerName
	if t.ServerName != "" && t.HostCheck == collector.HostUnchecked {
		t.HostCheck = collector.HostInSANOrCommonName
	}
	t.InsecureSkipVerify = f.InsecureSkipVerify.Or(t.InsecureSkipVerify)
	return t
}
