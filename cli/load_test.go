package cli

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"kafka-retention-exporter/collector/login"
)

type variables map[string]string

func (v variables) lookup(name string) (string, bool) { value, ok := v[name]; return value, ok }

func savedFile(t *testing.T, content string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "saved")
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func loaded(t *testing.T, env variables, args ...string) *settings {
	t.Helper()
	s, _, err := load(args, env.lookup, io.Discard)
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return s
}

var leakedWords = regexp.MustCompile(`strconv|unmarshal|time: |regexp:|yaml: |in type |hush`)

// checkRefused runs --config.check and expects one line that holds want, but no secret and none of
// Go's words.
func checkRefused(t *testing.T, env variables, want string, args ...string) {
	t.Helper()
	code, _, stderr := checkConfig(t, env, args...)
	if code == 0 || !strings.Contains(stderr, want) || strings.Count(stderr, "\n") != 1 || leakedWords.MatchString(stderr) {
		t.Errorf("%q: exit %d, %q; want %q", args, code, stderr, want)
	}
}

func TestEquivalentSpellings(t *testing.T) {
	env := variables{"KAFKA_USER": "monitor\n", "HOME": "/home/me"}
	for _, c := range []struct {
		get          func(*settings) any
		want         string
		flags, files []string
	}{
		{
			func(s *settings) any { return s.connection.Brokers }, "[a:1 b:2]",
			[]string{"--kafka.brokers=PLAINTEXT://a:1,b:2", "--kafka.brokers=a:1 --kafka.brokers b:2", "-kafka.brokers=a:1,b:2"},
			[]string{"kafka.brokers: [PLAINTEXT://a:1, b:2]\n---\n", "kafka.brokers: >\n  a:1\n  b:2\n", `{"kafka": {"brokers": "a:1,b:2"}}`},
		},
		{
			func(s *settings) any { return s.connection.TLSEnabled.Or(false) }, "true",
			[]string{"--kafka.tls.enabled=true", "--kafka.tls.enabled true", "--kafka.tls.enabled check", "--kafka.tls.enabled=1 --kafka.tls.enabled"},
			[]string{"kafka.tls.enabled: True", "kafka: {tls: {enabled: 'yes'}}", "topic.internal: &x on\nkafka.tls.enabled: *x"},
		},
		{
			func(s *settings) any { return s.connection.TLSEnabled.Or(false) }, "false",
			[]string{"--kafka.tls.enabled=False", "--kafka.tls.enabled off", "--no-kafka.tls.enabled"},
			[]string{"kafka:\n  tls:\n    # enabled: true\npositions:\ntopic:\n  exclude:\n", "---\n# nothing\n"},
		},
		{
			func(s *settings) any {
				return slices.DeleteFunc([]string{"A", "b", "B", "c"}, s.topics.exclude.MatchString)
			}, "[B c]",
			[]string{"--topic.exclude=(?i)a --topic.exclude=b --topic.exclude=", "--topic.exclude -x|A|b"},
			[]string{"topic: {exclude: [A, b]}", "topic.exclude: |\n  A|b\n"},
		},
		{
			func(s *settings) any { return s.logDirs }, "[/home/me/a /b]",
			[]string{"--log.dirs=/home/me/a,/b", "--log.dirs=~/a --log.dirs=/b"}, []string{"log.dirs: ${HOME}/a, /b"},
		},
		{
			func(s *settings) any { return s.connection.SASL.Username }, "monitor",
			nil, []string{"kafka.sasl.username: ${KAFKA_USER}", "kafka.sasl.username: ${env:KAFKA_USER}", "kafka.sasl.username: ${NONE:-monitor}"},
		},
		{func(s *settings) any { return s.connection.SASL.Username }, "$ConnectionString${X}", nil, []string{"kafka.sasl.username: $ConnectionString$${X}"}},
		{func(s *settings) any { return s.positions[0].MaxAge }, "24h0m0s", nil, []string{"positions: [{name: a, file: b, max-age: 1d}]"}},
		{func(s *settings) any { return s.metrics.MaxPairs }, "1000000", nil, []string{"metrics.max-pairs: 1e+06"}},
		{func(s *settings) any { return s.log.Format }, "json", []string{"--log.format=JSON"}, nil},
		{func(s *settings) any { return s.alerts.Used }, "0.6", []string{"--alerts.used=60%"}, nil},
		{func(s *settings) any { return s.query.rate }, "1e+07", []string{"plan --rate=10MB"}, nil},
		{func(s *settings) any { return s.query.within }, "48h0m0s", []string{"check --within=2d", "--within P2D plan"}, nil},
	} {
		for _, line := range c.flags {
			if got := fmt.Sprint(c.get(loaded(t, env, strings.Fields(line)...))); got != c.want {
				t.Errorf("%s: got %s, want %s", line, got, c.want)
			}
		}
		for _, text := range c.files {
			if got := fmt.Sprint(c.get(loaded(t, env, "--config.file="+savedFile(t, text)))); got != c.want {
				t.Errorf("%q: got %s, want %s", text, got, c.want)
			}
		}
	}
}

func TestRefusedArguments(t *testing.T) {
	for line, want := range map[string]string{
		"check --within=-1h": `within: "-1h" is negative`,
		"--alerts.page=3600": `alerts.page: "3600" has no unit; want a duration such as 3600s`,
		"--group.exclude=(" + strings.Repeat("a", 60) + "){1000}": "is too large",

		"--topic.include=*.dlq":                 `topic.include: "*.dlq" is a glob; want a regular expression: .*\.dlq`,
		"--kafka.labels=a=b":                    "target labels in Prometheus",
		"--kafka.server=a:1":                    "use --kafka.brokers",
		"--tls.enabled":                         "--kafka.tls.enabled",
		"--sasl.password=hush":                  login.PasswordVariable,
		"--kafka.brokers=me:hush@a:1":           "kafka.brokers: ",
		"check http://me:hush@a":                "unexpected argument",
		"doctor --topic=orders":                 "not of doctor; did you mean --topic.include",
		"--poll.interval":                       "poll.interval: the value is missing",
		"--poll.interval=1s --poll.interval=2s": "poll.interval: given twice",
		"--no-topic.internal=false":             "write --topic.internal=false",
		"--web.listen-address=9308":             `web.listen-address: "9308" is only a port; want :9308`,
		"--web.listen-address=:1,:1":            "given twice",
		"--web.listen-address=":                 "web.listen-address: the value is empty",
		"--state.file=testdata":                 "state.file: testdata is a directory",
		"--state.file=testdata/all.good.yml":    "not a state file",
		"--log.dirs=testdata/all.good.yml":      "want a directory",
	} {
		checkRefused(t, nil, want, append(strings.Fields(line), "--kafka.brokers="+freeAddress(t))...)
	}
	checkRefused(t, nil, "join them with =", "--kafka.sasl.password hush")
}

func TestRefusedSettingsFiles(t *testing.T) {
	for text, want := range map[string]string{
		"bootstrap.servers=a:1\nssl.key.password=hush: x\n": "pass it as --command-config",
		"kafka.sasl.username: ${KAFKA_USER}":                "line 1: kafka.sasl.username: the variable KAFKA_USER is not set",
		"kafka.sasl.username: ${file:/a:b}":                 "unsupported placeholder",
		"kafka.sasl.password: hush":                         "kafka.sasl.password-file",
		"kafka: {tls: true}":                                "kafka.tls.enabled",
		"kafka: {tls: {caFile: a}}":                         "did you mean kafka.tls.ca-file?",
		"kafka.tls.enabled:":                                "is blank",
		"apiVersion: v1\nkind: ConfigMap":                   "Kubernetes manifest",
		"cluster.group: caf\xe9":                            "save it as UTF-8",
	} {
		checkRefused(t, nil, want, "--config.file="+savedFile(t, text))
	}
	for text, want := range map[string]string{
		"basic_auth_users: hush":        "line 1: wrong kind of value",
		"basic_auth_users: {me: hush}":  "htpasswd",
		"tls_config: {}":                "line 1: unknown key tls_config",
		"{}\n---\nbasic_auth_users: {}": "more than one YAML document",
		fmt.Sprintf("tls_server_config: {cert_file: %q, key_file: %[1]q}", savedFile(t, "\ufeff-----BEGIN")): "byte order mark",
	} {
		checkRefused(t, nil, want, "--kafka.brokers=a:1", "--web.config.file="+savedFile(t, text))
	}
}

func TestOversizedSettingsFiles(t *testing.T) {
	path := savedFile(t, "")
	must(t, os.Truncate(path, 48<<20))
	for _, flag := range []string{"--config.file=", "--web.config.file=", "@"} {
		checkRefused(t, nil, "too large: the limit is 1 MiB", "--kafka.brokers=a:1", flag+path)
	}
	must(t, os.WriteFile(path, []byte("@"+path), 0o600))
	checkRefused(t, nil, "include itself", "@"+path)
}

func TestSettingsFilesSavedOnWindows(t *testing.T) {
	for flag, text := range map[string]string{"--config.file=": "\ufeffcluster:\r\n  group: café\r\n", "@": "\ufeff# note\r\n--cluster.group=café\r\n"} {
		wide, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(text)))
		for _, saved := range []string{text, string(wide)} {
			if got := loaded(t, nil, flag+savedFile(t, saved)).shardGroup; got != "café" {
				t.Errorf("%q: got %q", saved, got)
			}
		}
	}
}

func TestSuspiciousSettingsWarn(t *testing.T) {
	for flag, want := range map[string]string{
		"--group.include=billing-*":           "^(billing-.*)$",
		"--topic.exclude=a,b":                 "a|b",
		"--state.file=testdata/nowhere/state": "state.file: testdata/nowhere: no such file",
	} {
		if code, _, stderr := checkConfig(t, nil, "--kafka.brokers=a:1", flag); code != 0 || strings.Count(stderr, want) != 1 {
			t.Errorf("%s: exit %d, %q; want 0, %q", flag, code, stderr, want)
		}
	}
}

func TestFlagOverridesVariableOverridesFile(t *testing.T) {
	s := loaded(t, variables{
		"KAFKA_RETENTION_EXPORTER_CONFIG_FILE":    "testdata/all.good.yml",
		"KAFKA_RETENTION_EXPORTER_KAFKA_BROKERS":  `"a:1,b:2"`,
		"KAFKA_RETENTION_EXPORTER_TOPIC_INTERNAL": "false\r",
		"KAFKA_RETENTION_EXPORTER_POLL_INTERVAL":  "7s",
		"KAFKA_RETENTION_EXPORTER_CLUSTER_GROUP":  "",
		"KAFKA_RETENTION_EXPORTER_WITHIN":         "2d",
	}, "check", "--poll.interval=5s")
	if fmt.Sprint(s.connection.Brokers) != "[a:1 b:2]" || s.internalTopics || s.pollInterval != 5*time.Second || s.shardGroup != "exporters" || s.query.within != 48*time.Hour {
		t.Errorf("%+v", s)
	}
	checkRefused(t, variables{variableName("poll.interval"): "30"}, `KAFKA_RETENTION_EXPORTER_POLL_INTERVAL: "30" has no unit`)
}

// Guards flags that are added later.
func TestEveryFlagHasAVariableAndPlainErrors(t *testing.T) {
	flags := catalog{newCommandLine(io.Discard).app.Model()}
	for _, command := range flags.commands() {
		for _, flag := range slices.DeleteFunc(flags.of(command), isHelpFlag) {
			name := variableName(flag.Name)
			want := 1
			if slices.Contains(commandLineOnly[command], flag.Name) {
				want = 0
			}
			if got := readEnvironment(flags, command, variables{name: "x"}.lookup); len(got) != want || serviceLink.MatchString(name) {
				t.Errorf("%s sets %d flags, or Kubernetes may set it", name, len(got))
			}
			if _, err := toArgument(flag, "(%"); err != nil && (leakedWords.MatchString(err.Error()) || !strings.Contains(err.Error(), "want ")) {
				t.Errorf("%s: %v", flag.Name, err)
			}
		}
	}
}

func TestOnlyTheCommandLineWritesOrForces(t *testing.T) {
	env := variables{variableName("policy"): "policy.yml"}
	for _, flag := range []string{"execute", "rewind", "ignore-disk", "topic", "all", "force"} {
		t.Setenv(variableName(flag), "true")
		env[variableName(flag)] = "true"
		checkRefused(t, nil, "unknown key "+flag, "recover", "billing", "--config.file="+savedFile(t, flag+": true\n"))
	}
	s := loaded(t, env, "recover", "billing")
	const warning = "the variable KAFKA_RETENTION_EXPORTER_EXECUTE is ignored; recover takes that flag only from the command line"
	if s.recover != (recoverSettings{}) || len(s.warnings) != 3 || !slices.Contains(s.warnings, warning) {
		t.Errorf("recover has %+v, and warns %q", s.recover, s.warnings)
	}
	if s := loaded(t, env, "protect", "release"); s.protect != (protectSettings{policyFile: "policy.yml"}) || len(s.warnings) != 3 {
		t.Errorf("protect release has %+v, and warns %q", s.protect, s.warnings)
	}
	if s := loaded(t, env, "recover", "billing", "--execute"); !s.recover.execute || s.recover.options.Rewind {
		t.Errorf("recover --execute has %+v", s.recover)
	}
	if s := loaded(t, env, "whatif"); len(s.warnings) > 0 {
		t.Errorf("whatif, whose --topic has a variable, warns %q", s.warnings)
	}
}

func TestUnknownVariables(t *testing.T) {
	env := variables{}
	set := func(suffixes ...string) {
		for _, suffix := range suffixes {
			t.Setenv(variablePrefix+suffix, "hush")
			env[variablePrefix+suffix] = "hush"
		}
	}
	set("PORT", "PORT_10059_TCP_ADDR", "SERVICE_HOST", "SERVICE_PORT_METRICS", "TLS_PORT", "VERSION", "KAFKA_BROKER")
	if got := loaded(t, env).warnings; len(got) != 1 || !strings.Contains(got[0], "did you mean KAFKA_RETENTION_EXPORTER_KAFKA_BROKERS?") {
		t.Errorf("warnings %q", got)
	}
	set("KAFKA_TLS_ENABLE")
	checkRefused(t, env, "KAFKA_TLS_ENABLED?")
}

// FuzzArguments checks that no command line causes a panic. Each line of text is an argument.
func FuzzArguments(f *testing.F) {
	f.Add("check\n--within\n-1h\n--no-topic.internal\n-h\n--kafka.tls.enabled=true")
	flags := catalog{newCommandLine(io.Discard).app.Model()}
	f.Fuzz(func(_ *testing.T, text string) {
		if !strings.Contains(text, "@") { // would open arbitrary files
			_, _ = readArguments(flags, strings.Split(text, "\n"))
		}
	})
}
