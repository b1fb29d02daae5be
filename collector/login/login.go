// Package login builds SASL mechanisms from settings. Secrets come from files or the environment
// and never appear in errors. They are read at every login, so rotation needs no restart.
package login

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kafka-retention-exporter/internal/input"
)

// Settings configures SASL. Errors name a field by its flag, without the prefix "kafka.sasl.".
type Settings struct {
	Mechanism string // one of Mechanisms, in any case
	// Username is the user, the OAuth client ID, or the Kerberos principal without its realm.
	Username string
	// PasswordFile holds the password or the client secret; empty: see PasswordVariable.
	PasswordFile string

	// OAUTHBEARER takes either a token file or the endpoint of a client credentials grant (RFC 6749
	// 4.4).
	TokenFile, TokenURL       string
	TokenScope, TokenAudience string
	Kerberos                  Kerberos

	Password        string // used if neither PasswordFile nor PasswordVariable is set
	DelegationToken bool   // SCRAM: the user and password are a token's ID and HMAC (KIP-48)

	Token      string // OAUTHBEARER: a fixed token, instead of a file or endpoint
	Extensions string // OAUTHBEARER: comma-separated name=value pairs (KIP-342)
	// TokenCA is a file of CAs for the token endpoint; empty: the system's.
	TokenCA, TokenCAPassword string
	TokenCAPEM               string // text instead of TokenCA
	TokenHostUnchecked       bool   // the endpoint's certificate may have any name; its chain is verified
	TokenURLEncode           bool   // the client ID and secret are always URL-encoded (RFC 6749 2.3.1)

	AWS AWS
}

// PasswordVariable is the environment variable for the password. There is no flag for it: every
// user of the machine can read a command line.
const PasswordVariable = "KAFKA_SASL_PASSWORD"

// Lookup reads an environment variable, as os.LookupEnv does.
type Lookup func(name string) (value string, ok bool)

const (
	mechanismPlain    = "PLAIN"
	mechanismScram256 = "SCRAM-SHA-256"
	mechanismScram512 = "SCRAM-SHA-512"
	mechanismOAuth    = "OAUTHBEARER"
	mechanismMSK      = "AWS_MSK_IAM"
	mechanismKerberos = "GSSAPI"
)

// Mechanisms returns the valid values of Settings.Mechanism.
func Mechanisms() []string {
	return []string{mechanismPlain, mechanismScram256, mechanismScram512, mechanismOAuth, mechanismMSK, mechanismKerberos}
}

// Canonical returns the mechanism that name means, such as SCRAM-SHA-512 for scram-sha512, or "".
func Canonical(name string) string {
	bare := strings.NewReplacer("-", "", "_", "", " ", "").Replace
	for _, mechanism := range Mechanisms() {
		if strings.EqualFold(bare(name), bare(mechanism)) {
			return mechanism
		}
	}
	return ""
}

// New returns the configured mechanism, or nil if s is empty. It reads the secrets once, so that a
// missing file fails at startup.
func New(s Settings, env Lookup) (sasl.Mechanism, error) {
	if s.blank() {
		return nil, nil
	}
	typed := s.Mechanism
	if s.Mechanism = Canonical(typed); s.Mechanism == "" {
		return nil, input.Invalid("mechanism", fmt.Errorf("want one of %s, have %q", strings.Join(Mechanisms(), ", "), typed))
	}
	if err := s.rejectUnused(); err != nil {
		return nil, err
	}
	switch s.Mechanism {
	case mechanismOAuth:
		return s.oauth(env)
	case mechanismMSK:
		return mskIAM(s.AWS), nil
	case mechanismKerberos:
		return s.kerberos(env)
	}
	return s.userAndPassword(env)
}

func (s Settings) blank() bool {
	s.Kerberos.ConfigFile, s.Kerberos.Service = "", "" // these have defaults
	return s == Settings{}
}

// rejectUnused fails on settings that the mechanism would silently ignore, such as a keytab with
// PLAIN.
func (s Settings) rejectUnused() error {
	for _, setting := range []struct {
		name       string
		given      bool
		mechanisms []string
	}{
		{"username", s.Username != "", []string{mechanismPlain, mechanismScram256, mechanismScram512, mechanismOAuth, mechanismKerberos}},
		{"password-file", s.PasswordFile != "", []string{mechanismPlain, mechanismScram256, mechanismScram512, mechanismOAuth, mechanismKerberos}},
		{"token-file", s.TokenFile != "", []string{mechanismOAuth}},
		{"token-url", s.TokenURL != "", []string{mechanismOAuth}},
		{"token-scope", s.TokenScope != "", []string{mechanismOAuth}},
		{"token-audience", s.TokenAudience != "", []string{mechanismOAuth}},
		{"token-ca-file", s.TokenCA != "", []string{mechanismOAuth}},
		{"extensions", s.Extensions != "", []string{mechanismOAuth}},
		{"keytab-file", s.Kerberos.KeytabFile != "", []string{mechanismKerberos}},
		{"realm", s.Kerberos.Realm != "", []string{mechanismKerberos}},
	} {
		if setting.given && !slices.Contains(setting.mechanisms, s.Mechanism) {
			return input.Invalid(setting.name, fmt.Errorf("not used by mechanism %s", s.Mechanism))
		}
	}
	return nil
}

func (s Settings) userAndPassword(env Lookup) (sasl.Mechanism, error) {
	password, err := s.credentials(env)
	if err != nil {
		return nil, err
	}
	scramAuth := func(context.Context) (scram.Auth, error) {
		secret, err := password()
		return scram.Auth{User: s.Username, Pass: secret, IsToken: s.DelegationToken}, err
	}
	switch s.Mechanism {
	case mechanismScram256:
		return scram.Sha256(scramAuth), nil
	case mechanismScram512:
		return scram.Sha512(scramAuth), nil
	}
	return plain.Plain(func(context.Context) (plain.Auth, error) {
		secret, err := password()
		return plain.Auth{User: s.Username, Pass: secret}, err
	}), nil
}

// credentials checks that a username is set and the password is readable, and returns the
// password's reader.
func (s Settings) credentials(env Lookup) (secret, error) {
	if s.Username == "" {
		return nil, input.Invalid("username", fmt.Errorf("mechanism %s requires one", s.Mechanism))
	}
	password := fromVariable(PasswordVariable, env)
	if s.PasswordFile != "" {
		password = fromFile(s.PasswordFile)
	} else if _, err := password(); err != nil && s.Password != "" {
		password = fromText(s.Password)
	}
	if _, err := password(); err != nil {
		return nil, input.Invalid("password-file", err)
	}
	return password, nil
}
