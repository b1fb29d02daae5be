// Package fakebroker runs an in-process Kafka cluster with Kafka's retention rules. kfake provides
// the protocol, records and groups. Its retention differs from Kafka's, so kafkalog.Log decides what
// is deleted and when.
//
//	c, err := fakebroker.Start(ctx, fakebroker.Options{Brokers: 3, CheckInterval: time.Second})
//	defer c.Close()
//	err = c.CreateTopic(ctx, "orders", 1, map[string]string{"retention.ms": "60000", "segment.ms": "6000"})
//	first, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Timestamp: model.InstantOf(time.Now())})
//	err = c.Commit(ctx, "billing", "orders", 0, first)
//	change, lost := c.Passed(model.PartitionKey{Topic: "orders"}, first)
//
// # Retention
//
// A kafkalog.Log mirrors each partition. New batches are fetched from kfake before each retention
// check or query, so any producer works, including transactional ones. When a check advances the
// model's log start, the same records are deleted from kfake. All brokers check at the same time
// (see Options.CheckInterval); compacted topics are checked every log.cleaner.backoff.ms.
//
// DescribeConfigs returns all retention configs with their sources. Any client may alter topic
// configs. DescribeLogDirs returns the model's file sizes for the partitions that a broker leads.
//
// Changes and Passed report when each log start advanced. The time is exact, except that a client's
// DeleteRecords request is dated at the next sync. Cluster.DeleteRecords avoids that.
//
// # Virtual time
//
// Set Options.Network to run in a testing/synctest bubble. Connect clients with ClientOptions, or
// with Addresses and Dial. Close the clients and the cluster before the bubble ends.
//
// # Limits
//
// Compaction, tiered storage, lagging followers, restarts and dynamic broker configs are not
// modeled. Records keep the producer's timestamp under LogAppendTime. Groups are those of kfake:
// classic, KIP-848 and share groups, and commits without members.
package fakebroker
