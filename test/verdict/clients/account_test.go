package clients

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
)

// span includes the offset From and excludes To.
type span struct{ From, To int64 }

func (r span) size() int64 { return r.To - r.From }

func (r span) contains(offset int64) bool { return r.From <= offset && offset < r.To }

// pair is a group on one partition of the only topic that an exporter watches.
type pair struct {
	Group     string `json:"consumergroup"`
	Partition int32
}

// loss is a record of /api/v1/losses.
type loss struct {
	pair
	Backfill struct {
		span
		Records           int64
		Growing           bool
		Certain, Readable span
		InDoubt           span `json:"in_doubt"`
	}
}

func get(t *testing.T, exporter *endtoend.Program, path string) []byte {
	t.Helper()
	body, ok := exporter.Get(path)
	if !ok {
		t.Fatalf("GET %s failed: %s", path, body)
	}
	return body
}

func listLosses(t *testing.T, exporter *endtoend.Program) []loss {
	var body struct{ Losses []loss }
	harness.Must(t, json.Unmarshal(get(t, exporter, "/api/v1/losses"), &body))
	return body.Losses
}

// requireMissed requires that the consumer has seen this gap and no other.
func (sc *scene) requireMissed(want span) {
	sc.t.Helper()
	if gaps := sc.gaps(); len(gaps) != 1 || (span{gaps[0].From, gaps[0].To}) != want {
		sc.t.Fatalf("the consumer missed %+v, want %v", gaps, want)
	}
}

// requireBackfill lets the exporter settle, and requires that it lists this range as certain, and no other. It returns that record.
func (sc *scene) requireBackfill(want span) loss {
	sc.t.Helper()
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	losses := slices.DeleteFunc(listLosses(sc.t, sc.exporter.Program), func(l loss) bool { return l.Backfill.size() == 0 })
	if len(losses) != 1 {
		sc.t.Fatalf("the losses are %+v, want one of %v", losses, want)
	}
	if got := losses[0].Backfill; got.span != want || got.Certain != want || got.Records != want.size() {
		sc.t.Errorf("the backfill is %+v, want %v for certain", got, want)
	}
	return losses[0]
}

// requireOnPage requires that the group's page lists a range.
func (sc *scene) requireOnPage(gone span) {
	sc.t.Helper()
	page := string(get(sc.t, sc.exporter.Program, "/group?name="+sc.consumer.Group))
	if phrase := fmt.Sprintf("Offsets %d to %d", gone.From, gone.To-1); !strings.Contains(page, phrase) {
		sc.t.Errorf("the group's page does not say %q", phrase)
	}
}

// requireOnAccount requires that each missed offset is listed, either to backfill or as still readable.
func (sc *scene) requireOnAccount(missed span) {
	sc.t.Helper()
	losses := listLosses(sc.t, sc.exporter.Program)
	for offset := missed.From; offset < missed.To; offset++ {
		hasOffset := func(l loss) bool { return l.Backfill.contains(offset) || l.Backfill.Readable.contains(offset) }
		if !slices.ContainsFunc(losses, hasOffset) {
			sc.t.Fatalf("the consumer missed %v, but offset %d is in none of %+v", missed, offset, losses)
		}
	}
}
