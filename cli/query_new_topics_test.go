package cli

import (
	"context"
	"io"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestWhatIfOnTopicsThatDoNotExistYet(t *testing.T) {
	tier.Run(t)
	cluster := []string{"--kafka.brokers=" + startIdleCluster(t), "--topic.exclude=kept"}
	address := freeAddress(t)
	ctx, stop := context.WithCancel(t.Context())
	exited := make(chan int, 1)
	go func() {
		exited <- Run(ctx, append([]string{"serve", "--web.listen-address=" + address, "--poll.interval=200ms"}, cluster...), emptyEnv, io.Discard, io.Discard)
	}()
	t.Cleanup(func() { stop(); <-exited })
	awaitBody(t, "http://"+address+"/metrics", func(page string) bool { return strings.Contains(page, `topic="orders"`) })

	const refunds, named = "refunds: {retention.ms: 1h}\n", "New topics, which the cluster does not have yet: refunds\n"
	file := func(text string) string { return "--from-file=" + savedFile(t, text) }
	for name, c := range map[string]struct {
		args []string
		exit int
		text string
	}{
		"alone":               {[]string{file(refunds)}, answers.ExitSafe, named},
		"beside a safe topic": {[]string{file(refunds + "orders: {retention.ms: 999d}"), "--detail"}, answers.ExitSafe, named},
		"beside a loss":       {[]string{file(refunds + "orders: {retention.ms: 210m}")}, answers.ExitRisk, named},
		"beside a filter":     {[]string{file(refunds + "kept: {retention.ms: 1h}")}, answers.ExitUnsure, named},
		"in JSON":             {[]string{file(refunds), "--output=json"}, answers.ExitSafe, `"not_found": true`},
		"with --topic":        {[]string{"--topic=refunds", "--set=retention.ms=1h"}, answers.ExitUnsure, "cannot tell: no such topic exists"},
	} {
		for via, flags := range map[string][]string{"brokers": cluster, "exporter": {"--from=" + address}} {
			t.Run(name+" from the "+via, func(t *testing.T) {
				t.Parallel()
				exit, out, errOut := runCLI(t, append(append([]string{"whatif"}, c.args...), flags...)...)
				if exit != c.exit || !strings.Contains(out, c.text) {
					t.Errorf("exit %d, want %d and %q\n%s%s", exit, c.exit, c.text, out, errOut)
				}
			})
		}
	}
}
