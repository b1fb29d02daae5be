package frameworks

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/verdict/wording"
)

// These phrases are from the notice of a raise.
const (
	rollbackHeldUp   = "may have skipped records that can still be read"
	rollbackHarmless = "A rollback would lose no records now."
)

// A job that is restored with latest ignores the reset, and then the rewind. The steps of docs/reference/external-offsets.md move it.
func flinkIgnoresTools(s *scene) {
	lost := s.loseRecordsOfFlink()
	s.obeyPage(lost)

	job := s.startFlink(harness.Latest, originalUID)
	job.commitAtEnd()
	s.wantBacklogInDoubt("reset_unproven")
	warning := s.awaitAlert("warning", eitherReadOrSkipped, "--rewind")
	s.awaitRaiseNotice(rollbackHeldUp)
	s.wantNoPageForSkip()
	job.Kill()

	s.pasteReset(warning)
	s.wantBacklogInDoubt("rewind_pending")
	s.awaitCommit(lost.To)
	job = s.startFlink(harness.Latest, originalUID)
	job.commitAtEnd()
	s.wantBacklogInDoubt("rewind_unproven")
	s.awaitAlert("warning", eitherReadOrSkipped, "its rewind took effect", wording.CheckpointNote)
	s.wantNoAlertSaying("--rewind")
	s.awaitRaiseNotice(rollbackHeldUp)
	s.wantNoPageForSkip()
	job.Kill()

	for _, l := range s.losses() {
		s.paste(l.Skipped.RewindCommand)
	}
	s.awaitCommit(lost.To)
	s.startFlink(harness.Latest, "moved-source", "--allowNonRestoredState").catchUp()
	s.wantFlinkRecovered(lost)
}

// On a quiet topic, a restored job takes a checkpoint before its first record. That commit undoes the reset in Kafka.
func flinkCommitsOldOffsets(s *scene) {
	lost := s.loseRecordsOfFlink()
	s.obeyPage(lost)

	job := s.startFlink(harness.Latest, originalUID)
	s.await("the job to log an offset reset", func() bool { return strings.Contains(s.consumerLog(), "is out of range for partition") })
	job.checkpoint()
	s.awaitCommit(lost.From)
	s.awaitFreshPoll()
	s.wantNoAlertSaying("moved past the gap")
	s.wantNoAlertSaying("now reads on")
	job.commitAtEnd()
	job.commitAtEnd() // The exporter may need a further commit to tell a jump from faster reading.
	s.awaitLosses("the skip", func(l loss) bool { return l.Skipped.From == lost.To && l.Backfill.span == lost })
	s.awaitAlert("warning", eitherReadOrSkipped, "--rewind")
	s.awaitRaiseNotice(rollbackHeldUp)
	s.wantCountedAsLost(lost)
}

// The operator runs the page's commands, and restores the job as the runbook says.
func flinkIsRestoredWithEarliest(s *scene) {
	lost := s.loseRecordsOfFlink()
	s.obeyPage(lost)
	s.startFlink(harness.Earliest, originalUID).catchUp()
	s.wantFlinkRecovered(lost)
}

// flinkBacklog is how many records of each partition a stopped job can still read after its loss.
const flinkBacklog = 2400

// loseRecordsOfFlink runs and kills a job, and deletes the start of its backlog. It leaves the retention alone, because a
// raise that only undoes a lowering gets no notice.
func (s *scene) loseRecordsOfFlink() (lost span) {
	job := s.startFlink(harness.Earliest, originalUID)
	for range 3 { // The exporter learns how often the job commits.
		job.commitAtEnd()
	}
	job.Kill()
	lost = s.writeBacklog(100, flinkBacklog/2, flinkBacklog/2)[0]
	for p := range int32(partitions) {
		s.kafka.Must(s.kafka.DeleteRecords(s.t.Context(), s.topic, p, lost.To))
	}
	return lost
}

// obeyPage runs the raise and recover from the page for a loss.
func (s *scene) obeyPage(lost span) {
	page := s.awaitAlert("critical", deletedText(lost), wording.CheckpointNote, "kafka-configs.sh", harness.Recover)
	s.paste(page.Command)
	s.awaitCommit(lost.To)
	s.awaitAlert("critical", wording.CheckpointNote)
	s.wantNoAlertSaying("moved past the gap")
	s.wantNoAlertSaying("now reads on")
}

// wantBacklogInDoubt checks that the job has not read its backlog, and that the exporter has all of it in doubt.
func (s *scene) wantBacklogInDoubt(doubt string) {
	s.t.Helper()
	for _, l := range s.awaitLosses("the doubt "+doubt, func(l loss) bool { return l.Backfill.Doubt == doubt }) {
		skipped := slices.DeleteFunc(s.unread(l.Partition), l.Backfill.contains)
		s.t.Logf("partition %d: %d skipped, %d in doubt as %s", l.Partition, len(skipped), l.Backfill.InDoubt.size(), doubt)
		if len(skipped) < flinkBacklog {
			s.t.Errorf("partition %d: the job has skipped %d records, want at least %d", l.Partition, len(skipped), flinkBacklog)
		}
		if untold := slices.DeleteFunc(skipped, l.Backfill.InDoubt.contains); len(untold) > 0 {
			s.t.Errorf("partition %d: %d skipped offsets from %d on are not in doubt", l.Partition, len(untold), untold[0])
		}
		if !l.Skipped.Uncertain || !l.Backfill.Growing || l.Backfill.ReadAgain.size() > 0 {
			s.t.Errorf("the loss is %+v, want an uncertain skip, a growing backfill and nothing read again", l)
		}
	}
}

// wantNoPageForSkip allows the page for the deleted records, which is still firing.
func (s *scene) wantNoPageForSkip() {
	s.t.Helper()
	for _, alert := range s.alerts() {
		if alert.Severity == "critical" && alert.Reason == "skipped" {
			s.t.Errorf("%s pages for a skip that is in doubt: %s", alert.Name, textOf(alert))
		}
	}
}

// awaitRaiseNotice waits until the notice of the raise has a phrase, and offers no rollback.
func (s *scene) awaitRaiseNotice(phrase string) {
	s.t.Helper()
	s.await(fmt.Sprintf("the notice %q", phrase), func() bool {
		raises := s.check().Raises
		return len(raises) == 1 && !raises[0].Safe && strings.Contains(raises[0].Message, phrase)
	})
}

// wantFlinkRecovered checks that the job has read all that Kafka still has and kept its state, and that no doubt is left.
func (s *scene) wantFlinkRecovered(lost span) {
	s.t.Helper()
	s.wantNoGap(lost, span{})
	s.wantCountedAsLost(lost)
	if total := len(s.reads()); !strings.Contains(s.consumerLog(), fmt.Sprintf("\tCount:%d\n", total)) {
		s.t.Errorf("the job has lost its state: it has not counted all %d records that it has read", total)
	}
	s.awaitRaiseNotice(rollbackHarmless)
	s.wantNoAlertSaying(eitherReadOrSkipped)
}
