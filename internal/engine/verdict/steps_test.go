package verdict_test

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/wording"
)

func TestAdviceWithSeveralCommandsIsNumberedSteps(t *testing.T) {
	const (
		raise   = `kafka-configs\.sh [^#]* --add-config 'retention.ms=1814400000' # Keeps 21 days[^#]*\.`
		preview = ` --dry-run # Stop the group, use --execute in place of --dry-run, and wait a minute\. Rewind only once\.`
	)
	for name, test := range map[string]struct {
		arrange func(*cluster)
		steps   []string
	}{
		"a reset": {
			func(c *cluster) { c.skip(c.pair(), 707, 5*minute) },
			[]string{`1\. ` + raise, `2\. kafka-consumer-groups\.sh [^#]* --to-offset 2000` + preview},
		},
		"a reset on two partitions": {
			func(c *cluster) {
				c.report.Pairs = append(c.report.Pairs, caughtUp("orders", 1))
				for i := range c.report.Pairs {
					c.skip(&c.report.Pairs[i], 707, 5*minute)
				}
			},
			[]string{
				`1\. ` + raise,
				`2\. printf '%s\\n' orders,0,2000 orders,1,2000 >reset\.csv # This writes the offsets to a file\.`,
				`3\. kafka-consumer-groups\.sh [^#]* --from-file reset\.csv` + preview,
			},
		},
		"offsets expire just before the records": {
			func(c *cluster) { c.stop(4 * hour).OffsetExpires = c.in(3 * hour) },
			[]string{`1\. ` + raise, `2\. kafka-consumer-groups\.sh [^#]* --export >billing-offsets-\$\(date \+%s\)\.csv # After an expiry, first restore .*`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			test.arrange(c)
			v := c.after(0)
			message := wording.Message(v.Decision, wording.NoLogin)
			lines := strings.Split(message, "\n")
			if len(lines) != 1+len(test.steps) || strings.Contains(message, "&&") || strings.Contains(lines[0], "Keeps") {
				t.Fatalf("want the advice and %d steps:\n%s", len(test.steps), message)
			}
			for i, step := range test.steps {
				if !regexp.MustCompile(`^` + step + `$`).MatchString(lines[i+1]) {
					t.Errorf("got  %s\nwant %s", lines[i+1], step)
				}
			}
			if strings.Contains(wording.Of(v.Decision).Strimzi, "--dry-run") {
				t.Errorf("the patch is joined to a dry run: %s", wording.Of(v.Decision).Strimzi)
			}
			restored := new(verdict.Judge).Restore(verdict.Save(c.last, wording.ToSave))
			if got, want := wording.Message(restored[0].Alerts[0].Decision, wording.NoLogin), wording.Message(v.Alerts[0].Decision, wording.NoLogin); got != want {
				t.Errorf("the state file turns the message\n%s\ninto\n%s", want, got)
			}
		})
	}
}
