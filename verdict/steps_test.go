package verdict_test

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

func TestAdviceWithSeveralCommandsIsNumberedSteps(t *testing.T) {
	const (
		raise    = `1\. Raise the retention to 21 days, unless it is already higher\.\nkafka-configs\.sh .* --add-config 'retention.ms=1814400000'`
		stop     = `\. Unless you have run this command before, stop the group and rewind it, .* --execute in place of --dry-run\.\nkafka-consumer-groups\.sh .*`
		start    = `\. Wait a minute, and only then start the group\.`
		backfill = `\. Backfill the deleted offsets, which its status page lists\.`
	)
	for name, test := range map[string]struct {
		arrange func(*cluster)
		steps   []string
	}{
		"a reset": {
			func(c *cluster) { c.skip(c.pair(), 707, 5*minute) },
			[]string{raise, `2` + stop + ` --to-offset 2000 --dry-run`, `3` + start, `4` + backfill},
		},
		"a reset on two partitions": {
			func(c *cluster) {
				c.report.Pairs = append(c.report.Pairs, caughtUp("orders", 1))
				for i := range c.report.Pairs {
					c.skip(&c.report.Pairs[i], 0, 5*minute)
				}
			},
			[]string{
				raise,
				`2\. Write the offsets to a file\.\nprintf '%s\\n' orders,0,2000 orders,1,2000 >reset\.csv`,
				`3` + stop + ` --from-file reset\.csv --dry-run`,
				`4` + start,
			},
		},
		"offsets expire just before the records": {
			func(c *cluster) { c.stop(4 * hour).OffsetExpires = c.in(3 * hour) },
			[]string{
				raise,
				`2\. If the deadline has passed, use the steps on its status page\. Otherwise, start its consumers\.`,
				`3\. If it cannot run in time, save its offsets\.\nkafka-consumer-groups\.sh .* --export >billing-offsets-\$\(date \+%s\)\.csv`,
				`4\. After an expiry, first restore .*`,
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			test.arrange(c)
			v := c.after(0)
			message := wording.Message(v.Decision, wording.NoLogin)
			want := `^.*\n` + strings.Join(test.steps, `\n`) + `$`
			if !regexp.MustCompile(want).MatchString(message) || strings.Contains(message, "&&") {
				t.Errorf("got  %s\nwant %s", message, want)
			}
			if page := wording.Of(v.Decision).OnStatusPage(); strings.Contains(page.Advice+page.Notes, "status page") {
				t.Errorf("the status page refers to itself: %+v", page)
			}
			if strings.Contains(wording.Of(v.Decision).Strimzi, "--dry-run") {
				t.Errorf("the patch is joined to a dry run: %s", wording.Of(v.Decision).Strimzi)
			}
			restored := new(verdict.Judge).Restore(verdict.Save(c.last, wording.ToSave))
			got, want := wording.Message(restored[0].Alerts[0].Decision, wording.NoLogin), wording.Message(v.Alerts[0].Decision, wording.NoLogin)
			if isShortened := !strings.Contains(want, wording.Of(v.Alerts[0].Decision).What); isShortened {
				got, want = got[strings.Index(got, "\n")+1:], want[strings.Index(want, "\n")+1:] // Only the steps must be the same.
			}
			if got != want {
				t.Errorf("the state file turns the message\n%s\ninto\n%s", want, got)
			}
		})
	}
}
