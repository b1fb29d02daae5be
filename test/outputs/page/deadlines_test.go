package page

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
)

const recoverCommand = "kafka-retention-exporter recover 'billing'"

// The first screen says what will happen, when, why, and what to run, on a desk and on a phone.
func TestEachKindOfDeadlineLeadsThePage(t *testing.T) {
	t.Parallel()
	stopped := consumer{behind: 22 * hour, speed: 1, state: "Stable", stopsAfter: 3 * minute, stoppedState: "Empty"}
	expiring := shopWith(consumer{behind: 2000, speed: 1, state: "Stable", stopsAfter: 3 * minute, stoppedState: "Empty"}, "orders", "payments")
	expiring.offsetsRetention = 20 * minute
	compacted := shopWith(consumer{behind: 2000, speed: 1, state: "Stable", stopsAfter: 3 * minute, stoppedState: "Stable"}, "customers")
	customers := topic{partitions: 3, perSecond: 2, recordSize: 300, settings: settings(7*day, -1, hour)}
	customers.settings.Policy, customers.settings.DeleteRetentionMs = model.PolicyCompact, model.Known(20*minute)
	compacted.topics["customers"] = customers
	overtaken := consumer{behind: 24*hour + 30*minute, speed: 0.1, state: "Stable", stopsAfter: minute, stoppedState: "Empty"}
	reset := overtaken
	reset.jumpsToEndAfter = 4 * minute

	for name, c := range map[string]struct {
		cluster *cluster
		polls   int
		// Every page has facts. The group's page has plan, and the others have message.
		facts, message, plan []string
	}{
		"healthy": {shop(), 12, []string{"All is well"}, nil, nil},
		"retention": {
			shopWith(stopped, "orders", "payments", "refunds", "shipments"), 20,
			[]string{"critical", "until retention may delete unread records", "no members"},
			[]string{"--add-config", recoverCommand},
			[]string{recoverCommand, "--entity-name orders --add-config", "--entity-name shipments --add-config", "start the consumers before"},
		},
		"expiry": {
			expiring, 42, []string{"critical", "until its committed offsets expire", "no members"},
			[]string{"Start its consumers"}, []string{"start the consumers before"},
		},
		"losing": {
			shopWith(overtaken, "orders"), 14, []string{"critical records lost", "at any time retention may delete more unread records"},
			[]string{"Do not start or restart", recoverCommand}, []string{recoverCommand, "--shift-by 0", "Do not start the consumers yet"},
		},
		"skipped": {
			shopWith(reset, "orders", "payments"), 16, []string{"critical records lost", "at any time retention may delete the records that it skipped"},
			[]string{recoverCommand + " --rewind"}, []string{recoverCommand, "--rewind", "--from-file"},
		},
		"tombstones": {
			compacted, 42, []string{"warning", "until compaction may remove unread tombstones", "stalled", "A higher delete.retention.ms does not keep"},
			nil, []string{"Find out why"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, b := serve(t, c.cluster, c.polls), openTab(t)
			pages := map[string]string{"list": "/"}
			if c.facts[0] == "warning" { // The list of all groups has only a line for it.
				pages["list"] = "/?group=billing"
			}
			if name != "healthy" {
				pages["group"] = "/group?name=billing"
				pages["pair"] = "/pair?group=billing&partition=0&topic=" + c.cluster.groups["billing"][0].topic
			}
			for page, path := range pages {
				b.size(1280, 800)
				wanted := slices.Concat(c.facts, c.message)
				if page == "group" {
					expectText(b, s.url+path, ".card", c.facts[1:]...)
					wanted = append(slices.Clone(c.plan), c.facts[0])
				}
				b.open(s.url + path)
				screen := eval[string](b, visibleTextJS)
				for _, want := range wanted {
					if !strings.Contains(screen, want) {
						t.Errorf("the first screen of %s lacks %q; it has:\n%s", path, want, screen)
					}
				}
				b.save(name+"-"+page, true)
				b.size(390, 844)
				if over := eval[int](b, "document.documentElement.scrollWidth - innerWidth"); over > 0 {
					t.Errorf("on a phone %s is %d too wide", path, over)
				}
				b.save(name+"-"+page+"-phone", true)
			}
			b.checkClean(s.url)
		})
	}
}
