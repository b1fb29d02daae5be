package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
)

// checkConfig runs the program with --config.check.
func checkConfig(t *testing.T, env map[string]string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs strings.Builder
	lookup := func(name string) (string, bool) { v, ok := env[name]; return v, ok }
	code = Run(context.Background(), append(args, "--config.check"), lookup, &out, &errs)
	return code, out.String(), errs.String()
}

// Every testdata/*.bad.yml needs its exact error here.
func TestBadConfigurationFiles(t *testing.T) {
	want := map[string]string{
		"alias":                    "testdata/alias.bad.yml: an alias has no anchor (invalid YAML); put a value that starts with * in single quotes",
		"boolean":                  `testdata/boolean.bad.yml: line 4: kafka.tls.enabled: "maybe" is neither on nor off; want true or false`,
		"duration":                 `testdata/duration.bad.yml: line 3: poll.interval: "soon" is not a duration; want a duration such as 30s, 15m, 6h or 7d`,
		"flag-of-the-command-line": "testdata/flag-of-the-command-line.bad.yml: line 2: unknown key config.check; see --help",
		"granularity":              `testdata/granularity.bad.yml: line 2: metrics.granularity: "group" is not supported; want one of partition, topic`,
		"list-for-one-value":       "testdata/list-for-one-value.bad.yml: line 3: cluster.group: want one value, not a list or mapping",
		"log-level":                `testdata/log-level.bad.yml: line 2: log.level: "loud" is not supported; want one of debug, info, warn, error`,
		"mapping-in-list":          "testdata/mapping-in-list.bad.yml: line 2: kafka.brokers: want a list of plain values",
		"negative-tolerance":       "clock.tolerance: must not be negative",
		"max-pairs":                `testdata/max-pairs.bad.yml: line 3: metrics.max-pairs: "-1" is out of range; want a whole number, 0 or more`,
		"nested-list":              "testdata/nested-list.bad.yml: line 2: kafka.brokers: want a list of plain values",
		"no-value":                 "testdata/no-value.bad.yml: line 2: poll.interval: is blank; give a value or remove the line",
		"number-for-duration":      `testdata/number-for-duration.bad.yml: line 2: poll.interval: "30" has no unit; want a duration such as 30s (units: ms, s, m, h, d, w)`,
		"pattern":                  `testdata/pattern.bad.yml: line 3: topic.include: "(?!x)" uses lookahead or lookbehind; want a regular expression in RE2 syntax, with exceptions in a separate pattern`,
		"positions-both":           "testdata/positions-both.bad.yml: line 3: positions: flink: want one of file, url and connect-topic",
		"positions-offset-is":      `testdata/positions-offset-is.bad.yml: line 3: positions: offset-is: "first" is not supported; want one of last, next`,
		"positions-connector":      "testdata/positions-connector.bad.yml: line 3: positions: mirror: connector: want the name of a source connector",
		"positions-no-topic":       "testdata/positions-no-topic.bad.yml: line 3: positions: mirror: connector: needs a connect-topic",
		"positions-brokers":        `testdata/positions-brokers.bad.yml: line 3: positions: brokers: "b" lacks the host or the port; want host:port, such as kafka-1:9092 or [::1]:9092`,
		"positions-key":            "testdata/positions-key.bad.yml: line 3: positions: unknown key path; want one of brokers, cluster, connect-topic, connector, file, max-age, name, offset-field, offset-is, partition-field, topic-field, url",
		"positions-no-list":        `testdata/positions-no-list.bad.yml: line 2: positions: want a list; start each source with "- name:"`,
		"positions-twice":          "positions: flink: two sources have this name",
		"plain-text":               `testdata/plain-text.bad.yml: line 1: want a mapping, with lines of the form "key: value"`,
		"same-key-twice":           "testdata/same-key-twice.bad.yml: line 2: poll.interval: already set on line 1",
		"short-interval":           "poll.interval: must be at least 100ms (got 1ms)",
		"syntax":                   "testdata/syntax.bad.yml: line 2: found unexpected end of stream (invalid YAML); check the indentation, and put values with special characters in single quotes",
		"telemetry-path":           "web.telemetry-path: /-/ready is taken by another page",
		"top-list":                 `testdata/top-list.bad.yml: line 1: want a mapping, with lines of the form "key: value"`,
		"twice":                    "testdata/twice.bad.yml: line 4: kafka.brokers: already set on line 2",
		"two-documents":            "testdata/two-documents.bad.yml: line 3: more than one YAML document; remove the --- above this line",
		"unknown-key":              "testdata/unknown-key.bad.yml: line 3: unknown key kafka.broker; did you mean kafka.brokers?",
		"unknown-section":          "testdata/unknown-section.bad.yml: line 3: unknown key polling.interval; see --help",
		"web-config-missing":       "web.config.file: open testdata/nowhere.yml: no such file or directory",
	}
	files, err := filepath.Glob("testdata/*.bad.yml")
	if err != nil || len(files) != len(want) {
		t.Fatalf("%d files for %d messages: %v", len(files), len(want), err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".bad.yml")
		t.Run(name, func(t *testing.T) {
			code, _, stderr := checkConfig(t, nil, "--config.file="+file)
			if got := strings.TrimPrefix(strings.TrimSpace(stderr), program+": "); code != 1 || got != want[name] {
				t.Errorf("exit %d, %q; want 1, %q", code, got, want[name])
			}
		})
	}
}

func TestGoodConfigurationFile(t *testing.T) {
	s, done, err := load([]string{"--config.file=testdata/all.good.yml"}, emptyEnv, os.Stderr)
	if err != nil || done {
		t.Fatal(err)
	}
	if got := strings.Join(s.connection.Brokers, " "); got != "one:9092 two:9092" {
		t.Errorf("brokers %q", got)
	}
	if s.connection.TLSEnabled != model.Known(true) || s.connection.TLS != (collector.TLSFiles{ServerName: "kafka.example"}) {
		t.Errorf("tls %+v", s.connection)
	}
	if s.connection.SASL != (login.Settings{Mechanism: "SCRAM-SHA-512", Username: "monitor", PasswordFile: "testdata/password", Kerberos: login.Kerberos{ConfigFile: "/etc/krb5.conf", Service: "kafka"}}) {
		t.Errorf("sasl %+v", s.connection.SASL)
	}
	if s.topics.include.String() != ".*" || s.topics.exclude.String() != "^__|^console-" || s.groups.include.String() != "^app" || s.groups.exclude.String() != "x$" {
		t.Errorf("filters %v %v", s.topics, s.groups)
	}
	if !s.internalTopics || s.pollInterval != 10*time.Second || s.clockTolerance != 250*time.Millisecond {
		t.Errorf("internal %t, poll %s, tolerance %s", s.internalTopics, s.pollInterval, s.clockTolerance)
	}
	if want := (exporter.Shape{Granularity: exporter.ByTopic, Detail: exporter.Standard, MaxPairs: 5000}); s.metrics != want {
		t.Errorf("metrics %+v", s.metrics)
	}
	if got := strings.Join(*s.web.WebListenAddresses, " "); got != ":1 :2" || s.telemetryPath != "/m" {
		t.Errorf("listen %q, path %q", got, s.telemetryPath)
	}
	if want := (positions.Source{Name: "flink", File: "/var/lib/flink.json", MaxAge: 2 * time.Minute}); len(s.positions) != 2 || s.positions[0] != want || s.positions[1].MaxAge != positions.DefaultMaxAge {
		t.Errorf("positions %+v", s.positions)
	}
	if strings.Join(s.logDirs, " ") != "/data/a /data/b" || !s.allLeaders || s.shardGroup != "exporters" || !s.offsetsTopic {
		t.Errorf("log dirs %q (all leaders %t), group %q, offsets topic %t", s.logDirs, s.allLeaders, s.shardGroup, s.offsetsTopic)
	}
	if s.log.Level.String() != "debug" || s.log.Format.String() != "json" {
		t.Errorf("log level %s, format %s", s.log.Level, s.log.Format)
	}
}

func TestFlagsOverrideTheFile(t *testing.T) {
	s, _, err := load([]string{
		"--config.file=testdata/all.good.yml", "--kafka.brokers=three:1", "--poll.interval=5s", "--web.listen-address=:9",
		"--no-kafka.tls.enabled", "--log.level=warn", "--topic.exclude=",
	}, emptyEnv, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Join(s.connection.Brokers, " ") != "three:1" || s.pollInterval != 5*time.Second || strings.Join(*s.web.WebListenAddresses, " ") != ":9" ||
		s.connection.TLSEnabled.Or(false) || s.log.Level.String() != "warn" || s.topics.exclude != nil {
		t.Errorf("the file overrode a flag: %+v", s)
	}
	if s.connection.SASL.Username != "monitor" {
		t.Error("a setting that is only in the file was dropped")
	}
}

func TestDefaults(t *testing.T) {
	s, _, err := load([]string{"--kafka.brokers= a:1, b:2 ,", "--config.file=testdata/empty.good.yml"}, emptyEnv, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Join(s.connection.Brokers, " ") != "a:1 b:2" || s.pollInterval != 30*time.Second || s.clockTolerance != time.Second ||
		strings.Join(*s.web.WebListenAddresses, " ") != ":10059" || s.telemetryPath != "/metrics" || s.topics.include != nil || s.internalTopics {
		t.Errorf("defaults %+v", s)
	}
}

func TestBadFlags(t *testing.T) {
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"unknown":          {[]string{"--kafka.broker=a:1"}, "unknown flag --kafka.broker; did you mean --kafka.brokers?"},
		"argument":         {[]string{"orders"}, `unknown command "orders"; want one of serve, check, whatif, plan, report, recover, rollback, doctor, protect, protect status, protect release, rules, supervise, or --flag=value`},
		"duration":         {[]string{"--poll.interval=1"}, `poll.interval: "1" has no unit; want a duration such as 1s (units: ms, s, m, h, d, w)`},
		"interval of zero": {[]string{"--kafka.brokers=a:1", "--poll.interval=0s"}, "poll.interval: must be at least 100ms (got 0s)"},
		"pattern":          {[]string{"--group.exclude=("}, `group.exclude: "(" is malformed (missing closing )); want a regular expression such as ^orders-.* or .*\.dlq`},
		"no such file":     {[]string{"--config.file=testdata/nowhere.yml"}, "config.file: open testdata/nowhere.yml: no such file or directory"},
		"secret as a flag": {[]string{"--kafka.sasl.password=x"}, "unknown flag --kafka.sasl.password; secrets are read from files, such as --kafka.sasl.password-file, or from the variable KAFKA_SASL_PASSWORD"},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, stderr := checkConfig(t, nil, c.args...)
			if got := strings.TrimPrefix(strings.TrimSpace(stderr), program+": "); code != 1 || got != c.want {
				t.Errorf("exit %d, %q; want 1, %q", code, got, c.want)
			}
		})
	}
}

func TestBadClusterSettings(t *testing.T) {
	password := map[string]string{login.PasswordVariable: "secret"}
	for name, c := range map[string]struct {
		env  map[string]string
		args []string
		want string
	}{
		"no brokers":          {nil, nil, "kafka.brokers: want at least one host:port. Example: kafka-retention-exporter --kafka.brokers=localhost:9092"},
		"non-numeric port":    {nil, []string{"--kafka.brokers=a:b"}, `kafka.brokers: "a:b" has no valid port; want host:port, such as kafka-1:9092 or [::1]:9092`},
		"port out of range":   {nil, []string{"--kafka.brokers=a:99999"}, `kafka.brokers: "a:99999" has no valid port; want host:port, such as kafka-1:9092 or [::1]:9092`},
		"broker without port": {nil, []string{"--kafka.brokers=a"}, `kafka.brokers: "a" lacks the host or the port; want host:port, such as kafka-1:9092 or [::1]:9092`},
		"mechanism":           {password, []string{"--kafka.brokers=a:1", "--kafka.sasl.mechanism=PLAN"}, `kafka.sasl.mechanism: want one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, AWS_MSK_IAM, GSSAPI, have "PLAN"`},
		"user, no mechanism":  {password, []string{"--kafka.brokers=a:1", "--kafka.sasl.username=u"}, `kafka.sasl.mechanism: want one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, AWS_MSK_IAM, GSSAPI, have ""`},
		"mechanism, no user":  {password, []string{"--kafka.brokers=a:1", "--kafka.sasl.mechanism=PLAIN"}, "kafka.sasl.username: mechanism PLAIN requires one"},
		"no password":         {nil, []string{"--kafka.brokers=a:1", "--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=u"}, "kafka.sasl.password-file: read secret: no file is given, and the environment variable KAFKA_SASL_PASSWORD is not set"},
		"no password file": {
			password, []string{"--kafka.brokers=a:1", "--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=u", "--kafka.sasl.password-file=testdata/nowhere"},
			"kafka.sasl.password-file: read secret: open testdata/nowhere: no such file or directory",
		},
		"TLS files without TLS": {nil, []string{"--kafka.brokers=a:1", "--kafka.tls.ca-file=ca.pem"}, "kafka.tls.enabled: other TLS settings are given, but TLS is off"},
		"no CA file":            {nil, []string{"--kafka.brokers=a:1", "--kafka.tls.enabled", "--kafka.tls.ca-file=testdata/nowhere"}, "kafka.tls: read CA file: open testdata/nowhere: no such file or directory"},
		"CA file without a CA":  {nil, []string{"--kafka.brokers=a:1", "--kafka.tls.enabled", "--kafka.tls.ca-file=testdata/password"}, "kafka.tls: read CA file: testdata/password holds no certificate"},
		"empty log dir":         {nil, []string{"--kafka.brokers=a:1", "--log.dirs="}, "log.dirs: want the path of a log dir, have none"},
		"certificate, no key":   {nil, []string{"--kafka.brokers=a:1", "--kafka.tls.enabled", "--kafka.tls.cert-file=testdata/password"}, "kafka.tls: want a certificate and its key together"},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, stderr := checkConfig(t, c.env, c.args...)
			if got := strings.TrimPrefix(strings.TrimSpace(stderr), program+": "); code != 1 || got != c.want {
				t.Errorf("exit %d, %q; want 1, %q", code, got, c.want)
			}
		})
	}
}

func TestWithoutBrokersEachCommandGivesItsOwnExample(t *testing.T) {
	for command, example := range map[string]string{"": "--kafka.brokers=localhost:9092", "check": "check --kafka.brokers=", "doctor": "doctor --kafka.brokers="} {
		var stdout, stderr strings.Builder
		code := Run(t.Context(), strings.Fields(command), emptyEnv, &stdout, &stderr)
		if want := "want at least one host:port. Example: " + program + " " + example; code == 0 || !strings.Contains(stderr.String(), want) {
			t.Errorf("%q: exit %d, %q; want an error with %q", command, code, &stderr, want)
		}
	}
}

func TestBrokerDeadlineFollowsThePollInterval(t *testing.T) {
	for interval, want := range map[string]time.Duration{"1s": 2 * time.Second, "30s": 5 * time.Second, "1h": 10 * time.Second} {
		s, _, err := load([]string{"--kafka.brokers=a:1", "--poll.interval=" + interval}, emptyEnv, os.Stderr)
		if err != nil {
			t.Fatal(err)
		}
		config, err := s.appConfig(os.LookupEnv)
		if err != nil {
			t.Fatal(err)
		}
		if got := config.CollectorConfig().BrokerDeadline; got != want {
			t.Errorf("interval %s: broker deadline %s, want %s", interval, got, want)
		}
	}
}

func TestConfigCheckReportsSuccess(t *testing.T) {
	if code, stdout, stderr := checkConfig(t, nil, "--kafka.brokers=a:9092", "--state.file=none"); code != 0 || stdout != "configuration is valid\nstate file: off\n" || stderr != "" {
		t.Errorf("exit %d, %q, %q", code, stdout, stderr)
	}
}

// No combination of two boolean flags may panic.
func TestBooleanFlagCombinations(t *testing.T) {
	switches := []string{"kafka.tls.enabled", "kafka.tls.insecure-skip-verify", "topic.internal", "web.systemd-socket"}
	for i, a := range switches {
		for _, b := range switches[i+1:] {
			for _, flags := range [][]string{{"--" + a, "--" + b}, {"--" + a, "--no-" + b}, {"--no-" + a, "--" + b}, {"--no-" + a, "--no-" + b}} {
				code, _, stderr := checkConfig(t, nil, append(flags, "--kafka.brokers=a:9092")...)
				if code != 0 && strings.Count(stderr, "\n") != 1 {
					t.Errorf("%v: exit %d, %q", flags, code, stderr)
				}
			}
		}
	}
}

func TestConfigCheckWarnsOfACheckpointAtAURL(t *testing.T) {
	file := filepath.Join(t.TempDir(), "config.yml")
	if err := os.WriteFile(file, []byte("positions: [{name: etl, file: 's3a://bucket/etl'}]"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := checkConfig(t, nil, "--kafka.brokers=a:1", "--config.file="+file); code != 0 || !strings.Contains(stderr, "from s3a://; mount or copy") {
		t.Errorf("exit %d, %q", code, stderr)
	}
}
