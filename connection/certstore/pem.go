package certstore

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/input"
)

const pemBegin = "-----BEGIN"

var (
	pemBoundary = regexp.MustCompile(`\s*(-----(?:BEGIN|END) [A-Z0-9 ]+-----)\s*`)
	pemComment  = regexp.MustCompile(`(?m)^\s*#.*$`)
)

// pemText decodes data and puts each boundary on its own line. A properties file joins the lines of
// inline PEM, and YAML indents them.
func pemText(data string) string {
	if text, err := input.Text([]byte(data)); err == nil {
		data = string(text)
	}
	return pemBoundary.ReplaceAllString(pemComment.ReplaceAllString(data, ""), "\n$1\n")
}

func pemBlocks(data string) (blocks []*pem.Block, rest []byte) {
	block, rest := pem.Decode([]byte(pemText(data)))
	for ; block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}
	return blocks, rest
}

// CheckComplete rejects PEM that ends inside a block, as it does while it is being written. The
// blocks before that one would pass for a whole chain or bundle.
func (s Store) CheckComplete() error {
	if s.format() != formatPEM {
		return nil
	}
	_, tail := pemBlocks(s.Data)
	if rest := strings.TrimSpace(string(tail)); strings.Contains(rest, pemBegin) || rest != "" && strings.HasPrefix(pemBegin, rest) {
		return s.named(errors.New("ends inside a PEM block"))
	}
	return nil
}

// pemCertificates skips certificates that do not parse, as crypto/x509 does: CA bundles have some.
func pemCertificates(data string) (certs []*x509.Certificate, err error) {
	if strings.HasPrefix(data, "LS0tLS1CRUdJT") {
		return nil, errors.New("is base64, as in a Kubernetes secret; decode it with: base64 -d FILE")
	}
	blocks, _ := pemBlocks(data)
	for _, block := range blocks {
		switch block.Type {
		case "CERTIFICATE":
			if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
				certs = append(certs, cert)
			}
		case "PKCS7":
			err = errors.New("is PKCS7; convert it with: openssl pkcs7 -print_certs -in FILE -out certs.pem")
		case "TRUSTED CERTIFICATE":
			err = errors.New("has OpenSSL trust settings; convert it with: openssl x509 -in FILE -out cert.pem")
		}
	}
	if len(certs) > 0 {
		return certs, nil
	}
	return nil, err
}

func pemKeyBlock(data string) *pem.Block {
	blocks, _ := pemBlocks(data)
	for _, block := range blocks {
		if strings.HasSuffix(block.Type, "PRIVATE KEY") {
			return block
		}
	}
	return nil
}

//nolint:staticcheck // RFC 1423 encryption is deprecated, but "openssl rsa -traditional" still writes it
func pemKey(s Store) (crypto.PrivateKey, error) {
	block := pemKeyBlock(s.Data)
	if block == nil {
		return nil, errNoKey
	}
	if !x509.IsEncryptedPEMBlock(block) {
		return derKey(block.Bytes, s.Password)
	}
	if der, err := x509.DecryptPEMBlock(block, []byte(s.Password)); err == nil {
		if key, err := plainKey(der); err == nil { // a wrong password can leave valid padding
			return key, nil
		}
	}
	return nil, passwordError(encryptedKey, s.Password)
}
