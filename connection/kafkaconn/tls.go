package kafkaconn

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/connection/certstore"
)

// TLSFiles configures TLS to the brokers. Empty fields keep Go's defaults. The files are read for
// every connection, so rotation needs no restart. While they are missing, incomplete or mismatched,
// the last good ones are used.
type TLSFiles struct {
	// CA, Cert and Key are PEM, DER, JKS or PKCS12 files. Mutual TLS needs Cert, and Key unless Cert
	// holds the key.
	CA, Cert, Key      string
	ServerName         string // overrides the host name verified in broker certificates
	InsecureSkipVerify bool

	CAPEM, CertPEM, KeyPEM                string // text instead of a file
	CAPassword, CertPassword, KeyPassword string // for stores and encrypted keys

	HostCheck              HostCheck
	MinVersion, MaxVersion uint16 // as in tls.Config, but at least TLS 1.2
	CipherSuites           string // comma-separated IANA names
}

// ErrReadCA marks an error about the trusted certificates. All other errors of TLSFiles are about the client's own.
var ErrReadCA = errors.New("read CA file")

// tlsContents is TLSFiles with the files read. It is comparable, so that unchanged stores are not
// decrypted again.
type tlsContents struct {
	TLSFiles
	ca, cert, key certstore.Store // Name is empty if not configured
}

func (f TLSFiles) read() (c tlsContents, err error) {
	c.TLSFiles = f
	if c.ca, err = readStore(f.CA, f.CAPEM, f.CAPassword); err != nil {
		return c, fmt.Errorf("%w: %w", ErrReadCA, err)
	}
	var keyErr error
	c.cert, err = readStore(f.Cert, f.CertPEM, f.CertPassword)
	c.key, keyErr = readStore(f.Key, f.KeyPEM, f.KeyPassword)
	if err := cmp.Or(err, keyErr); err != nil {
		return c, fmt.Errorf("read client certificate: %w", err)
	}
	return c, nil
}

func readStore(path, text, password string) (certstore.Store, error) {
	switch {
	case strings.Contains(path, "-----BEGIN"): // the error of opening it would print a key
		return certstore.Store{}, &ConfigError{"TLS", "want the path of a file, have PEM text"}
	case path != "" && text != "":
		return certstore.Store{}, fmt.Errorf("both %s and inline PEM are given; keep one", path)
	case path != "":
		return certstore.Read(path, password)
	case text != "":
		return certstore.Store{Name: "the inline PEM", Data: text, Password: password}, nil
	}
	return certstore.Store{}, nil
}

func (c tlsContents) decode() (config *tls.Config, err error) {
	config = &tls.Config{
		MinVersion:         max(c.MinVersion, tls.VersionTLS12),
		MaxVersion:         c.MaxVersion,
		ServerName:         c.ServerName,
		InsecureSkipVerify: c.InsecureSkipVerify,
	}
	if err := restrictCipherSuites(config, c.CipherSuites); err != nil {
		return nil, err
	}
	if c.ca.Name != "" {
		if config.RootCAs, err = c.ca.Pool(); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrReadCA, err)
		}
	}
	if c.key.Name == "" && c.cert.HasKey() {
		c.key = certstore.Store{Name: c.cert.Name, Data: c.cert.Data, Password: c.KeyPassword}
	}
	if (c.cert.Name == "") != (c.key.Name == "") {
		return nil, &ConfigError{"TLS", "want a certificate and its key together"}
	}
	if c.cert.Name != "" {
		if config.Certificates, err = certstore.KeyPairs(c.cert, c.key); err != nil {
			return nil, fmt.Errorf("read client certificate: %w", err)
		}
	}
	return config, nil
}

// restrictCipherSuites limits config to the named suites, if any. crypto/tls offers all TLS 1.3 suites
// regardless, so the negotiated one is checked too.
func restrictCipherSuites(config *tls.Config, names string) error {
	if names == "" {
		return nil
	}
	var versions []uint16
	for _, suite := range tls.CipherSuites() {
		if slices.Contains(strings.Split(names, ","), suite.Name) {
			config.CipherSuites = append(config.CipherSuites, suite.ID)
			versions = append(versions, suite.SupportedVersions...)
		}
	}
	if len(versions) == 0 {
		return &ConfigError{"TLS", "none of the cipher suites is supported; want names such as TLS_AES_256_GCM_SHA384"}
	}
	config.MaxVersion = min(cmp.Or(config.MaxVersion, tls.VersionTLS13), slices.Max(versions))
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if !slices.Contains(config.CipherSuites, state.CipherSuite) {
			return fmt.Errorf("tls: the broker chose %s, which is not among the configured cipher suites", tls.CipherSuiteName(state.CipherSuite))
		}
		return nil
	}
	return nil
}
