package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// observeWaits notes when the unread records of the groups with a limit arrived.
func (p *Predictor) observeWaits() {
	if p.rules.MaxLag == nil {
		p.forgetWaits()
		return
	}
	limits := map[groupTopic]model.Millis{} // This cache makes one call of MaxLag serve all partitions of a topic.
	for key, pair := range p.pairs.all {
		gt := groupTopicOf(key)
		if !has(limits, gt) {
			limits[gt] = p.rules.MaxLag(gt.group, gt.topic)
		}
		if part := p.partitions.Get(key.PartitionKey); part != nil {
			pair.ObserveWait(&part.state, limits[gt])
		}
	}
}

func (p *Predictor) forgetWaits() {
	for _, pair := range p.pairs.all {
		pair.ForgetWait()
	}
}

// uncommittedAt returns the latest time at which the group is known to have committed no more than the pair's offset. Stale
// offsets from outside Kafka count as those of a consumer that has stopped.
func (fc *forecaster) uncommittedAt(g *model.Group, pair *pairstate.Pair) model.Instant {
	if !pair.HasOffset() || g.Lapsed(fc.now) {
		return fc.now
	}
	return g.Told.Or(pair.Offset().ReadAt)
}
