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
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// dirsWork builds the requests. If all is set, every broker describes all its replicas; otherwise
// only leaders describe the wanted partitions.
func (p *poll) dirsWork(wanted []model.PartitionKey, all bool) map[model.BrokerID]kadm.TopicsSet {
	work := map[model.BrokerID]kadm.TopicsSet{}
	for id := range p.brokers {
		if all && !p.dirsPaused(id) {
			work[id] = nil
		}
	}
	if all {
		return work
	}
	for _, key := range wanted {
		part := p.parts.Get(key)
		if part == nil || p.dirsPaused(part.Leader) { // deleted or moved since planSizes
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
func (p *poll) readLogDirs(work map[model.BrokerID]kadm.TopicsSet) map[*partition]model.Read[model.SizeRead] {
	sizes, hidden := map[*partition]model.Read[model.SizeRead]{}, map[string]bool{}
	for _, o := range fanOutIsolated(p, work, p.c.describeLogDirs) {
		if b := p.brokers[o.broker.id]; b.failed != nil { // failed earlier, so nothing was sent
			p.problems.add(model.StageLogDirs, b.failed, scope{broker: b})
			continue
		}
		found := p.resetSticky(model.StageLogDirs, o.broker.id)
		if err := cmp.Or(o.err, p.checkDirsPresent(o.broker, o.result, o.work == nil)); err != nil {
			found.add(model.StageLogDirs, err, scope{broker: o.broker})
			p.c.state.dirsFailedAt[o.broker.id] = time.Now()
			continue
		}
		delete(p.c.state.dirsFailedAt, o.broker.id)
		for _, err := range o.result.failed {
			found.add(model.StageLogDirs, err, scope{broker: o.broker})
		}
		p.applyDirs(o.broker, o.result, o.work == nil)
		if o.work == nil {
			p.addHiddenTopics(o.result, hidden)
			p.c.state.hiddenTopics = slices.Sorted(maps.Keys(hidden))
		}
		p.addLeaderSizes(o.broker.id, o.result, sizes)
	}
	return sizes
}

func (p *poll) addLeaderSizes(broker model.BrokerID, response dirsResponse, sizes map[*partition]model.Read[model.SizeRead]) {
	for _, dir := range slices.Sorted(maps.Keys(response.volumes)) {
		for key, bytes := range response.volumes[dir].Replicas {
			if part := p.parts.Get(key); part != nil && part.LeaderKnown && part.Leader == broker {
				remote, reported := response.remote[key]
				sizes[part] = model.ReadAt(model.SizeRead{Bytes: bytes, Remote: model.MaybeOf(remote, reported)}, response.read)
			}
		}
	}
}

// addHiddenTopics adds the topics that a broker stores but Metadata omits for lack of an ACL;
// DescribeLogDirs does not filter by topic ACLs. Previously known topics are skipped, since they
// may be being deleted.
func (p *poll) addHiddenTopics(response dirsResponse, hidden map[string]bool) {
	for _, v := range response.volumes {
		for key := range v.Replicas {
			_, known := p.before.Topics[key.Topic]
			_, other := p.c.state.otherShardTopics[key.Topic]
			if p.topics[key.Topic] == nil && !known && !other && p.c.config.watchesTopic(key.Topic, platform.HasInternalName(key.Topic)) {
				hidden[key.Topic] = true
			}
		}
	}
}

const errNoLogDirs kafkaconn.EmptyResponseError = "the broker returned no log dirs; the Describe ACL on the cluster may be missing"

// checkDirsPresent returns an error if a response is empty for lack of an ACL, or if a broker that must have log dirs
// returned none. all says that every replica was requested; a few new ones may not exist yet.
func (p *poll) checkDirsPresent(b *brokerClient, response dirsResponse, all bool) error {
	_, failedBefore := p.c.state.dirsFailedAt[b.id]
	hosts := p.hostsReplicas(b.id)
	switch {
	case p.vendor(b.id).DeniesLogDirs(response.dirs, b.versions, hosts && (all || failedBefore)):
		return fmt.Errorf("the broker listed none of its replicas: %w", kerr.ClusterAuthorizationFailed)
	case len(response.dirs) == 0 && (hosts || len(p.dirs[b.id]) > 0):
		return errNoLogDirs
	}
	return nil
}

func (p *poll) hostsReplicas(id model.BrokerID) bool {
	for _, part := range p.parts.All() {
		if slices.Contains(part.Replicas, id) {
			return true
		}
	}
	return false
}

// describeLogDirs describes the given partitions on one broker, or all if partitions is nil.
//
// kadm uses the same connection as ListOffsets. A hung disk still blocks no offsets: the steps of a poll do
// not overlap, and kgo closes the connection of a request that times out.
func (c *Collector) describeLogDirs(ctx context.Context, b *brokerClient, now func() model.Instant, partitions kadm.TopicsSet) (dirsResponse, error) {
	var dirs kadm.DescribedLogDirs
	var rejected error
	at, err := b.call(ctx, now, kmsg.DescribeLogDirs, func(ctx context.Context) (err error) {
		dirs, err = kadm.NewClient(c.client).DescribeBrokerLogDirs(ctx, int32(b.id), partitions)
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
		v := model.Volume{Total: volumeBytes(dir.TotalBytes, at), Usable: volumeBytes(dir.UsableBytes, at)}
		v.Replicas = replicaSizes(dir)
		d.volumes[dir.Dir] = v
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
