package stories

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
)

// cureByDeletion is a story in which the offsets of a losing group are deleted, and the group then starts at the log end.
type cureByDeletion struct {
	options string       // These are the consumer's.
	setup   string       // These commands describe the cluster.
	awayFor model.Millis // This is the time from the deletion to the start.
	// These commands run a minute before the deletion, between it and the start, and two minutes after the start.
	before, between, after string
}

const deletedAt = 90*sim.Minute + 10*sim.Second

func (c cureByDeletion) text() string {
	startsAt := deletedAt + c.awayFor
	lines := []string{"topic orders partitions=2 retention.ms=1h segment.ms=10m", "group billing orders latest " + c.options, c.setup}
	add := func(at model.Millis, command string) {
		if command != "" {
			lines = append(lines, judges.Clock(at)+" "+command)
		}
	}
	add(sim.Minute, "stop billing/orders")
	add(deletedAt-sim.Minute, c.before)
	add(deletedAt, "delete billing/orders")
	add(deletedAt+c.awayFor*3/4, c.between)
	add(startsAt, "read billing/orders 10")
	add(startsAt+2*sim.Minute, c.after)
	add(startsAt+20*sim.Minute, "end")
	return strings.Join(lines, "\n") + "\n"
}

// The polls may see the offsets missing briefly, for long or never. They may see the group vanish, or members without a commit.
func TestTheSkipAfterADeletionOfOffsetsIsListedInEveryOrderOfPolls(t *testing.T) {
	tier.Run(t)
	for name, c := range map[string]cureByDeletion{
		"the group vanishes":                 {options: "java"},
		"it stays":                           {options: "java", setup: "topic refunds\ngroup billing refunds"},
		"it commits late":                    {options: "java", setup: "commit billing 4m"},
		"it commits after a read":            {options: "lazy"},
		"it never joins":                     {options: "assign"},
		"it uses KIP-848":                    {options: "java kip848"},
		"it is required":                     {options: "java", setup: "overrides [{group: billing, required: true}]"},
		"it is required, and reads in turns": {options: "lazy", setup: "overrides [{group: billing, required: true}]\nturns billing 3m"},
		"a restart":                          {options: "java", between: "exporter restart"},
		"down at the deletion":               {options: "java", before: "exporter stop", between: "exporter start"},
		"down at the start":                  {options: "java", between: "exporter stop", after: "exporter start"},
		"down at both":                       {options: "java", before: "exporter stop", after: "exporter start"},
	} {
		for _, awayFor := range []model.Millis{0, sim.Minute, 4 * sim.Minute, 12 * sim.Minute, 3 * sim.Hour} {
			c.awayFor = awayFor
			// If no poll sees anything while retention replaces the whole log, the range is only listed.
			isUnwatched := c.before != "" && c.after != "" && awayFor > sim.Hour
			text, wantsAlert := c.text(), !isUnwatched
			t.Run(fmt.Sprint(name, "/", judges.Clock(awayFor)), func(t *testing.T) {
				t.Parallel()
				requireSkipFromDeletedOffset(t, text, wantsAlert)
			})
		}
	}
}

func requireSkipFromDeletedOffset(t *testing.T, text string, wantsAlert bool) {
	s := player.New()
	var stoodAt model.Offset
	var last *engine.Result
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		if last = r; s.Elapsed() < deletedAt {
			stoodAt = s.Consumer("billing", "orders").Offsets[0]
		}
	})
	transcript, err := s.Play(text)
	if err != nil {
		t.Fatalf("%v\n%s", err, transcript)
	}
	c := s.Consumer("billing", "orders")
	for partition := range c.Offsets {
		beganAt := c.Offsets[partition] - c.RecordsRead(partition)
		if upTo := listedUpTo(last.Report.Losses, int32(partition), stoodAt); upTo < beganAt {
			t.Errorf("partition %d: the offsets from %d are listed up to %d, want %d\n%s", partition, stoodAt, upTo, beganAt, transcript)
		}
	}
	hasSkip := func(v verdict.Verdict) bool {
		return slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Reason == "skipped" })
	}
	if wantsAlert && (!slices.ContainsFunc(last.Verdicts, hasSkip) || strings.Contains(transcript, "moved past the gap") || strings.Contains(transcript, "now reads on")) {
		t.Errorf("want an alert about the skip, and no word that the gap has ended:\n%s", transcript)
	}
}

// listedUpTo returns the first offset of a partition, from one on, that no loss lists as gone or as still readable.
func listedUpTo(records []losses.Record, partition int32, offset model.Offset) model.Offset {
	for i := range records {
		a := records[i].Account()
		if end := max(a.Gone.To, a.Readable.To); records[i].Partition == partition && a.Gone.From <= offset && offset < end {
			return listedUpTo(records, partition, end)
		}
	}
	return offset
}

// The manual says to delete a group before its topic. The group's return on a new topic of that name is then no loss.
func TestADeletedGroupLosesNothingWithItsTopic(t *testing.T) {
	tier.Run(t)
	transcript, err := player.New().Play(cureByDeletion{options: "java", awayFor: sim.Hour, between: "recreate orders"}.text())
	if _, afterwards, _ := strings.Cut(transcript, "recreate orders"); err != nil || strings.Contains(afterwards, "billing on orders") {
		t.Errorf("want no alert after the topic was created again, got %v:\n%s", err, transcript)
	}
}
