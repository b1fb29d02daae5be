package cli

import (
	"strings"
	"testing"
)

func TestKrb5FileComesFromTheFlagOrElseFromKRB5CONFIG(t *testing.T) {
	variables := map[string]string{
		"KAFKA_SASL_PASSWORD": "secret",
		"KRB5_CONFIG":         "/not/there:" + tempFileWith(t, "[libdefaults]\ndefault_realm = A\nfrom_variable = 1"),
	}
	env := func(name string) (string, bool) { value, ok := variables[name]; return value, ok }
	for want, args := range map[string][]string{
		"from_variable": nil,
		"from_flag":     {"--kafka.sasl.krb5-file=" + tempFileWith(t, "[libdefaults]\ndefault_realm = A\nfrom_flag = 1")},
	} {
		var out strings.Builder
		args = append(args, "--config.check", "--kafka.brokers=127.0.0.1:1", "--kafka.sasl.mechanism=GSSAPI", "--kafka.sasl.username=u")
		if exit := Run(t.Context(), args, env, &out, &out); exit != 0 || !strings.Contains(out.String(), "warning: kafka.sasl.krb5-file: these settings have no effect: libdefaults."+want+"\n") {
			t.Errorf("%s: exit code %d: %s", want, exit, &out)
		}
	}
}
