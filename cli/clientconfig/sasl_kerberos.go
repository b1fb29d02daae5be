package clientconfig

import (
	"path"
	"slices"
	"strings"

	"kafka-retention-exporter/collector/login"
)

func readKerberos(file, jaas *options) (s login.Settings) {
	principal := first(setting{jaas, "principal"}, setting{file, "sasl.kerberos.principal"})
	s.Username, s.Kerberos.Realm, _ = strings.Cut(principal, "@")
	if jaas.boolean("useKeyTab", true) {
		s.Kerberos.KeytabFile = first(setting{jaas, "keyTab"}, setting{file, "sasl.kerberos.keytab"})
	}
	if jaas.boolean("useTicketCache", false) && s.Kerberos.KeytabFile == "" {
		jaas.fail("useTicketCache", `a ticket cache is not supported; write useKeyTab=true keyTab="FILE" principal="NAME"`)
	}
	const serviceKey = "sasl.kerberos.service.name"
	s.Kerberos.Service = first(setting{jaas, "serviceName"}, setting{file, serviceKey})
	if service := file.get(serviceKey); service != "" && service != s.Kerberos.Service {
		file.warn(serviceKey, "differs from serviceName in "+jaasKey+", which is used; keep one of them")
	}
	// For the Java client it is the path of kinit. For librdkafka it is the command that logs in.
	const commandKey = "sasl.kerberos.kinit.cmd"
	command := strings.NewReplacer("%{sasl.kerberos.principal}", principal, "%{sasl.kerberos.keytab}", s.Kerberos.KeytabFile, `"`, "", "'", "").Replace(file.get(commandKey))
	if command != "" && !file.has(jaasKey) && !isKinitWith(command, principal, s.Kerberos.KeytabFile) {
		file.fail(commandKey, "commands are not run; remove it, and set sasl.kerberos.principal and sasl.kerberos.keytab")
	}
	return s
}

// isKinitWith reports whether a command is only the path of kinit, or names the principal and the keytab.
func isKinitWith(command, principal, keytab string) bool {
	words := strings.Fields(command)
	return len(words) == 1 && path.Base(words[0]) == "kinit" || slices.Contains(words, principal) && slices.Contains(words, keytab)
}
