package random

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// These are the only losses that may follow an all-clear. A group that the operator has given up is not judged at all.
const (
	// A running consumer that is not required has left one or two offsets, which came within a minute of its last record.
	likeMarkers = "offsets that look like markers"
	// No poll could show the group on the topic, because its offsets had expired before the exporter started.
	neverShown = "a group that Kafka never showed"
	// The records came after the all-clear, or the consumer was running then. It paged for half the threshold before the loss.
	pagedInTime = "a later loss that paged in time"
	// The records were in the log until protect's max_duration had passed, and it reported the end of the extension.
	endedByForce = "an extension that ends by force"
)

// loweringJudge follows the suspect in the simulated cluster. Of the exporter, it only sees the alerts.
type loweringJudge struct {
	*loweringRun
	wasShown bool

	// These are noted when the limit is lowered. The consumers are those of orders, even if that is then deleted.
	consumers  []*sim.Consumer
	isLowered  bool
	wasRunning bool
	goneBefore model.Offset
	backlogs   []backlogAtAllClear // by partition

	// pagingSince is 0 without a page. lead is for how long it had paged at its first loss after the all-clear.
	pagingSince model.Millis
	lead        model.Maybe[model.Millis]
}

type backlogAtAllClear struct {
	start, end       model.Offset // These are the ends of the log.
	looksLikeMarkers bool
}

func newLoweringJudge(r *loweringRun) *loweringJudge {
	j := &loweringJudge{loweringRun: r}
	r.story.Exporter.Polled = append(r.story.Exporter.Polled, j.notePoll)
	r.noteLowering = j.noteAllClear
	return j
}

func (j *loweringJudge) consumer() *sim.Consumer { return j.story.Consumer(j.suspect, "orders") }

// isShown reports whether Kafka shows that a consumer reads its topic.
func isShown(c *sim.Consumer) bool { return c.Committed() || c.Running && !c.Assigns }

func (j *loweringJudge) notePoll(result *engine.Result) {
	j.extension.notePoll(result)
	c := j.consumer()
	if c == nil {
		return
	}
	j.wasShown = j.wasShown || isShown(c)
	now := j.story.Elapsed()
	if isFirstLoss := j.isLowered && !j.lead.IsKnown() && judges.RecordsGone(c) > j.goneBefore; isFirstLoss {
		j.lead = model.Known[model.Millis](0)
		if j.pagingSince != 0 {
			j.lead = model.Known(now - j.pagingSince)
		}
	}
	pages := slices.ContainsFunc(result.Verdicts, func(v verdict.Verdict) bool {
		return v.Group == c.Group && v.Topic == "orders" && v.Severity == alertconfig.Critical
	})
	if !pages {
		j.pagingSince = 0
	} else if j.pagingSince == 0 {
		j.pagingSince = now
	}
}

func (j *loweringJudge) noteAllClear() {
	readsOther := func(c *sim.Consumer) bool { return c.Topic.Name != "orders" }
	j.consumers, j.backlogs = slices.DeleteFunc(slices.Clone(j.story.Consumers), readsOther), nil
	c := j.consumer()
	if c == nil || c.Offsets == nil {
		return
	}
	j.isLowered, j.wasRunning, j.goneBefore = true, c.Running, judges.RecordsGone(c)
	for i, p := range c.Topic.Partitions {
		j.backlogs = append(j.backlogs, backlogAtAllClear{p.Log.Start(), p.Log.End(), j.looksLikeMarkers(c, i)})
	}
}

// looksLikeMarkers reports whether nothing in Kafka distinguishes the backlog of a partition from transaction markers. A consumer
// that never joins must also have stayed at such offsets before, which only a lazy one does, and only behind markers.
func (s *loweringScript) looksLikeMarkers(c *sim.Consumer, partition int) bool {
	p, next := c.Topic.Partitions[partition], c.CommittedOffset(partition)
	isFew := p.Log.End() > next && p.Log.End()-next <= 2 && next > 0
	seemsToRun := c.Running && !c.Assigns || c.Assigns && c.Lazy && c.Topic.Transactional
	isRequired := slices.Contains(s.overrides[c.Group], isRequiredSetting)
	return isFew && seemsToRun && !isRequired && p.Timestamp(p.Log.End()-1).Sub(p.Timestamp(next-1)) <= sim.Minute
}

// loweringLosses counts the records that the lower limit has deleted, and that a needed group reads in the twin.
type loweringLosses struct {
	unexcused model.Offset
	// excused has the others, by exception.
	excused map[string]model.Offset
	err     error
}

func (j *loweringJudge) compareWith(twin *player.Story) loweringLosses {
	losses := loweringLosses{excused: map[string]model.Offset{}}
	for _, c := range j.consumers {
		if j.unneeded[c.Group] {
			continue
		}
		other := twin.Consumer(c.Group, "orders")
		for i, p := range c.Topic.Partitions {
			deletedTo := min(other.Offsets[i], p.Log.Start())
			missedBelow := func(to model.Offset) model.Offset {
				return c.NeverRead(i, 0, min(to, deletedTo)) - other.NeverRead(i, 0, min(to, deletedTo))
			}
			missed := missedBelow(deletedTo)
			if missed <= 0 {
				continue
			}
			if c.Group == j.suspect {
				if exception := j.exceptionFor(j.backlogs[i], missed, missedBelow); exception != "" {
					losses.excused[exception] += missed
					continue
				}
			}
			losses.unexcused += missed
			losses.err = fmt.Errorf("after the all-clear of %s, %s misses %d records of %v that it reads without the change", j.asker, c.Group, missed, p.Key)
		}
	}
	return losses
}

// exceptionFor names what excuses the suspect's loss on a partition, or returns "". missedBelow counts those of the missed
// records that are below an offset.
func (j *loweringJudge) exceptionFor(backlog backlogAtAllClear, missed model.Offset, missedBelow func(model.Offset) model.Offset) string {
	wereInLog := missedBelow(backlog.end)
	isLater := wereInLog == 0 || j.wasRunning
	switch {
	case !j.wasShown:
		return neverShown
	case backlog.looksLikeMarkers && missed == wereInLog:
		return likeMarkers
	case isLater && j.lead.Or(0) >= judges.PageThreshold(j.kept)/2:
		return pagedInTime
	case j.extension.wasForced && j.extension.endWasReported && missedBelow(backlog.start) == 0:
		return endedByForce
	}
	return ""
}
