package wording

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestEveryHeadlineCanBecomeATitle(t *testing.T) {
	// The Prometheus rules find a headline by this form.
	form := regexp.MustCompile(`^It [^.]* this topic[^.]*\.$`)
	risks := []verdict.Risk{
		verdict.Retention, verdict.Losing, verdict.Skipped, verdict.Lost, verdict.OffsetsExpire, verdict.OffsetsExpired,
		verdict.Tombstones, verdict.Failover, verdict.RetentionUsed, verdict.Unknown,
	}
	for _, alert := range []verdict.AlertName{verdict.LossPredicted, verdict.RecordsLost} {
		for _, risk := range risks {
			for _, cause := range append(Causes(), verdict.NoCause) {
				for _, hasDeadline := range []bool{true, false} {
					got := headline(&verdict.Decision{Alert: alert, Risk: risk, Cause: cause, HasDeadline: hasDeadline})
					if !form.MatchString(got) || strings.Count(got, "this topic") != 1 {
						t.Errorf("%s for %s and %q has the headline %q", alert, risk, cause, got)
					}
				}
			}
		}
	}
}

func TestOnlyAMessageLogsIn(t *testing.T) {
	d := &verdict.Decision{
		Alert: verdict.RecordsLost, Risk: verdict.Losing, Cause: verdict.NoMembers,
		Threat: verdict.Threat{NoLossExpected: true},
		Plan: verdict.Plan{
			Raise: &plan.Raise{Change: topicconfig.Change{Topic: "orders", Set: []topicconfig.Entry{{Name: "retention.ms", Value: "1"}}}},
			Group: "billing", InGroup: movesAnOffset,
		},
	}
	const option = `"$BOOTSTRAP" --command-config admin.properties`
	if message := Message(d, shell.NeedsLogin); strings.Count(message, option) != 1 {
		t.Errorf("want the command to log in: %s", message)
	}
	if others := Message(d, shell.NoLogin) + Of(d).Command; strings.Contains(others, "--command-config") {
		t.Errorf("want no login in: %s", others)
	}
}
