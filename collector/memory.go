package collector

import (
	"time"

	"kafka-retention-exporter/collector/committed"
	"kafka-retention-exporter/model"
)

// memory is what the collector remembers from poll to poll beside the snapshot: when things were
// read, and what has been seen once and needs a second look before it is believed.
type memory struct {
	metadataAt     time.Time
	metadataDue    bool             // something said that brokers, topics or leaders changed
	metadataFailed bool             // nobody answered when it was asked for last
	listed         []model.BrokerID // brokers of the last metadata
	releases       map[model.BrokerID]release

	slots   int32 // partitions of __consumer_offsets, 0 until known
	portion model.Portion
	widened bool                     // it changed, and which topics it needs is not known yet
	others  map[string]model.TopicID // topics that it does not need

	keys []model.PartitionKey // of the partitions in the last snapshot, sorted; nil if that is to be done

	missing   map[string]int  // topics, by how many successive metadata answers lack them
	forbidden map[string]bool // topics whose leader says that we may not see them
	strangers map[string]bool // topics with commits that metadata does not list
	// strangersAt is when strangers was last cleared. Early metadata reads do not postpone that.
	strangersAt time.Time

	configsAt time.Time
	configs   map[configAsk]bool  // settings that were answered for, if only by an error
	refused   map[configAsk]error // the error; it is not asked for again before its time

	pollsSinceConfigs int // since configsAt

	remoteWaited time.Duration                                    // part of remoteWait that is used up
	remoteOldest map[model.PartitionKey]model.Read[model.Stamped] // oldest records for the next snapshot

	attention model.Attention
	startsDue map[model.PartitionKey]bool // log starts that are read whatever attention says

	coordinators map[string]model.BrokerID // by group, as of its last OffsetFetch
	unresponsive map[model.BrokerID]bool   // brokers that SampleOffsets skips

	local localMemory

	sizesAt    time.Time
	hidden     []string // topics that log dirs tell of and metadata does not
	replicasAt map[model.BrokerID]time.Time
	noDirs     map[model.BrokerID]time.Time // when they did not tell their log dirs
	oldest     map[model.PartitionKey]oldestAsk
	standing   map[reading]*problems

	commits        *committed.Log // nil where the offsets topic is not read
	commitsRefused error          // why it may not be read
	commitsAt      time.Time      // when that was said

	listsAll  bool            // brokers list also groups that we may not describe
	unlisted  map[string]bool // groups that the last list of their coordinator lacked
	emptied   map[string]bool
	taken     map[string]bool // names of keepers that groups of the cluster have
	described map[string]description
	progress  map[string]map[string]topicProgress // by group and topic
	reaches   map[string]reaches
}

func newMemory() memory {
	return memory{
		releases:   map[model.BrokerID]release{},
		missing:    map[string]int{},
		forbidden:  map[string]bool{},
		strangers:  map[string]bool{},
		configs:    map[configAsk]bool{},
		refused:    map[configAsk]error{},
		others:     map[string]model.TopicID{},
		startsDue:  map[model.PartitionKey]bool{},
		replicasAt: map[model.BrokerID]time.Time{},
		noDirs:     map[model.BrokerID]time.Time{},
		oldest:     map[model.PartitionKey]oldestAsk{},
		standing:   map[reading]*problems{},
		unlisted:   map[string]bool{},
		emptied:    map[string]bool{},
		taken:      map[string]bool{},
		described:  map[string]description{},
		progress:   map[string]map[string]topicProgress{},
		reaches:    map[string]reaches{},

		remoteOldest: map[model.PartitionKey]model.Read[model.Stamped]{},

		coordinators: map[string]model.BrokerID{},
		unresponsive: map[model.BrokerID]bool{},
	}
}

// keepOnly forgets what concerns brokers, topics and groups that the snapshot no longer has, so
// that churn does not grow memory.
func (m *memory) keepOnly(s *model.Snapshot) {
	topicGone := func(t string) bool { _, ok := s.Topics[t]; return !ok }
	groupGone := func(g string) bool { _, ok := s.Groups[g]; return !ok }
	brokerGone := func(b model.BrokerID) bool { _, ok := s.Brokers[b]; return !ok }
	deleteIf(m.releases, brokerGone)
	deleteIf(m.noDirs, brokerGone)
	deleteIf(m.replicasAt, brokerGone)
	deleteIf(m.standing, func(r reading) bool { return r.broker != wholeCluster && brokerGone(r.broker) })
	deleteIf(m.missing, topicGone)
	deleteIf(m.forbidden, topicGone)
	askGone := func(a configAsk) bool { return brokerGone(a.broker) || a.topic != "" && topicGone(a.topic) }
	deleteIf(m.configs, askGone)
	deleteIf(m.refused, askGone)
	partitionGone := func(k model.PartitionKey) bool { _, ok := s.Partitions[k]; return !ok }
	deleteIf(m.oldest, partitionGone)
	deleteIf(m.startsDue, partitionGone)
	deleteIf(m.unlisted, groupGone)
	deleteIf(m.emptied, groupGone)
	deleteIf(m.described, groupGone)
	deleteIf(m.progress, groupGone)
	deleteIf(m.reaches, groupGone)
	deleteIf(m.coordinators, groupGone)
	deleteIf(m.unresponsive, brokerGone)
}

func deleteIf[K comparable, V any](m map[K]V, gone func(K) bool) {
	for k := range m {
		if gone(k) {
			delete(m, k)
		}
	}
}

// due tells whether something read at last is to be read again. Polls are not punctual: one that
// comes a little early counts, or every second poll would miss its turn.
func due(last time.Time, every time.Duration) bool {
	return last.IsZero() || time.Since(last) >= every-every/20
}
