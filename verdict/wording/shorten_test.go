package wording

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

var longGroup, longTopic = strings.Repeat("g", 40), strings.Repeat("t", 40)

var movesAnOffset = plan.StepKinds{Commits: true, Moves: true, Waits: true, OnlyBelowLogStart: true}

// lossAfterLowering returns the decision for a stopped group with long names, whose retention.bytes was just lowered.
func lossAfterLowering() *verdict.Decision {
	const size = 500 << 20
	return &verdict.Decision{
		Alert: verdict.RecordsLost, Risk: verdict.Losing, Cause: verdict.NoMembers, HasDeadline: true, Address: "http://localhost:10059",
		Evidence: verdict.Evidence{NoProgressSince: model.Known[model.Instant](1)},
		Threat: verdict.Threat{
			Lost: &verdict.LostRecords{Offsets: 1_234_567}, Deletion: &verdict.Deletion{},
			Lowered: []plan.Lowering{{Key: topicconfig.RetentionBytes, From: size}},
		},
		Plan: verdict.Plan{
			Raise: &plan.Raise{
				Change: topicconfig.Change{Topic: longTopic, Set: []topicconfig.Entry{topicconfig.RetentionBytes.Entry(size)}},
				Limits: topicconfig.Limits{Size: size}, ExtraDisk: size,
			},
			Group: longGroup, InGroup: movesAnOffset, Retirement: verdict.RetireByEither,
		},
	}
}

func wantInMessage(t *testing.T, d *verdict.Decision, phrases ...string) {
	t.Helper()
	message := Message(d, shell.NeedsLogin)
	for _, phrase := range phrases {
		if !strings.Contains(message, phrase) || len(message) > MaxMessage {
			t.Errorf("want %q within the limit, but got %d bytes: %s", phrase, len(message), message)
		}
	}
}

func TestShortenedLossKeepsItsCauseAndItsAnswer(t *testing.T) {
	wantInMessage(t, lossAfterLowering(), "1,234,567 offsets", "It has no members.", "retention.bytes was lowered from 500 MiB",
		"If it is retired", doNotStart, "--add-config", followPlan, "--from=http://localhost:10059", backfill)
}

func TestShortenedLossOfAJobKeepsTheWarningAboutItsCheckpoint(t *testing.T) {
	d := lossAfterLowering()
	d.Cause, d.Evidence.NeverJoined = verdict.Stalled, true
	wantInMessage(t, d, "1,234,567 offsets", "was lowered", "If it is retired", CheckpointNote, followPlan)
}

func TestShortenedSkipStillSaysWhatItIsAbout(t *testing.T) {
	d := lossAfterLowering()
	d.Risk, d.Threat.Jump, d.Plan.InGroup = verdict.Skipped, &verdict.Jump{Skipped: 5000, Readable: 5000}, plan.StepKinds{Commits: true, Rewinds: true}
	for length := 1; length < MaxMessage; length += 10 {
		d.Plan.Group = strings.Repeat("g", length)
		wantInMessage(t, d, "If it has read its backlog,", "silence this alert.")
		text := strings.TrimPrefix(Message(d, shell.NeedsLogin), headline(d))
		if strings.Contains(text, "missed them") && !strings.Contains(text, "5,000 records") {
			t.Errorf("nothing says what it has skipped: %s", text)
		}
	}
}

func TestAdviceSaysWhenItIsNoLongerRight(t *testing.T) {
	d := lossAfterLowering()
	d.Alert, d.Risk, d.Threat.Lost = verdict.LossPredicted, verdict.Retention, nil
	d.Plan.InGroup = plan.StepKinds{}
	wantInMessage(t, d, "If the deadline has passed, use the steps on its status page. Otherwise, start its consumers.", "unless it is already higher.")
}

func TestShortenedWarningAboutAnExpiryKeepsItsAnswers(t *testing.T) {
	for _, cause := range []verdict.Cause{verdict.NoMembers, verdict.Stalled, verdict.Batch} {
		d := lossAfterLowering()
		d.Alert, d.Risk, d.Cause, d.Paging = verdict.LossPredicted, verdict.OffsetsExpire, cause, verdict.PageFollows
		d.Threat = verdict.Threat{Deletion: &verdict.Deletion{}}
		d.Plan.Raise.Limits = topicconfig.Limits{Age: 21 * 24 * 60 * minute}
		d.Plan.Offsets, d.Plan.InGroup, d.Plan.MayRunWeekly = verdict.RunBeforeExpiry, plan.StepKinds{OtherRaises: true}, true
		wantInMessage(t, d, "A page will follow.", "If it runs weekly", "If it is retired", followPlan)
	}
}
