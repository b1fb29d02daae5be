package verdict_test

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

// extended returns the verdict with the cluster's pairs as the forecasts under the original retention. Under the raised
// one, the first loses records in 20 days.
func (c *cluster) extended(p plan.Protection) verdict.Verdict {
	original, raised := forecast.TopicReport{At: c.report.At, Pairs: c.report.Pairs}, c.report
	raised.At, raised.Pairs = c.now, slices.Clone(raised.Pairs)
	raised.Pairs[0].AtItsRate.At, raised.Pairs[0].Log.RetentionMs = c.in(20*day), model.Known(28*day)
	c.last = c.judge.Evaluate(verdict.Input{
		Snapshot: &c.snapshot, Report: raised.Pack(), Settings: c.settings,
		Changes: plan.Changes{Extensions: map[string]plan.Extension{"orders": {Original: &original, Groups: map[string]plan.Protection{"billing": p}}}},
	})
	return c.last[0]
}

func TestTheOriginalRetentionDecidesTheSeverityDuringAnExtension(t *testing.T) {
	for name, test := range map[string]struct {
		left, protected model.Millis
		quiet           bool
		want            verdict.Severity
		command         bool
	}{
		"it warns":                             {left: 10 * hour, protected: 3 * day, want: warning},
		"it pages":                             {left: hour, protected: 3 * day, want: critical},
		"a quiet group warns":                  {left: hour, protected: 3 * day, quiet: true, want: warning},
		"a quiet group pages near the end":     {left: 0, protected: 3 * hour, quiet: true, want: critical, command: true},
		"an end before the loss does not page": {left: 10 * hour, protected: hour, quiet: true, want: warning, command: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.stop(test.left)
			v := c.extended(plan.Protection{Until: c.in(test.protected), Quiet: test.quiet})
			if v.Severity != test.want || v.Deadline != c.in(max(test.left, test.protected)) {
				t.Errorf("the severity is %q and the deadline %v: %+v", v.Severity, v.Deadline, v)
			}
			message, text := wording.Message(v.Decision, shell.NoLogin), wording.Of(v.Decision)
			for _, want := range []string{"would be deleted by the original retention.ms (7d)", "protected until " + wording.Timestamp(c.now.Add(test.protected))} {
				if !strings.Contains(text.What, want) {
					t.Errorf("%q lacks %q", text.What, want)
				}
			}
			if (text.Command != "") != test.command || strings.Contains(text.Advice, "protect will leave the topic alone") != test.command {
				t.Errorf("the command is %q", text.Command)
			}
			if !strings.Contains(message, "protected until") || strings.Contains(message, " recover ") != strings.Contains(message, "leave the topic alone") {
				t.Errorf("the message is %q", message)
			}
		})
	}
}

func TestAGroupPagesDuringAnExtensionIfItsProtectionIsUnknown(t *testing.T) {
	c := newCluster(t)
	c.stop(hour)
	v := c.extended(plan.Protection{Quiet: true})
	if v.Severity != critical || v.Deadline != c.in(hour) || strings.Contains(wording.Message(v.Decision, shell.NoLogin), "protected") {
		t.Errorf("the verdict is %+v: %s", v, wording.Message(v.Decision, shell.NoLogin))
	}
}

func TestAQuietWarningStillPagesWhenTheForecastGoesMissing(t *testing.T) {
	c := newCluster(t)
	c.stop(0)
	protection := plan.Protection{Until: c.in(10 * hour), Quiet: true}
	c.extended(protection)
	c.hide(forecast.Unreadable)
	c.expect(5*hour, warning)
	c.expect(2*hour, critical)
}
