package certstore

import (
	"crypto"
	"crypto/cipher"
	"crypto/des"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

const (
	encryptedKey   = "an encrypted key"
	oidSHA1And3DES = "1.2.840.113549.1.12.1.3"
)

var (
	errKeyType   = errors.New("holds no RSA, ECDSA or Ed25519 private key")
	errKeyCipher = errors.New("is damaged, or encrypted with an unsupported cipher; convert it with: openssl pkcs8 -topk8 -v2 aes256 -in FILE -out key.pem")
)

func plainKey(der []byte) (crypto.PrivateKey, error) {
	if key, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(der); err == nil {
		return key, nil
	}
	return nil, errKeyType
}

// derKey parses a plain key or an encrypted PKCS8 key.
func derKey(der []byte, password string) (key crypto.PrivateKey, err error) {
	var encrypted struct {
		Cipher pkix.AlgorithmIdentifier
		Data   []byte
	}
	if _, err := asn1.Unmarshal(der, &encrypted); err != nil {
		return plainKey(der)
	}
	if password == "" {
		return nil, passwordError(encryptedKey, password)
	}
	defer func() {
		if recover() != nil { // crypto/cipher panics on a wrong IV or data length, which pkcs8 does not check
			key, err = nil, errKeyCipher
		}
	}()
	if encrypted.Cipher.Algorithm.String() == oidSHA1And3DES {
		return tripleDESKey(encrypted.Cipher.Parameters.FullBytes, encrypted.Data, password)
	}
	key, _, err = pkcs8.ParsePrivateKey(der, []byte(password))
	switch {
	case err == nil:
		return key, nil
	case strings.Contains(err.Error(), "incorrect password"):
		return nil, passwordError(encryptedKey, password)
	}
	return nil, errKeyCipher
}

// tripleDESKey decrypts PBE-SHA1-3DES, the usual cipher of PEM keys made for Kafka's Java client.
// Package pkcs8 lacks it, and go-pkcs12 does not export it.
func tripleDESKey(parameters, data []byte, password string) (crypto.PrivateKey, error) {
	var kdf pkcs12KDF
	if _, err := asn1.Unmarshal(parameters, &kdf); err != nil {
		return nil, errKeyCipher
	}
	const purposeKey, purposeIV = 1, 2
	block, err := des.NewTripleDESCipher(kdf.derive(password, purposeKey, 24))
	if err != nil {
		return nil, errKeyCipher
	}
	plain := make([]byte, len(data))
	cipher.NewCBCDecrypter(block, kdf.derive(password, purposeIV, des.BlockSize)).CryptBlocks(plain, data)
	key, err := x509.ParsePKCS8PrivateKey(plain) // ignores the padding
	if err != nil {
		return nil, passwordError(encryptedKey, password)
	}
	return key, nil
}

// pkcs12KDF is the key derivation of RFC 7292, appendix B.2, with SHA-1.
type pkcs12KDF struct {
	Salt       []byte
	Iterations int
}

func (k pkcs12KDF) derive(password string, purpose byte, size int) (out []byte) {
	const blockSize = sha1.BlockSize
	fillBlocks := func(b []byte) []byte {
		return slices.Repeat(b, blockSize)[:(len(b)+blockSize-1)/blockSize*blockSize]
	}
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(password + "\x00")) {
		encoded = binary.BigEndian.AppendUint16(encoded, unit)
	}
	state := slices.Concat(fillBlocks(k.Salt), fillBlocks(encoded))
	for len(out) < size {
		sum := sha1.Sum(slices.Concat(fillBlocks([]byte{purpose}), state))
		for range k.Iterations - 1 {
			sum = sha1.Sum(sum[:])
		}
		out = append(out, sum[:]...)
		for block := range slices.Chunk(state, blockSize) {
			for i, carry := blockSize-1, 1; i >= 0; i-- {
				carry += int(block[i]) + int(sum[i%len(sum)])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}
	return out[:size]
}
