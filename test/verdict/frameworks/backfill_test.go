package frameworks

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
)

// A group loses records and skips the rest. Retention deletes some of those before the operator rewinds it.
func skippedRecordsAreDeleted(s *scene) {
	s.runConsole(harness.Earliest)
	backlog := s.writeBacklog(100, 300, 1000, 1000)
	lost, deletedAfterSkip, readAgain := backlog[0], backlog[1], backlog[2]
	s.expire(lost)
	s.awaitAlert("critical", deletedText(lost))

	s.runConsole(harness.Latest)
	s.awaitLosses("the skip", func(l loss) bool { return l.Skipped.From == lost.To })
	page := s.awaitAlert("critical", eitherReadOrSkipped, "--rewind")
	s.expire(deletedAfterSkip)
	gone := span{lost.From, deletedAfterSkip.To}
	s.awaitLosses("a larger backfill", func(l loss) bool { return l.Backfill.span == gone && l.Backfill.Growing })
	s.wantBackfillOnPage(lost, deletedAfterSkip, true)

	s.pasteReset(page)
	s.awaitCommit(gone.To)
	s.runConsole(harness.Latest)
	s.wantNoGap(lost, deletedAfterSkip)

	s.expire(readAgain)
	s.awaitFreshPoll()
	s.wantNoGap(lost, deletedAfterSkip)
	s.wantBackfillOnPage(lost, deletedAfterSkip, false)
	s.wantBackfillInLog(gone)
	s.wantBackfillInCheck(gone)
	s.wantCountedAsLost(lost)
	s.wantBackfillFromMirror(gone)
}

// runConsole runs the console consumer until it has committed the log end.
func (s *scene) runConsole(reset harness.ResetPolicy) {
	consumer := s.startConsole(reset)
	for range 2 { // The exporter must see the group advance.
		s.writeUntilRead()
		s.awaitCommit(s.logEnd())
	}
	consumer.Stop(endtoend.Patience)
}

const eitherReadOrSkipped = harness.StillReadable

func deletedText(gone span) string {
	return "Kafka has deleted " + human.Int(partitions*gone.size()) + " offsets that "
}

// wantBackfillOnPage checks that the page shows the lost offsets apart from those that were skipped before their deletion.
func (s *scene) wantBackfillOnPage(lost, skipped span, growing bool) {
	s.t.Helper()
	page := string(s.get("/group?name=" + s.group))
	for _, sentence := range []string{
		lossCell("Deleted unread", "", lost),
		lossCell("Deleted, perhaps missed", "up to ", skipped),
	} {
		if n := strings.Count(page, sentence); n != partitions {
			s.t.Errorf("the group's page says %q %d times, want once for each partition", sentence, n)
		}
	}
	if says := strings.Contains(page, "They are in the log until retention deletes them."); says != growing {
		s.t.Errorf("the group's page says that the range in doubt can grow: %v, want %v", says, growing)
	}
	if strings.Contains(page, "The next deletion can add to this loss.") {
		s.t.Error("the group's page says that the certain range can grow")
	}
}

// lossCell returns the start of a cell in the list of losses.
func lossCell(column, prefix string, offsets span) string {
	return fmt.Sprintf(`data-label="%s"><strong>%s%s</strong><p class="why">Offsets %s to %s</p>`,
		column, prefix, human.Count(offsets.size(), "record"), human.Int(offsets.From), human.Int(offsets.To-1))
}

// wantBackfillInLog checks the last line about each partition.
func (s *scene) wantBackfillInLog(gone span) {
	s.t.Helper()
	for p := range partitions {
		lines := regexp.MustCompile(fmt.Sprintf(` partition=%d .* backfill_from=.*`, p)).FindAllString(s.exporter.Log(), -1)
		if len(lines) == 0 {
			s.t.Fatalf("the log has no backfill for partition %d", p)
		}
		s.wantSaying("the log", lines[len(lines)-1], fmt.Sprintf("backfill_from=%d backfill_to=%d ", gone.From, gone.To))
	}
}

func (s *scene) wantBackfillInCheck(gone span) {
	s.t.Helper()
	check := exec.CommandContext(s.t.Context(), s.programs.exporter, "check", "--from="+s.address)
	out, err := check.CombinedOutput()
	if check.ProcessState.ExitCode() != answers.ExitRisk {
		s.t.Errorf("check ended with %v, want the exit code %d", err, answers.ExitRisk)
	}
	s.wantSaying("check", strings.Join(strings.Fields(string(out)), " "), "or up to "+human.Int(partitions*gone.size())+" if you count those")
	var total int64
	for _, risk := range s.check().Risks {
		total += risk.Backfill
	}
	if want := partitions * gone.size(); total != want {
		s.t.Errorf("the JSON of check has %d records to backfill, want %d", total, want)
	}
}

// wantCountedAsLost checks the counter, which has each lost offset once, and none that was skipped first.
func (s *scene) wantCountedAsLost(lost span) {
	s.t.Helper()
	if got, want := s.exporter.Scrape().Lost(), partitions*lost.size(); got != float64(want) {
		s.t.Errorf("%g records are counted as lost, want %d", got, want)
	}
}
