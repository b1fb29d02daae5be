package collector

import (
	"maps"
	"time"

	"kafka-retention-exporter/collector/committed"
	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// state is what the collector keeps between polls besides the snapshot: refresh times, errors to
// repeat, and deletions awaiting confirmation.
type state struct {
	metadataAt     time.Time
	metadataDue    bool            // refresh in the next poll
	metadataFailed bool            // the last refresh failed
	liveBrokers    []brokerAddress // from the last metadata
	apiVersions    map[model.BrokerID]platform.Versions
	clusterVendor  platform.Vendor                    // by Metadata
	vendors        map[model.BrokerID]platform.Vendor // by DescribeConfigs

	shardPartitions  int32 // partitions of __consumer_offsets, 0 until known
	shard            model.Portion
	shardChanged     bool                     // and the topics it needs are not known yet
	otherShardTopics map[string]model.TopicID // topics that the shard does not need

	parts partitions // the watched partitions

	partitionCounts map[string]int // of all topics in the last metadata; nil without external sources

	missingTopics map[string]int  // consecutive polls whose metadata omitted the topic
	deniedTopics  map[string]bool // the leader returned TOPIC_AUTHORIZATION_FAILED
	unknownTopics map[string]bool // consumed by a group, but not in the snapshot
	// unknownTopicsAt is when unknownTopics was last cleared. Early metadata reads do not postpone
	// that.
	unknownTopicsAt time.Time

	configsAt    time.Time
	configsRead  map[configKey]bool  // the broker responded, possibly with an error
	configErrors map[configKey]error // repeated until the next attempt

	pollsSinceConfigs int // since configsAt

	remoteWaited time.Duration                                    // part of remoteWait that is used up
	remoteOldest map[model.PartitionKey]model.Read[model.Stamped] // oldest records for the next snapshot

	schedule model.Attention

	coordinators map[string]model.BrokerID // by group, as of its last OffsetFetch
	unresponsive map[model.BrokerID]bool   // brokers that SampleOffsets skips

	local localState

	sizesAt        time.Time
	hiddenTopics   []string // in DescribeLogDirs but not in Metadata
	replicasAt     map[model.BrokerID]time.Time
	dirsFailedAt   map[model.BrokerID]time.Time
	stickyProblems map[stickyKey]*problems

	commits         *committed.Log // nil without Config.OffsetsTopic
	commitsDenied   error          // authorization error on __consumer_offsets
	commitsDeniedAt time.Time

	listsDeniedGroups bool // ListGroups includes groups without the Describe ACL
	unlistedGroups    map[string]unlistedStatus
	restoredGroups    map[string]bool // from RestoreGroups, and their offsets are neither read nor ruled out yet
	emptiedGroups     map[string]int  // consecutive responses without any offset
	nameConflicts     map[string]bool // external sources named like a consumer group
	described         map[string]describeStatus
	progress          map[string]map[string]topicProgress // by group and topic
	filterMatches     map[string]groupFilterMatch
}

func newState() state {
	return state{
		apiVersions:      map[model.BrokerID]platform.Versions{},
		vendors:          map[model.BrokerID]platform.Vendor{},
		missingTopics:    map[string]int{},
		deniedTopics:     map[string]bool{},
		unknownTopics:    map[string]bool{},
		configsRead:      map[configKey]bool{},
		configErrors:     map[configKey]error{},
		otherShardTopics: map[string]model.TopicID{},
		replicasAt:       map[model.BrokerID]time.Time{},
		dirsFailedAt:     map[model.BrokerID]time.Time{},
		stickyProblems:   map[stickyKey]*problems{},
		unlistedGroups:   map[string]unlistedStatus{},
		restoredGroups:   map[string]bool{},
		emptiedGroups:    map[string]int{},
		nameConflicts:    map[string]bool{},
		described:        map[string]describeStatus{},
		progress:         map[string]map[string]topicProgress{},
		filterMatches:    map[string]groupFilterMatch{},

		remoteOldest: map[model.PartitionKey]model.Read[model.Stamped]{},

		coordinators: map[string]model.BrokerID{},
		unresponsive: map[model.BrokerID]bool{},
	}
}

// prune drops the state of brokers, topics and groups that are not in s, so that churn does not
// grow memory.
func (st *state) prune(s *model.Snapshot) {
	topicGone := func(t string) bool { _, ok := s.Topics[t]; return !ok }
	brokerGone := func(b model.BrokerID) bool { _, ok := s.Brokers[b]; return !ok }
	retainKeys(st.apiVersions, s.Brokers)
	retainKeys(st.vendors, s.Brokers)
	retainKeys(st.dirsFailedAt, s.Brokers)
	retainKeys(st.replicasAt, s.Brokers)
	maps.DeleteFunc(st.stickyProblems, func(r stickyKey, _ *problems) bool { return r.broker != wholeCluster && brokerGone(r.broker) })
	retainKeys(st.missingTopics, s.Topics)
	retainKeys(st.deniedTopics, s.Topics)
	configGone := func(a configKey) bool { return brokerGone(a.broker) || a.topic != "" && topicGone(a.topic) }
	maps.DeleteFunc(st.configsRead, func(k configKey, _ bool) bool { return configGone(k) })
	maps.DeleteFunc(st.configErrors, func(k configKey, _ error) bool { return configGone(k) })
	retainKeys(st.unlistedGroups, s.Groups)
	retainKeys(st.emptiedGroups, s.Groups)
	retainKeys(st.described, s.Groups)
	retainKeys(st.progress, s.Groups)
	retainKeys(st.filterMatches, s.Groups)
	retainKeys(st.coordinators, s.Groups)
	retainKeys(st.unresponsive, s.Brokers)
}

// retainKeys deletes the entries of m whose key is not in live.
func retainKeys[K comparable, V, L any](m map[K]V, live map[K]L) {
	maps.DeleteFunc(m, func(key K, _ V) bool { _, ok := live[key]; return !ok })
}

// without returns m, or a copy of it if there are keys to drop. It suits maps that a snapshot shares.
func without[K comparable, V any](m map[K]V, drop func(K) bool) map[K]V {
	for key := range m {
		if drop(key) {
			kept := maps.Clone(m)
			maps.DeleteFunc(kept, func(key K, _ V) bool { return drop(key) })
			return kept
		}
	}
	return m
}

// due reports whether the interval has passed since last. It allows 5 % of jitter, or a slightly
// early poll would delay the read by a whole poll interval.
func due(last time.Time, every time.Duration) bool {
	return last.IsZero() || time.Since(last) >= every-every/20
}
