package protect

import (
	"testing"

	"kafka-retention-exporter/model"
)

// An empty state topic on the same cluster was lost by accident, and the controller would write its copy there again.
func TestTheStateTopicOfAClusterIsNotCarriedToTheNext(t *testing.T) {
	c := &Controller{Instance: "one", changeCounts: map[Reason]int64{AtRisk: 2}}
	c.journal.snapshot = &model.Snapshot{ClusterID: "home"}
	home := Decode(nil)
	home.Heartbeat = Heartbeat{Cluster: "home", Instance: "one", At: 1}
	home.Records["orders"] = Record{Cluster: "home"}
	home.Offsets["orders"] = SavedOffsets{Cluster: "home"}
	c.journal.adopt(home)

	c.ForgetCluster()
	c.journal.snapshot = &model.Snapshot{ClusterID: "standby"}
	c.journal.adopt(Decode(nil))
	if state := c.journal.state; len(state.Records)+len(state.Offsets) > 0 || state.Heartbeat != (Heartbeat{}) {
		t.Errorf("the standby has %+v", state)
	}
	if c.Instance != "one" || c.changeCounts[AtRisk] != 2 {
		t.Errorf("the instance is %q, and its counts are %v", c.Instance, c.changeCounts)
	}
}
