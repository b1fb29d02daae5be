// Package krb5conf reads krb5.conf as MIT Kerberos does. The Kerberos library's own reader skips
// includes, lets the last value win, and rejects the stock files of some distributions.
package krb5conf

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jcmturner/gokrb5/v8/config"

	"kafka-retention-exporter/connection/clientoptions"
	"kafka-retention-exporter/internal/input"
)

// Config is what a krb5.conf means for a user of one realm. It does not change after Load.
type Config struct {
	Realm    string // the user's; empty if unknown
	Warnings []string

	defaults config.LibDefaults
	kdcs     map[string][]string // by realm
	domains  *node

	shortNameDomain       string
	useDNS, useReverseDNS bool
}

// Load reads the file at path, or a list of files as in KRB5_CONFIG. An empty realm means default_realm.
func Load(path, realm string) (*Config, error) {
	p, err := readProfile(path)
	if err != nil {
		return nil, err
	}
	r := reader{profile: p}
	c := &Config{Realm: realm, defaults: config.New().LibDefaults, domains: p.at("domain_realm")}
	if realm == "" {
		set(&r, &c.Realm, parseText, "default_realm")
	}
	r.realm = c.Realm
	r.readTickets(&c.defaults)
	r.readEnctypes(&c.defaults)
	r.readKDCs(c)
	r.readHostNames(c)
	r.checkPreauthentication()
	unused := r.unusedOptions()
	if r.err != nil {
		return nil, r.err
	}
	if len(p.missing) > 0 {
		c.Warnings = append(c.Warnings, "these includes do not exist and are skipped: "+strings.Join(p.missing, ", "))
	}
	if len(p.skipped) > 0 {
		c.Warnings = append(c.Warnings, "these lines are malformed and are skipped: "+strings.Join(p.skipped, ", "))
	}
	if len(unused) > 0 {
		c.Warnings = append(c.Warnings, "these settings have no effect: "+strings.Join(unused, ", "))
	}
	if err := c.CheckRealm(); err != nil {
		c.Warnings = append(c.Warnings, err.Error())
	}
	return c, nil
}

// CheckRealm returns an error if no KDC can be found for the user.
func (c *Config) CheckRealm() error {
	switch {
	case c.Realm == "":
		return errors.New("default_realm is not set; set it, or give the user's realm")
	case len(c.kdcs[c.Realm]) == 0 && !c.defaults.DNSLookupKDC:
		return fmt.Errorf("[realms] has no kdc for %s, and dns_lookup_kdc is false", input.Quote(c.Realm))
	}
	return nil
}

// Library returns a new configuration for the Kerberos library, which modifies it. It has no [domain_realm]; see [Config.RealmOf].
func (c *Config) Library() *config.Config {
	library := &config.Config{LibDefaults: c.defaults, DomainRealm: config.DomainRealm{}}
	library.LibDefaults.DefaultRealm = c.Realm
	for realm, kdcs := range c.kdcs {
		library.Realms = append(library.Realms, config.Realm{Realm: realm, KDC: slices.Clone(kdcs)})
	}
	return library
}

// reader takes settings from a profile, and keeps the first error.
type reader struct {
	*profile
	realm string
	err   error
}

func (r *reader) fail(v value, name, reason string) {
	r.err = cmp.Or(r.err, fmt.Errorf("%s: %s: %s", v.where, name, reason))
}

// set stores the first value at a path below [libdefaults], if there is one.
func set[T any](r *reader, target *T, parse func(string) (T, error), path ...string) {
	values := r.at("libdefaults").at(path...).values
	if len(values) == 0 {
		return
	}
	parsed, err := parse(values[0].text)
	if err != nil {
		r.fail(values[0], path[len(path)-1], err.Error())
	}
	*target = parsed
}

// setForRealm is set for a tag that a subsection named after the user's realm can override.
func setForRealm[T any](r *reader, target *T, parse func(string) (T, error), tag string) {
	set(r, target, parse, tag)
	set(r, target, parse, r.realm, tag)
}

func (r *reader) readTickets(d *config.LibDefaults) {
	setForRealm(r, &d.Canonicalize, parseBoolean, "canonicalize")
	setForRealm(r, &d.Forwardable, parseBoolean, "forwardable")
	setForRealm(r, &d.Proxiable, parseBoolean, "proxiable")
	setForRealm(r, &d.NoAddresses, parseBoolean, "noaddresses")
	setForRealm(r, &d.TicketLifetime, parseDuration, "ticket_lifetime")
	setForRealm(r, &d.RenewLifetime, parseDuration, "renew_lifetime")
	set(r, &d.Clockskew, parseDuration, "clockskew")
	set(r, &d.ExtraAddresses, parseAddresses, "extra_addresses")
	options := binary.BigEndian.Uint32(d.KDCDefaultOptions.Bytes)
	set(r, &options, parseNumber, "kdc_default_options")
	binary.BigEndian.PutUint32(d.KDCDefaultOptions.Bytes, options)
}

func (r *reader) readEnctypes(d *config.LibDefaults) {
	for tag, target := range map[string]*[]int32{"default_tkt_enctypes": &d.DefaultTktEnctypeIDs, "default_tgs_enctypes": &d.DefaultTGSEnctypeIDs} {
		*target, _ = parseEnctypes("DEFAULT")
		if len(r.at("libdefaults", tag).values) == 0 {
			tag = "permitted_enctypes"
		}
		set(r, target, parseEnctypes, tag)
	}
}

func (r *reader) readKDCs(c *Config) {
	c.defaults.DNSLookupKDC = true
	set(r, &c.defaults.DNSLookupKDC, parseBoolean, "dns_fallback")
	set(r, &c.defaults.DNSLookupKDC, parseBoolean, "dns_lookup_kdc")
	const maxUDP = 32700 // bytes; MIT Kerberos' limit
	limit := uint32(c.defaults.UDPPreferenceLimit)
	set(r, &limit, parseNumber, "udp_preference_limit")
	c.defaults.UDPPreferenceLimit = int(min(limit, maxUDP))

	c.kdcs = map[string][]string{}
	for realm, section := range r.at("realms").children {
		values := section.at("kdc").values
		addresses := kdcAddresses(values)
		if len(values) > 0 && len(addresses) == 0 && realm == r.realm {
			r.fail(values[0], "kdc", "an HTTPS proxy or a Unix socket is not supported; add kdc = HOST:PORT")
		}
		c.kdcs[realm] = addresses
	}
}

func kdcAddresses(values []value) (addresses []string) {
	for _, v := range values {
		text, final := strings.CutSuffix(v.text, "*") // as older manuals describe it
		for _, item := range splitList(text) {
			if address, ok := kdcAddress(item); ok {
				addresses = append(addresses, address)
			}
		}
		if final {
			break
		}
	}
	return addresses
}

func (r *reader) readHostNames(c *Config) {
	c.useDNS, c.useReverseDNS = true, true
	set(r, &c.useDNS, parseCanonicalize, "dns_canonicalize_hostname")
	set(r, &c.useReverseDNS, parseBoolean, "rdns")
	set(r, &c.shortNameDomain, parseText, "qualify_shortname")
}

// checkPreauthentication fails if the file forbids the only method that the Kerberos library has.
func (r *reader) checkPreauthentication() {
	const method, reason = "encrypted_timestamp", "only preauthentication by encrypted timestamp is supported; use a file that allows it"
	if values := r.at("realms", r.realm, "disable_encrypted_timestamp").values; len(values) > 0 {
		if disabled, err := parseBoolean(values[0].text); disabled || err != nil {
			r.fail(values[0], "disable_encrypted_timestamp", reason)
		}
	}
	isMethod := func(v value) bool { return v.text == method }
	if values := r.at("plugins", "clpreauth", "disable").values; slices.ContainsFunc(values, isMethod) {
		r.fail(values[0], "plugins.clpreauth.disable", reason)
	}
	if values := r.at("plugins", "clpreauth", "enable_only").values; len(values) > 0 && !slices.ContainsFunc(values, isMethod) {
		r.fail(values[0], "plugins.clpreauth.enable_only", reason)
	}
}

// unusedOptions returns the ignored and unknown options. It skips other realms.
func (r *reader) unusedOptions() (unused []string) {
	var visit func(name string, n *node)
	visit = func(name string, n *node) {
		if len(n.values) > 0 && clientoptions.Find(clientoptions.Krb5, name).Handling != clientoptions.Honoured {
			unused = append(unused, name)
		}
		for _, tag := range slices.Sorted(maps.Keys(n.children)) {
			byRealm := (name == "realms" || name == "libdefaults" || name == "capaths") && n.children[tag].children != nil
			if !byRealm {
				visit(strings.TrimPrefix(name+"."+tag, "."), n.children[tag])
			} else if tag == r.realm {
				visit(name, n.children[tag])
			}
		}
	}
	visit("", &r.node)
	slices.Sort(unused)
	return slices.Compact(unused)
}
