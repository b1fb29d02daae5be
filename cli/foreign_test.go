package cli

import (
	"io"
	"regexp"
	"strings"
	"testing"
)

func TestEveryFlagOfKafkaExporterIsExplainedInOneStart(t *testing.T) {
	const drop, web = "drop it", "use --web.config.file"
	want := map[string]string{
		"kafka.server": "use --kafka.brokers", "kafka.version": drop, "kafka.labels": "give the scrape target labels",
		"kafka.allow-auto-topic-creation": drop, "topic.filter": "use --topic.include", "group.filter": "use --group.include",
		"topic.workers": drop, "group.workers": drop, "group.metrics.timeout": drop, "concurrent.enable": drop,
		"offset.show-all": drop, "no-offset.show-all": drop, "refresh.metadata": drop, "use.consumelag.zookeeper": drop,
		"zookeeper.server": drop, "verbosity": "use --log.level", "log.enable-sarama": drop,
		"sasl.enabled": "use --kafka.sasl.mechanism", "sasl.mechanism": "use --kafka.sasl.mechanism", "sasl.handshake": drop,
		"sasl.username": "use --kafka.sasl.username", "sasl.password": "secrets are read from files", "sasl.aws-region": drop,
		"sasl.oauthbearer-token-url": "use --kafka.sasl.token-url", "sasl.oauthbearer-scopes": "use --kafka.sasl.token-scope",
		"sasl.service-name": "use --kafka.sasl.service", "sasl.kerberos-config-path": "use --kafka.sasl.krb5-file",
		"sasl.realm": "use --kafka.sasl.realm", "sasl.kerberos-auth-type": drop, "sasl.keytab-path": "use --kafka.sasl.keytab-file",
		"sasl.disable-PA-FX-FAST": drop, "tls.enabled": "use --kafka.tls.enabled", "tls.server-name": "use --kafka.tls.server-name",
		"tls.ca-file": "use --kafka.tls.ca-file", "tls.cert-file": "use --kafka.tls.cert-file", "tls.key-file": "use --kafka.tls.key-file",
		"tls.insecure-skip-tls-verify": "use --kafka.tls.insecure-skip-verify", "server.tls.enabled": web,
		"server.tls.mutual-auth-enabled": web, "server.tls.ca-file": web, "server.tls.cert-file": web, "server.tls.key-file": web,
	}
	for _, value := range []string{"=hush", " hush", " -hush", " hush hush"} {
		// Both programs have these flags.
		line := "--web.listen-address=:9308 --web.telemetry-path=/metrics --topic.exclude=^$ --group.exclude=^$ --log.level=info --kafka.server=a:1"
		for name := range want {
			line += " --" + name + value
		}
		code, _, stderr := runCLI(t, strings.Fields(line)...)
		if code != 1 || strings.Count(stderr, "\n") != len(want) || leakedWords.MatchString(stderr) {
			t.Errorf("%q: exit %d, want 1 and a line for each of %d flags:\n%s", value, code, len(want), stderr)
		}
		for name, advice := range want {
			if text := "unknown flag --" + name + "; " + advice; !strings.Contains(stderr, text) {
				t.Errorf("%q: no line has %q", value, text)
			}
		}
	}
}

func TestSeveralWrongFlagsAreNamedAtOnce(t *testing.T) {
	for line, want := range map[string]int{
		"--sasl.enabled --tls.enabled check --pol.interval=1s": 3,
		"--sasl.password --hush --tls.enabled":                 2,
		"check --set=a=b --factor=2":                           2,
	} {
		if _, _, stderr := runCLI(t, strings.Fields(line)...); strings.Count(stderr, "\n") != want || leakedWords.MatchString(stderr) {
			t.Errorf("%s: want %d lines:\n%s", line, want, stderr)
		}
	}
}

func TestAdviceNamesOnlyFlagsThatExist(t *testing.T) {
	flags := catalog{newCommandLine(io.Discard).app.Model()}.of()
	flagName := regexp.MustCompile(`--([\w.-]+)`)
	for foreign, advice := range foreignFlags("--") {
		for _, match := range flagName.FindAllStringSubmatch(advice, -1) {
			if flags.find(match[1]) == nil {
				t.Errorf("%s: there is no flag %s", foreign, match[0])
			}
		}
	}
}
