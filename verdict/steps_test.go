package verdict_test

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

func TestTheStepsOfAnAlertAreInOrderAndSurviveARestart(t *testing.T) {
	const (
		raise    = `1\. Raise the retention to 21 days, unless it is already higher\.\nkafka-configs\.sh .* --add-config 'retention.ms=1814400000'`
		rewind   = `2\. Unless auto.offset.reset is earliest, .*\nkafka-retention-exporter recover 'billing' --rewind --kafka.brokers="\$BOOTSTRAP"`
		backfill = `\. Backfill the deleted offsets, which its status page lists\.`
	)
	for name, test := range map[string]struct {
		arrange func(*cluster)
		steps   []string
	}{
		"a reset": {
			func(c *cluster) { c.skip(c.pair(), 707, 5*minute) },
			[]string{raise, rewind, `3` + backfill},
		},
		"a reset on two partitions": {
			func(c *cluster) {
				c.report.Pairs = append(c.report.Pairs, caughtUp("orders", 1))
				for i := range c.report.Pairs {
					c.skip(&c.report.Pairs[i], 0, 5*minute)
				}
			},
			[]string{raise, rewind},
		},
		"offsets expire just before the records": {
			func(c *cluster) { c.stop(4 * hour).Expiry.At = c.in(3 * hour) },
			[]string{
				raise,
				`2\. Start its consumers before the deadline\. After the deadline, follow its status page first\. If it is retired, .*`,
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			test.arrange(c)
			v := c.after(0)
			message := wording.Of(v.Decision).Steps.MessageSuffix(shell.NoLogin)
			want := `^.*\n` + strings.Join(test.steps, `\n`) + `$`
			if !regexp.MustCompile(want).MatchString(message) || strings.Contains(message, "&&") {
				t.Errorf("got  %s\nwant %s", message, want)
			}
			restored := new(verdict.Judge).Restore(verdict.Save(c.last, wording.ToSave))
			whole := func(d *verdict.Decision) string {
				return wording.Message(d, shell.NeedsLogin) + wording.Of(d).Steps.MessageSuffix(shell.NeedsLogin)
			}
			got, want := whole(restored[0].Alerts[0].Decision), whole(v.Alerts[0].Decision)
			if got != want {
				t.Errorf("the state file turns the message\n%s\ninto\n%s", want, got)
			}
		})
	}
}
