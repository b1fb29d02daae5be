package statuspage_test

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// pageWithLosses returns the page of a group that has a loss on each of its partitions.
func pageWithLosses(t *testing.T, records ...losses.Record) string {
	return pageWithPairsAndLosses(t, nil, records...)
}

func pageWithPairsAndLosses(t *testing.T, pairs []forecast.Pair, records ...losses.Record) (page string) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			for _, f := range pairs {
				s.Groups[f.Key.Group] = model.Group{Name: f.Key.Group, Kind: f.Standing.GroupKind}
			}
			return s
		})
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := &reporttest.Draft{At: now, Pairs: pairs}
			for i, record := range records {
				record.Group, record.Topic, record.Partition, record.At, record.Updated = "shop", "orders", int32(i), now, now
				report.Losses = append(report.Losses, record)
			}
			return report
		}
		r.Start()
		synctest.Wait()
		page = r.Get("/group?name=shop").Body.String()
	})
	return page
}

var (
	labelledCell = regexp.MustCompile(`(?s)<td class="c-\w+" data-label="[^"]*">(.*?)</td>`)
	tags         = regexp.MustCompile(`(<[^>]*>)+`)
)

// lossCells returns the text of the cells in the list of losses.
func lossCells(page string) (cells []string) {
	for _, cell := range labelledCell.FindAllStringSubmatch(page, -1) {
		cells = append(cells, strings.TrimSpace(html.UnescapeString(tags.ReplaceAllString(cell[1], " "))))
	}
	return cells
}

// jumped is a loss of the offsets 100 to 199, after which the group committed 1,000 and the log start rose to 300.
func jumped(change func(*losses.Record)) losses.Record {
	r := losses.Record{
		Deleted: losses.OffsetRange{From: 100, To: 200}, Lost: 100, MaybeRead: true,
		Skipped: losses.OffsetRange{From: 200, To: 990}, JumpedTo: 1000, Readable: losses.OffsetRange{From: 300, To: 1000},
	}
	change(&r)
	return r
}

func TestTheRangesOfALossDoNotOverlap(t *testing.T) {
	const (
		deleted  = "100 records Offsets 100 to 199"
		perhaps  = "up to 100 records Offsets 200 to 299"
		readable = "up to 700 records Offsets 300 to 999 "
		rewind   = readable + "To read them, rewind the group."
		noRewind = readable + "No rewind is advised, because "
	)
	for name, c := range map[string]struct {
		change func(*losses.Record)
		want   []string
	}{
		"deleted": {func(r *losses.Record) {
			*r = losses.Record{Deleted: r.Deleted, Lost: r.Lost}
		}, []string{deleted, "", "", ""}},
		"read or skipped": {func(*losses.Record) {}, []string{deleted, perhaps, rewind, "Read or skipped"}},
		"counted": {
			func(r *losses.Record) { r.MaybeRead = false },
			[]string{deleted, perhaps, rewind, "Possibly skipped The group was probably too slow to have read them."},
		},
		"unwatched": {
			func(r *losses.Record) { r.Unwatched, r.Lost = true, 0 },
			[]string{"", "up to 200 records Offsets 100 to 299", rewind, "Not watched"},
		},
		"rewind pending": {
			func(r *losses.Record) { r.Rewind.PendingSince = 1 },
			[]string{deleted, perhaps, noRewind + "the group has been rewound already.", "No commit since the rewind"},
		},
		"settled by the override": {
			func(r *losses.Record) { r.ReadByOverride = true },
			[]string{deleted, perhaps, noRewind + "the overrides say that the group has read them.", "Read, if the override auto_offset_reset is right"},
		},
		"external": {
			func(r *losses.Record) { r.External = true },
			[]string{deleted, perhaps, readable + "To read them, move the consumer back where it stores its offsets.", "Offsets stored outside Kafka"},
		},
		"merged": {func(r *losses.Record) {
			r.Readable, r.Merged = losses.OffsetRange{}, &losses.Merged{Certain: 40, InDoubt: 810, InDoubtFrom: 120}
		}, []string{"40 records Offsets 100 to 199", "up to 810 records Offsets 200 to 999", "", "Read or skipped"}},
	} {
		t.Run(name, func(t *testing.T) {
			pair := pairForecast("shop", "orders", 0, 0, never)
			pair.Position.Kind, pair.Position.Offset = forecast.Committed, 1_000_000
			record := jumped(c.change)
			if record.External {
				pair.Standing.GroupKind = model.KindExternal
			}
			page := pageWithPairsAndLosses(t, []forecast.Pair{pair}, record)
			if got := lossCells(page); !slices.Equal(got, c.want) {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
			if has, want := strings.Contains(page, "--from-file"), c.want[2] == rewind; has != want {
				t.Errorf("the page has a command to rewind: %v, want %v", has, want)
			}
		})
	}
}

func TestTheOverrideIsSuggestedOnlyWhereItWouldSettleTheDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		change            func(*losses.Record)
		neverJoined, want bool
	}{
		"may have read":            {change: func(*losses.Record) {}, want: true},
		"in doubt without a skip":  {change: func(r *losses.Record) { r.Skipped, r.MaybeRead = losses.OffsetRange{}, false }, want: true},
		"counted skip":             {change: func(r *losses.Record) { r.MaybeRead = false }},
		"from another cluster":     {change: func(r *losses.Record) { r.BeyondEnd = true }},
		"deleted offsets in doubt": {change: func(r *losses.Record) { r.Unwatched, r.Lost = true, 0 }},
		"external offsets":         {change: func(r *losses.Record) { r.External = true }},
		"rewound":                  {change: func(r *losses.Record) { r.Rewound = true }},
		"never joins":              {change: func(*losses.Record) {}, neverJoined: true},
	} {
		t.Run(name, func(t *testing.T) {
			pair := forecast.Pair{
				Key:      model.PairKey{Group: "shop", PartitionKey: model.PartitionKey{Topic: "orders"}},
				Standing: forecast.Standing{NeverJoined: c.neverJoined},
			}
			page := pageWithPairsAndLosses(t, []forecast.Pair{pair}, jumped(c.change))
			if cells := lossCells(page); len(cells) == 0 || cells[len(cells)-1] == "" {
				t.Fatalf("the loss has no doubt: %q", cells)
			}
			if got := strings.Contains(page, "auto_offset_reset"); got != c.want {
				t.Errorf("the page suggests the override: %t, want %t", got, c.want)
			}
		})
	}
}

func TestEachExplanationStandsOnceAboveTheLosses(t *testing.T) {
	inDoubt, settled := jumped(func(*losses.Record) {}), jumped(func(r *losses.Record) { r.ReadByOverride = true })
	page := pageWithLosses(t, inDoubt, inDoubt, settled, settled)
	above, _, _ := strings.Cut(page, `<table class="losses">`)
	for _, sentence := range []string{
		"Backfill them.", "Backfill them only if it had not.", "They are in the log until retention deletes them.",
		"say so with auto_offset_reset: earliest in the overrides.", "The override auto_offset_reset: earliest says that the group has read them.",
	} {
		if n := strings.Count(page, sentence); n != 1 || !strings.Contains(above, sentence) {
			t.Errorf("%q stands %d times, want once, above the table", sentence, n)
		}
	}
}
