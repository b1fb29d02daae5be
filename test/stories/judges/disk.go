package judges

import (
	"cmp"
	"fmt"
	"math"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/topicconfig"
)

// diskSlack is the factor by which a disk figure may differ from the true need. A message keeps its figure until the
// estimate differs by 30 %, and shows two digits of it. That makes a factor of 1.5, and the rest is for the measured rate.
const diskSlack = 1.7

// diskNoise is the size of a few records, which decide the rate of a very quiet topic.
const diskNoise = FewOffsets * sim.RecordBytes

// timeBeforeStory is how long the cluster runs before time 0.
var timeBeforeStory = Defaults.Retention * 3 / 2

// checkDisk compares the stated disk space with what the suggested raise adds to all replicas of the topic, if the traffic
// of some period lasts.
func (c *claim) checkDisk() error {
	stated, err := input.Size(c.values[0] + c.values[1])
	if err != nil {
		return err
	}
	var least, most float64
	for i, p := range c.consumer.Topic.Partitions {
		smallest, largest := p.RecordSizes()
		low, high := math.Inf(1), 0.0
		for _, written := range c.produceRates(i) {
			for _, size := range []model.Bytes{smallest, largest} {
				extra := extraBytes(p, c.text.Raise, written*float64(size))
				low, high = min(low, extra), max(high, extra)
			}
		}
		least += low
		most += high
	}
	if float64(stated) < least/diskSlack-diskNoise || float64(stated) > most*diskSlack+diskNoise {
		return fmt.Errorf("the raise needs %s to %s of disk", human.Bytes(least), human.Bytes(most))
	}
	return nil
}

// produceRates returns the records that a partition got each second: before time 0, and in each period that ends now.
func (c *claim) produceRates(partition int) []float64 {
	writtenBefore := c.facts.Partitions[partition].totals[0].written
	rates := []float64{float64(writtenBefore) / Seconds(timeBeforeStory)}
	c.anyPeriod([]int{partition}, c.cluster.Poll, longestPeriod, func(r trueRates) bool {
		rates = append(rates, r.written)
		return false // No period ends the search.
	})
	return append(rates, c.rateAfterRise(partition))
}

// rateAfterRise returns the rate that a partition would have if its last day lasted, or if its last whole hour showed a lasting
// rise. That hour may have ended up to an hour ago.
// What it had above the same hour of the day before is added to the rate of the day.
func (c *claim) rateAfterRise(partition int) (highest float64) {
	totals, perHour := c.facts.Partitions[partition].totals, max(1, int(sim.Hour/c.cluster.Poll))
	rate := func(end, hours int) float64 {
		written := totals[max(0, end)].written - totals[max(0, end-hours*perHour)].written
		return float64(written) / (float64(hours) * Seconds(sim.Hour))
	}
	for end := max(0, len(totals)-1-perHour); end < len(totals); end++ {
		highest = max(highest, rate(end, 1), rate(end, max(1, min(24, end/perHour+1))))
		if hasEarlierDay := end >= 24*perHour; hasEarlierDay {
			highest = max(highest, rate(end, 24)+rate(end, 1)-rate(end-24*perHour, 1))
		}
	}
	return highest
}

// extraBytes returns how much a raise adds to all replicas of a partition that gets so many bytes each second. A limit
// of 0 in raise stays as it is.
func extraBytes(p *sim.Partition, raise topicconfig.Limits, written float64) float64 {
	present := topicconfig.LimitsOf(p.Log.Settings())
	raised := topicconfig.Limits{Age: cmp.Or(raise.Age, present.Age), Size: cmp.Or(raise.Size, present.Size)}
	return float64(len(p.Replicas)) * (bytesKept(raised, written) - bytesKept(present, written))
}

// bytesKept returns the size of a full log that gets so many bytes each second. It leaves out the oldest segment, which
// a raise does not change.
func bytesKept(limits topicconfig.Limits, written float64) float64 {
	kept := math.Inf(1)
	if limits.Age != topicconfig.Unlimited {
		kept = written * Seconds(limits.Age)
	}
	if limits.Size != topicconfig.Unlimited {
		kept = min(kept, float64(limits.Size))
	}
	return kept
}
