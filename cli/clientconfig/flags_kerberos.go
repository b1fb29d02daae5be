package clientconfig

import (
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/krb5conf"
)

// krb5Warnings returns the warnings about krb5.conf, if the login uses it.
func krb5Warnings(s login.Settings) (all []string) {
	if login.Canonical(s.Mechanism) != "GSSAPI" {
		return nil
	}
	config, err := krb5conf.Load(s.Kerberos.ConfigFile, s.Kerberos.Realm)
	if err != nil {
		return nil // creating the login reports it
	}
	for _, warning := range config.Warnings {
		all = append(all, "kafka.sasl.krb5-file: "+warning)
	}
	return all
}
