package cli

import (
	"context"
	"io"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	dryPolicy  = "rules: [{topic: orders, group: billing, max_retention_ms: 3d, max_retention_bytes: 1GB, max_duration: 1d}]\n"
	livePolicy = "dry_run: false\n" + dryPolicy
	sevenHours = "25200000"
)

// riskyCluster has the state topic, and six hours of records in orders. Group billing has read none.
type riskyCluster struct {
	*fakebroker.Cluster
	brokers string // the flag
}

const riskyRecords = 60

func startRiskyCluster(t *testing.T, configs map[string]string) riskyCluster {
	t.Helper()
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.CreateTopic(ctx, "_retention_protect", 1, map[string]string{"cleanup.policy": "compact"}))
	configs["segment.ms"] = "600000"
	must(t, c.CreateTopic(ctx, "orders", 1, configs))
	now := model.InstantOf(time.Now())
	for i := range model.Millis(riskyRecords) {
		_, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Timestamp: now.Add((i + 1 - riskyRecords) * 360_000), Value: make([]byte, 1000)})
		must(t, err)
	}
	must(t, c.Commit(ctx, "billing", "orders", 0, 0))
	return riskyCluster{c, "--kafka.brokers=" + strings.Join(c.Addresses(), ",")}
}

func (c riskyCluster) config(t *testing.T, key string) string {
	t.Helper()
	client, err := kgo.NewClient(c.ClientOptions()...)
	must(t, err)
	defer client.Close()
	described, err := kadm.NewClient(client).DescribeTopicConfigs(t.Context(), "orders")
	must(t, err)
	configs := described[0].Configs
	return configs[slices.IndexFunc(configs, func(c kadm.Config) bool { return c.Key == key })].MaybeValue()
}

func hasExtended(page, _ string) bool {
	return strings.Contains(page, "kafka_retention_protect_extensions 1")
}

// serveUntil runs the exporter until done accepts /metrics and the log, stops it and returns its log.
func serveUntil(t *testing.T, env variables, done func(page, log string) bool, args ...string) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	address, exit := freeAddress(t), make(chan int, 1)
	var log locked.Buffer
	go func() {
		exit <- Run(ctx, append(args, "--web.listen-address="+address, "--poll.interval=200ms"), env.lookup, io.Discard, &log)
	}()
	awaitBody(t, "http://"+address+"/metrics", func(page string) bool { return done(page, log.String()) || len(exit) > 0 })
	stop()
	if code := <-exit; code != 0 {
		t.Fatalf("exit %d: %s", code, log.String())
	}
	return log.String()
}

func expect(t *testing.T, wantExit int, want string, args ...string) {
	t.Helper()
	if exit, out, errOut := runCLI(t, args...); exit != wantExit || !strings.Contains(out+errOut, want) {
		t.Errorf("%v: exit %d, want %d and %q in:\n%s%s", args, exit, wantExit, want, out, errOut)
	}
}

// extend returns a cluster on which protect has raised a limit of orders and then stopped, and the flag of its policy.
func extend(t *testing.T, key, value string) (c riskyCluster, policy string) {
	t.Helper()
	c, policy = startRiskyCluster(t, map[string]string{key: value}), "--policy="+savedFile(t, livePolicy)
	log := serveUntil(t, nil, hasExtended, "protect", policy, c.brokers)
	if !strings.Contains(log, "dry_run=false") || !strings.Contains(log, "stays raised") || c.config(t, key) == value {
		t.Fatalf("%s is %s after:\n%s", key, c.config(t, key), log)
	}
	return c, policy
}

func TestStatusWithoutAController(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	c, policy := extend(t, "retention.ms", sevenHours)
	exit, o := runJSON[query.ProtectStatus](t, "protect", "status", policy, c.brokers)
	if exit != 1 || len(o.Extensions) != 1 || o.Extensions[0].Limits[0].Original != 25200000 || !o.Extensions[0].ExtraBytes.IsKnown() {
		t.Errorf("exit %d: %+v", exit, o)
	}
	// Without the last heartbeat of the stopped instance, it would still count as active.
	if len(o.Problems) != 1 || o.Problems[0].Reason != "no_controller" {
		t.Errorf("problems: %+v", o.Problems)
	}
}

func TestReleaseSeesGroupsThatTheFiltersHide(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	c, policy := extend(t, "retention.ms", sevenHours)
	must(t, c.Commit(t.Context(), "billing", "orders", 0, riskyRecords))
	must(t, c.Commit(t.Context(), "audit", "orders", 0, 0))
	expect(t, 1, "orders: It is not restored, because group audit would lose records",
		"protect", "release", "--topic=orders", "--group.include=billing", "--topic.exclude=orders", policy, c.brokers)
	if c.config(t, "retention.ms") == sevenHours {
		t.Error("a refused release restored the topic")
	}
}

func TestStatusAndReleaseGoOnWithoutTheOverridesFile(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	const (
		warning = "going on without the file, so it neither exempts nor requires a group"
		refusal = "It is not restored, because group audit would lose records"
	)
	c, policy := extend(t, "retention.ms", sevenHours)
	must(t, c.Commit(t.Context(), "billing", "orders", 0, riskyRecords))
	must(t, c.Commit(t.Context(), "audit", "orders", 0, 0))
	run := func(command, overrides string, wantExit int, want string) {
		config := "--config.file=" + savedFile(t, "alerts.overrides: "+overrides)
		exit, out, errOut := runCLI(t, append(strings.Fields(command), config, policy, c.brokers)...)
		warned := strings.Count(errOut, warning) == 1 && strings.Contains(errOut, overrides)
		if exit != wantExit || !strings.Contains(out, want) || !warned {
			t.Errorf("%s with %s: exit %d, want %d, %q and a warning in:\n%s%s", command, overrides, exit, wantExit, want, out, errOut)
		}
	}

	missing := filepath.Join(t.TempDir(), "overrides.yml")
	invalid := savedFile(t, "overrides: [{group: audit, required: false}, {misspelt: 1}]")
	var commands sync.WaitGroup
	for _, overrides := range []string{missing, invalid, t.TempDir()} {
		commands.Go(func() { run("protect status", overrides, 1, "retention.ms 10h 30m  7h") })
		commands.Go(func() { run("protect status --config.check", overrides, 0, configIsValid) })
	}
	commands.Wait()
	run("protect release --all", invalid, 1, refusal)
	run("protect release --all", missing, 1, refusal)
	must(t, c.Commit(t.Context(), "audit", "orders", 0, riskyRecords))
	run("protect release --all", missing, 0, "The original retention is restored.")

	expect(t, 1, missing, "protect", "--config.check", "--alerts.overrides="+missing, policy, c.brokers)
}

func TestRelease(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	var cases sync.WaitGroup // they mostly wait, so -parallel need not limit them
	defer cases.Wait()
	for _, test := range []struct {
		key, value string
		committed  model.Offset
		flags      string
		exit       int
		want       string
	}{
		{"retention.ms", sevenHours, riskyRecords, "--all", 0, "orders: The original retention is restored."},
		{"retention.ms", sevenHours, 0, "--topic=orders --force", 0, "restored, although group billing would lose records"},
		{"retention.ms", sevenHours, riskyRecords, "--topic=order", 1, "order: It is not extended"},
		{"retention.bytes", "66000", riskyRecords - 10, "--all", 0, "orders: The original retention is restored."},
		{"retention.bytes", "66000", 0, "--all", 1, "group billing would lose records"},
	} {
		run := func(t *testing.T) {
			c, policy := extend(t, test.key, test.value)
			must(t, c.Commit(t.Context(), "billing", "orders", 0, test.committed))
			expect(t, test.exit, test.want, append(strings.Fields("protect release "+test.flags), policy, c.brokers)...)
			if got := c.config(t, test.key); (got == test.value) != (test.exit == 0) {
				t.Errorf("%s is %s", test.key, got)
			}
		}
		cases.Go(func() { t.Run(test.key+test.flags, run) })
	}
}

// recordWrites returns a function that lists the kinds of request since, except those that only read.
func (c riskyCluster) recordWrites() func() []string {
	var mu sync.Mutex
	writes := map[string]bool{}
	c.Kfake().Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		name := kmsg.NameForKey(r.Key())
		reads := strings.Contains(name, "Describe") || strings.HasPrefix(name, "List") || strings.HasSuffix(name, "Fetch") || name == "ApiVersions" || name == "FindCoordinator"
		switch r := r.(type) {
		case *kmsg.MetadataRequest:
			reads = !r.AllowAutoTopicCreation
		case *kmsg.IncrementalAlterConfigsRequest:
			reads = r.ValidateOnly
		case *kmsg.AddPartitionsToTxnRequest: // doctor tests the ACLs with a producer that does not exist
			reads = r.ProducerID == math.MaxInt64
		}
		mu.Lock()
		defer mu.Unlock()
		if !reads {
			writes[name] = true
		}
		return nil, nil, false
	})
	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Sorted(maps.Keys(writes))
	}
}

func TestOnlyProtectWrites(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	c, live := extend(t, "retention.ms", sevenHours)
	calm := startRiskyCluster(t, map[string]string{"retention.ms": sevenHours})
	writes, calmWrites := c.recordWrites(), calm.recordWrites()
	dry := "--policy=" + savedFile(t, dryPolicy)

	var commands sync.WaitGroup
	for _, run := range []struct {
		args string
		exit int
		want string
	}{
		{"check", 1, "billing"},
		{"whatif --topic=orders --set=retention.ms=1h", 1, "billing"},
		{"plan", 0, "orders"},
		{"doctor", 0, ""},
		{"doctor " + live, 1, "would accept a raise"},
		{"protect status " + live, 1, "retention.ms 10h 30m  7h"},
		{"protect release --all --force " + dry, 1, "Dry run: it would set retention.ms to 7h"},
		{"protect release --all --force --config.check " + live, 0, configIsValid},
	} {
		commands.Go(func() { expect(t, run.exit, run.want, append(strings.Fields(run.args), c.brokers)...) })
	}
	fiveOrMore := regexp.MustCompile(`(?m)^kafka_retention_polls_total ([5-9]|\d{2,})$`)
	polled := func(page, _ string) bool { return fiveOrMore.MatchString(page) }
	decided := func(page, log string) bool { return polled(page, log) && strings.Contains(log, "would change a topic") }
	env := variables{variableName("policy"): strings.TrimPrefix(live, "--policy=")}
	if log := serveUntil(t, env, polled, calm.brokers); strings.Contains(log, "protect") {
		t.Errorf("serve took the policy from the environment:\n%s", log)
	}
	if log := serveUntil(t, nil, decided, "protect", dry, calm.brokers); !strings.Contains(log, "dry_run=true") || !strings.Contains(log, "would change a topic") {
		t.Errorf("the dry run logged:\n%s", log)
	}
	commands.Wait()
	if got := slices.Concat(writes(), calmWrites()); len(got) > 0 {
		t.Errorf("sent %v", got)
	}

	serveUntil(t, env, hasExtended, "protect", calm.brokers)
	if got := calmWrites(); !slices.Contains(got, "IncrementalAlterConfigs") || !slices.Contains(got, "Produce") {
		t.Errorf("of the writes of protect, only %v were recorded", got)
	}
}

func TestProtectRejectsBadSettingsBeforeItConnects(t *testing.T) {
	good, bad := "--policy="+savedFile(t, livePolicy), "--policy="+savedFile(t, "dry_run:\n"+dryPolicy)
	for _, c := range []struct {
		args string
		exit int
		want string
	}{
		{"protect", 1, "write --policy=FILE"},
		{"protect " + bad, 1, "line 1: dry_run: is blank"},
		{"protect --config.check " + bad, 1, "line 1: dry_run: is blank"},
		{"protect --config.check " + good, 0, configIsValid},
		{"protect --config.check " + good, 0, "restore_offsets: on by default for billing\n"},
		{"supervise protect --config.check " + bad, 1, "line 1: dry_run: is blank"},
		{"protect --cluster.group=shards " + good, 1, "cluster.group: protect must see all groups"},
		{"protect --log.dirs=. --no-log.dirs.all-leaders " + good, 1, "remove --no-log.dirs.all-leaders"},
		{"protect --config.check --log.dirs=. " + good, 0, configIsValid},
		{"protect protect.yml", 1, "want protect, protect status or protect release"},
		{"protect --all " + good, 1, "--all is a flag of rollback and protect release, not of protect"},
		{"protect status " + bad, 2, "line 1: dry_run: is blank"},
		{"protect status --misspelt", 2, "unknown flag"},
		{"protect release " + good, 2, "either --topic=NAME or --all"},
		{"protect release --topic= " + good, 2, "either --topic=NAME or --all"},
		{"protect release --topic=orders --all " + good, 2, "either --topic=NAME or --all"},
		{"help protect release", 0, "--[no-]force"},
		{good, 1, "not of serve"},
		{"--config.file=" + savedFile(t, "policy: protect.yml"), 1, "unknown key policy"},
	} {
		expect(t, c.exit, c.want, append(strings.Fields(c.args), "--kafka.brokers="+freeAddress(t))...)
	}
}

func TestProtectIsSupervisedAndItsSubcommandsAreNot(t *testing.T) {
	for args, want := range map[string]bool{
		"protect --policy=p": true, "protect --misspelt": true,
		"protect status": false, "protect release --all": false, "protect release --misspelt": false,
	} {
		if _, supervised := splitSupervise(strings.Fields("supervise "+args), emptyEnv); supervised != want {
			t.Errorf("%s: supervised %t", args, supervised)
		}
	}
}
