package clients

import (
	"slices"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// quietPolls is five minutes at the default poll interval.
const quietPolls = 10

// kafkaJSSkips starts KafkaJS below the log start of a quiet topic. It commits -1, which Kafka also returns for a partition
// without an offset, and commits again only after the next record.
func kafkaJSSkips(sc *scene) {
	sc.use(harness.KafkaJS, harness.Latest)
	paged := sc.loseToRetention(smallBacklog, smallBacklog, largeBacklog)
	sc.host().Start(sc.consumer.Expecting(sc.next))
	harness.Await(sc.t, "the consumer commits -1", func() bool { return sc.Trace.Last().Offset(sc.consumer) == -1 })
	sc.exporter.AwaitPolls(sc.t, quietPolls)
	sc.awaitVerdict("offers a reset while the offset is missing", func(v verdict) bool { return sc.rewinds(v.Explanation) })

	missed := span{sc.next, sc.end}
	sc.write(1, time.Now())
	sc.awaitCommitAtEnd()
	sc.requireMissed(missed)
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	page := sc.awaitVerdict("pages for the skip with its rewind", func(v verdict) bool {
		return slices.ContainsFunc(v.Alerts, func(a answers.Alert) bool {
			return isSkip(a) && a.Severity == "critical" && sc.rewinds(a.Explanation)
		})
	})
	sc.requireUnbrokenPage(paged)
	sc.requireOnAccount(missed)

	sc.Stop(sc.t, sc.consumer)
	sc.paste(kafkatest.DefaultVersion, page.Command)
	sc.write(1, time.Now()) // This record would show a second gap.
	sc.host().Start(sc.consumer.Expecting(sc.firstKept))
	sc.awaitCommitAtEnd()
	sc.requireMissed(missed)
	sc.requireBackfill(span{sc.next, sc.firstKept})
}

// kafkaJSReadsFromBeginning starts KafkaJS below the log start with fromBeginning. It commits -2, and then reads what is left
// within a poll. That looks like a skip, so only the deleted records may be certain.
func kafkaJSReadsFromBeginning(sc *scene) {
	sc.use(harness.KafkaJS, harness.Earliest)
	sc.loseToRetention(smallBacklog, smallBacklog, largeBacklog)
	sc.host().Start(sc.consumer.Expecting(sc.next))
	sc.awaitCommitAtEnd()
	deleted := span{sc.next, sc.firstKept}
	sc.requireMissed(deleted)
	if backfill := sc.requireBackfill(deleted).Backfill; backfill.Readable.size() > 0 && backfill.InDoubt != backfill.Readable {
		sc.t.Errorf("the consumer has read its backlog, but %+v has it as skipped without a doubt", backfill)
	}
}
