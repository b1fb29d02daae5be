package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestTheCallersRulesOutlastAChangeOfCluster(t *testing.T) {
	s, cluster := newFixture(t, settings(7*day, -1, 7*day)), "main"
	s.editSnapshot = func(snap *model.Snapshot) { snap.ClusterID = cluster }
	s.maxTimestamp, s.end = sameTimestamp(0), 10_000
	s.addGroup("g", 6000)
	askedOn := map[string]bool{}
	s.pred.Require(func(_, _ string) bool {
		askedOn[cluster] = true
		return true
	}, nil)
	s.pollAt(0)
	cluster = "spare"
	s.pollAt(pollInterval)
	if !askedOn["main"] || !askedOn["spare"] {
		t.Errorf("the rule was used on %v, want both clusters", askedOn)
	}
}
