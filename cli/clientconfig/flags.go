package clientconfig

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/secretfile"
	"kafka-retention-exporter/model"
)

// Flags holds the values of the connection flags. A zero value leaves the setting to CommandConfig.
type Flags struct {
	CommandConfig string
	Brokers       []string
	SASL          login.Settings

	// TLS has the files and the server name. The two switches are unknown unless their flags are given.
	TLS                             collector.TLSFiles
	TLSEnabled, InsecureSkipVerify  model.Maybe[bool]
	CAPasswordFile, KeyPasswordFile string
}

// HasLogin reports whether the flags name a file of client properties, a SASL mechanism or TLS.
func (f Flags) HasLogin() bool {
	return f.CommandConfig != "" || f.SASL.Mechanism != "" || f.TLSEnabled.Or(false)
}

// Result is what Apply found besides the collector's settings.
type Result struct {
	User     string // the SASL user name, if any
	Warnings []string
}

// Apply sets the brokers, client ID, TLS and SASL of c. Errors name the flag.
func (f Flags) Apply(c *collector.Config, env login.Lookup) (r Result, err error) {
	file, reread, err := openProperties(f.CommandConfig, env)
	if err != nil {
		return r, fmt.Errorf("command-config: %w", err)
	}
	r.Warnings = append(f.warnings(file), krb5Warnings(mergeSASL(f.SASL, file.SASL))...)
	if c.Brokers = f.Brokers; len(c.Brokers) == 0 {
		c.Brokers = file.Brokers
	}
	c.ClientID = cmp.Or(file.ClientID, c.ClientID)

	r.User = mergeSASL(f.SASL, file.SASL).Username
	c.SASL, err = login.Reloading(func() (login.Settings, error) {
		current, err := reread()
		return mergeSASL(f.SASL, current.SASL), err
	}, env)
	if err != nil && file.SASL.Mechanism != "" {
		return r, fmt.Errorf("command-config: %s: its sasl.* settings are incomplete or invalid: kafka.sasl.%w", f.CommandConfig, withFileKeys(err, file.SASL.Mechanism))
	} else if err != nil {
		return r, fmt.Errorf("kafka.sasl.%w", err)
	}

	if !f.TLSEnabled.Or(file.TLSEnabled) {
		return r, f.checkTLSUnused()
	}
	c.ReloadTLS = f.tlsReader(reread)
	files, err := c.ReloadTLS()
	c.TLS = &files
	r.Warnings = append(r.Warnings, f.storeWarnings(file.TLS, files)...)
	return r, err
}

func (f Flags) warnings(file Config) (all []string) {
	if len(file.Unused) > 0 {
		all = append(all, "command-config: these keys have no effect: "+strings.Join(file.Unused, ", "))
	}
	for _, warning := range file.Warnings {
		all = append(all, "command-config: "+warning)
	}
	if s := file.SASL; s.Token+s.TokenFile != "" && s.Username+s.TokenURL+s.TokenScope != "" && f.SASL.TokenURL == "" {
		all = append(all, "command-config: a token is given, so the settings of the client credentials grant have no effect")
	}
	if f.CommandConfig != "" && len(file.Brokers) == 0 && partsOf(file) == (parts{}) {
		all = append(all, "command-config: "+f.CommandConfig+" sets no brokers, TLS or SASL")
	}
	if file.TLSEnabled && !f.TLSEnabled.Or(true) {
		all = append(all, "kafka.tls.enabled: TLS is off, although security.protocol in "+f.CommandConfig+" turns it on")
	}
	for _, path := range []string{f.SASL.PasswordFile, f.SASL.TokenFile, f.CAPasswordFile, f.KeyPasswordFile} {
		if warning := secretfile.Warning(path); warning != "" {
			all = append(all, warning)
		}
	}
	return all
}

type propertiesReader func() (Config, error)

// openProperties reads the file at path, if any. reread fails if the file has lost a part, so that a
// half-written one does not replace a private CA with the system's.
func openProperties(path string, env login.Lookup) (first Config, reread propertiesReader, err error) {
	readText := rereadable(path, ReadFile)
	read := func() (c Config, err error) {
		text, err := readText()
		if err != nil || text == "" {
			return c, err
		}
		if c, err = Parse(text, env); err != nil {
			return c, fmt.Errorf("%s: %w", path, err)
		}
		return c, nil
	}
	first, err = read()
	return first, func() (Config, error) {
		c, err := read()
		if err == nil && partsOf(c) != partsOf(first) {
			err = errors.New(path + " is incomplete, or has a change that needs a restart")
		}
		return c, err
	}, err
}

// parts is what a rotation of credentials leaves unchanged.
type parts struct {
	tls, ca, cert, tokenCA bool
	mechanism              string
}

func partsOf(c Config) parts {
	return parts{c.TLSEnabled, c.TLS.CA+c.TLS.CAPEM != "", c.TLS.Cert+c.TLS.CertPEM != "", c.SASL.TokenCA+c.SASL.TokenCAPEM != "", c.SASL.Mechanism}
}

// rereadable returns a function that reads path, or yields "" if path is empty. A pipe, as from the
// shell's <(command), is read only once.
func rereadable(path string, read func(path string) (string, error)) func() (string, error) {
	if path == "" {
		return func() (string, error) { return "", nil }
	}
	readPath := func() (string, error) { return read(path) }
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return sync.OnceValues(readPath)
	}
	return readPath
}
