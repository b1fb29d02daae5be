package harness

import (
	"fmt"
	"strings"
	"time"
)

// Client is a Kafka client library and the way it is used.
type Client string

// The clients.
const (
	JavaClassic        Client = "java"
	JavaKIP848         Client = "java848"
	JavaAssign         Client = "assign" // assign() with automatic commits; it joins no group
	JavaShare          Client = "share"  // KafkaShareConsumer; it starts at the log start
	Librdkafka         Client = "librdkafka"
	FranzGo            Client = "franz"
	Streams            Client = "streams"             // exactly-once
	StreamsRepartition Client = "streams-repartition" // the same through a repartition topic, which it purges
	StreamsKIP1071     Client = "streams1071"         // Streams with group.protocol=streams
	KafkaJS            Client = "kafkajs"             // needs Suite.StartKafkaJS
)

// The clients of consumer groups, without and with Kafka Streams.
var (
	PlainClients = []Client{JavaClassic, JavaKIP848, Librdkafka, FranzGo}
	AllClients   = []Client{JavaClassic, JavaKIP848, Librdkafka, FranzGo, Streams}
)

func (c Client) isStreams() bool {
	return c == Streams || c == StreamsRepartition || c == StreamsKIP1071
}

// ResetPolicy is a value of auto.offset.reset.
type ResetPolicy string

// The reset policies.
const (
	Earliest ResetPolicy = "earliest"
	Latest   ResetPolicy = "latest"
)

// ResetPolicies lists both policies.
var ResetPolicies = []ResetPolicy{Earliest, Latest}

// Values for the fields of Consumer.
const (
	Slow      = 40 // records per second
	Unlimited = 0

	SmallBuffer = 64 << 10 // bytes; 6 s of slow reading
	LargeBuffer = 1 << 20  // 100 s of slow reading

	ManualCommit time.Duration = 0 // commit the last record's offset + 1 after each poll
)

// Consumer describes one member of a group. It reads partition 0 of one topic.
type Consumer struct {
	Group       string
	Topic       string
	client      Client
	reset       ResetPolicy
	first       int64 // sequence number that it expects first
	Rate        int   // records per second
	CommitEvery time.Duration
	Buffer      int // bytes fetched ahead
	// MetadataAge is metadata.max.age.ms, or 0 for the default.
	MetadataAge time.Duration
}

// NewConsumer describes a consumer with the usual settings.
func NewConsumer(group, topic string, c Client, commitEvery time.Duration) Consumer {
	return Consumer{Group: group, Topic: topic, client: c, reset: Latest, Rate: Unlimited, CommitEvery: commitEvery, Buffer: SmallBuffer}
}

// Expecting returns the consumer of a later run, whose predecessor has received every record before a sequence number.
func (c Consumer) Expecting(sequence int64) Consumer {
	c.first = sequence
	return c
}

// Resetting returns the consumer with another reset policy.
func (c Consumer) Resetting(policy ResetPolicy) Consumer {
	c.reset = policy
	return c
}

// Client returns the consumer's library.
func (c Consumer) Client() Client { return c.client }

// mode selects the loop that a client program runs.
func (c Consumer) mode() string {
	switch {
	case c.client == JavaShare:
		return "share"
	case c.client == JavaAssign:
		return "assign"
	case c.client == Streams, c.client == StreamsKIP1071:
		return "stream"
	case c.client == StreamsRepartition:
		return "repartition"
	case c.CommitEvery == ManualCommit:
		return "manual-commit"
	}
	return "auto-commit"
}

// properties returns the configuration of a Java or librdkafka client as key=value.
func (c Consumer) properties(brokers []string) (all []string) {
	set := func(key string, value any) { all = append(all, fmt.Sprintf("%s=%v", key, value)) }
	set("bootstrap.servers", strings.Join(brokers, ","))
	if c.client == JavaShare {
		set("group.id", c.Group)
		return all
	}
	set("auto.offset.reset", c.reset)
	if c.client == Librdkafka { // it fetches while its queue is below the limit, so the two add up
		set("max.partition.fetch.bytes", c.Buffer/2)
		set("queued.max.messages.kbytes", c.Buffer/2/1000)
		set("fetch.queue.backoff.ms", 20) // the default of 1 s would limit it to one fetch a second
	} else {
		set("max.partition.fetch.bytes", c.Buffer)
	}
	if c.client == StreamsKIP1071 {
		set("group.protocol", "streams")
	}
	if c.client.isStreams() {
		set("application.id", c.Group)
		set("processing.guarantee", "exactly_once_v2")
		set("commit.interval.ms", c.CommitEvery.Milliseconds())
		set("repartition.purge.interval.ms", c.CommitEvery.Milliseconds())
		set("producer.transaction.timeout.ms", WaitTimeout.Milliseconds())
		return all
	}
	set("group.id", c.Group)
	if c.MetadataAge > 0 {
		set("metadata.max.age.ms", c.MetadataAge.Milliseconds())
	}
	set("isolation.level", "read_committed")
	set("enable.auto.commit", c.CommitEvery != ManualCommit)
	set("auto.commit.interval.ms", c.CommitEvery.Milliseconds())
	if c.client == JavaKIP848 {
		set("group.protocol", "consumer")
	}
	return all
}

// Gap is a range of records [From, To) that a client never received. At is when it received record To.
type Gap struct {
	Group    string
	From, To int64
	At       time.Time
}
