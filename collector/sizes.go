package collector

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// sizeReader reads the sizes of partitions and volumes from DescribeLogDirs.
type sizeReader struct {
	config   *Config
	client   *kgo.Client
	brokers  *brokerInfo
	topology *topology

	readAt       time.Time                                  // of all sizes
	failedAt     map[model.BrokerID]time.Time               // brokers whose last request failed
	dirs         map[model.BrokerID]map[string]model.Volume // snapshots share the inner maps
	hiddenTopics []string                                   // sorted; in DescribeLogDirs, and denied by name
}

func newSizeReader(config *Config, client *kgo.Client, brokers *brokerInfo, top *topology) *sizeReader {
	return &sizeReader{
		config: config, client: client, brokers: brokers, topology: top,
		failedAt: map[model.BrokerID]time.Time{}, dirs: map[model.BrokerID]map[string]model.Volume{},
	}
}

func (sr *sizeReader) prune(s *model.Snapshot) {
	retainKeys(sr.failedAt, s.Brokers)
	retainKeys(sr.dirs, s.Brokers)
}

// sizePlan lists the partitions whose size a poll reads. It is made first, because each size needs
// a log start offset from the same poll.
type sizePlan struct {
	wanted []model.PartitionKey // may repeat
	all    bool
}

// plan selects all partitions every SizesEvery, new ones at once, and others as the read
// schedule says. It skips brokers whose DescribeLogDirs failed recently.
func (sr *sizeReader) plan(p *poll, schedule *model.ReadSchedule) sizePlan {
	plan := sizePlan{all: due(sr.readAt, sr.config.SizesEvery)}
	if plan.all {
		sr.readAt = time.Now()
	}
	paused := map[model.BrokerID]bool{}
	for id := range p.brokers {
		paused[id] = sr.dirsPaused(id)
	}
	mayBeLimited := sr.topicsWithSizeLimit()
	for _, part := range sr.topology.parts.All() {
		if !p.online(part) || paused[part.Leader] {
			continue
		}
		at, sized := part.Size.At()
		sized = sized && at <= p.started // otherwise the clock was set back
		isLimited := mayBeLimited[part.Key.Topic] && sr.sizeLimited(part)
		needed := isLimited && !schedule.DefersSize(part.Key, p.started) || schedule.SizesNow[part.Key]
		_, failed := sr.failedAt[part.Leader]
		if plan.all || !sized || needed || failed {
			plan.wanted = append(plan.wanted, part.Key)
			part.invalidateLogStart()
		}
	}
	return plan
}

// addAdvanced adds the partitions with retention.bytes whose log start just advanced: their size is
// then exactly the bytes from a known segment base.
func (sr *sizeReader) addAdvanced(p *poll, plan sizePlan) sizePlan {
	if plan.all {
		return plan
	}
	for _, part := range sr.topology.parts.All() {
		start, fresh := part.LogStart.FreshSince(p.started)
		if !fresh || !sr.sizeLimited(part) {
			continue
		}
		before, known := p.before.Partitions.Get(part.Key).LogStart.Get()
		if known && start != before && p.online(part) && !sr.dirsPaused(part.Leader) {
			plan.wanted = append(plan.wanted, part.Key)
		}
	}
	return plan
}

// read describes the log dirs and then reads high watermarks and log start offsets again,
// which brackets each size.
func (sr *sizeReader) read(p *poll, plan sizePlan) {
	plan = sr.addAdvanced(p, plan)
	sizes := sr.readLogDirs(p, sr.dirsWork(p, plan.wanted, plan.all))
	parts := slices.SortedFunc(maps.Keys(sizes), func(a, b *partition) int { return a.Key.Compare(b.Key) })
	isolated := p.isolatedBrokers()
	endsAfter := p.queryOnce(isolated, parts, timeLatest)
	startsAfter := p.queryOnce(isolated, parts, timeEarliest)
	sr.pauseFailedBrokers(p, isolated)
	for part, size := range sizes {
		end, hasEnd := endsAfter[part.Key]
		start, hasStart := startsAfter[part.Key]
		if hasEnd && hasStart {
			sr.applySize(p, part, size, end, start)
		}
	}
}

// pauseFailedBrokers treats a failure of the offsets that bracket the sizes like one of DescribeLogDirs.
func (sr *sizeReader) pauseFailedBrokers(p *poll, isolated map[model.BrokerID]*brokerClient) {
	p.noteIsolatedFailures(isolated)
	for id, b := range isolated {
		if b.failed != nil && p.brokers[id].failed == nil {
			p.sticky.reset(model.StageLogDirs, id).add(model.StageLogDirs, b.failed, scope{broker: b})
			sr.failedAt[id] = time.Now()
		}
	}
}

// applySize stores a size with the offsets that bracket it, and adopts the newer high watermark.
// The newer log start offset is only compared: the snapshot's must be older than its committed
// offsets.
func (sr *sizeReader) applySize(p *poll, part *partition, size model.Read[model.SizeRead], endAfter, startAfter model.Read[model.Offset]) {
	before, hasEnd := part.End.FreshSince(p.started)
	start, hasStart := part.LogStart.FreshSince(p.started)
	after, _ := endAfter.Get()
	if !hasEnd || !hasStart || after < before {
		return
	}
	read, _ := size.Get()
	at, _ := size.At()
	startAgain, _ := startAfter.Get()
	part.End = endAfter
	read.EndBefore, read.EndAfter = before, after
	read.LogStart, read.Still = start, start == startAgain
	part.Size = model.ReadAt(read, at)
}

// dirsPaused reports whether a broker does not offer DescribeLogDirs, or it failed within ConfigsEvery.
// A missing ACL or a hung disk rarely changes between polls.
func (sr *sizeReader) dirsPaused(id model.BrokerID) bool {
	at, failed := sr.failedAt[id]
	return failed && !due(at, sr.config.ConfigsEvery) || sr.brokers.lacks(id, model.LogSizes)
}

// applyDirs updates the volumes in the response and keeps the others. It replaces their replica
// lists only if all partitions were requested.
func (sr *sizeReader) applyDirs(b *brokerClient, response dirsResponse, everything bool) {
	dirs := map[string]model.Volume{}
	maps.Copy(dirs, sr.dirs[b.id])
	for dir, v := range response.volumes {
		if !everything {
			v.Replicas = dirs[dir].Replicas
		}
		dirs[dir] = v
	}
	sr.dirs[b.id] = dirs
}

// sizeLimited reports whether retention.bytes applies on the partition's leader.
func (sr *sizeReader) sizeLimited(part *partition) bool {
	settings, ok := sr.topology.leaderSettings(part).Get()
	_, limited := settings.SizeLimit()
	return ok && limited
}

// topicsWithSizeLimit returns the topics to which some broker applies retention.bytes.
func (sr *sizeReader) topicsWithSizeLimit() map[string]bool {
	found := map[string]bool{}
	for name, t := range sr.topology.topics {
		if t.HasSizeLimit() {
			found[name] = true
		}
	}
	return found
}

// dirsWork builds the requests. If all is set, every broker describes all its replicas; otherwise
// only leaders describe the wanted partitions.
func (sr *sizeReader) dirsWork(p *poll, wanted []model.PartitionKey, all bool) map[model.BrokerID]kadm.TopicsSet {
	work := map[model.BrokerID]kadm.TopicsSet{}
	if all {
		for id := range p.brokers {
			if !sr.dirsPaused(id) {
				work[id] = nil
			}
		}
		return work
	}
	for _, key := range wanted {
		part := sr.topology.parts.Get(key)
		if part == nil || sr.dirsPaused(part.Leader) { // deleted or moved since the plan was made
			continue
		}
		partitions := work[part.Leader]
		partitions.Add(key.Topic, key.Partition)
		work[part.Leader] = partitions
	}
	return work
}

// dirsResponse is one broker's DescribeLogDirs result.
type dirsResponse struct {
	read    model.Instant
	failed  []error
	volumes map[string]model.Volume
	remote  map[model.PartitionKey]model.Bytes // sizes in object storage
	dirs    kadm.DescribedLogDirs              // as returned
}

// readLogDirs updates the volumes and returns the sizes of leader replicas.
func (sr *sizeReader) readLogDirs(p *poll, work map[model.BrokerID]kadm.TopicsSet) map[*partition]model.Read[model.SizeRead] {
	sizes, hidden := map[*partition]model.Read[model.SizeRead]{}, map[string]bool{}
	confirmed := sr.hiddenTopics
	for _, o := range fanOutIsolated(p, work, sr.describeLogDirs) {
		if b := p.brokers[o.broker.id]; b.failed != nil { // failed earlier, so nothing was sent
			p.problems.add(model.StageLogDirs, b.failed, scope{broker: b})
			continue
		}
		found := p.sticky.reset(model.StageLogDirs, o.broker.id)
		err := o.err
		if err == nil {
			err = sr.checkDirsPresent(p, o.broker, o.result, o.work == nil)
		}
		if err != nil {
			found.add(model.StageLogDirs, err, scope{broker: o.broker})
			sr.failedAt[o.broker.id] = time.Now()
			continue
		}
		delete(sr.failedAt, o.broker.id)
		for _, err := range o.result.failed {
			found.add(model.StageLogDirs, err, scope{broker: o.broker})
		}
		sr.applyDirs(o.broker, o.result, o.work == nil)
		if o.work == nil {
			if err := sr.addHiddenTopics(p, o.broker, o.result, confirmed, hidden); err != nil {
				found.add(model.StageLogDirs, err, scope{broker: o.broker})
			}
			sr.hiddenTopics = slices.Sorted(maps.Keys(hidden))
		}
		sr.addLeaderSizes(o.broker.id, o.result, sizes)
	}
	return sizes
}

func (sr *sizeReader) addLeaderSizes(broker model.BrokerID, response dirsResponse, sizes map[*partition]model.Read[model.SizeRead]) {
	for _, dir := range slices.Sorted(maps.Keys(response.volumes)) {
		for key, bytes := range response.volumes[dir].Replicas {
			if part := sr.topology.parts.Get(key); part != nil && part.LeaderKnown && part.Leader == broker {
				remote, reported := response.remote[key]
				sizes[part] = model.ReadAt(model.SizeRead{Bytes: bytes, Remote: model.MaybeOf(remote, reported)}, response.read)
			}
		}
	}
}

// addHiddenTopics adds the topics that a broker stores and denies. DescribeLogDirs does not filter by topic ACLs, but
// Metadata also lacks a stored topic that was just created or deleted, so the broker must confirm the denial once.
func (sr *sizeReader) addHiddenTopics(p *poll, b *brokerClient, response dirsResponse, confirmed []string, hidden map[string]bool) error {
	var unconfirmed []string
	for topic := range sr.unlistedTopics(response) {
		if _, isConfirmed := slices.BinarySearch(confirmed, topic); isConfirmed || hidden[topic] {
			hidden[topic] = true
		} else {
			unconfirmed = append(unconfirmed, topic)
		}
	}
	answers, err := askExistence(p.ctx, b, p.now, unconfirmed)
	for topic, answer := range answers {
		if answer == topicDenied {
			hidden[topic] = true
		}
		if answer == topicExists {
			sr.topology.invalidate()
		}
	}
	return err
}

// unlistedTopics returns the topics that match the filters, and that a broker stores although the last Metadata lacks them.
func (sr *sizeReader) unlistedTopics(response dirsResponse) map[string]bool {
	topics := map[string]bool{}
	for _, v := range response.volumes {
		for key := range v.Replicas {
			_, isOfOtherShard := sr.topology.otherShard[key.Topic]
			if sr.topology.topics[key.Topic] == nil && !isOfOtherShard && sr.topology.includes(key.Topic) {
				topics[key.Topic] = true
			}
		}
	}
	return topics
}

const errNoLogDirs kafkaconn.EmptyResponseError = "the broker returned no log dirs; the Describe ACL on the cluster may be missing"

// checkDirsPresent returns an error if a response is empty for lack of an ACL, or if a broker that must have log dirs
// returned none. all says that every replica was requested; a few new ones may not exist yet.
func (sr *sizeReader) checkDirsPresent(p *poll, b *brokerClient, response dirsResponse, all bool) error {
	if err := sr.explainEmptyDirs(b, response, all, true); err == nil {
		return nil // The response is fine whatever the broker hosts.
	}
	var hosted []string
	for _, part := range sr.topology.parts.All() {
		if slices.Contains(part.Replicas, b.id) {
			hosted = append(hosted, part.Key.Topic)
		}
	}
	// The broker's topics may have been deleted since the last Metadata. Without an answer, they count as present.
	answers, _ := askExistence(p.ctx, b, p.now, hosted)
	stillHosts := slices.ContainsFunc(hosted, func(topic string) bool { return answers[topic] != topicAbsent })
	return sr.explainEmptyDirs(b, response, all, stillHosts)
}

// explainEmptyDirs is checkDirsPresent for a broker of which it is known whether it hosts replicas.
func (sr *sizeReader) explainEmptyDirs(b *brokerClient, response dirsResponse, all, hosts bool) error {
	_, failedBefore := sr.failedAt[b.id]
	switch {
	case sr.brokers.vendor(b.id).DeniesLogDirs(response.dirs, b.versions, hosts && (all || failedBefore)):
		return fmt.Errorf("the broker listed none of its replicas: %w", kerr.ClusterAuthorizationFailed)
	case len(response.dirs) == 0 && (hosts || len(sr.dirs[b.id]) > 0):
		return errNoLogDirs
	}
	return nil
}

// describeLogDirs describes the given partitions on one broker, or all if partitions is nil.
//
// kadm uses the same connection as ListOffsets. A hung disk still blocks no offsets: they were read before, and kgo closes a
// connection that hangs after its read timeout, which ends before the next poll's budget does.
func (sr *sizeReader) describeLogDirs(ctx context.Context, b *brokerClient, now func() model.Instant, partitions kadm.TopicsSet) (dirsResponse, error) {
	var dirs kadm.DescribedLogDirs
	var rejected error
	at := now()
	err := b.call(ctx, now, kmsg.DescribeLogDirs, func(ctx context.Context) (err error) {
		dirs, err = kadm.NewClient(sr.client).DescribeBrokerLogDirs(ctx, int32(b.id), partitions)
		if cause, isCode := kafkaconn.KafkaCause(err); isCode && cause != kafkaconn.CauseSASL {
			rejected = err // the broker responded, so it is still up
			return nil
		}
		return err
	})
	return newDirsResponse(dirs, at), cmp.Or(err, rejected)
}

func newDirsResponse(dirs kadm.DescribedLogDirs, at model.Instant) dirsResponse {
	d := dirsResponse{read: at, volumes: map[string]model.Volume{}, dirs: dirs}
	for _, dir := range dirs.Sorted() {
		if platform.IsRemoteLogDir(dir.Dir) {
			d.remote = replicaSizes(dir)
			continue
		}
		if dir.Err != nil {
			d.failed = append(d.failed, fmt.Errorf("log dir %s: %w", dir.Dir, dir.Err))
			continue
		}
		d.volumes[dir.Dir] = model.Volume{Total: volumeBytes(dir.TotalBytes, at), Usable: volumeBytes(dir.UsableBytes, at), Replicas: replicaSizes(dir)}
	}
	return d
}

// replicaSizes returns the replica sizes of a log dir. It skips future replicas, which are
// incomplete copies.
func replicaSizes(dir kadm.DescribedLogDir) map[model.PartitionKey]model.Bytes {
	hosted := map[model.PartitionKey]model.Bytes{}
	for topic, partitions := range dir.Topics {
		for _, one := range partitions {
			if !one.IsFuture {
				hosted[model.PartitionKey{Topic: topic, Partition: one.Partition}] = model.Bytes(one.Size)
			}
		}
	}
	return hosted
}

// volumeBytes treats -1 as unknown. Brokers report volume sizes since Kafka 3.3.
func volumeBytes(n int64, at model.Instant) model.Read[model.Bytes] {
	if n < 0 {
		return model.Read[model.Bytes]{}
	}
	return model.ReadAt(model.Bytes(n), at)
}
