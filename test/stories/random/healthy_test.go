package random

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestHealthyGroups follows groups that never lose a record for a week, on uneven traffic under retention.bytes:
//
//   - No coming deletion starts an alert while the backlog is below half of the limit.
//   - A group does not page at a backlog from which it has twice recovered.
//
// It logs how often the groups paged that reach half of the limit, which is allowed but needless.
func TestHealthyGroups(t *testing.T) {
	traces := recordedTraffic(t)
	var pagesAboveHalf, backlogsAboveHalf atomic.Int64
	judgeSeeds(t, quarterOf(300, 2), func(seed uint64) judgement {
		run := &healthyRun{sizeScript: newHealthyScript(seed, traces)}
		story, err := run.play()
		switch {
		case err != nil || run.err != nil:
			return judgement{"healthy groups", story, cmp.Or(err, run.err)}
		case run.highest < 0.5:
			return judgement{promise: "groups below half of the limit"}
		case run.highest < 0.7:
			pagesAboveHalf.Add(run.pages)
			backlogsAboveHalf.Add(int64(len(slices.DeleteFunc(run.recoveredFrom, func(share float64) bool { return share < 0.5 }))))
			return judgement{promise: "groups at 50 to 70 % of the limit"}
		}
		return judgement{}
	})
	t.Logf("%d backlogs of 50 to 70 %% of the limit paged %d times", backlogsAboveHalf.Load(), pagesAboveHalf.Load())
}

// newHealthyScript draws a week in which billing is deployed, scales to zero, runs hourly, or falls behind in a nightly
// job. Its daily backlog is up to 65 % of the limit.
func newHealthyScript(seed uint64, traces []backtest.Trace) *sizeScript {
	s := new(newSizeScript(seed, traces, week))
	s.end = week
	share := s.between(0.1, 0.48)
	if s.oneIn(3) {
		share = s.between(0.52, 0.62)
	}
	// The group reads faster than the usual traffic, and works off such a backlog within eight hours.
	readRate := math.Ceil(s.peakRate()*s.logBetween(1.2, 4) + s.limit/judges.Seconds(8*sim.Hour))
	s.add(0, "read billing %g", readRate)
	timeOfDay, job := s.moment(12*sim.Hour, sim.Day), s.duration(10*sim.Minute, 2*sim.Hour)
	kind := s.random.IntN(4)
	if kind == 0 {
		s.add(0, "batch billing %s %.0f", judges.Clock(min(sim.Hour, wholeTicks(1000*share*s.limit/s.peakRate()))), 2*s.limit)
	}
	for at := timeOfDay; at < s.end && kind != 0; at += sim.Day {
		tonight := share * s.between(0.96, 1.04)
		switch kind {
		case 1: // It is deployed during a backfill with which it keeps up.
			s.bursts = append(s.bursts, burst{at - job, at + job, 0.9 * readRate})
			s.add(at, "stop billing")
			s.add(at+min(s.duration(sim.Minute, 15*sim.Minute), wholeTicks(1000*tonight*s.limit/readRate)), "read billing %g", readRate)
		case 2: // It scales to zero until its backlog has grown.
			s.add(at-min(s.timeToWrite(tonight*s.limit, at), 12*sim.Hour), "stop billing")
			s.add(at, "read billing %g", readRate)
		default:
			s.addBurst(at, job, tonight, readRate)
		}
	}
	if s.oneIn(3) {
		s.add(s.moment(0, s.end), "exporter restart")
	}
	s.addTopic()
	return s
}

// healthyRun is what happened in the week of a healthy group. Shares are those of retention.bytes.
type healthyRun struct {
	*sizeScript
	// share is the group's backlog, peak is the largest since it last caught up, and highest is the largest of all.
	share, peak, highest float64
	recoveredFrom        []float64 // These are the earlier peaks, in ascending order.

	severity verdict.Severity // This is the severity of the last alert for a coming deletion.
	pages    int64
	err      error
}

func (r *healthyRun) play() (string, error) {
	s := player.New()
	everyTick(s, func() { r.measureBacklog(s) })
	s.Exporter.Polled = append(s.Exporter.Polled, func(result *engine.Result) {
		r.measureBacklog(s)
		r.judge(result.Verdicts[0].Alerts, s.Elapsed())
	})
	return s.Play(r.text())
}

func (r *healthyRun) measureBacklog(s *player.Story) {
	if s.Elapsed() < 0 {
		return
	}
	r.share = unreadOfBusiest(s.Consumers[0]) / r.limit
	r.peak, r.highest = max(r.peak, r.share), max(r.highest, r.share)
	if r.share < 0.05 && r.peak > 0.1 {
		r.recoveredFrom = append(r.recoveredFrom, r.peak)
		slices.Sort(r.recoveredFrom)
		r.peak = 0
	}
}

// judge checks each poll in which the alert for a coming deletion starts or becomes a page.
func (r *healthyRun) judge(alerts []verdict.Alert, now model.Millis) {
	var severity verdict.Severity
	if i := slices.IndexFunc(alerts, func(a verdict.Alert) bool { return a.Name == verdict.LossPredicted }); i >= 0 {
		severity = alerts[i].Severity
	}
	rises := severity.Rank() > r.severity.Rank()
	r.severity = severity
	if !rises {
		return
	}
	// The exporter estimates the unread bytes, to within a poll's traffic.
	const tolerance = 0.01
	if r.share < 0.5-tolerance {
		r.err = cmp.Or(r.err, fmt.Errorf("at %s a %s begins, with %.0f %% of the limit unread", judges.Clock(now), severity, 100*r.share))
	}
	if severity != alertconfig.Critical {
		return
	}
	r.pages++
	if n := len(r.recoveredFrom); n >= 2 && r.share <= min(r.recoveredFrom[n-2], 0.8-tolerance) {
		r.err = cmp.Or(r.err, fmt.Errorf("at %s a page begins with %.0f %% of the limit unread, after recoveries from %.2f", judges.Clock(now), 100*r.share, r.recoveredFrom))
	}
}
