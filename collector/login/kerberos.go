package login

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/types"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/kerberos"

	"kafka-retention-exporter/connection/krb5conf"
	"kafka-retention-exporter/internal/input"
)

// Kerberos holds the GSSAPI settings.
type Kerberos struct {
	ConfigFile string // krb5.conf, or a list of files as in KRB5_CONFIG
	KeytabFile string // instead of a password
	Realm      string // empty: the configuration's default_realm
	Service    string // first part of the brokers' principals, sasl.kerberos.service.name of Kafka's clients
}

// kerberos logs in with a Kerberos ticket (GSSAPI). Files are read at every login.
func (s Settings) kerberos(env Lookup) (sasl.Mechanism, error) {
	if s.Username == "" {
		return nil, input.Invalid("username", fmt.Errorf("mechanism %s requires one", s.Mechanism))
	}
	var password secret
	if s.Kerberos.KeytabFile == "" {
		var err error
		if password, err = s.credentials(env); err != nil {
			return nil, fmt.Errorf("%w (or keytab-file)", err)
		}
	}
	k := gssapi{
		user: s.Username, service: s.Kerberos.Service, password: password,
		config: lastGood(func() (*krb5conf.Config, error) { return krb5conf.Load(s.Kerberos.ConfigFile, s.Kerberos.Realm) }),
	}
	if s.Kerberos.KeytabFile != "" {
		k.keytab = lastGood(func() (*keytab.Keytab, error) { return loadKeytab(s.Kerberos.KeytabFile) })
	}
	if _, _, err := k.newClient(); err != nil {
		return nil, err
	}
	return k, nil
}

func loadKeytab(path string) (*keytab.Keytab, error) {
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return nil, input.HideSecretPath(err)
	}
	keys := keytab.New()
	if keys.Unmarshal(data) != nil { // its error quotes the keys
		return nil, fmt.Errorf("%s is truncated or no keytab; check it with: klist -k FILE", path)
	}
	return keys, nil
}

type gssapi struct {
	user, service string
	config        func() (*krb5conf.Config, error)
	keytab        func() (*keytab.Keytab, error) // nil: use the password
	password      secret
}

// Name implements sasl.Mechanism.
func (gssapi) Name() string { return mechanismKerberos }

// Authenticate implements sasl.Mechanism. It uses the first name of the broker that the KDC knows.
func (k gssapi) Authenticate(ctx context.Context, address string) (sasl.Session, []byte, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, nil, err
	}
	c, config, err := k.newClient()
	if err != nil {
		return nil, nil, err
	}
	defer c.Destroy() // the session needs only its key
	if err := config.CheckRealm(); err != nil {
		return nil, nil, fmt.Errorf("krb5-file: %w", err)
	}
	var firstErr error
	for name := range config.HostNames(ctx, net.DefaultResolver, host) {
		c.Config.DomainRealm[strings.TrimSuffix(name, ".")] = config.RealmOf(name)
		auth := kerberos.Auth{Client: c, Service: k.service}
		session, message, err := auth.AsMechanism().Authenticate(ctx, net.JoinHostPort(name, port))
		switch { // the library's errors have no code
		case err == nil:
			return session, message, nil
		case strings.Contains(strings.ToUpper(err.Error()), "ETYPE"):
			return nil, nil, fmt.Errorf("%w; check the principal, and that its keys have a type that permitted_enctypes in krb5.conf allows", err)
		case !strings.Contains(err.Error(), "KDC_ERR_S_PRINCIPAL_UNKNOWN"):
			return nil, nil, err
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, nil, cmp.Or(firstErr, errors.New("the broker's address has no host"))
}

// newClient creates a Kerberos client without contacting the KDC.
func (k gssapi) newClient() (*client.Client, *krb5conf.Config, error) {
	config, err := k.config()
	if err != nil {
		return nil, nil, fmt.Errorf("krb5-file: %w", err)
	}
	library := config.Library()
	// Disable FAST (RFC 6113) for Active Directory. An MIT KDC does not need it.
	noFAST := client.DisablePAFXFAST(true)
	if k.keytab == nil {
		password, err := k.password()
		if err != nil {
			return nil, nil, input.Invalid("password-file", err)
		}
		return client.NewWithPassword(k.user, config.Realm, password, library, noFAST), config, nil
	}
	keys, err := k.keytab()
	if err != nil {
		return nil, nil, input.Invalid("keytab-file", err)
	}
	enctypes := &library.LibDefaults.DefaultTktEnctypeIDs
	*enctypes = keytabTypesFirst(*enctypes, keys, k.user, config.Realm)
	return client.NewWithKeytab(k.user, config.Realm, keys, library, noFAST), config, nil
}

// keytabTypesFirst reorders encryption types as kinit -k does, because the KDC picks the first for
// which it has a key, and a keytab may hold only some of those.
func keytabTypesFirst(enctypes []int32, keys *keytab.Keytab, user, realm string) []int32 {
	var held, others []int32
	for _, enctype := range enctypes {
		if _, _, err := keys.GetEncryptionKey(types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, user), realm, 0, enctype); err == nil {
			held = append(held, enctype)
		} else {
			others = append(others, enctype)
		}
	}
	return slices.Concat(held, others)
}
