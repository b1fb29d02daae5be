package clients

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
)

// expiresWithQuietBacklog lets the offsets of a stopped group expire. Its only unread records are on the partition where it
// has never committed. It must page before the expiry, and without a break after it.
func expiresWithQuietBacklog(sc *twoPartitions, flags ...string) {
	sc.commitAndStop(flags...)
	sc.writeTo(quiet, smallBacklog, time.Now())
	var page verdict
	harness.Await(sc.t, "the group pages or its offsets expire", func() bool {
		all := sc.history()
		page = all[len(all)-1]
		return page.Severity == "critical" || !sc.hasOffset()
	})
	if sc.committed(busy) != sc.ends[busy] || page.Risk != "offsets_expire" {
		sc.t.Fatalf("want a page before the offsets expire, got %v", page)
	}
	if !saysResetFirst(page) || !sc.plans(quiet, 0) {
		sc.t.Errorf("want a page that leads to the first record of the quiet partition, got %v", page)
	}

	harness.Await(sc.t, "the offsets expire", func() bool { return !sc.hasOffset() })
	sc.exporter.AwaitPolls(sc.t, quietPolls)
	sc.awaitVerdict("says that the offsets have expired, with a reset to the unread records", func(v verdict) bool {
		return v.Risk == "offsets_expired" && saysResetFirst(v) && sc.plans(quiet, 0)
	})
	sc.requireUnbrokenPage(page.seen)
}

func hasAlert(name string) func(verdict) bool {
	return func(v verdict) bool {
		return slices.ContainsFunc(v.Alerts, func(a answers.Alert) bool { return a.Name == name && a.Severity == "warning" })
	}
}

// stopsBesideOlderRecords has newer records that wait because the group has stopped. The steps of their alert must lead
// to the older records too.
func stopsBesideOlderRecords(sc *twoPartitions) {
	sc.writeOlderRecords()
	sc.commitAndStop(sc.override("required: true"))
	sc.requireOlderRecordsWarn()
	message := sc.awaitMessage("HalfUsed", harness.Recover)
	sc.override("required: true") // Under the tiny threshold, the older records would ask for a second raise, to months.
	sc.exporter.AwaitPolls(sc.t, 2)
	sc.obey(message)
	sc.requireReadsAllOf(quiet)
}

// runsBesideOlderRecords has a member that does not commit the newer records.
func runsBesideOlderRecords(sc *twoPartitions) {
	sc.writeOlderRecords()
	sc.consumer.CommitEvery = time.Hour
	sc.CommitFirst(sc.t, sc.consumer)
	sc.host().Start(sc.consumer)
	harness.Await(sc.t, "the consumer has joined", func() bool { return sc.Trace.Last().States[sc.consumer.Group] == "Stable" })
	sc.watch(sc.override("required: true"))
	sc.requireOlderRecordsWarn()
}

// writeOlderRecords gives the quiet partition records that have half an hour left. A consumer that starts later skips them.
func (sc *twoPartitions) writeOlderRecords() {
	const retention = 2 * time.Hour
	harness.Must(sc.t, sc.Kafka.AlterTopic(sc.t.Context(), sc.consumer.Topic, map[string]string{"retention.ms": fmt.Sprint(retention.Milliseconds())}))
	sc.writeTo(quiet, largeBacklog, time.Now().Add(30*time.Minute-retention))
}

// requireOlderRecordsWarn writes newer records to the quiet partition. It requires that the warning for the older ones
// stays until the newer ones have an alert.
func (sc *twoPartitions) requireOlderRecordsWarn() {
	warnsOfOlder, warnsOfNewer := hasAlert("NotConsumed"), hasAlert("HalfUsed")
	warned := sc.awaitVerdict("warns of the older records", warnsOfOlder).seen
	requireSinceWarned := func(what string, matches func(verdict) bool) {
		for _, v := range sc.history() {
			if v.seen.After(warned) && !matches(v) {
				sc.t.Fatalf("want a verdict that %s at %s, got %v", what, v.seen.Format(time.TimeOnly), v)
			}
		}
	}
	for range quietPolls {
		sc.writeTo(quiet, smallBacklog, time.Now())
		sc.exporter.AwaitPolls(sc.t, 1)
	}
	if offset := sc.committed(quiet); offset >= 0 {
		sc.t.Fatalf("invalid scenario: the consumer has committed %d on the quiet partition", offset)
	}
	requireSinceWarned("warns of the older records", warnsOfOlder)

	check := exec.CommandContext(sc.t.Context(), sc.binary, "check", "--from="+sc.exporter.Address)
	out, err := check.CombinedOutput()
	if check.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), "1 of 1 group at risk") {
		sc.t.Errorf("want check to exit with 1 and call the group at risk, got %v:\n%s", err, out)
	}

	sc.override("required: true, used: 0.001") // The newer records have already waited for this share of the retention.
	sc.awaitVerdict("warns only of the newer records", func(v verdict) bool { return warnsOfNewer(v) && !warnsOfOlder(v) })
	requireSinceWarned("warns", func(v verdict) bool { return warnsOfOlder(v) || warnsOfNewer(v) })
}

// workerReadsAtWake starts KafkaJS again after the quiet partition has got its first records. Its commit there has no leader
// epoch, but polls saw that it does not commit before it has read.
func workerReadsAtWake(sc *twoPartitions) {
	sc.use(harness.KafkaJS, harness.Earliest)
	sc.commitAndStop()
	sc.writeTo(quiet, smallBacklog, time.Now())
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	sc.host().Start(sc.consumer)
	harness.Await(sc.t, "the consumer commits the log end", func() bool { return sc.committed(quiet) == smallBacklog })
	offsets, err := sc.Kafka.Admin().FetchOffsets(sc.t.Context(), sc.consumer.Group)
	harness.Must(sc.t, err)
	if commit, _ := offsets.Lookup(sc.consumer.Topic, quiet); commit.LeaderEpoch >= 0 {
		sc.t.Fatalf("invalid scenario: the commit has the leader epoch %d", commit.LeaderEpoch)
	}
	sc.exporter.AwaitPolls(sc.t, 2*settlePolls)
	// What a first commit has passed may be listed, but only as in doubt.
	for _, l := range listLosses(sc.t, sc.exporter.Program) {
		if l.Backfill.size() > 0 || l.Backfill.InDoubt != l.Backfill.Readable {
			sc.t.Errorf("the consumer read every record, but %+v has some as missed without a doubt", l)
		}
	}
	for _, v := range sc.history() {
		if len(v.Alerts) > 0 {
			sc.t.Fatalf("the consumer read every record, but the verdict was %v", v)
		}
	}
}

// workerSkipsAtWake is workerReadsAtWake with a start at the log end. The first commit there follows one later record.
func workerSkipsAtWake(sc *twoPartitions) {
	sc.use(harness.KafkaJS, harness.Latest)
	sc.commitAndStop()
	sc.writeTo(quiet, smallBacklog, time.Now())
	sc.restartAndSkip()
	sc.awaitRewind(quiet, 0)
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	sc.awaitVerdict("still warns of the skip", func(v verdict) bool { return v.Severity == "warning" && slices.ContainsFunc(v.Alerts, isSkip) })
	sc.requireListed(quiet, span{0, smallBacklog})
}
