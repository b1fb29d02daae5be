package clientconfig

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/internal/connection/certstore"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// TLSFlags holds the kafka.tls flags.
type TLSFlags struct {
	Enabled, InsecureSkipVerify           model.Maybe[bool]
	CAFile, CertFile, KeyFile, ServerName string
	CAPasswordFile, KeyPasswordFile       string
}

// checkUnused rejects TLS flags while TLS is off: a user who names a CA does not expect plaintext.
func (f TLSFlags) checkUnused() error {
	if f.InsecureSkipVerify.Or(false) || cmp.Or(f.CAFile, f.CertFile, f.KeyFile, f.ServerName, f.CAPasswordFile, f.KeyPasswordFile) != "" {
		return errors.New("kafka.tls.enabled: other TLS settings are given, but TLS is off")
	}
	return nil
}

// reader returns a function that reads the current TLS settings.
func (f TLSFlags) reader(properties propertiesReader) func() (collector.TLSFiles, error) {
	readCAPassword, readKeyPassword := rereadable(f.CAPasswordFile, input.ReadSecret), rereadable(f.KeyPasswordFile, input.ReadSecret)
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
		t = f.override(file.TLS)
		t.CAPassword = cmp.Or(caPassword, t.CAPassword)
		if f.CAFile == "" {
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
	info, err := os.Stat(t.CA)
	if err != nil || !info.Mode().IsRegular() || t.CAPEM != "" { // a pipe can be read only once
		return t
	}
	store, _ := certstore.Read(t.CA, t.CAPassword) // loading t reports the error
	own := store.OwnCertificate()
	if own != "" {
		t.CA, t.CAPEM = "", own
	}
	return t
}

func (f TLSFlags) override(t collector.TLSFiles) collector.TLSFiles {
	if f.CAFile != "" {
		t.CA, t.CAPEM = f.CAFile, ""
	}
	if f.CertFile != "" {
		t.Cert, t.CertPEM = f.CertFile, ""
	}
	if f.CertFile != "" || f.KeyFile != "" { // the file's key belongs to the file's certificate
		t.Key, t.KeyPEM = f.KeyFile, ""
	}
	if t.ServerName = f.ServerName; t.ServerName != "" && t.HostCheck == collector.HostUnchecked {
		t.HostCheck = collector.HostInSANOrCommonName
	}
	t.InsecureSkipVerify = f.InsecureSkipVerify.Or(t.InsecureSkipVerify)
	return t
}
