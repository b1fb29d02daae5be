package clients

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// awaitMessage waits until the message of an alert contains a text, and returns it. It is read from the metric that the rules
// turn into a notification.
func (sc *scene) awaitMessage(alert, text string) string {
	sc.t.Helper()
	series := regexp.MustCompile(`(?m)^kafka_retention_verdict_alert\{alert="` + alert + `",.*\bmessage=("(?:[^"\\]|\\.)*")`)
	var message string
	for range verdictPolls {
		if found := series.FindSubmatch(get(sc.t, sc.exporter.Program, "/metrics")); found != nil {
			var err error
			message, err = strconv.Unquote(string(found[1]))
			harness.Must(sc.t, err)
			if strings.Contains(message, text) {
				sc.t.Logf("%s says: %s", alert, message)
				return message
			}
		}
		sc.exporter.AwaitPolls(sc.t, 1)
	}
	sc.t.Fatalf("want a message of %s with %q, got %q", alert, text, message)
	return ""
}

// obey pastes the command of a message about a stopped group. It tells recover that the consumer uses latest.
func (sc *scene) obey(message string) {
	sc.t.Helper()
	message = strings.Replace(message, harness.Recover, harness.Recover+"--auto-offset-reset=latest ", 1)
	sc.paste(kafkatest.DefaultVersion, harness.RecoverCommand(sc.t, message))
}

// requireReadsAllOf starts the consumer, and requires that it reads some partitions from their first record to their last.
// librdkafka starts at a committed offset, and commits only what it has read.
func (sc *twoPartitions) requireReadsAllOf(partitions ...int32) {
	sc.t.Helper()
	for _, partition := range partitions {
		if offset := sc.committed(partition); offset != 0 {
			sc.t.Fatalf("the group's offset on partition %d is %d, so it would not read all %d records", partition, offset, sc.ends[partition])
		}
	}
	sc.host().Start(sc.consumer)
	for _, partition := range partitions {
		harness.Await(sc.t, "the consumer commits the log end", func() bool { return sc.committed(partition) == sc.ends[partition] })
	}
	sc.requireNothingMissed() // It may page between the reset and its start, because the older records are nearly due.
}

// resetCoversBothPartitions stops a group that has older records on one partition without a commit, and then gets new ones on
// another. It obeys the alert that is only about the older ones.
func resetCoversBothPartitions(sc *twoPartitions) {
	_, err := sc.Kafka.Admin().UpdatePartitions(sc.t.Context(), len(sc.ends), sc.consumer.Topic)
	harness.Must(sc.t, err)
	harness.Await(sc.t, "the added partition has a leader", func() bool {
		ends, err := sc.Kafka.Admin().ListEndOffsets(sc.t.Context(), sc.consumer.Topic)
		return err == nil && ends.Error() == nil && len(ends[sc.consumer.Topic]) == len(sc.ends)
	})
	sc.writeOlderRecords()
	sc.commitAndStop()
	sc.awaitVerdict("warns of the older records", hasAlert("NotConsumed"))
	sc.writeTo(added, smallBacklog, time.Now())
	sc.exporter.AwaitPolls(sc.t, settlePolls)

	sc.obey(sc.awaitMessage("NotConsumed", harness.Recover))
	sc.requireReadsAllOf(quiet, added)
}

// backfillIsWhatItMissed lets a loss grow after its first message, and obeys that message only then.
func backfillIsWhatItMissed(sc *scene) {
	const deletedLater = 25
	count := func() string { return fmt.Sprint("Kafka has deleted ", sc.firstKept-sc.next, " offsets that ") }
	sc.use(harness.Librdkafka, harness.Latest)
	sc.loseToRetention(smallBacklog, smallBacklog, largeBacklog)
	first := sc.awaitMessage("RecordsLost", count())
	if plan := harness.Plan(sc.t, sc.exporter.Program, sc.consumer.Group); len(plan.Backfill) == 0 {
		sc.t.Errorf("the plan has no backfill: %+v", plan)
	}

	sc.firstKept += deletedLater
	harness.Must(sc.t, sc.Kafka.DeleteRecords(sc.t.Context(), sc.consumer.Topic, 0, sc.firstKept))
	sc.awaitMessage("RecordsLost", count())

	sc.obey(first)
	sc.host().Start(sc.consumer.Expecting(sc.next))
	sc.awaitCommitAtEnd()
	missed := span{sc.next, sc.firstKept}
	sc.requireMissed(missed)
	if sc.requireBackfill(missed).Backfill.Growing {
		sc.t.Errorf("the group has moved on, but the API says that %v can grow", missed)
	}
	sc.requireOnPage(missed)
	if last := sc.awaitMessage("RecordsLost", "Backfill those offsets"); !strings.Contains(last, count()) {
		sc.t.Errorf("the message that says to backfill lacks the final count:\n%s", last)
	}
}
