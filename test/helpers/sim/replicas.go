package sim

import (
	"math"
	"math/rand/v2"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// fetchBytes is the default of replica.fetch.max.bytes.
const fetchBytes = 1 << 20

// Failover makes the follower lead. It has its own segments if the topic has jitter or was reassigned.
func (c *Cluster) Failover(p *Partition) {
	p.Replicas = []model.BrokerID{p.Replicas[1], p.Replicas[0]}
	if p.follower != nil {
		p.Log, p.follower = p.follower, p.Log
	}
	c.elect(p)
}

// Reassign replaces the follower with a new replica on the third broker, which then leads.
func (c *Cluster) Reassign(p *Partition) {
	third := slices.IndexFunc(c.Brokers, func(b *Broker) bool { return !slices.Contains(p.Replicas, b.ID) })
	p.Replicas = []model.BrokerID{p.Replicas[0], c.Brokers[third].ID}
	p.follower = p.replicate(c.Now)
	c.Failover(p)
}

// SetJitter sets segment.jitter.ms, so that each replica rolls at other times.
func (c *Cluster) SetJitter(t *Topic, jitter model.Millis) {
	t.Jitter = jitter
	c.Reload(t)
	for _, p := range t.Partitions {
		p.Log.SetJitter(p.drawJitter)
		if p.follower == nil {
			p.follower = p.replicate(c.Now)
		}
	}
}

func (p *Partition) drawJitter(bound model.Millis) model.Millis {
	if bound <= 0 {
		return 0
	}
	if p.random == nil {
		p.random = rand.New(rand.NewPCG(uint64(p.Key.Partition), uint64(bound)))
	}
	return model.Millis(p.random.Int64N(int64(bound)))
}

// fetch is the batches that a new replica gets in one response. It appends them to one segment.
type fetch struct {
	batches []batch
	size    model.Bytes
	newest  model.Instant
}

// fetches divides the leader's log into responses, none of which has batches of two segments.
func (p *Partition) fetches() (all []fetch) {
	isBase := map[model.Offset]bool{}
	for _, segment := range p.Log.Segments() {
		isBase[segment.Base] = true
	}
	for _, b := range p.batches {
		if b.Offset+b.records <= p.Log.Start() {
			continue
		}
		if len(all) == 0 || isBase[b.Offset] || all[len(all)-1].size+b.size > fetchBytes {
			all = append(all, fetch{})
		}
		last := &all[len(all)-1]
		last.batches = append(last.batches, b)
		last.size += b.size
		last.newest = max(last.newest, b.Timestamp)
	}
	return all
}

// replicate returns the log of a new replica, which rolls the leader's records by the present config. It returns nil if
// retention has emptied the log, because both replicas then begin with the same segment.
func (p *Partition) replicate(now model.Instant) *kafkalog.Log {
	settings := p.Log.Settings()
	alwaysRolls, neverRolls := settings, settings
	alwaysRolls.SegmentBytes = 0
	neverRolls.SegmentBytes, neverRolls.SegmentMs = math.MaxInt64/2, model.UnlimitedAge

	log := kafkalog.NewLog(settings, now)
	log.SetJitter(p.drawJitter)
	var activeSize model.Bytes
	var rollAt model.Instant
	for _, f := range p.fetches() {
		if activeSize+f.size > settings.SegmentBytes || f.newest > rollAt {
			log.Configure(alwaysRolls)
			activeSize = 0
			jitter := p.drawJitter(min(settings.SegmentJitterMs, settings.SegmentMs))
			rollAt = f.batches[0].Timestamp.Add(settings.SegmentMs - jitter)
		}
		for _, b := range f.batches {
			b.appendTo(log, now)
			log.Configure(neverRolls)
		}
		activeSize += f.size
	}
	if log.End() < p.Log.End() {
		return nil
	}
	log.Configure(settings)
	p.checkRetentionOf(log, now)
	return log
}

// checkRetentionOf runs a retention check on the log of a follower, which also takes over the leader's log start.
func (p *Partition) checkRetentionOf(follower *kafkalog.Log, now model.Instant) {
	if err := follower.RaiseStart(p.Log.Start()); err != nil {
		panic(err) // The follower has all records of the leader.
	}
	follower.CheckRetention(now)
}

func (b batch) appendTo(log *kafkalog.Log, now model.Instant) {
	err := log.Append(now, kafkalog.Batch{Base: b.Offset, Last: b.Offset + b.records - 1, Size: b.size, MaxTimestamp: b.Timestamp, HasTimestamp: true})
	if err != nil {
		panic(err) // The batch follows the log end.
	}
	log.SetHighWatermark(log.End())
}
