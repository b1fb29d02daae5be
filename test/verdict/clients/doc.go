// Package clients tests the exporter end to end: a real broker, the exporter binary, a real Prometheus
// with the shipped rules, and real consumers. These are the Java consumer (classic and KIP-848), Kafka
// Streams with exactly-once processing, librdkafka (through confluent-kafka) and franz-go. Every check
// of the alerts also runs on a second exporter with --metrics.detail=full.
//
//	KRE_BROKER=1 go test -v ./test/verdict/clients                                                # about 90 s
//	KRE_BROKER=1 KRE_FULL=1 go test -v -timeout 30m -run TestDefaultFlags ./test/verdict/clients  # about 12 minutes
//	KRE_BROKER=1 KRE_FULL=1 go test -v -timeout 30m -run TestRestart ./test/verdict/clients       # about 5 minutes
//
// It needs Prometheus and whatever package test/helpers/harness needs. The tests with KafkaJS also need npm.
//
// # What is compared
//
// The truth is the gaps that the clients saw, as test/helpers/harness describes.
//
// A reset counts as reported if the group's lost_records_total rose between the deletion of the first
// missed record and two poll intervals after the client saw the gap. One rise accounts for one reset.
// The missed records are compared with lost_records_total plus skipped_records_total. Before the
// comparison deletions are stopped, and every client reads and commits past the log start.
//
// A control is a group that misses nothing. It must not be counted or paged by RecordsLost. Controls
// catch up shortly before a deletion, are reset by an operator before it, purge their own repartition
// topic, or keep up all the time. Those that never lag must get no page of any kind.
//
// # The tests
//
// TestDefaultFlags runs in real time. Topics receive 200 records/s, keep 150 s of them by time or by
// size and roll a segment every 71 s. The broker checks retention every 37 s. Slow consumers read 40
// records/s. Most commit every 5 s and buffer 64 KiB; others commit once a minute or buffer 1 MiB. The
// test also covers idle transactional topics, retired groups, a dead consumer in a live group,
// DeleteRecords and an exporter restart. The shipped warnings wait longer than these topics keep
// records, so a second Prometheus evaluates the same rules with shorter durations.
//
// TestEveryClient has one deletion per topic, of backdated records, with a short poll interval and the
// shortened rules. Each step waits for a condition, and it sets no time limit for a report.
//
// TestRestartAfterDeletion and TestRestartAfterExpiry start a Java consumer with auto.offset.reset=latest
// after its group has lost its valid offset. They compare the exporter's own verdicts with the consumer's
// gap, without Prometheus. Each scene has its own quiet topic and its own exporter. Some scenes use
// KafkaJS, or Kafka Streams with group.protocol=streams, which TestRestartOnOlderKafka repeats on Kafka 4.2.
// One obeys the message about a loss with librdkafka, and compares the offsets to backfill with those that it missed.
// In two, someone deletes the offsets or the group before the start.
//
// TestPartitionsWithoutACommit has such scenes on two partitions, of which the group has never committed on one or on any.
// They use librdkafka or KafkaJS. Those in which offsets expire are in TestRestartAfterExpiry, for its broker.
// Two run the commands of a message, which end in recover. The consumer must then read the older records of a partition as
// well as the newer ones, and those of a third partition that the alert is not about.
//
// TestRestartAfterManyLosses lets one deletion pass 2,100 pairs, and compares the list of losses with what
// the consumers miss, before and after a restart of the exporter.
//
// # Debugging
//
// KRE_CLIENTS_FLAGS adds exporter flags, separated by spaces. KRE_CLIENTS_ARTIFACTS names a directory in
// which each run keeps a subdirectory with the files of the harness and these:
//
//	NAME-score.txt        the table of groups, and the resets that were not reported in time
//	NAME-alerts-*.json    the alerts that fired, by scale of the rules
package clients
