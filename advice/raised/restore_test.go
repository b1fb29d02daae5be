package raised_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
)

func TestAnAcceptedLossClearsOnlyItsOwnGroup(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.stopped["audit"] = c.end() - 10
	c.run(20 * minute)
	if got := c.restore("audit"); !strings.Contains(got.Refusal, "group billing would lose records") || strings.Contains(got.Refusal, "audit") {
		t.Errorf("the refusal is %q", got.Refusal)
	}
	delete(c.stopped, "billing")
	if got := c.restore("audit"); !strings.Contains(got.Refusal, "must first last until 2027-01-15 16:47:00 UTC") {
		t.Errorf("just after billing has caught up, the refusal is %q", got.Refusal)
	}
	c.run(15 * minute)
	got := c.restore("audit")
	if got.Refusal != "" || len(got.GivesUp) != 1 || !strings.Contains(got.GivesUp[0], "group audit") || got.Command.Shell.String() != alter+inherit {
		t.Errorf("got %+v", got)
	}
	c.want("", "--accept-loss=audit")
}

func TestAnAcceptedLossClearsNoFailedReading(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.run(20 * minute)
	c.edit = func(s *model.Snapshot) { s.Groups["hidden"] = model.Group{Name: "hidden", Kind: model.KindClassic} }
	if got := c.restore("billing", "hidden").Refusal; !strings.Contains(got, "the offsets of group hidden cannot be read") || strings.Contains(got, "--accept-loss") {
		t.Errorf("the refusal is %q", got)
	}
}

func TestAnIgnoredOffsetSourceHoldsTheRollback(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.edit = func(s *model.Snapshot) {
		s.Problems = []model.Problem{{Class: model.ProblemNameTaken, Group: "billing", Detail: "the external offsets of billing are ignored"}}
	}
	c.recover("", "is unknown: the external offsets of billing are ignored")
}

func TestAnUnverifiedBrokerIsOnlyNamed(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.edit = func(s *model.Snapshot) {
		broker := s.Brokers[0]
		broker.Unverified = "it is Redpanda"
		s.Brokers[0] = broker
	}
	c.recover(inherit, "Note that broker 0: its retention is not known to follow the rules of Apache Kafka")
}

func TestALocalLimitMustBeLoweredFirst(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.configure(func(s *model.Settings) {
		s.Tiered, s.LocalRetentionMs, s.LocalRetentionBytes = true, day, model.SameAsTotal
	})
	c.recover("", "brokers reject retention.ms=36000000 while local.retention.ms is 86400000. Lower that local limit first")
	c.configure(func(s *model.Settings) { s.LocalRetentionMs = hour })
	c.recover(inherit)
}

func TestWhichChangesNeedTheTopicsName(t *testing.T) {
	const unprompted = "while no alert called for that"
	down := func(c *cluster) { c.restart(); c.now = c.now.Add(10 * minute) }
	for name, tc := range map[string]struct {
		story func(*cluster)
		want  string
	}{
		"a raise during the alert":         {func(c *cluster) { c.setAge(2 * day) }, ""},
		"a raise just after it":            {func(c *cluster) { c.catchUp(); c.run(10 * minute); c.setAge(2 * day) }, ""},
		"a second raise during it":         {func(c *cluster) { c.setAge(11 * hour); c.run(hour); c.setAge(2 * day) }, ""},
		"a second raise without it":        {func(c *cluster) { c.setAge(2 * day); c.run(hour); c.setAge(365 * day) }, unprompted},
		"unwatched, and the alert goes on": {func(c *cluster) { down(c); c.setAge(11 * hour) }, ""},
		"unwatched, and the alert is over": {func(c *cluster) { down(c); c.setAge(2 * day) }, unprompted},
		"a default that has fallen": {
			func(c *cluster) {
				inherited := c.settings[0]
				inherited.RetentionMs = 3 * hour
				c.setAge(2 * day)
				c.poll()
				c.edit = func(s *model.Snapshot) {
					read := model.ReadAt(inherited, c.now)
					s.Topics["other"] = model.Topic{Name: "other", Settings: map[model.BrokerID]model.Read[model.Settings]{0: read, 1: read}}
				}
			},
			"The brokers' default of retention.ms has changed from 10h to 3h.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := atRisk(t)
			tc.story(c)
			c.poll()
			c.catchUp()
			c.run(20 * minute)
			if got := c.restore(); got.Refusal != "" || (got.NeedsTopic == "") != (tc.want == "") || !strings.Contains(got.NeedsTopic, tc.want) {
				t.Errorf("got %+v, want %q", got, tc.want)
			}
		})
	}
}

func TestARaiseIsForTheGroupsThatHadAnAlert(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.poll()
	const readsTopic, isGone = true, false
	if c.restart(); c.restore().Topic != orders.Topic || !c.raises[0].IsFor("billing", isGone) || c.raises[0].IsFor("audit", readsTopic) {
		t.Errorf("got %+v", c.raises[0])
	}

	// An older state file does not name the groups.
	older := regexp.MustCompile(`,"f":\[.*?\]`).ReplaceAll(c.tracker.Save()[0], nil)
	c.tracker.Restore([]json.RawMessage{older})
	if c.poll(); c.raises[0].IsFor("billing", isGone) || !c.raises[0].IsFor("audit", readsTopic) {
		t.Errorf("got %+v", c.raises[0])
	}
}
