package collector

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/connection/kafkaconn"
)

// Config selects a cluster, what to watch and how often. Start from Default and set Brokers.
type Config struct {
	// Brokers are the bootstrap addresses (host:port). Names are resolved for every new connection.
	Brokers []string

	// A topic or group is watched if its name matches Include (nil: every name) and not Exclude (nil:
	// no name). No request names a topic or group that these filters exclude.
	TopicInclude, TopicExclude *regexp.Regexp
	GroupInclude, GroupExclude *regexp.Regexp
	// Groups are watched whatever the group filters say, even if no broker lists them.
	Groups []string
	// InternalTopics also watches internal topics, including __remote_log_metadata. Without it, only their replicas and offsets
	// are read, into Snapshot.Internal.
	InternalTopics bool

	// DivisionGroup is the consumer group through which exporters shard the cluster (package
	// shardgroup). Empty disables sharding.
	DivisionGroup string

	// OffsetsTopic reads commit times from __consumer_offsets, which needs the Read ACL on it.
	// Without the ACL everything else still works.
	OffsetsTopic bool

	// BrokerDeadline is the total time one broker may take in a poll. It is then skipped for the rest
	// of that poll. Without SlowBrokerDeadline, a poll ends within twice this time.
	BrokerDeadline time.Duration
	// SlowBrokerDeadline, if it is longer, is how far into a poll a broker may take that has answered anything in that poll or
	// the last. A poll then ends within the sum of the two.
	SlowBrokerDeadline time.Duration

	// MaxAnswer is the response size limit in bytes. A larger response is rejected unread.
	MaxAnswer int32

	// Refresh intervals of slowly changing data. One below the poll interval means every poll.
	MetadataEvery time.Duration // brokers, topics, leaders; also refreshed after a sign of change
	ConfigsEvery  time.Duration // configs on all replicas; for leaders see "Configs" in the package comment
	SizesEvery    time.Duration // volumes, and sizes of partitions without retention.bytes
	ReplicasEvery time.Duration // log start offsets of followers
	DescribeEvery time.Duration // members of a stable group

	// AssumeApache applies Apache Kafka's retention rules to every topic that has its segment configs,
	// whatever the vendor.
	AssumeApache bool

	// LogDirs are the log dirs of a broker on this machine (sidecar mode). Only partitions led by
	// that broker are then watched, unless AllLeaders is set.
	LogDirs    []string
	AllLeaders bool

	// Positions are the external offset sources, for consumers that do not commit to a group.
	Positions []positions.Source

	ClientID string         // shown in the brokers' request logs and quotas
	TLS      *TLSFiles      // nil: plaintext
	SASL     sasl.Mechanism // nil: no login; see package login

	// ReloadTLS, if set, returns the current value of TLS before each connection, so that store
	// passwords and inline PEM can rotate too.
	ReloadTLS func() (TLSFiles, error)

	// Dial replaces the network in tests; nil is a TCP dialer.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Default returns the production defaults. The caller must set Brokers.
func Default() Config {
	return Config{
		BrokerDeadline: 2 * time.Second,
		MaxAnswer:      kafkaconn.DefaultMaxResponseBytes,
		MetadataEvery:  time.Minute,
		ConfigsEvery:   time.Minute,
		SizesEvery:     10 * time.Minute,
		ReplicasEvery:  5 * time.Minute,
		DescribeEvery:  5 * time.Minute,
		ClientID:       "kafka-retention-exporter",
	}
}

// Patience scales BrokerDeadline with the poll interval, but not below least. A slow broker gets
// more time if there is some, and a dead one costs at most a third of the interval.
func Patience(least, pollInterval time.Duration) time.Duration {
	return max(least, min(pollInterval/6, 10*time.Second))
}

// Validate returns the first error found: a *kafkaconn.ConfigError, or an error reading a TLS file.
func (c Config) Validate() error {
	if err := checkBrokers(c.Brokers); err != nil {
		return err
	}
	for _, d := range []struct {
		field string
		value time.Duration
	}{
		{"BrokerDeadline", c.BrokerDeadline},
		{"MetadataEvery", c.MetadataEvery},
		{"ConfigsEvery", c.ConfigsEvery},
		{"SizesEvery", c.SizesEvery},
		{"ReplicasEvery", c.ReplicasEvery},
		{"DescribeEvery", c.DescribeEvery},
	} {
		if d.value <= 0 {
			return &kafkaconn.ConfigError{Field: d.field, Reason: fmt.Sprintf("want a positive duration, have %v", d.value)}
		}
	}
	if c.BrokerDeadline < minDeadline || c.BrokerDeadline > maxDeadline {
		return &kafkaconn.ConfigError{Field: "BrokerDeadline", Reason: fmt.Sprintf("want between %v and %v, have %v", minDeadline, maxDeadline, c.BrokerDeadline)}
	}
	if c.SlowBrokerDeadline < 0 || c.SlowBrokerDeadline > maxDeadline {
		return &kafkaconn.ConfigError{Field: "SlowBrokerDeadline", Reason: fmt.Sprintf("want between 0s and %v, have %v", maxDeadline, c.SlowBrokerDeadline)}
	}
	if c.MaxAnswer <= 0 {
		return &kafkaconn.ConfigError{Field: "MaxAnswer", Reason: fmt.Sprintf("want a positive number of bytes, have %d", c.MaxAnswer)}
	}
	if slices.Contains(c.LogDirs, "") { // "" would mean the working directory
		return &kafkaconn.ConfigError{Field: "LogDirs", Reason: "want the path of a log dir, have none"}
	}
	if err := positions.Validate(c.Positions); err != nil {
		return &kafkaconn.ConfigError{Field: "Positions", Reason: err.Error()}
	}
	for _, s := range c.Positions {
		if s.Connect == nil || s.Connect.Brokers == nil {
			continue
		}
		if invalid, ok := errors.AsType[*kafkaconn.ConfigError](checkBrokers(s.Connect.Brokers)); ok {
			return &kafkaconn.ConfigError{Field: "Positions", Reason: s.Name + ": brokers: " + invalid.Reason}
		}
	}
	_, err := kafkaconn.New(c.connection())
	return err
}

// The limits of BrokerDeadline. kgo accepts request timeouts from 100 ms to 15 min, and is given
// that of a whole poll.
const (
	minDeadline = 100 * time.Millisecond
	maxDeadline = 5 * time.Minute
)

func checkBrokers(brokers []string) error {
	if len(brokers) == 0 {
		return &kafkaconn.ConfigError{Field: "Brokers", Reason: "want at least one host:port"}
	}
	for _, b := range brokers {
		host, port, err := net.SplitHostPort(b)
		if n, portErr := strconv.ParseUint(port, 10, 16); err != nil || host == "" || portErr != nil || n == 0 {
			return &kafkaconn.ConfigError{Field: "Brokers", Reason: fmt.Sprintf("want host:port, have %q", b)}
		}
	}
	return nil
}

// watchesTopic applies the topic filters.
func (c Config) watchesTopic(name string, internal bool) bool {
	return (c.InternalTopics || !platform.IsInternalTopic(name, internal)) && matchesFilters(name, c.TopicInclude, c.TopicExclude)
}

// namesGroup reports whether the operator has listed a group by its name.
func (c Config) namesGroup(group string) bool { return slices.Contains(c.Groups, group) }

// watchesGroup applies the group filters.
func (c Config) watchesGroup(name string) bool {
	return !c.isShardGroup(name) && (matchesFilters(name, c.GroupInclude, c.GroupExclude) || c.namesGroup(name))
}

// isShardGroup reports whether group is the exporters' own, which is never watched.
func (c Config) isShardGroup(group string) bool { return group != "" && group == c.DivisionGroup }

func matchesFilters(name string, include, exclude *regexp.Regexp) bool {
	return (include == nil || include.MatchString(name)) && (exclude == nil || !exclude.MatchString(name))
}
