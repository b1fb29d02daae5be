package curve

import "kafka-retention-exporter/model"

// Move prepares for reads from another replica, which has the same records but other segment bases.
func (c *ByteCurve) Move() {
	c.last, c.startsAtBase, c.lastDeleted, c.skipped = model.SizeRead{}, false, logRange{}, 0
}

// observeNewReplica adds the first read after Move.
func (c *ByteCurve) observeNewReplica(r model.SizeRead) {
	from, tip := c.settled(), c.points[len(c.points)-1]
	next := pointOf(r, 0)
	appended := c.infer(next.at - from.at)
	next.total, next.slack = max(tip.total, from.total+appended), tip.slack+float32(c.variation.slack(appended))
	c.last = r
	c.extend(next)
}

// Begins estimates the base offset of the first segment from the log's size.
func (c *ByteCurve) Begins() (model.Offset, bool) {
	r, ok := c.Size()
	total, known := c.Total()
	if !ok || !known || len(c.points) < 2 {
		return 0, false
	}
	return c.Offset(total - r.Bytes)
}
