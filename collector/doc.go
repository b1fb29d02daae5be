// Package collector decides which requests a poll sends, and reads a Kafka cluster into a model.Snapshot. Its
// subpackages read the other inputs: segment files, external offsets and credentials. It never writes to Kafka, and
// makes no forecast. It needs the Read ACL on no topic, unless it is configured to read __consumer_offsets or a Kafka
// Connect offsets topic.
//
//	config := collector.Default()
//	config.Brokers = []string{"kafka-1:9092", "kafka-2:9092"}
//	c, err := collector.New(config) // does not connect yet
//	...
//	defer c.Close()
//	snapshot := c.Poll(ctx, func() model.Instant { return model.InstantOf(time.Now()) })
//
// # Owners
//
// Each type below keeps and prunes one part of the state between polls. Others read its fields, but change
// them only through its methods. topology and groupReader hold the working copies of topics, partitions and
// groups, in which each reader sets the values that it reads.
//
//	brokerInfo       brokers.go          API versions, vendors
//	sharding         shard.go            this exporter's shard
//	topology         metadata.go         live brokers, topics, partitions, their deletion
//	internalTopics   internal_topics.go  internal topics that are not watched
//	localReader      local.go            log dirs of the local broker
//	commitTimes      committimes.go      __consumer_offsets
//	memberReader     describe.go         members and subscriptions
//	groupReader      groups.go           groups, committed offsets, their deletion
//	externalSources  external.go         external offsets
//	offsetReader     offsets.go          log start offsets and high watermarks
//	sizeReader       sizes.go            sizes and volumes
//	configReader     configs.go          topic and broker configs
//	timeReader       times.go            timestamp lookups, oldest records
//	sampler          sample.go           brokers to skip between polls, failed samples
//
// # One poll
//
// A poll is a sequence of steps (poll.run), each of which queries all brokers concurrently. Log start
// offsets are read before committed offsets, and those before high watermarks ("ends"). So a committed
// offset below the log start of the same poll is certain, and lag is never negative. If a slow broker has held up
// the poll for longer than BrokerDeadline, the log starts of the others are read again just before the committed offsets.
//
// Each broker has BrokerDeadline for these requests together, and one that answers may take until SlowBrokerDeadline;
// waits.go has that rule. Once a request times out or the connection fails, the broker is skipped for the rest of
// the poll. Requests that may hang, as on a dead mount, follow the offsets and fail on their own: log dirs, configs,
// coordinators, group members and share group offsets. Configs are read while the log dirs are.
//
// A request is retried once after a leader change, a coordinator change or an election. After a broken
// connection a request is retried once, and Metadata and DescribeLogDirs at most twice.
//
// # Failures
//
// Poll never fails. A value that cannot be read is carried over with its old read time. Snapshot.Problems
// has one entry per stage, cause and broker, with a count and one example. An unauthorized topic or group
// affects no other. The problem of an infrequent read is repeated in every poll until the next attempt.
// What the platform never offers (Snapshot.Platform) is not a problem.
// Each problem has a model.ProblemClass, by which callers decide, and a cause, which they show.
// The cause is Kafka's error name, a file error of package disk, or one of:
//
//	deadline               no response within the broker's time budget
//	refused                connection refused
//	unreachable            no such host, no route, or the broker left the cluster
//	disconnected           the connection broke
//	tls                    only one side uses TLS, or a certificate was rejected
//	tls_files              the TLS files have been unusable for a minute; the last good ones are in use
//	sasl                   authentication failed or is not configured
//	throttled              a quota delayed the request beyond the time budget
//	too_large              the response exceeds MaxAnswer
//	malformed              the response cannot be decoded
//	canceled               the caller's context ended
//	missing_answer         the response omits something that was requested
//	empty_answer           the response is unexpectedly empty; old values are kept until it is confirmed
//	start_above_end        the log start offset is above the high watermark; both are discarded
//	undivided              sharding is on, but the partition count of __consumer_offsets is unknown
//	other_cluster          the local log dirs belong to another cluster
//	position_source        an external offset source cannot be read
//	position_source_stale  its offsets are older than its MaxAge
//	position_name_taken    a consumer group has its name
//	failed                 anything else
//
// # Deletions
//
// A failed read, a missing ACL and a broker that has just started can all look like a deletion, so
// deletions need confirmation:
//   - A topic is removed when Metadata omits it in two polls with no successful ListOffsets between them,
//     or in one if its leader does not know it either. It stays while its leader denies access.
//   - A group is removed when its coordinator neither lists it nor returns offsets for it in two consecutive
//     polls. Without a coordinator it stays.
//   - A committed offset is removed when OffsetFetch omits it. An entirely empty response must come twice.
//   - A topic with a new topic ID loses all its state, including committed offsets. Before Kafka 2.8 there
//     are no IDs, and only a lower partition count shows that a topic was recreated.
//   - A broker that left the cluster stays, marked as down, while it is assigned replicas.
//
// # Read schedule
//
// A steady poll sends three requests per broker: ListGroups, OffsetFetch and ListOffsets. A leader of
// partitions on which a group lags also gets one DescribeConfigs.
//
// Log start offsets advance only at retention checks, and sizes matter only as a loss approaches, so the
// caller can defer these reads with Attend. A log start offset is read regardless if the partition or its
// leader is new, the high watermark decreased, a size is read, or the last attempt failed. A deferred one
// counts as current while its leader responds (Partition.LogStartAsOf).
//
// # Requests
//
// DescribeLogDirs goes through kadm. The others are built with kmsg, each for the reason given
// in its "Raw request" comment.
//
// The table is in sending order. Each row is one request per broker for any number of partitions, topics
// or groups, except that DescribeShareGroupOffsets takes one group, as do OffsetFetch and FindCoordinator before Kafka 3.0.
// Requests name only watched topics and groups, and need ACLs only on those. ListOffsets -2 and -1 also name the internal
// topics that Metadata lists and the filters match. A sign of change is a moved or missing
// leader, an unknown or vanished topic, a decreased high watermark or an unresponsive broker.
//
//	request                         to                                               how often                                            ACL
//	ApiVersions                     each broker                                      after each new connection                            none
//	SaslHandshake                   each broker                                      each login                                           none
//	SaslAuthenticate                each broker                                      each login                                           none
//	Metadata                        any broker                                       MetadataEvery; at once after a sign of change        DESCRIBE topic
//	ListOffsets -2                  leaders                                          read schedule; at once after a leader change         DESCRIBE topic
//	Fetch                           leaders of __consumer_offsets                    every poll with OffsetsTopic                         READ __consumer_offsets
//	ListGroups                      each broker                                      every poll                                           DESCRIBE cluster, else DESCRIBE group
//	OffsetFetch                     coordinators, all their groups at once           every poll                                           DESCRIBE group and topic
//	DescribeShareGroupOffsets       coordinators, one for each share group           every poll                                           DESCRIBE group and topic
//	FindCoordinator                 any broker                                       after NOT_COORDINATOR; for groups no longer listed   DESCRIBE group
//	ListOffsets -1                  leaders                                          every poll                                           DESCRIBE topic
//	DescribeLogDirs                 leaders; all brokers for volumes                 read schedule with retention.bytes, else SizesEvery  DESCRIBE cluster
//	ListOffsets -1, for sizes       leaders                                          read schedule with retention.bytes, else SizesEvery  DESCRIBE topic
//	ListOffsets -2, for sizes       leaders                                          read schedule with retention.bytes, else SizesEvery  DESCRIBE topic
//	DescribeConfigs                 each broker, for itself and the topics it holds  ConfigsEvery; leaders more often, see Configs        DESCRIBE_CONFIGS topic and cluster
//	DescribeGroups                  coordinators                                     DescribeEvery; after a rebalance, or in a long one   DESCRIBE group
//	ConsumerGroupDescribe           coordinators                                     DescribeEvery; after a rebalance, or in a long one   DESCRIBE group and its topics
//	StreamsGroupDescribe            coordinators                                     DescribeEvery; after a rebalance, or in a long one   DESCRIBE group and its topics
//	ListOffsets -4                  leaders of tiered topics                         with the log start                                   DESCRIBE topic
//	ListOffsets -2, as debugger     followers                                        ReplicasEvery                                        DESCRIBE topic
//	ListOffsets -1, read_committed  leaders                                          read schedule: where a group is stalled              DESCRIBE topic
//	ListOffsets 0                   leaders of topics that are not tiered            when a log start has moved                           DESCRIBE topic
//	ListOffsets by time             leaders                                          RecordTimes                                          DESCRIBE topic
//
// ListOffsets is named with its timestamp: -2 log start offset, -1 high watermark, -4 local log start
// offset (Kafka 3.5), 0 oldest record. "As debugger" means replica ID -2, which followers serve too.
// ListOffsets -1 also asks whether a topic that Metadata lacks is denied, new or absent; see existence.
//
// The last stable offset is read only to explain why a group is stalled. Retention deletes up to the high
// watermark regardless of open transactions, and lag is measured to the high watermark as well.
//
// # Sizes
//
// A size is useful only with the offsets it covers. DescribeLogDirs therefore follows the regular read of
// high watermarks, and both offsets are read again afterwards (model.SizeRead). Partitions with
// retention.bytes are sized when the read schedule says so or their log start advances; all others, and the
// volumes, every SizesEvery. Only the leader's replica counts. After a failure the broker is retried every
// ConfigsEvery.
//
// # Configs
//
// A topic is described on every broker with a replica, because brokers fill in their own defaults and each
// replica deletes by its broker's values. A missing retention.ms is an error for that topic. Without another
// config that determines deletion, its settings are Nominal.
//
// All replicas are queried every ConfigsEvery, and new ones at once. In between, a leader is queried in
// every poll for the topics on which a group is behind the previous poll's high watermark, and for all its
// topics every model.ReadSchedule.SettingsPolls polls.
// After a change the other replicas are queried in the same poll.
//
// # Tiered storage
//
// A timestamp lookup on a tiered topic may read remote storage with threads that consumers need. Configs
// are therefore read before any lookup, and such lookups run in the background over a separate connection,
// within a budget per broker and with back-off after errors (remote_queue.go).
//
// # Groups
//
// Stable classic, KIP-848 and streams groups (Kafka 4.2) are described to fill Group.Members, Group.Assigned and
// Group.Subscribed, which are nil if unknown. Committed offsets do not depend on that.
//
// Share groups have start offsets instead (Kafka 4.1), and a lag (4.2). A partition with start offset -1
// counts as assigned, without an offset. On older brokers Group.Unsupported is set.
//
// Kafka's API does not return commit times. With OffsetsTopic they are read from __consumer_offsets.
// Commit.At is known once that partition has been read to its end, which may take several polls, and a
// recent record matches the offset from OffsetFetch. An authorization error is retried every ConfigsEvery.
//
// External offset sources are read concurrently with the groups. Following __consumer_offsets or a Kafka
// Connect topic costs one Fetch per leader and poll, and one Metadata request per minute.
package collector
