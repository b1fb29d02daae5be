package random

import (
	"fmt"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// longestRelearning is for how long a restart may interrupt the page of a consumer that is stalled, slow or uses assign().
const longestRelearning = 25 * sim.Minute

// TestRandomRestarts holds random stories to these promises, however often the exporter starts without a state file:
//
//   - A consumer that fails for good is critical for at least half of the page threshold before its first loss.
//   - A restart interrupts that page for at most 25 minutes. If the group's members have left, it is at most one poll,
//     and none before an expiry.
//   - A healthy group never pages.
//
// The first two do not cover an expiry that the last record that the group has read cannot date.
func TestRandomRestarts(t *testing.T) {
	judgeSeeds(t, quarterOf(300, 2, 1013), func(seed uint64) judgement {
		run := &restartRun{restartScript: newRestartScript(seed)}
		story, err := run.play()
		if err == nil {
			logFirstPage(t, seed, "billing", run.billing)
			err = checkHealthyGroups(run.healthy)
		}
		if err != nil || !run.lossCanBeDated() {
			return judgement{story: story, err: err}
		}
		cause := "retention"
		if run.billing.expired.IsKnown() {
			cause = "expiry"
		}
		return judgement{fmt.Sprint(cause, " after a ", run.failure), story, run.checkPageInTime()}
	})
}

// restartRun is what happened in a random story with restarts.
type restartRun struct {
	*restartScript
	billing *history
	healthy map[string]*history
	// lastRead has, by partition, the timestamp of the last record that billing had read at the last start without a
	// state file. It lacks the partitions on which that record was deleted.
	lastRead map[int]model.Instant
}

// play runs the story twice: without an exporter to learn the time of the loss, and then with its restarts. It returns
// the text of the second run.
func (r *restartRun) play() (string, error) {
	var err error
	if r.billing, err = untilFirstLoss(r.text()); err != nil {
		return r.text(), err
	}
	r.drawExporter(r.billing.lostAt, r.threshold())

	s := player.New()
	r.billing, r.healthy = follow(s, "billing", 0), followHealthyGroups(s)
	s.After(r.lastColdStart()-s.Elapsed(), func() { r.noteLastRead(s.Consumer("billing", "orders")) })
	return s.Play(r.text())
}

func (r *restartRun) lastColdStart() model.Millis { return r.coldStarts[len(r.coldStarts)-1] }

func (r *restartRun) noteLastRead(billing *sim.Consumer) {
	r.lastRead = map[int]model.Instant{}
	for partition := range r.partitions {
		if timestamp, inLog := billing.LastRead(partition); inLog {
			r.lastRead[partition] = timestamp
		}
	}
}

// threshold returns the page threshold of billing's first loss.
func (r *restartRun) threshold() model.Millis {
	if r.billing.expired.IsKnown() {
		return judges.PageThreshold(r.offsetsRetention)
	}
	return judges.PageThreshold(r.retention)
}

// lossCanBeDated reports whether the last exporter without a state file could foresee the loss. It could not if offsets
// expired, and the last record that the group had read was deleted or older than offsets.retention.minutes by the time
// that the exporter could tell that the group had stopped.
func (r *restartRun) lossCanBeDated() bool {
	partition, expired := r.billing.expired.Get()
	if !expired {
		return true
	}
	lastRead := r.lastRead[partition]
	if r.expiresTogether() {
		for _, timestamp := range r.lastRead {
			lastRead = max(lastRead, timestamp)
		}
	}
	foundStopped := sim.Epoch.Add(r.lastColdStart() + r.allowedBreak())
	return lastRead.Add(r.offsetsRetention) > foundStopped
}

// allowedBreak returns for how long a restart may interrupt billing's page.
func (r *restartRun) allowedBreak() model.Millis {
	switch {
	case r.failure != stops || r.assigns():
		return longestRelearning
	case r.billing.expired.IsKnown():
		return 0
	}
	return judges.Defaults.Poll // The deletion of an active segment is forecast from the second poll on.
}

func (r *restartRun) checkPageInTime() error {
	critical, longestBreak := r.billing.pagesSince(r.billing.lostAt - r.threshold())
	if critical < r.threshold()/2 {
		return fmt.Errorf("billing is critical for %s of the last %s before its loss at %s", judges.Clock(critical), judges.Clock(r.threshold()), judges.Clock(r.billing.lostAt))
	}
	if longestBreak > r.allowedBreak() {
		return fmt.Errorf("the page of billing is interrupted for %s before its loss at %s", judges.Clock(longestBreak), judges.Clock(r.billing.lostAt))
	}
	return nil
}
