package collector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// externalSources reads offsets that are stored outside Kafka's groups, and adds each source as a group.
type externalSources struct {
	config   *Config
	shard    *sharding
	topology *topology
	groups   *groupReader

	readers   []*positions.Fetcher // one per Config.Positions
	conflicts map[string]bool      // sources named like a consumer group
}

func (ex *externalSources) close() {
	for _, r := range ex.readers {
		r.Close()
	}
}

// sourceResult is the result of reading one external offset source.
type sourceResult struct {
	reader  *positions.Fetcher
	readAt  model.Instant
	content positions.Told
	err     error
}

// open creates a reader per external offset source. A Kafka Connect topic may be in another
// cluster, so it gets its own client, with the same credentials.
func (ex *externalSources) open(connector *kafkaconn.Connector, monitor *kafkaconn.Monitor) error {
	for _, source := range ex.config.Positions {
		if source.Connect == nil {
			ex.readers = append(ex.readers, positions.NewFetcher(source))
			continue
		}
		brokers := ex.config.Brokers
		if source.Connect.Brokers != nil {
			brokers = source.Connect.Brokers
		}
		client, err := connector.NewClient(kgo.SeedBrokers(brokers...), kgo.WithHooks(monitor.CountOnly()))
		if err != nil {
			return fmt.Errorf("external offsets of %s: %w", source.Name, err)
		}
		ex.readers = append(ex.readers, positions.NewTopicFetcher(source, client))
	}
	return nil
}

// start reads the external offset sources in the background, for at most BrokerDeadline. A topic of the watched cluster also
// gets the long wait. Like committed offsets, they must be read after log start offsets and before high watermarks.
func (ex *externalSources) start(p *poll) (wait func() []sourceResult) {
	sources := ex.owned()
	results := make([]sourceResult, len(sources))
	var wg sync.WaitGroup
	for i, reader := range sources {
		if ex.conflicts[reader.Name] {
			results[i] = sourceResult{reader: reader}
			continue
		}
		ctx, cancel := ex.limit(p, reader)
		wg.Go(func() {
			defer cancel()
			readAt := p.now()
			content, err := reader.Read(ctx, p.now)
			results[i] = sourceResult{reader, readAt, content, causeOr(ctx, err)}
		})
	}
	return func() []sourceResult {
		wg.Wait()
		return results
	}
}

// limit returns the context for reading a source. Its client is not monitored, so the cluster counts as answering if all its
// brokers do.
func (ex *externalSources) limit(p *poll, r *positions.Fetcher) (context.Context, context.CancelFunc) {
	if r.Connect == nil || r.Connect.Brokers != nil {
		return context.WithTimeout(p.ctx, ex.config.BrokerDeadline)
	}
	live, monitor := ex.topology.live, ex.topology.brokers.monitor
	return p.waits.limit(p.ctx, ex.config.BrokerDeadline, func() time.Time {
		oldest := time.Now()
		for _, b := range live {
			oldest = earlier(oldest, monitor.AnswersOf(b.id).Last)
		}
		return oldest
	})
}

// owned returns the sources in this exporter's shard. They are sharded by name, like groups.
func (ex *externalSources) owned() (owned []*positions.Fetcher) {
	for _, r := range ex.readers {
		if ex.shard.owned.Owns(r.Name) {
			owned = append(owned, r)
		}
	}
	return owned
}

// noteNameConflicts records which sources have the name of a consumer group, watched or not. Only a
// complete group list clears a conflict.
func (ex *externalSources) noteNameConflicts(listed map[string]listedGroup, complete bool) {
	for _, r := range ex.readers {
		_, ok := listed[r.Name]
		g := ex.groups.groups[r.Name]
		switch {
		case ok:
			ex.conflicts[r.Name] = true
		case complete && (g == nil || g.Kind == model.KindExternal): // otherwise the group's deletion is unconfirmed
			delete(ex.conflicts, r.Name)
		}
	}
}

// apply adds each source as a group, unless its name is taken.
func (ex *externalSources) apply(p *poll, results []sourceResult) {
	// Each cause is one problem. It names every source, where other problems give one example.
	names, texts := map[string][]string{}, map[string][]string{}
	classes := map[string]model.ProblemClass{}
	for _, a := range results {
		name := a.reader.Name
		cause, text := ex.applySource(p, a)
		if cause != "" {
			names[cause], texts[cause] = append(names[cause], name), append(texts[cause], text)
		}
		if cause == causeSourceFailed && errors.Is(a.err, kerr.TopicAuthorizationFailed) {
			classes[cause] = model.ProblemSourceDenied
		}
	}
	for cause, all := range names {
		class := cmp.Or(classes[cause], classOfCause[cause])
		p.problems.addWithClass(model.StageOffsets, class, cause, strings.Join(texts[cause], "; "), scope{group: all[0], count: len(all)})
	}
}

// applySource stores one source's offsets, or keeps the previous ones after an error. Offsets older than
// MaxAge get their expiry as read time, so that they count as stale. cause is empty without a problem.
func (ex *externalSources) applySource(p *poll, a sourceResult) (cause, text string) {
	name := a.reader.Name
	if ex.conflicts[name] {
		ex.groups.removeExternal(name)
		return causeNameTaken, fmt.Sprintf("external offsets of %s are ignored: a consumer group has the same name", name)
	}
	g := ex.groups.external(name)
	if a.err != nil {
		return causeSourceFailed, name + ": " + kafkaconn.DetailOf(a.err)
	}
	expires := a.content.At.Add(model.MillisOf(a.reader.MaxAge))
	g.Told, g.Lapses = model.Known(a.content.At), model.Known(expires)
	g.Written, g.Progressed, g.Spark = a.content.Written, a.content.Progressed, a.content.Spark
	if expires < a.readAt {
		cause, text = causeSourceStale, fmt.Sprintf("%s: the offsets are dated %v, more than %v ago", name, a.content.At, a.reader.MaxAge)
	}
	offsets := model.NewOffsets(len(a.content.Offsets))
	for _, key := range slices.SortedFunc(maps.Keys(a.content.Offsets), model.PartitionKey.Compare) {
		if ex.topology.parts.Get(key) == nil {
			ex.topology.noteUnknownTopic(key.Topic)
			continue
		}
		offsets.Put(key, model.ReadAt(model.Commit{Offset: a.content.Offsets[key], LeaderEpoch: -1}, min(a.readAt, expires)))
	}
	g.UnknownPartitions = ex.unknownPartitions(p, a.content.Offsets, g.UnknownPartitions)
	g.Offsets, g.OffsetsRead = offsets, model.ReadAt(struct{}{}, a.readAt)
	return cause, text
}

// maxUnknownPartitions bounds the series and messages caused by a source of the wrong cluster.
const maxUnknownPartitions = 100

// unknownPartitions returns the partitions of a source that metadata does not list, sorted. A
// partition may just have been created, so one that is not in previous waits for fresh metadata.
//
// Only TopicExclude silences a topic, since a misspelled name would not match TopicInclude.
func (ex *externalSources) unknownPartitions(p *poll, offsets map[model.PartitionKey]model.Offset, previous []model.PartitionKey) (unknown []model.PartitionKey) {
	for key := range offsets {
		if !ex.topology.exists(key) && matchesFilters(key.Topic, nil, ex.config.TopicExclude) {
			unknown = append(unknown, key)
		}
	}
	slices.SortFunc(unknown, model.PartitionKey.Compare)
	unknown = unknown[:min(len(unknown), maxUnknownPartitions)]
	created := ex.createdTopics(p, unknown, previous)
	var confirmed []model.PartitionKey
	for _, key := range unknown {
		isUnlistedNow := ex.topology.refreshed() && !created[key.Topic]
		if isUnlistedNow || slices.Contains(previous, key) {
			confirmed = append(confirmed, key)
		} else {
			ex.topology.invalidate()
		}
	}
	return confirmed
}

// createdTopics returns the topics of newly unknown partitions that were created after this poll had read the metadata.
func (ex *externalSources) createdTopics(p *poll, unknown, previous []model.PartitionKey) map[string]bool {
	var unlisted []string
	for _, key := range unknown {
		isListed := ex.topology.exists(model.PartitionKey{Topic: key.Topic})
		if ex.topology.refreshed() && !isListed && !slices.Contains(previous, key) && ex.topology.includes(key.Topic) {
			unlisted = append(unlisted, key.Topic)
		}
	}
	created := map[string]bool{}
	for _, answers := range p.askAllBrokers(unlisted) {
		for topic, answer := range answers {
			created[topic] = created[topic] || answer == topicExists
		}
	}
	return created
}
