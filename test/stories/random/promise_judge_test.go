package random

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

const (
	// stoppedShare is the part of its promised outage for which a group must lose nothing.
	stoppedShare = 0.9
	// leastShare is the part of its true time that a group must be promised, if it keeps up on steady traffic.
	leastShare = 0.8
	// diskFactor is by how much the stated disk space may differ from what is reached.
	diskFactor = 1.25
)

// These are the ways in which a figure can be wrong.
var (
	errOutageLoses  = errors.New("an outage is too long")
	errOutageShort  = errors.New("an outage is too short")
	errGroupMissing = errors.New("a group is missing")
	errDiskTooLow   = errors.New("a disk space is too low")
	errDiskTooHigh  = errors.New("a disk space is too high")
)

// promiseJudge compares the figures of one story with what the cluster does next. Of the exporter, it only sees JSON.
type promiseJudge struct {
	*promiseScript
	story   *player.Story
	figures figures
	// wasShown has the groups that some poll could see on orders.
	wasShown map[string]bool
	// counts has how often each check and each exception has applied.
	counts map[string]int
	errs   []error
}

func newPromiseJudge(seed uint64) *promiseJudge {
	j := &promiseJudge{promiseScript: newPromiseScript(seed), story: player.New(), wasShown: map[string]bool{}, counts: map[string]int{}}
	j.story.Exporter.AlertsUnchecked, j.story.Out.OmitsMessages = true, true
	j.story.Exporter.Polled = append(j.story.Exporter.Polled, func(*engine.Result) {
		for _, c := range j.story.Consumers {
			if c.Topic.Name == "orders" && isShown(c) {
				j.wasShown[c.Group] = true
			}
		}
	})
	return j
}

func (j *promiseJudge) failf(kind error, format string, args ...any) {
	j.errs = append(j.errs, fmt.Errorf("%w: %s", kind, fmt.Sprintf(format, args...)))
}

// play reads the figures, and then plays a future for each way of acting on them.
func (j *promiseJudge) play() error {
	if _, err := j.story.Play(j.text()); err != nil {
		return err
	}
	if j.figures = readFigures(j.promiseScript, j.story); j.story.Out.Err != nil {
		return j.story.Out.Err
	}
	j.checkAllAreListed()
	j.countUnknown()
	err := errors.Join(j.story.CheckFiguresAgree(), j.playAsItIs(), j.playProposal(), j.playRaise())
	return errors.Join(append(j.errs, err)...)
}

// checkAllAreListed requires that no needed group is left out. Only the suspect may be named as one that may read.
func (j *promiseJudge) checkAllAreListed() {
	orders := j.figures.topic("orders")
	inReport, inPlan := map[string]bool{}, map[string]bool{}
	for _, g := range j.figures.reports[0].Groups {
		inReport[g.Group] = true
	}
	for _, group := range orders.Readers {
		inPlan[group] = true
	}
	for _, may := range orders.MayRead {
		inPlan[may.Group] = may.Group == j.suspect
	}
	for _, group := range j.groups {
		switch {
		case j.unneeded[group]:
		case !j.wasShown[group]:
			j.counts[neverShown]++
		case !inReport[group]:
			j.failf(errGroupMissing, "the report has no row for %s", group)
		case !inPlan[group]:
			j.failf(errGroupMissing, "plan --outage does not count %s as a reader of orders", group)
		}
	}
}

// These count the answers after a day of polls.
const (
	outageAnswers, unknownOutages = "outages after a day", "unknown outages after a day"
	diskAnswers, unknownDisks     = "disk spaces after a day", "unknown disk spaces after a day"
)

func (j *promiseJudge) countUnknown() {
	if j.end-j.watchedFrom < sim.Day {
		return
	}
	for _, g := range j.figures.reports[0].Groups {
		j.counts[outageAnswers]++
		if g.SurvivesMs == nil {
			j.counts[unknownOutages]++
			j.counts["unknown for "+g.WhyUnknown]++
		}
	}
	j.counts[diskAnswers]++
	if j.figures.plan.Topics[0].Incomplete {
		j.counts[unknownDisks]++
	}
}

func (j *promiseJudge) playAsItIs() error {
	f, err := newFuture(j.promiseScript, nil)
	if err != nil {
		return err
	}
	for _, p := range j.figures.promisesAsItIs(j.outage) {
		j.checkNoLoss(f, p)
		j.checkLongEnough(f, p)
	}
	return nil
}

func (j *promiseJudge) playProposal() error {
	f, err := newFuture(j.promiseScript, j.proposal)
	if err != nil {
		return err
	}
	for _, p := range j.figures.promisesOfProposal(j.outage) {
		j.checkNoLoss(f, p)
		j.checkLongEnough(f, p)
	}
	if planned := j.figures.plan.Topics[0]; !planned.Incomplete {
		j.checkDisk(f, "plan --set="+strings.Join(j.proposal, ","), planned.OnDisk)
	}
	return nil
}

// playRaise applies the limits that plan --outage names for orders, if it calls the present ones too short.
func (j *promiseJudge) playRaise() error {
	orders := j.figures.topic("orders")
	if orders.Fit != "too_short" || len(orders.Needs) == 0 {
		return nil
	}
	f, err := newFuture(j.promiseScript, orders.Needs)
	if err != nil {
		return err
	}
	source := "with " + strings.Join(orders.Needs, ",") + ", plan --outage"
	j.checkNoLoss(f, promise{source: source, groups: orders.Readers, topic: "orders", outage: j.outage, ignoresOffsets: true})
	if orders.Disk != nil && orders.DiskChange != nil {
		j.checkDisk(f, source, *orders.Disk+*orders.DiskChange)
	}
	return nil
}

func share(part float64, d model.Millis) model.Millis { return model.Millis(part * float64(d)) }

func (j *promiseJudge) checkNoLoss(f *future, p promise) {
	j.counts["outages played"]++
	stopped := share(stoppedShare, p.outage)
	f.runFor(stopped)
	for _, one := range f.stopped {
		switch {
		case !p.covers(one):
		case one.losesOffset < stopped && !p.ignoresOffsets:
			j.failf(errOutageLoses, "%s, and an offset of %s on %s expires after %s", p, one.Group, one.Topic.Name, judges.Clock(one.losesOffset))
		case one.losesRecord >= stopped:
		case j.hadOnlyLikeMarkers(one):
			j.counts[likeMarkers]++
		default:
			j.failf(errOutageLoses, "%s, and %s loses a record of %s after %s", p, one.Group, one.Topic.Name, judges.Clock(one.losesRecord))
		}
	}
}

// hadOnlyLikeMarkers reports whether a consumer had a backlog at the questions, all of which looked like transaction markers.
func (j *promiseJudge) hadOnlyLikeMarkers(one *stoppedConsumer) (hadBacklog bool) {
	c := j.story.Consumer(one.Group, one.Topic.Name)
	for i, p := range c.Topic.Partitions {
		if p.Records(c.Offsets[i], p.Log.End()) == 0 {
			continue
		}
		if !j.looksLikeMarkers(c, i) {
			return false
		}
		hadBacklog = true
	}
	return hadBacklog
}

// checkLongEnough applies if all groups of the promise keep up on steady traffic.
func (j *promiseJudge) checkLongEnough(f *future, p promise) {
	mayLag := func(group string) bool { return group == j.suspect || group == "scheduled" || j.unneeded[group] }
	if !p.isLongest || j.traffic != steadyTraffic || slices.ContainsFunc(p.groups, mayLag) {
		return
	}
	j.counts["outages that must be long enough"]++
	// It is enough to see that the true time is no longer than this.
	longest := share(1/leastShare, p.outage)
	f.runFor(longest)
	endsInTime := func(one *stoppedConsumer) bool {
		return p.covers(one) && min(one.reachesLimit, one.losesOffset) <= longest
	}
	if longest < longestFuture && !slices.ContainsFunc(f.stopped, endsInTime) {
		j.failf(errOutageShort, "%s to %v, who can be down for over %s", p, p.groups, judges.Clock(longest))
	}
}

// checkDisk lets the topic reach its size. After a step in the traffic, the figure may be higher by any factor.
func (j *promiseJudge) checkDisk(f *future, source string, stated model.Bytes) {
	if j.traffic == sparseRecords || j.hasNewPartition() {
		return
	}
	j.counts["disk spaces on "+string(j.traffic)]++
	reached := f.largestSize()
	mayBeHigher := j.traffic != steadyTraffic && j.traffic != nightlyBursts
	switch ratio := float64(stated) / float64(reached); {
	case ratio < 1/diskFactor:
		j.failf(errDiskTooLow, "%s says %s on %s, and the topic reaches %s", source, human.Bytes(stated), j.traffic, human.Bytes(reached))
	case ratio > diskFactor && !mayBeHigher:
		j.failf(errDiskTooHigh, "%s says %s on %s, and the topic reaches %s", source, human.Bytes(stated), j.traffic, human.Bytes(reached))
	}
}

// hasNewPartition reports whether a partition of orders got its first record in the last two hours, which is a change in the traffic.
func (j *promiseJudge) hasNewPartition() bool {
	return slices.ContainsFunc(j.story.Topic("orders").Partitions, func(p *sim.Partition) bool {
		return p.Written > 0 && j.story.Now.Sub(p.Arrival(0)) < settledAfter
	})
}
