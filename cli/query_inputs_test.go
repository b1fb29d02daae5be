package cli

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestQueriesNameWhatTheyCannotUse(t *testing.T) {
	tier.Run(t)
	save := func(text string) string {
		path := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	config := "--config.file=" + save("group.exclude: ^test$\npositions:\n- {name: job, file: "+save("orders,0,60\norders,7,0\nordres,0,5\n")+"}\n")
	brokers, address := "--kafka.brokers="+startIdleCluster(t), freeAddress(t)
	ctx, stop := context.WithCancel(t.Context())
	var log strings.Builder
	done := make(chan struct{})
	go func() {
		defer close(done)
		Run(ctx, []string{brokers, config, "--web.listen-address=" + address, "--poll.interval=200ms", "--metrics.detail=full"}, emptyEnv, io.Discard, &log)
	}()
	defer func() { stop(); <-done }()
	awaitBody(t, "http://"+address+"/metrics", func(page string) bool {
		return strings.Contains(page, `kafka_retention_forecast_missing{consumergroup="job",partition="0",reason="unknown_partition",topic="ordres"} 1`)
	})
	awaitBody(t, "http://"+address+"/api/v1/whatif?topic=orders&set=retention.ms=2d,retention.bytes=1GiB", func(page string) bool {
		return strings.Contains(page, `"changes":["retention.ms=172800000","retention.bytes=1073741824"]`)
	})

	from := "--from=" + address
	for _, c := range []struct {
		args        []string
		out, errOut string
	}{
		{[]string{"check", brokers, config}, `job: topic "ordres"`, ""},
		{[]string{"check", from, config}, "its last partition is 0", "instead of positions"},
		{[]string{"check", from, "--topic.include=x"}, "none matches the topic filters", ""},
		{[]string{"check", from, config, "--group.include=^fast$"}, "its last partition is 0", ""},
		{[]string{"whatif", from, "--topic=orders", "--set=retention.ms=9d", "--group.include=x"}, "ordres", "instead of group.include"},
		{[]string{"whatif", from, "--from-file=" + save("orders: {retention.ms: 6d, min.insync.replicas: 2}")}, "ordres", "does not evaluate: min.insync.replicas"},
		{[]string{"plan", brokers, "--set=segment.bytes=10GiB"}, "", "the maximum is"},
	} {
		if exit, out, errOut := runCLI(t, c.args...); exit != answers.ExitUnsure || !strings.Contains(out, c.out) || !strings.Contains(errOut, c.errOut) {
			t.Errorf("%v: exit %d\n%s%s", c.args, exit, out, errOut)
		}
	}

	stop()
	<-done
	if strings.Count(log.String(), "cause=unknown_partition") != 1 || !strings.Contains(log.String(), "ordres") {
		t.Errorf("log:\n%s", log.String())
	}
}
