// Package operations tests the exporter binary while an operator, or a crash, changes a cluster of three
// real brokers. Five exporters with default flags watch the same cluster, and their polls are spread
// evenly over the 30 s interval. Each is compared with the gaps that real consumers saw; see
// test/helpers/harness.
//
//	test/full test/faults/operations
//	KRE_BROKER=1 KRE_FULL=1 go test -v -run TestLeaderStops ./test/faults/operations  # about 5 minutes
//
// KRE_OPERATIONS_BINARY is the absolute path of another exporter to test, such as a release.
//
// # Scenarios
//
// Topics receive 100 records/s. Retention, by time or by size, deletes the first segment of each at a
// planned time before or after the operation, and that overtakes groups that read 40 records/s with
// either reset policy. With one topic per phase, one operation meets every phase of a reset, and each
// exporter meets it at another phase of its poll. Topics have three replicas, except those that are
// reassigned: they have two, so that a broker is left to move them to. The brokers check retention every
// second, so the exporters defer no read of a log start or a size.
//
// In slow_test.go nothing changes the cluster, but each exporter is behind a proxy that delays some answers.
// In bad_broker_test.go the proxies spoil one broker, or every way to the groups' offsets. That test has
// requirements of its own, which it states.
//
// # What each exporter must do
//
//   - Every reset has a loss record within five polls after the consumers have recovered, and the
//     group's level is then lost. The record starts at or before the gap. Its two ends, and the sum of
//     the lost and skipped counters, are within the tolerance of the truth: 2,600 records, which a slow
//     group reads in two polls and a commit interval. Most gaps have 8,000 or 40,000 records.
//   - A share group that is overtaken again and again has a loss record for every gap, and a counter that rises
//     repeatedly, to between half and twice what it missed.
//   - A healthy group has no loss record, no count, and never the level critical or lost. Some keep
//     up, and some work off a backlog in time.
//   - A stopped group that retention.bytes is about to overtake is critical before the operation and
//     is never less urgent afterwards.
//
// # Debugging
//
// Each test prints a table and keeps it in .cache/logs/operations/TEST-TIME-*, with the files of the
// harness, the brokers' logs and timeline.txt. The timeline has the operations, leaders, coordinators,
// deletions, commits and gaps, and each exporter's polls, problems, counters and levels. To follow one
// group on one exporter:
//
//	grep -E ' (cluster|TOPIC|GROUP|EXPORTER|EXPORTER/GROUP):' timeline.txt
package operations
