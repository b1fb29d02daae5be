package verdict

// This file keeps a page from ending and returning again and again, as it would for a group that reads in fits.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// lastPage is the latest page of a group on a topic, until returnWithin after its end. The JSON tags are those of the state file.
type lastPage struct {
	// FiredAt is the time of the last report in which its rule fired.
	FiredAt model.Instant `json:"f"`
	// HasEnded is set once a page has ended, so that any open page is its return.
	HasEnded bool `json:"e,omitempty"`
}

// nextLastPage returns what is remembered once the present alerts have replaced the previous ones.
func (s *situation) nextLastPage(present alerts) lastPage {
	last, quietFor := s.lastPage, s.now.Sub(s.lastPage.FiredAt)
	switch {
	case slices.ContainsFunc(s.previous, Alert.pagesForLoss):
	case quietFor > returnWithin:
		last = lastPage{}
	case quietFor.Duration() > threshold.Hold-threshold.PageWait: // The rules bridge a shorter gap, and the next wait.
		last.HasEnded = true
	}
	if i := slices.IndexFunc(present, Alert.pagesForLoss); i >= 0 && HasWaited(&present[i], s.now) {
		last.FiredAt = s.now
	}
	return last
}

func (a Alert) pagesForLoss() bool { return a.isUrgentLoss() && a.pages() }

// keepUntilStopIsSafe continues a page that has returned, for as long as a stop of the group would page on the partition of f.
// The group's rate has ended its page too early before. It reports whether the page now assumes that stop.
func (rf *riskFinder) keepUntilStopIsSafe(f *forecast.Pair) bool {
	isInLog := f.Position.IsCommitted() && !f.IsOutOfRange() && !IsBelowLogStart(f)
	if readsBacklog := f.Status.Expected() && isInLog && !f.KeepsUp(); !readsBacklog {
		return false
	}
	atItsRate := rf.conditionOf(f, Retention)
	if atItsRate != nil && rf.pager.severity(atItsRate, toRaise) == alertconfig.Critical {
		return false
	}
	ifStopped := condition{id: alertID{name: LossPredicted}, risk: Retention, pair: f, assumesStop: true, hasOpenPage: true}
	ifStopped = ifStopped.at(f.LossIfStopped(rf.now))
	ifStopped.alertForDeletion(f)
	if rf.pager.severity(&ifStopped, toKeep) != alertconfig.Critical {
		return false
	}
	if atItsRate == nil {
		rf.add(ifStopped)
	} else {
		*atItsRate = ifStopped
	}
	return true
}
