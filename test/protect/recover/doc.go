// Package recover runs the recover command and the commands of the status page against real brokers, which check the retention
// every second. The consumers use librdkafka with auto.offset.reset=latest, and a scene is judged by the records that they get.
//
// The scenes run in parallel, each with its own topics, group and exporter. recover reaches Kafka through a proxy that records
// its writes. A further test disturbs a cluster of three brokers, and another has a fake broker with 20,000 partitions.
// TestRollback takes the way back from 150 raises, and TestRollbackDeletesNothingThatIsNeeded has scenes in which a rollback
// must wait or refuse. TestRollbackBesideTenThousandGroups counts the bytes of its looks at Kafka, and TestRollbackFindsAPattern
// has a subscription that no assignment shows. TestNoUnreadRecordIsLeftOut has unread records that no member and no commit
// points to. To run some scenes:
//
//	KRE_BROKER=1 KRE_FULL=1 go test -v -run 'TestRecover/refusal' ./test/protect/recover
package recover
