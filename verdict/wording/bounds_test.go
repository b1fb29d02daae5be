package wording

import (
	"testing"

	"kafka-retention-exporter/verdict"
)

func TestACountAfterAGapInThePollsIsAnUpperBound(t *testing.T) {
	deleted := &verdict.LostRecords{Offsets: 3556, IsEstimate: true, IsBound: true}
	onOneTopic := &verdict.Decision{Threat: verdict.Threat{Jump: &verdict.Jump{Skipped: 7920, Readable: 7920, IsBound: true}}}
	onSeveral := &verdict.Decision{Several: &verdict.Several{Skipped: 7920, SkippedIsBound: true}}
	for got, want := range map[string]string{
		lostText(deleted, "it", false): "Kafka has deleted up to 3,556 offsets that it had not read.",
		jumpText(onOneTopic):           "It jumped past up to 7,920 records that Kafka still has.",
		totalSkippedText(onSeveral):    "It may have skipped up to 7,920 records.",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
