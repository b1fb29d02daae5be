package plan

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestTheAnswerAboutAStart(t *testing.T) {
	earliest, rewind := Choice{AutoOffsetReset: Earliest}, Choice{Rewind: true}
	for name, test := range map[string]struct {
		kind   model.GroupKind
		offset OffsetReason
		gap    GapReason
		choice Choice
		want   StartAnswer
	}{
		"an offset in the log":                  {offset: OffsetKept, want: StartSafe},
		"below the log start":                   {offset: BelowLogStart, want: StartWait},
		"below the log start, with earliest":    {offset: BelowLogStart, choice: earliest, want: StartSafe},
		"below the log start, in a share group": {kind: model.KindShare, offset: BelowLogStart, want: StartSafe},
		"expired":                               {offset: OffsetExpired, want: StartWait},
		"expired, outside Kafka":                {kind: model.KindExternal, offset: OffsetExpired, want: StartSafe},
		"moved beyond the end, with earliest":   {offset: OffsetOvershot, choice: earliest, want: StartWait},
		"skipped":                               {offset: OffsetSkipped, want: StartSafe},
		"skipped, with a rewind":                {offset: OffsetSkipped, choice: rewind, want: StartWait},
		"a failed reading":                      {offset: OffsetKept, gap: ReadFailed, want: StartUnknown},
		"a failed reading hides no wait":        {offset: BelowLogStart, gap: ReadFailed, want: StartWait},
		"no offsets":                            {offset: OffsetKept, gap: NoOffsets, want: StartUnknown},
		"no offsets, with earliest":             {offset: OffsetKept, gap: NoOffsets, choice: earliest, want: StartSafe},
		"no commit on a topic":                  {offset: NoCommitYet, gap: NoCommitOnTopic, want: StartUnknown},
		"no commit on a topic, with latest":     {offset: NoCommitYet, gap: NoCommitOnTopic, choice: Choice{AutoOffsetReset: Latest}, want: StartWait},
	} {
		offset := PlannedOffset{Topic: "orders", Reason: test.offset, Rewind: model.MaybeOf[model.Offset](5, test.offset == OffsetSkipped)}
		p := Plan{Kind: test.kind, Topics: []PlannedTopic{{Topic: "orders"}}, Offsets: []PlannedOffset{offset}}
		if test.gap != "" {
			p.AddGap(test.gap, "orders")
		}
		if got := p.Start(test.choice).Answer; got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestTheDeadlineOfAStart(t *testing.T) {
	at, anyTime := model.Known[model.Instant], model.Maybe[model.Instant]{}
	for name, test := range map[string]struct {
		offset                 OffsetReason
		expiry, resumeBy, want model.Maybe[model.Instant]
	}{
		"the expiry is first":          {OffsetKept, at(10), at(20), at(10)},
		"the deletion is first":        {OffsetKept, at(30), at(20), at(20)},
		"the deletion may come now":    {OffsetKept, at(30), anyTime, anyTime},
		"a partition without a commit": {NothingUnread, at(30), at(20), anyTime},
	} {
		p := Plan{Expiry: test.expiry, Topics: []PlannedTopic{{ResumeBy: test.resumeBy}}, Offsets: []PlannedOffset{{Reason: test.offset}}}
		if got := p.Start(Choice{}).Until; got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
