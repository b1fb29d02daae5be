package frameworks

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
)

// span includes the offset From and excludes To.
type span struct{ From, To int64 }

func (r span) size() int64 { return r.To - r.From }

func (r span) contains(offset int64) bool { return r.From <= offset && offset < r.To }

// loss is a record of /api/v1/losses.
type loss struct {
	Partition int
	Skipped   struct {
		span
		Uncertain     bool
		RewindCommand string `json:"rewind_command"`
	}
	Backfill struct {
		span
		FromTime  struct{ Time time.Time } `json:"from_time"`
		ToTime    struct{ Time time.Time } `json:"to_time"`
		Growing   bool
		Certain   span
		ReadAgain span `json:"read_again"`
		InDoubt   span `json:"in_doubt"`
		Doubt     string
	}
}

func (s *scene) get(path string) []byte {
	s.t.Helper()
	body, ok := s.exporter.Get(path)
	if !ok {
		s.t.Fatalf("GET %s failed: %s", path, body)
	}
	return body
}

func (s *scene) losses() []loss {
	var body struct{ Losses []loss }
	harness.Must(s.t, json.Unmarshal(s.get("/api/v1/losses"), &body))
	return body.Losses
}

func (s *scene) check() (result answers.Check) {
	harness.Must(s.t, json.Unmarshal(s.get("/api/v1/check"), &result))
	return result
}

// awaitLosses waits until there is one loss for each partition, and all of them are as expected.
func (s *scene) awaitLosses(what string, expected func(loss) bool) (losses []loss) {
	s.t.Helper()
	s.await(what, func() bool {
		losses = s.losses()
		return len(losses) == partitions && !slices.ContainsFunc(losses, func(l loss) bool { return !expected(l) })
	})
	return losses
}

func textOf(a answers.Alert) string {
	return strings.Join([]string{a.Why, a.What, a.Advice, a.Command}, " ")
}

// awaitAlert waits for an alert of a severity whose text has all the phrases.
func (s *scene) awaitAlert(severity string, phrases ...string) (found answers.Alert) {
	s.t.Helper()
	s.await(fmt.Sprintf("a %s alert that says %q", severity, phrases), func() bool {
		for _, alert := range s.alerts() {
			isMissing := func(phrase string) bool { return !strings.Contains(textOf(alert), phrase) }
			if alert.Severity == severity && !slices.ContainsFunc(phrases, isMissing) {
				found = alert
				return true
			}
		}
		return false
	})
	s.t.Logf("%s (%s): %s", found.Name, severity, textOf(found))
	return found
}

func (s *scene) alerts() (all []answers.Alert) {
	for _, v := range s.check().Verdicts {
		all = append(all, v.Alerts...)
	}
	return all
}

func (s *scene) wantNoAlertSaying(phrase string) {
	s.t.Helper()
	for _, alert := range s.alerts() {
		if strings.Contains(textOf(alert), phrase) {
			s.t.Errorf("%s says %q: %s", alert.Name, phrase, textOf(alert))
		}
	}
}

func (s *scene) wantSaying(source, text, phrase string) {
	s.t.Helper()
	if !strings.Contains(text, phrase) {
		s.t.Errorf("%s does not say %q:\n%s", source, phrase, text)
	}
}

// unread returns the offsets of a partition that the consumer has never logged.
func (s *scene) unread(partition int) (offsets []int64) {
	isRead := map[position]bool{}
	for _, read := range s.reads() {
		isRead[read] = true
	}
	for offset := range s.logEnd() {
		if !isRead[position{partition, offset}] {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

// wantNoGap checks that the consumer has read all offsets but those that are gone, and that these are the final backfill.
// The lost ones are certain. Only those that it skipped before their deletion stay in doubt, if there are any.
func (s *scene) wantNoGap(lost, skipped span) {
	s.t.Helper()
	gone := span{lost.From, lost.To + skipped.size()}
	doubt := ""
	if skipped.size() > 0 {
		doubt = "read_or_skipped"
	}
	for _, l := range s.awaitLosses("a final backfill", func(l loss) bool { return !l.Backfill.Growing && l.Backfill.Doubt == doubt }) {
		backfill, unread := l.Backfill, s.unread(l.Partition)
		s.t.Logf("partition %d: %d records, %d read, %d to backfill, %d reported as skipped",
			l.Partition, s.logEnd(), s.logEnd()-int64(len(unread)), backfill.size(), l.Skipped.size())
		if backfill.span != gone || int64(len(unread)) != gone.size() {
			s.t.Errorf("partition %d: the backfill is %v and %d offsets are unread, want %v for both", l.Partition, backfill.span, len(unread), gone)
		}
		if backfill.Certain != lost || backfill.InDoubt != skipped {
			s.t.Errorf("partition %d: %v is certain and %v in doubt, want %v and %v", l.Partition, backfill.Certain, backfill.InDoubt, lost, skipped)
		}
		if gap := slices.DeleteFunc(unread, backfill.contains); len(gap) > 0 {
			s.t.Errorf("partition %d: %d offsets from %d on were neither read nor backfilled", l.Partition, len(gap), gap[0])
		}
		from, to := backfill.FromTime.Time, backfill.ToTime.Time
		first, last := s.timestamps[gone.From], s.timestamps[gone.To-1]
		if from.IsZero() || from.After(first) || to.Before(last) {
			s.t.Errorf("partition %d: the timestamps %v to %v do not enclose %v to %v", l.Partition, from, to, first, last)
		}
	}
}
