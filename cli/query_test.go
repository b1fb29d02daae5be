package cli

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

// runCLI runs the program with an empty environment.
func runCLI(t *testing.T, args ...string) (exit int, out, errOut string) {
	t.Helper()
	var stdout, stderr strings.Builder
	exit = Run(t.Context(), args, emptyEnv, &stdout, &stderr)
	return exit, stdout.String(), stderr.String()
}

// runJSON runs a command and decodes its JSON output.
func runJSON[T any](t *testing.T, args ...string) (exit int, result T) {
	t.Helper()
	exit, out, errOut := runCLI(t, append(args, "--output=json")...)
	if err := json.Unmarshal([]byte(out), &result); err != nil {
		t.Fatalf("%v: exit %d, %s%s: %v", args, exit, out, errOut, err)
	}
	return exit, result
}

// startIdleCluster starts a cluster with two idle topics of six hourly segments: "orders", and
// "kept" with unlimited retention. Group slow is in the second segment of both; group fast is at
// the end of orders.
func startIdleCluster(t *testing.T) (address string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	c, err := fakebroker.Start(ctx, fakebroker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.CreateTopic(ctx, "orders", 1, map[string]string{"retention.ms": "604800000", "segment.ms": "3000000"}))
	must(t, c.CreateTopic(ctx, "kept", 1, map[string]string{"retention.ms": "-1", "segment.ms": "3000000"}))
	now := model.InstantOf(time.Now())
	for hour := range 6 {
		for i := range 10 {
			for _, topic := range []string{"orders", "kept"} {
				_, err := c.Produce(ctx, topic, 0, fakebroker.Record{Timestamp: now.Add(-model.Millis(6-hour)*3_600_000 + model.Millis(i)*1000)})
				must(t, err)
			}
		}
	}
	must(t, c.Commit(ctx, "slow", "kept", 0, 15))
	must(t, c.Commit(ctx, "slow", "orders", 0, 15))
	must(t, c.Commit(ctx, "fast", "orders", 0, 60))
	return strings.Join(c.Addresses(), ",")
}

func TestQueriesAgainstACluster(t *testing.T) {
	tier.Run(t)
	brokers := "--kafka.brokers=" + startIdleCluster(t)
	t.Run("whatif that loses", func(t *testing.T) {
		t.Parallel()
		exit, w := runJSON[answers.WhatIf](t, "whatif", brokers, "--topic=orders", "--set=retention.ms=12600000") // 3.5 h
		if exit != answers.ExitRisk || len(w.Topics) != 1 || len(w.Topics[0].Losing) != 1 {
			t.Fatalf("exit %d, %+v", exit, w)
		}
		o := w.Topics[0]
		if l := o.Losing[0]; l.Group != "slow" || l.From != 15 || l.To != 30 || o.Safe[0] != "fast" || len(o.Safe) != 1 {
			t.Errorf("losing %+v, safe %v", l, o.Safe)
		}
	})
	t.Run("whatif from a file", func(t *testing.T) {
		t.Parallel()
		path := filepath.Join(t.TempDir(), "trials.yml")
		if err := os.WriteFile(path, []byte("orders:\n  retention.ms: 18900000\n"), 0o600); err != nil { // 5.25 h
			t.Fatal(err)
		}
		exit, w := runJSON[answers.WhatIf](t, "whatif", brokers, "--from-file="+path)
		if exit != answers.ExitRisk || w.Topics[0].Partitions[0].After != 10 {
			t.Fatalf("exit %d, %+v", exit, w)
		}
		// The next check spares group slow, which is 5 h behind.
		l := w.Topics[0].Losing[0]
		if at, _ := l.At.Get(); l.Cause != "later_check" || time.Until(time.UnixMilli(int64(at))) > 16*time.Minute {
			t.Errorf("%+v, want a loss in 15 minutes", l)
		}
	})
	t.Run("whatif is unsure of a cut beside a stopped group", func(t *testing.T) {
		t.Parallel()
		exit, w := runJSON[answers.WhatIf](t, "whatif", brokers, "--topic=orders", "--set=retention.ms=172800000")
		if exit != answers.ExitUnsure || len(w.Topics[0].Losing) != 0 || len(w.Topics[0].Pending) != 1 {
			t.Errorf("exit %d, %+v", exit, w)
		}
	})
	t.Run("whatif that is safe", func(t *testing.T) {
		t.Parallel()
		exit, w := runJSON[answers.WhatIf](t, "whatif", brokers, "--topic=orders", "--set=retention.ms=30d")
		if exit != answers.ExitSafe || len(w.Topics[0].Safe) != 2 {
			t.Errorf("exit %d, %+v", exit, w)
		}
	})
	t.Run("whatif as a table", func(t *testing.T) {
		t.Parallel()
		exit, out, _ := runCLI(t, "whatif", brokers, "--topic=orders", "--set=retention.ms=12600000")
		if exit != answers.ExitRisk || !strings.Contains(out, "15 to 29") || !strings.Contains(out, "Safe: fast") {
			t.Errorf("exit %d:\n%s", exit, out)
		}
	})
	t.Run("check", func(t *testing.T) {
		t.Parallel()
		exit, c := runJSON[answers.Check](t, "check", brokers, "--within=1h")
		if exit != answers.ExitSafe || len(c.Risks) != 0 {
			t.Errorf("exit %d, %+v", exit, c)
		}
		exit, c = runJSON[answers.Check](t, "check", brokers, "--within=168h")
		if exit != answers.ExitRisk || len(c.Risks) != 1 || c.Risks[0].Group != "slow" {
			t.Errorf("exit %d, %+v", exit, c)
		}
	})
	t.Run("plan", func(t *testing.T) {
		t.Parallel()
		_, p := runJSON[answers.Plan](t, "plan", brokers, "--topic=orders", "--rate=1000", "--within=2d")
		if p.WithinSeconds != 172_800 || len(p.Topics) != 1 || p.Topics[0].Partitions[0].Least != 604_800_000 {
			t.Errorf("%+v", p)
		}
	})
}

func TestCheckUsesTheAlertSettings(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	overrides := filepath.Join(t.TempDir(), "overrides.yml")
	must(t, os.WriteFile(overrides, []byte("overrides:\n- {group: slow, owner: payments}\n"), 0o600))
	brokers := "--kafka.brokers=" + startIdleCluster(t)
	exit, c := runJSON[answers.Check](t, "check", brokers, "--alerts.used=0.01", "--alerts.overrides="+overrides)
	if exit != answers.ExitSafe || len(c.Verdicts) != 1 || c.Verdicts[0].Severity != "warning" || c.Verdicts[0].Owner != "payments" {
		t.Errorf("exit %d, %+v", exit, c)
	}
	if exit, _, errOut := runCLI(t, "check", brokers, "--alerts.overrides="+overrides+".missing"); exit != answers.ExitUnsure || !strings.Contains(errOut, "alerts.overrides") {
		t.Errorf("exit %d, %s", exit, errOut)
	}
}

func TestInvalidQueriesExitWithTwo(t *testing.T) {
	unreachable := "--kafka.brokers=" + freeAddress(t)
	empty := filepath.Join(t.TempDir(), "empty.yml")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	// Each key is part of the error. An unreachable cluster exits with 2 as well, so the exit code alone shows nothing.
	for want, args := range map[string][]string{
		"unknown flag --bogus":          {"check", unreachable, "--bogus"},
		"kafka.brokers: want":           {"check"},
		"topic: want":                   {"whatif", unreachable, "--set=retention.ms=1"},
		"set: want":                     {"whatif", unreachable, "--topic=t"},
		"set: unsupported config":       {"whatif", unreachable, "--topic=t", "--set=compression.type=zstd"},
		"from-file: cannot be combined": {"whatif", unreachable, "--topic=t", "--from-file=x.yml"},
		"lists no topic":                {"whatif", unreachable, "--from-file=" + empty},
		`factor: "0" is not`:            {"whatif", unreachable, "--topic=t", "--set=retention.ms=1", "--factor=0"},
		`within: "-1h" is less`:         {"plan", unreachable, "--within=-1h"},
		`rate: "-1" is not`:             {"plan", unreachable, "--rate=-1"},
		"from: the URL has no host":     {"plan", "--from=http://"},
		"connection refused":            {"plan", "--from=http://" + freeAddress(t)},
		`output: "xml" is not`:          {"check", unreachable, "--output=xml"},
	} {
		t.Run(want, func(t *testing.T) {
			if exit, out, errOut := runCLI(t, args...); exit != answers.ExitUnsure || out != "" || !strings.Contains(errOut, want) {
				t.Errorf("exit %d, %q, %q", exit, out, errOut)
			}
		})
	}
}

func TestQueriesOnUnreachableClusterExitWithTwo(t *testing.T) {
	tier.Run(t)
	unreachable := "--kafka.brokers=" + freeAddress(t)
	exit, c := runJSON[answers.Check](t, "check", unreachable)
	if exit != answers.ExitUnsure || len(c.Problems) == 0 {
		t.Errorf("exit %d, %+v", exit, c)
	}
	if exit, _, errOut := runCLI(t, "whatif", unreachable, "--topic=t", "--set=retention.ms=1"); exit != answers.ExitUnsure || !strings.Contains(errOut, "no broker responded: refused") {
		t.Errorf("exit %d, %s", exit, errOut)
	}
}

func TestQueriesAgainstARunningExporter(t *testing.T) {
	brokers := startIdleCluster(t) // It comes first, or it could take the free port.
	address := freeAddress(t)
	ctx, stop := context.WithCancel(t.Context())
	exit := make(chan int, 1)
	go func() {
		exit <- Run(ctx, []string{"serve", "--kafka.brokers=" + brokers, "--web.listen-address=" + address, "--poll.interval=200ms"}, emptyEnv, io.Discard, io.Discard)
	}()
	defer func() { stop(); <-exit }()
	awaitBody(t, "http://"+address+"/metrics", func(page string) bool {
		return !strings.Contains(page, "kafka_retention_polls_total 0\n") && !strings.Contains(page, "kafka_retention_polls_total 1\n")
	})
	from := "--from=http://" + address
	code, w := runJSON[answers.WhatIf](t, "whatif", from, "--topic=orders", "--set=retention.ms=12600000")
	if code != answers.ExitRisk || len(w.Topics[0].Losing) != 1 || w.Topics[0].Losing[0].To != 30 {
		t.Errorf("exit %d, %+v", code, w)
	}
	code, w = runJSON[answers.WhatIf](t, "whatif", from, "--topic=kept", "--set=retention.ms=12600000")
	if code != answers.ExitRisk || len(w.Topics[0].Losing) != 1 || w.Topics[0].Losing[0].To != 30 || len(w.Topics[0].Unsure) > 0 {
		t.Errorf("a topic without limits: exit %d, %+v", code, w)
	}
	if code, c := runJSON[answers.Check](t, "check", from, "--within=168h"); code != answers.ExitRisk || len(c.Risks) != 1 {
		t.Errorf("exit %d, %+v", code, c)
	}
	for filter, want := range map[string]int{
		"--group.include=slow": answers.ExitRisk, "--group.exclude=slow": answers.ExitSafe, "--topic.include=kept": answers.ExitSafe, "--group.include=nobody": answers.ExitUnsure,
		"--group=slow": answers.ExitRisk, "--q=FAST": answers.ExitSafe, "--topic=kept": answers.ExitSafe, "--owner=nobody": answers.ExitUnsure,
	} {
		if code, out, errOut := runCLI(t, "check", from, "--within=168h", filter); code != want || errOut != "" {
			t.Errorf("%s: exit %d, want %d\n%s%s", filter, code, want, out, errOut)
		}
	}
	if _, p := runJSON[answers.Plan](t, "plan", from, "--topic=orders", "--rate=1000"); p.Topics[0].Partitions[0].Least != 604_800_000 {
		t.Errorf("%+v", p)
	}
	if _, p := runJSON[answers.Plan](t, "plan", from, "--topic=orders", "--topic=kept"); len(p.Topics) != 2 {
		t.Errorf("%+v", p)
	}
	// slow is nearly five hours behind, and the offsets of both groups expire after a week.
	for outage, want := range map[string]int{"1d": answers.ExitSafe, "10d": answers.ExitRisk} {
		code, out, _ := runCLI(t, "whatif", from, "--topic=orders", "--set=retention.ms=14d", "--outage="+outage)
		if code != want || !strings.Contains(out, "Outage that its readers survive: 6d 18h now, and 6d 18h after the change.") {
			t.Errorf("an outage of %s: exit %d\n%s", outage, code, out)
		}
	}
	if code, out, errOut := runCLI(t, "report", from, "--group=fast"); code != answers.ExitSafe || !strings.Contains(out, "- `fast` keeps up.") || strings.Contains(out, "slow") {
		t.Errorf("exit %d\n%s%s", code, out, errOut)
	}
	for flag, want := range map[string]string{"--owner=nobody": "no group or topic matches", "--since=31d": "at most 30d"} {
		if code, _, errOut := runCLI(t, "report", from, flag); code != answers.ExitUnsure || !strings.Contains(errOut, want) {
			t.Errorf("%s: exit %d, %s", flag, code, errOut)
		}
	}
	if code, _, errOut := runCLI(t, "plan", from, "--set=x"); code != answers.ExitUnsure || !strings.Contains(errOut, "400") {
		t.Errorf("exit %d, %s", code, errOut)
	}
}

// A query run with the configuration of a sharded exporter must cover the whole cluster. It must
// not join the sharding group, which would briefly take work from the exporters.
func TestQueriesCoverTheWholeCluster(t *testing.T) {
	shared := []string{"--kafka.brokers=a:1", "--cluster.group=exporters", "--offsets.topic", "--no-log.dirs.all-leaders"}
	for _, command := range []string{serveCommand, checkCommand, whatIfCommand, planCommand} {
		s, _, err := load(append([]string{command}, shared...), emptyEnv, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		config, err := s.appConfig(os.LookupEnv)
		if err != nil {
			t.Fatal(err)
		}
		c, whole := config.CollectorConfig(), command != serveCommand
		if c.AllLeaders != whole || (c.DivisionGroup == "") != whole || c.OffsetsTopic == whole {
			t.Errorf("%s: all leaders %v, group %q, offsets topic %v", command, c.AllLeaders, c.DivisionGroup, c.OffsetsTopic)
		}
	}
}
