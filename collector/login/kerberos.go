package login

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jcmturner/gokrb5/v8/client"
	krb5 "github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/kerberos"

	"kafka-retention-exporter/internal/input"
)

// Kerberos holds the GSSAPI settings.
type Kerberos struct {
	ConfigFile string // krb5.conf
	KeytabFile string // instead of a password
	Realm      string // empty: the configuration's default_realm
	Service    string // first part of the brokers' principals, sasl.kerberos.service.name of Kafka's clients
}

// kerberos logs in with a Kerberos ticket (GSSAPI). Files are read at every login.
func (s Settings) kerberos(env Lookup) (sasl.Mechanism, error) {
	if s.Username == "" {
		return nil, fmt.Errorf("username: mechanism %s requires one", s.Mechanism)
	}
	var password secret
	if s.Kerberos.KeytabFile == "" {
		var err error
		if password, err = s.credentials(env); err != nil {
			return nil, fmt.Errorf("%w (or keytab-file)", err)
		}
	}
	keys := lastGood(func() (*keytab.Keytab, error) { return loadKeytab(s.Kerberos.KeytabFile) })
	if _, err := s.ticketClient(password, keys); err != nil {
		return nil, err
	}
	return kerberos.Kerberos(func(context.Context) (kerberos.Auth, error) {
		c, err := s.ticketClient(password, keys)
		return kerberos.Auth{Client: c, Service: s.Kerberos.Service}, err
	}), nil
}

func loadKrb5(path string) (*krb5.Config, error) {
	text, err := input.ReadLooseTextFile(path, input.MaxSettings)
	if err != nil {
		return nil, err
	}
	return krb5.NewFromString(string(text))
}

func loadKeytab(path string) (*keytab.Keytab, error) {
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return nil, err
	}
	keys := keytab.New()
	if keys.Unmarshal(data) != nil { // its error quotes the keys
		return nil, fmt.Errorf("%s is truncated or no keytab; check it with: klist -k FILE", path)
	}
	return keys, nil
}

// ticketClient creates a Kerberos client without contacting the KDC. Each login needs its own,
// because franz-go destroys it afterwards.
func (s Settings) ticketClient(password secret, readKeytab func() (*keytab.Keytab, error)) (*client.Client, error) {
	cfg, err := loadKrb5(s.Kerberos.ConfigFile)
	if err != nil {
		return nil, fmt.Errorf("krb5-file: %w", err)
	}
	realm := cmp.Or(s.Kerberos.Realm, cfg.LibDefaults.DefaultRealm)
	// Disable FAST (RFC 6113) for Active Directory. An MIT KDC does not need it.
	noFAST := client.DisablePAFXFAST(true)
	if s.Kerberos.KeytabFile != "" {
		keys, err := readKeytab()
		if err != nil {
			return nil, fmt.Errorf("keytab-file: %w", err)
		}
		return client.NewWithKeytab(s.Username, realm, keys, cfg, noFAST), nil
	}
	text, err := password()
	if err != nil {
		return nil, fmt.Errorf("password-file: %w", err)
	}
	return client.NewWithPassword(s.Username, realm, text, cfg, noFAST), nil
}
