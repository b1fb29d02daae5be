package eventlog

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

func noRewind(*losses.Record) string { return "" }

func TestEachLossIsLoggedOnceWithEveryReleasedMessage(t *testing.T) {
	deleted, skipped := losses.OffsetRange{From: 70, To: 100}, losses.OffsetRange{From: 100, To: 250}
	for name, c := range map[string]struct {
		record     losses.Record
		messages   []string
		attributes string
	}{
		"deletion": {
			losses.Record{Deleted: deleted, Lost: 30},
			[]string{"lost records"}, "lost=30 deleted_from=70 deleted_to=100",
		},
		"deletion and skip": {
			losses.Record{Deleted: deleted, Lost: 30, Skipped: skipped},
			[]string{"lost records"}, "lost=30 deleted_from=70 deleted_to=100 skipped=150",
		},
		"skip": {
			losses.Record{Skipped: skipped},
			[]string{"lost records", "skipped records"}, "skipped=150 skipped_from=100 skipped_to=250",
		},
		"uncertain skip": {
			losses.Record{Skipped: skipped, MaybeRead: true},
			[]string{"lost records", "may have skipped records"}, "skipped=150 skipped_from=100 skipped_to=250 skipped_uncertain=true",
		},
		"probably read": {
			losses.Record{Deleted: deleted, TopicDeleted: true},
			[]string{"has probably read the last records of a deleted topic"}, "deleted_from=70 deleted_to=100 topic_deleted=true",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			log := NewLosses(slog.New(slog.NewTextHandler(&out, nil)))
			log.Update([]losses.Record{c.record}, noRewind)
			log.Update([]losses.Record{c.record}, noRewind)
			lines := strings.Split(strings.TrimSpace(out.String()), "\n")
			if len(lines) != len(c.messages) {
				t.Fatalf("want a line for each of %q; have\n%s", c.messages, &out)
			}
			for i, line := range lines {
				hasMessage := strings.Contains(line, `msg="Consumer group `+c.messages[i]+`"`)
				if !hasMessage || !strings.Contains(line, c.attributes) || strings.Contains(line, "lost=0") {
					t.Errorf("want %q with %s, and no lost=0; have %s", c.messages[i], c.attributes, line)
				}
			}
		})
	}
}

func TestSkippedRecordsAreLoggedWhenTheyAreDeleted(t *testing.T) {
	var out strings.Builder
	log := NewLosses(slog.New(slog.NewTextHandler(&out, nil)))
	skipped := losses.OffsetRange{From: 1179, To: 1994}
	records := []losses.Record{{Deleted: losses.OffsetRange{From: 1092, To: 1179}, Lost: 87, Skipped: skipped, Readable: skipped}}
	log.MarkLogged(records)
	records[0].Readable.From = 1484
	log.Update(records, noRewind)
	log.Update(records, noRewind)
	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "backfill_from=1092 backfill_to=1484 backfill_growing=true") {
		t.Errorf("want one line with the whole range; have\n%s", got)
	}
}

func TestRangesWithoutAnAlertGetOneInfoLine(t *testing.T) {
	var out strings.Builder
	log := NewLosses(slog.New(slog.NewTextHandler(&out, nil)))
	r := losses.Record{Deleted: losses.OffsetRange{From: 70, To: 100}, Lost: 30, Uncounted: 30, AtGap: true}
	want := func(lines int, text string) {
		t.Helper()
		out.Reset()
		log.Update([]losses.Record{r}, noRewind)
		if strings.Count(out.String(), "\n") != lines || !strings.Contains(out.String(), text) {
			t.Errorf("want %d lines with %q, have:\n%s", lines, text, &out)
		}
	}
	want(1, `INFO msg="Records were deleted after the offset of a consumer group had expired"`)
	r.Deleted.To, r.Lost, r.Uncounted, r.AtGap = 120, 50, 50, false
	want(0, "")
	r.Uncounted = 0 // The group has returned.
	want(1, `WARN msg="Consumer group lost records"`)
	r.JumpedTo, r.Readable = 200, losses.OffsetRange{From: 120, To: 200}
	want(1, `INFO msg="Consumer group has passed offsets that it may not have read"`)
	r.Readable = losses.OffsetRange{}
	want(0, "")
}

func TestLoggedTimesEncloseTheRangeOrAreLeftOut(t *testing.T) {
	for from, want := range map[model.Instant][]string{
		10_999: {"deleted_from_time=10.000Z", "deleted_to_time=21.000Z", "backfill_from_time=10.000Z", "backfill_to_time=21.000Z"},
		30_000: nil,
	} {
		var out strings.Builder
		r := losses.Record{Deleted: losses.OffsetRange{From: 70, To: 100}, Lost: 30, FromTime: from, ToTime: 20_001}
		NewLosses(slog.New(slog.NewTextHandler(&out, nil))).Update([]losses.Record{r}, noRewind)
		line := strings.ReplaceAll(out.String(), "1970-01-01T00:00:", "")
		if got := regexp.MustCompile(`\w+_time=\S+`).FindAllString(line, -1); !slices.Equal(got, want) {
			t.Errorf("the times are %q, want %q", got, want)
		}
	}
}
