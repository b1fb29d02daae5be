package certstore

import (
	"bytes"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"slices"
	"strings"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/text/encoding/charmap"
)

// jksDigestSalt stands between the password and the store in the input of a JKS store's digest.
const jksDigestSalt = "Mighty Aphrodite"

// loadJKS skips the integrity check if there is no password, as Java does.
func loadJKS(s Store) (keystore.KeyStore, error) {
	store := keystore.New(keystore.WithOrderedAliases(), keystore.WithCaseExactAliases())
	data := s.Data
	length, isWhole := jksLength(cryptobyte.String(data))
	if !isWhole {
		return store, errors.New("is a truncated or damaged JKS store")
	}
	if s.Password == "" {
		// keystore-go always checks the digest, so it gets the one for an empty password.
		digest := sha1.Sum([]byte(jksDigestSalt + data[:length]))
		data = data[:length] + string(digest[:])
	}
	// Only the integrity check can still fail.
	if err := store.Load(strings.NewReader(data), jksPassword(s.Password)); err != nil {
		return store, passwordError("a JKS store", s.Password)
	}
	return store, nil
}

// jksPassword encodes a password for keystore-go, which treats each byte as a character.
func jksPassword(password string) []byte {
	if latin1, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(password)); err == nil {
		return latin1
	}
	return []byte(password)
}

// jksLength returns the number of bytes before a store's digest, and whether its framing is whole. The errors of
// keystore-go do not tell a damaged store from a wrong password.
func jksLength(data cryptobyte.String) (length int, isWhole bool) {
	const keyEntry, certificateEntry = 1, 2
	total := len(data)
	skipText := func() bool { return data.ReadUint16LengthPrefixed(new(cryptobyte.String)) }
	skipBytes := func() bool {
		var n uint32
		return data.ReadUint32(&n) && data.Skip(int(n))
	}
	var version, entries, kind uint32
	ok := data.Skip(4) && data.ReadUint32(&version) && version == 2 && data.ReadUint32(&entries)
	for ; ok && entries > 0; entries-- {
		certs := uint32(1)
		ok = data.ReadUint32(&kind) && skipText() && data.Skip(8) && // alias and date
			(kind == certificateEntry || kind == keyEntry && skipBytes() && data.ReadUint32(&certs))
		for ; ok && certs > 0; certs-- {
			ok = skipText() && skipBytes()
		}
	}
	return total - len(data), ok && len(data) >= sha1.Size
}

// jksCertificates returns what Java trusts: certificate entries, and the first certificate of each key.
func jksCertificates(s Store) ([]*x509.Certificate, error) {
	store, err := loadJKS(s)
	if err != nil {
		return nil, err
	}
	var trusted []keystore.Certificate
	for _, alias := range store.Aliases() {
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			trusted = append(trusted, entry.Certificate)
		} else if chain, _ := store.GetPrivateKeyEntryCertificateChain(alias); len(chain) > 0 {
			trusted = append(trusted, chain[0])
		}
	}
	return parseJKSCertificates(trusted), nil
}

func parseJKSCertificates(entries []keystore.Certificate) (certs []*x509.Certificate) {
	for _, entry := range entries {
		if cert, err := x509.ParseCertificate(entry.Content); err == nil {
			certs = append(certs, cert)
		}
	}
	return certs
}

// jksKeyCertificates returns the certificate of each key in a JKS store, in the order in which they are offered.
func (s Store) jksKeyCertificates() (certs []*x509.Certificate, entries int) {
	if s.format() != formatJKS {
		return nil, 0
	}
	store, _ := loadJKS(s)
	for _, alias := range store.Aliases() {
		if chain, _ := store.GetPrivateKeyEntryCertificateChain(alias); len(chain) > 0 {
			certs = append(certs, parseJKSCertificates(chain[:1])...)
		}
	}
	return certs, len(store.Aliases())
}

// HasOnlyJKSKeys reports whether s is a JKS keystore without a trusted certificate entry, and with a key that a CA issued.
func (s Store) HasOnlyJKSKeys() bool {
	certs, entries := s.jksKeyCertificates()
	return len(certs) == entries && slices.ContainsFunc(certs, func(c *x509.Certificate) bool { return !bytes.Equal(c.RawIssuer, c.RawSubject) })
}

// AmbiguousIdentity returns the subject that is offered first among several from one CA, or "". A broker's list of CAs
// cannot decide between those.
func (s Store) AmbiguousIdentity() string {
	certs, _ := s.jksKeyCertificates()
	for i, a := range certs {
		competes := func(b *x509.Certificate) bool {
			return bytes.Equal(a.RawIssuer, b.RawIssuer) && a.Subject.String() != b.Subject.String()
		}
		if slices.ContainsFunc(certs[i+1:], competes) {
			return a.Subject.String()
		}
	}
	return ""
}

func jksKeyPairs(s Store, keyPassword string) (pairs []tls.Certificate, err error) {
	store, err := loadJKS(s)
	if err != nil {
		return nil, err
	}
	for _, alias := range store.Aliases() {
		if !store.IsPrivateKeyEntry(alias) {
			continue
		}
		entry, err := store.GetPrivateKeyEntry(alias, jksPassword(keyPassword))
		if err != nil {
			return nil, passwordError("a JKS store with an encrypted key", keyPassword)
		}
		key, err := plainKey(entry.PrivateKey)
		if err != nil {
			return nil, err
		}
		pair, err := keyPair(key, parseJKSCertificates(entry.CertificateChain))
		if err != nil {
			return nil, err
		}
		pairs = append(pairs, pair)
	}
	if len(pairs) == 0 {
		return nil, errNoKey
	}
	return pairs, nil
}
