package scale

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	partitionsPerTopic = 10
	topicsPerGroup     = 5
	recordBytes        = 100

	// In seconds, which are also offsets: each partition gets one record a second.
	hour, day     = 3600, 24 * 3600
	checkInterval = 300
)

// layout sets retention.ms, segment.ms and the age of the topics, in seconds.
type layout struct{ retention, segmentSpan, age int64 }

var (
	defaultConfigs = layout{7 * day, 7 * day, 6 * day} // as in test/bench
	hourlySegments = layout{day, hour, 2 * day}
	shortSegments  = layout{2 * hour, checkInterval, day} // Each retention check deletes from every partition.
)

// epoch is where the clock of testing/synctest starts.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).Unix()

// cluster is one broker whose state is a function of the time, in Unix seconds.
type cluster struct {
	layout
	workload workload
	topics   int
	readers  int   // groups on each topic
	onset    int64 // seconds for which an incident's groups are still calm
	raisedAt int64 // seconds after which retention.ms is doubled, or 0; the logs must be younger than that limit
	isRaised bool
	uneven   bool // a lagging group has not committed its last seconds at every second poll

	partitionsOfTopic int32 // It is partitionsPerTopic if 0.
	topicsOfGroup     int   // It is topicsPerGroup if 0.
	idleReaders       int   // This many of each topic's readers have old offsets, and never commit.
	withMembers       bool  // Each group that commits has a member.
}

// at returns the cluster with the retention of a time.
func (c cluster) at(now int64) cluster {
	c.isRaised = c.raisedAt > 0 && now >= epoch+c.raisedAt
	return c
}

// workload is what the groups do. None has members, unless it says so.
type workload string

const (
	calm      workload = "calm"      // each is seconds behind
	incident  workload = "incident"  // they move past half of the retention and read at half the produce rate
	slowing   workload = "slowing"   // they begin at the log end and read at half the produce rate
	idle      workload = "idle"      // each has one old offset on the same partition, and never commits
	expiring  workload = "expiring"  // they are idle, until their offsets expire and their records are deleted
	stopped   workload = "stopped"   // they stay at the first log start
	spread    workload = "spread"    // one group reads all topics, and stays at the first log start
	overtaken workload = "overtaken" // they read from the log start at half the produce rate

	// These groups read one wide topic, and have members until the onset. Until then, only its partition 0 has records.
	quiet     workload = "quiet"     // the other partitions stay empty, and have no commit
	arrived   workload = "arrived"   // the other partitions get records after the onset, and have no commit
	committed workload = "committed" // the same, with a commit on each
)

const partitionsPerWideTopic = 100

func (c cluster) isWide() bool {
	return c.workload == quiet || c.workload == arrived || c.workload == committed
}

func (c cluster) partitions() int32 {
	if c.isWide() {
		return partitionsPerWideTopic
	}
	return cmp.Or(c.partitionsOfTopic, partitionsPerTopic)
}

func (c cluster) isIdle(group int) bool {
	return c.workload == idle || group%c.readers < c.idleReaders
}

func (c cluster) hasMembers(group int, now int64) bool {
	if c.isWide() {
		return now < epoch+c.onset
	}
	return c.withMembers && !c.isIdle(group)
}

// The expiring groups have stopped idleFor before the epoch, and their offsets are kept for expireAfter.
const idleFor, expireAfter = 2 * hour, 16 * hour

func (c cluster) hasExpired(now int64) bool {
	return c.workload == expiring && now > epoch-idleFor+expireAfter
}

func (c cluster) groups() int { return c.topics / c.topicCount() * c.readers }

// topicCount returns how many topics a group reads.
func (c cluster) topicCount() int {
	switch {
	case c.workload == spread:
		return c.topics
	case c.workload == idle || c.workload == expiring || c.isWide():
		return 1
	}
	return cmp.Or(c.topicsOfGroup, topicsPerGroup)
}

func (c cluster) topicsOf(group int) (topics []string) {
	for i := range c.topicCount() {
		topics = append(topics, topicName(group/c.readers*c.topicCount()+i))
	}
	return topics
}

// number returns the number at the end of a topic's or group's name.
func number(name string) int {
	n, _ := strconv.Atoi(name[strings.IndexByte(name, '-')+1:])
	return n
}

func topicName(i int) string { return fmt.Sprintf("topic-%05d", i) }

type log struct {
	layout
	created int64
}

// logOf staggers the partitions, so that every retention check deletes from some.
func (c cluster) logOf(topic string, partition int32) log {
	switch {
	case c.workload == quiet && partition > 0:
		return log{c.layout, epoch + day} // No run is that long.
	case c.isWide() && partition > 0:
		return log{c.layout, epoch + c.onset + 60}
	}
	return log{c.layout, epoch - c.age - int64(number(topic)*partitionsPerTopic+int(partition))*37%hour}
}

func (l log) end(now int64) int64 { return max(0, now-l.created) }

func (l log) start(now int64) int64 {
	return max(0, l.end(now-now%checkInterval-l.retention)) / l.segmentSpan * l.segmentSpan
}

func (l log) lookUp(millis, now int64) (offset, timestamp int64) {
	const latest, earliest = -1, -2
	switch offset = max(l.start(now), l.end((millis+999)/1000)); {
	case millis == latest:
		return l.end(now), -1
	case millis == earliest:
		return l.start(now), -1
	case offset >= l.end(now):
		return -1, -1
	}
	return offset, (l.created + offset) * 1000
}

func (c cluster) lag(group int, now int64) int64 {
	reader := int64(group % c.readers)
	fallenBehind := (now - epoch) / 2
	if c.uneven {
		fallenBehind += now / 30 % 2 * 5
	}
	if c.workload == slowing {
		return fallenBehind
	}
	if c.workload == incident && now >= epoch+c.onset {
		return c.retention*55/100 + reader%5*hour + reader/5*60 + fallenBehind
	}
	return 5 + reader%20
}

func (c cluster) metadata(port int) kmsg.Response {
	out := &kmsg.MetadataResponse{ClusterID: new("scale"), Brokers: []kmsg.MetadataResponseBroker{{Host: "127.0.0.1", Port: int32(port)}}}
	var partitions []kmsg.MetadataResponseTopicPartition
	for p := range c.partitions() {
		partitions = append(partitions, kmsg.MetadataResponseTopicPartition{Partition: p, Replicas: []int32{0}, ISR: []int32{0}})
	}
	for i := range c.topics {
		t := kmsg.MetadataResponseTopic{Topic: new(topicName(i)), Partitions: partitions}
		binary.BigEndian.PutUint64(t.TopicID[:], uint64(i+1))
		out.Topics = append(out.Topics, t)
	}
	return out
}

func (c cluster) listGroups(now int64) kmsg.Response {
	out := &kmsg.ListGroupsResponse{}
	if c.hasExpired(now) {
		return out
	}
	for i := range c.groups() {
		g := kmsg.ListGroupsResponseGroup{Group: fmt.Sprintf("group-%05d", i), GroupState: c.groupState(i, now), GroupType: "classic"}
		if c.isWide() || c.withMembers {
			g.ProtocolType = "consumer"
		}
		out.Groups = append(out.Groups, g)
	}
	return out
}

func (c cluster) groupState(group int, now int64) string {
	if c.hasMembers(group, now) {
		return "Stable"
	}
	return "Empty"
}

// describeGroups gives a running group one member, which has all partitions of its topics.
func (c cluster) describeGroups(r *kmsg.DescribeGroupsRequest, now int64) kmsg.Response {
	out := &kmsg.DescribeGroupsResponse{}
	var partitions []int32
	for p := range c.partitions() {
		partitions = append(partitions, p)
	}
	for _, name := range r.Groups {
		group := number(name)
		g := kmsg.DescribeGroupsResponseGroup{Group: name, State: c.groupState(group, now), ProtocolType: "consumer"}
		if c.hasMembers(group, now) {
			subscription := kmsg.ConsumerMemberMetadata{Topics: c.topicsOf(group)}
			var assignment kmsg.ConsumerMemberAssignment
			for _, topic := range subscription.Topics {
				assignment.Topics = append(assignment.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: topic, Partitions: partitions})
			}
			g.Members = []kmsg.DescribeGroupsResponseGroupMember{
				{MemberID: name, ProtocolMetadata: subscription.AppendTo(nil), MemberAssignment: assignment.AppendTo(nil)},
			}
		}
		out.Groups = append(out.Groups, g)
	}
	return out
}

func (c cluster) offsetFetch(r *kmsg.OffsetFetchRequest, now int64) kmsg.Response {
	out := &kmsg.OffsetFetchResponse{}
	for _, requested := range r.Groups {
		out.Groups = append(out.Groups, kmsg.OffsetFetchResponseGroup{Group: requested.Group, Topics: c.committed(number(requested.Group), now)})
	}
	return out
}

func (c cluster) committed(group int, now int64) (topics []kmsg.OffsetFetchResponseGroupTopic) {
	if c.hasExpired(now) {
		return nil
	}
	partitions := c.partitions()
	if slices.Contains([]workload{idle, expiring, quiet, arrived}, c.workload) {
		partitions = 1
	}
	for _, topic := range c.topicsOf(group) {
		t := kmsg.OffsetFetchResponseGroupTopic{Topic: topic}
		for p := range partitions {
			offset := c.offset(group, c.logOf(t.Topic, p), now)
			t.Partitions = append(t.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{Partition: p, Offset: offset, Metadata: new("")})
		}
		topics = append(topics, t)
	}
	return topics
}

func (c cluster) offset(group int, l log, now int64) int64 {
	if c.isIdle(group) {
		return l.end(epoch - day - int64(group))
	}
	switch c.workload {
	case expiring:
		return l.end(epoch - idleFor - int64(group)%hour)
	case quiet, arrived, committed:
		return l.end(min(now, epoch+c.onset))
	case stopped, spread:
		return l.start(epoch)
	case overtaken:
		return l.start(now) + now%checkInterval/2
	default:
		return l.end(now - c.lag(group, now))
	}
}

func (c cluster) listOffsets(r *kmsg.ListOffsetsRequest, now int64) kmsg.Response {
	out := &kmsg.ListOffsetsResponse{}
	for _, requested := range r.Topics {
		t := kmsg.ListOffsetsResponseTopic{Topic: requested.Topic}
		for _, p := range requested.Partitions {
			offset, timestamp := c.logOf(t.Topic, p.Partition).lookUp(p.Timestamp, now)
			result := kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, Offset: offset, Timestamp: timestamp}
			if number(t.Topic) >= c.topics {
				result.ErrorCode = kerr.UnknownTopicOrPartition.Code
			}
			t.Partitions = append(t.Partitions, result)
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

func (c cluster) logDirs(now int64) kmsg.Response {
	dir := kmsg.DescribeLogDirsResponseDir{Dir: "/data", TotalBytes: 1 << 50, UsableBytes: 1 << 49}
	for i := range c.topics {
		t := kmsg.DescribeLogDirsResponseDirTopic{Topic: topicName(i)}
		for p := range c.partitions() {
			l := c.logOf(t.Topic, p)
			t.Partitions = append(t.Partitions, kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: p, Size: (l.end(now) - l.start(now)) * recordBytes})
		}
		dir.Topics = append(dir.Topics, t)
	}
	return &kmsg.DescribeLogDirsResponse{Dirs: []kmsg.DescribeLogDirsResponseDir{dir}}
}

func (c cluster) configs() map[string]string {
	if c.isRaised {
		c.retention *= 2
	}
	offsetsRetention := 7 * day
	if c.workload == expiring {
		offsetsRetention = expireAfter
	}
	return map[string]string{
		"retention.ms": fmt.Sprint(c.retention * 1000), "segment.ms": fmt.Sprint(c.segmentSpan*1000 - 1),
		"cleanup.policy": "delete", "retention.bytes": "-1", "segment.bytes": "1073741824", "segment.jitter.ms": "0",
		"segment.index.bytes": "10485760", "index.interval.bytes": "4096", "max.compaction.lag.ms": "9223372036854775807",
		"message.timestamp.type": "CreateTime", "file.delete.delay.ms": "60000", "remote.storage.enable": "false",
		"local.retention.ms": "-2", "local.retention.bytes": "-2", "remote.log.copy.disable": "false",

		"log.retention.check.interval.ms": strconv.Itoa(checkInterval * 1000), "log.cleaner.backoff.ms": "15000",
		"offsets.retention.minutes": strconv.Itoa(offsetsRetention / 60), "offsets.retention.check.interval.ms": "600000",
	}
}

func (c cluster) describeConfigs(r *kmsg.DescribeConfigsRequest) kmsg.Response {
	out, configs := &kmsg.DescribeConfigsResponse{}, c.configs()
	for _, requested := range r.Resources {
		resource := kmsg.DescribeConfigsResponseResource{ResourceType: requested.ResourceType, ResourceName: requested.ResourceName}
		for _, name := range requested.ConfigNames {
			if value, ok := configs[name]; ok {
				resource.Configs = append(resource.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: c.sourceOf(name)})
			}
		}
		out.Resources = append(out.Resources, resource)
	}
	return out
}

func (c cluster) sourceOf(config string) kmsg.ConfigSource {
	if c.isRaised && config == "retention.ms" {
		return kmsg.ConfigSourceDynamicTopicConfig
	}
	return kmsg.ConfigSourceStaticBrokerConfig
}
