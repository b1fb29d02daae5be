// Package kafka runs real Apache Kafka brokers for tests. Import it as kafkatest.
//
//	func TestSomething(t *testing.T) {
//		c := kafkatest.Start(t, kafkatest.Options{Brokers: 3})
//		ctx := c.Context(time.Minute)
//		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Replicas: 3}))
//		_, err := c.Produce(ctx, "orders", 0, 100, time.Now().Add(-time.Hour))
//		c.Must(err)
//		c.Broker(2).Stop()
//	}
//
// # Requirements
//
// Tests are skipped unless KRE_BROKER=1. They need Java 25 and Maven 3.10, or newer ones.
// Jars are downloaded once to $KRE_CACHE/kafka/VERSION, or to
// .cache/kafka/VERSION next to go.mod: 45 MB per version, plus a 50 MB class archive for
// DefaultVersion. Versions known to run: 3.9.2, 4.0.1, 4.1.2, 4.2.2, 4.3.2 and 4.4.0.
//
// # Clusters
//
// Start runs one to three KRaft brokers on loopback. Each is also a controller, except the second
// of two. One broker is ready in 4 to 6 seconds, three in 8 to 15. Options.Properties override the
// defaults; a key such as "listeners+" appends to the default list, and FreePort reserves ports for
// extra listeners. To share a broker between tests, use StartSingle and Single.Share.
//
// The defaults shorten Kafka's intervals: a retention check every second, cleaner backoff 1 s, file
// delete delay 0.5 s, no initial rebalance delay. Automatic topic creation and leader rebalancing
// are off. Internal topics have few partitions and a replica on every broker.
//
// To see retention quickly, backdate records with Produce and set a small segment.ms or, since
// Kafka 4.1, internal.segment.bytes, which may be below the minimum of segment.bytes.
//
// A Broker can be stopped, killed, restarted, paused and resumed. Brokers are killed when the test
// ends, and on Linux also when the test binary is killed. A failed test prints the end of each
// console log.
//
// # Ops and Truth
//
// Cluster embeds Ops, whose methods return errors and are safe for concurrent use. Cluster.Must
// turns an error into a test failure; subtests should call Cluster.For first.
//
// Truth samples offsets and records when each log start advance happened, for comparison with
// forecasts.
package kafka
