package stories

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	grouphistory "kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/exporter/alertlog"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// wholeIncident returns the story of a group that stops, loses records topic by topic, is recovered and catches up. Its
// retentions are then restored. The further commands are sorted in by their times, which are in minutes.
func wholeIncident(topics int, further ...string) string {
	setup := []string{"disks"}
	timed := append([]string{"30m stop billing", "262m recover billing", "280m read billing 20", "350m end"}, further...)
	for i := range topics {
		name, retention := fmt.Sprintf("t%02d", i), fmt.Sprintf("retention.ms=%dm", 180+10*(i%12))
		setup = append(setup, "topic "+name+" segment.ms=10m "+retention, "group billing "+name)
		timed = append(timed, "340m topic "+name+" "+retention)
	}
	minuteOf := func(line string) (minute int) {
		_, _ = fmt.Sscanf(line, "%dm", &minute)
		return minute
	}
	slices.SortStableFunc(timed, func(a, b string) int { return minuteOf(a) - minuteOf(b) })
	return strings.Join(slices.Concat(setup, timed), "\n") + "\n"
}

// incidentTruth has what happened in the cluster and in the verdicts, as times since the story began.
type incidentTruth struct {
	firstLoss, lastLoss, firstPage, lastAlert model.Millis
	deleted                                   model.Offset
}

func (truth *incidentTruth) watch(s *player.Story) {
	s.Every(s.Tick, func() {
		var deleted model.Offset
		for _, c := range s.Consumers {
			deleted += judges.RecordsGone(c)
		}
		if deleted > truth.deleted {
			if truth.deleted == 0 {
				truth.firstLoss = s.Elapsed()
			}
			truth.deleted, truth.lastLoss = deleted, s.Elapsed()
		}
	})
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		for _, v := range r.Verdicts {
			if v.Severity == "critical" && truth.firstPage == 0 {
				truth.firstPage = s.Elapsed()
			}
			if v.Severity == "critical" || v.Severity == "warning" {
				truth.lastAlert = s.Elapsed()
			}
		}
	})
}

func TestTheLogHasOneIncidentForAGroupOnManyTopics(t *testing.T) {
	tier.Run(t)
	s := player.New()
	s.Out.OmitsMessages = true
	var text strings.Builder
	log := alertlog.New(slog.New(slog.NewTextHandler(&text, nil)), "")
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) { log.Update(r, shell.NoLogin) })
	if _, err := s.Play(wholeIncident(14)); err != nil {
		t.Fatal(err)
	}
	var events []string
	var lastPage string
	for line := range strings.Lines(text.String()) {
		_, rest, _ := strings.Cut(line, " event=")
		if event, _, _ := strings.Cut(rest, " group="); !strings.HasPrefix(event, "repeated") {
			events = append(events, event)
		}
		if strings.Contains(line, "Alert is firing") && strings.Contains(line, "severity=critical") {
			lastPage = line
		}
	}
	want := []string{
		"stopped", "began severity=warning alert=HalfUsed", "changed severity=critical alert=LossPredicted", "first_loss",
		"changed severity=critical alert=RecordsLost", "raised", "moved_past_loss", "ended severity=critical alert=RecordsLost", "read_again", "restored",
	}
	if !slices.Equal(events, want) {
		t.Errorf("apart from repeats, the log has %q, want %q", events, want)
	}
	var missed model.Offset
	for _, consumer := range s.Consumers {
		missed += consumer.Missed
	}
	if !strings.Contains(lastPage, "has deleted "+human.Int(missed)+" offsets") {
		t.Errorf("the group has missed %d records, but its last page is %s", missed, lastPage)
	}
}

func TestTheHistoryTellsAWholeIncidentOnManyTopics(t *testing.T) {
	tier.Run(t)
	const topics = 14
	for name, c := range map[string]struct {
		commands []string
		gap      model.Millis
	}{
		"without a restart":                     {},
		"with restarts at each stage":           {commands: []string{"60m exporter restart", "150m exporter restart", "200m exporter restart", "235m exporter restart", "270m exporter restart", "282m exporter restart", "330m exporter restart"}},
		"with the exporter down between losses": {commands: []string{"232m exporter stop", "247m exporter start"}, gap: 232 * sim.Minute},
		"with the cluster unreadable":           {commands: []string{"232m unreadable cluster", "247m unreadable nothing"}, gap: 232 * sim.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, truth := player.New(), incidentTruth{}
			s.Out.OmitsMessages = true
			s.CheckAlertLog()
			truth.watch(s)
			if text, err := s.Play(wholeIncident(topics, c.commands...)); err != nil {
				t.Fatalf("%v\n%s", err, text)
			}
			report := s.HistoryOf("billing")
			t.Log(report.Markdown())

			var missed model.Offset
			lostTopics := 0
			for _, consumer := range s.Consumers {
				missed += consumer.Missed
				if consumer.Missed > 0 {
					lostTopics++
				}
			}
			if want := (grouphistory.Totals{Deleted: int64(missed), Topics: lostTopics}); report.Totals != want || lostTopics < 2 || lostTopics == topics {
				t.Errorf("the totals are %+v, want %+v on some of the topics", report.Totals, want)
			}

			type wanted struct {
				kind   grouphistory.Kind
				at     model.Millis
				topics int
			}
			const unchecked = -1
			want := []wanted{
				{grouphistory.Stopped, 30 * sim.Minute, topics},
				{grouphistory.Warned, unchecked, unchecked},
				{grouphistory.Paged, truth.firstPage + 2*sim.Minute, unchecked},
				{grouphistory.FirstLoss, truth.firstLoss, unchecked},
				{grouphistory.LastLoss, truth.lastLoss, unchecked},
				{grouphistory.Raised, 262 * sim.Minute, topics},
				{grouphistory.MovedPastLoss, 262 * sim.Minute, lostTopics},
				{grouphistory.ReadAgain, 280 * sim.Minute, topics},
				{grouphistory.AlertsEnded, truth.lastAlert + 5*sim.Minute, 0},
				{grouphistory.Restored, 340 * sim.Minute, topics},
			}
			if c.gap != 0 {
				want = append(want, wanted{grouphistory.Gap, c.gap, 0})
			}
			if len(report.Entries) != len(want) {
				t.Errorf("it has %d entries, want %d", len(report.Entries), len(want))
			}
			for _, w := range want {
				i := slices.IndexFunc(report.Entries, func(e grouphistory.Entry) bool { return e.Kind == w.kind })
				if i < 0 {
					t.Errorf("no entry is of the kind %s", w.kind)
					continue
				}
				e := report.Entries[i]
				// A poll sees a commit within 40 s, and a config within a minute of the poll for which recover waits.
				late := s.Elapsed() + e.At.Sub(s.Now) - w.at
				if w.at != unchecked && (late < -s.Poll || late > 3*s.Poll+sim.Second) {
					t.Errorf("%s is at %s, want %s", w.kind, s.StoryTime(e.At), judges.Clock(w.at))
				}
				if w.topics != unchecked && e.Topics.Count != w.topics {
					t.Errorf("%s is on %d topics, want %d", w.kind, e.Topics.Count, w.topics)
				}
				if e.Kind == grouphistory.LastLoss && e.Count != int64(missed) {
					t.Errorf("the last loss makes %d records, want %d", e.Count, missed)
				}
			}
		})
	}
}
