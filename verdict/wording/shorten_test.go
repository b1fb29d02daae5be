package wording

import (
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

var longGroup, longTopic = strings.Repeat("g", 30), strings.Repeat("t", 30)

// lossAfterLowering returns the decision for a stopped group with long names, whose retention.bytes was just lowered.
func lossAfterLowering() *verdict.Decision {
	const size = 500 << 20
	return &verdict.Decision{
		Alert: verdict.RecordsLost, Risk: verdict.Losing, Cause: verdict.NoMembers, HasDeadline: true,
		Evidence: verdict.Evidence{NoProgressSince: model.Known[model.Instant](1)},
		Threat: verdict.Threat{
			Lost: &verdict.LostRecords{Offsets: 1_234_567}, Deletion: &verdict.Deletion{},
			Lowered: []verdict.Lowering{{Key: topicconfig.RetentionBytes, From: size}},
		},
		Plan: verdict.Plan{
			Raise: &verdict.Raise{
				Change: topicconfig.Change{Topic: longTopic, Set: []topicconfig.Entry{topicconfig.RetentionBytes.Entry(size)}},
				Limits: topicconfig.Limits{Size: size}, ExtraDisk: size,
			},
			Offsets: verdict.ResetOffsets, Retirement: verdict.RetireByEither,
			Reset: verdict.Reset{Group: longGroup, Shifted: []verdict.TopicPartitions{{Topic: longTopic, AreAll: true}}},
		},
	}
}

func wantInMessage(t *testing.T, d *verdict.Decision, phrases ...string) {
	t.Helper()
	message := Message(d, NeedsLogin)
	for _, phrase := range phrases {
		if !strings.Contains(message, phrase) || len(message) > MaxMessage {
			t.Errorf("want %q within the limit, but got %d bytes: %s", phrase, len(message), message)
		}
	}
}

func TestShortenedLossKeepsItsCauseAndItsAnswer(t *testing.T) {
	wantInMessage(t, lossAfterLowering(), "1,234,567 offsets", "It has no members.", "retention.bytes was lowered from 500 MiB",
		"If it is retired", "start its consumers", "if it is lower.", "--shift-by 0", execute, "Backfill")
}

func TestShortenedLossOfAJobKeepsTheWarningAboutItsCheckpoint(t *testing.T) {
	d := lossAfterLowering()
	d.Cause, d.Evidence.NeverJoined = verdict.Stalled, true
	wantInMessage(t, d, "1,234,567 offsets", "was lowered", "If it is retired", CheckpointNote, "--shift-by 0")
}

func TestShortenedSkipStillSaysWhatItIsAbout(t *testing.T) {
	d := lossAfterLowering()
	d.Risk, d.Threat.Jump, d.Plan.Offsets = verdict.Skipped, &verdict.Jump{Skipped: 5000, Readable: 5000}, verdict.Rewind
	for length := 1; length < MaxMessage; length += 10 {
		d.Plan.Reset = verdict.Reset{Group: strings.Repeat("g", length), IsRewind: true, Offsets: map[model.PartitionKey]model.Offset{{Topic: longTopic}: 1}}
		wantInMessage(t, d, "If it has read its backlog,", "silence this alert.")
		text := strings.TrimPrefix(Message(d, NeedsLogin), headline(d))
		if strings.Contains(text, "missed them") && !strings.Contains(text, "5,000 records") {
			t.Errorf("nothing says what it has skipped: %s", text)
		}
	}
}

func TestAdviceSaysWhenItIsNoLongerRight(t *testing.T) {
	d := lossAfterLowering()
	d.Alert, d.Risk, d.Threat.Lost = verdict.LossPredicted, verdict.Retention, nil
	d.Plan.Offsets, d.Plan.Reset = verdict.KeepOffsets, verdict.Reset{}
	wantInMessage(t, d, "If the deadline has passed, use the steps on its status page. Otherwise, start its consumers.", "unless it is already higher.")
}

func TestShortenedWarningAboutAnExpiryKeepsItsAnswers(t *testing.T) {
	for _, cause := range []verdict.Cause{verdict.NoMembers, verdict.Stalled, verdict.Batch} {
		d := lossAfterLowering()
		d.Alert, d.Risk, d.Cause, d.Paging = verdict.LossPredicted, verdict.OffsetsExpire, cause, verdict.PageFollows
		d.Threat = verdict.Threat{Deletion: &verdict.Deletion{}}
		d.Plan.Raise.Limits = topicconfig.Limits{Age: 21 * 24 * 60 * minute}
		d.Plan.Offsets, d.Plan.Group, d.Plan.Reset, d.Plan.MayRunWeekly = verdict.SaveOffsets, longGroup, verdict.Reset{}, true
		wantInMessage(t, d, "A page will follow.", "If it runs weekly", "If it is retired", "--export")
	}
}
