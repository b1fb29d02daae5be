package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/wire"
)

// lastMinute is the last one before the incident's state file is saved.
const lastMinute = 111

// addRareEvents schedules what the rarer fields of the state need. Each event has its own groups, away from the topics of play.
func (in *incident) addRareEvents() {
	in.addRareProtection()
	in.addRareRaises()
	in.addRareCommits()
	in.addRareMembers()
	in.addDeletedTopics()
	in.addTransactions()
	in.addRareTopics()
	in.addExternalOffsets()
}

// rareFields has, by kind of line or of record, the paths of the fields that only the rare events fill.
var rareFields = map[string]string{
	"group":      "u wt",
	"habits":     "r.b.p.p r.b.t.p r.r.p r.t.p.p r.t.t.p",
	"history":    "e.b e.g e.o e.s gb i.o lw.lowered.f ps.r",
	"incident":   "f.re f.st m o",
	"loss":       "ag be cl mm nc os rp.p su td us",
	"pair":       "cl de dl.a dl.f la lv.a lv.d lv.n lv.o m.d nt ob ot ro wk xa y.r z.d z.f",
	"partition":  "f ls rs.d rs.g rs.m rs.u",
	"raise":      "l.d n s",
	"remembered": "b t.a t.r t.ro t.v t.w t.o.as t.o.c t.o.d t.o.f t.o.l t.o.le t.o.m t.o.o t.o.p t.o.sk t.o.ts",
	"verdict":    "as.p as.to lp.e lp.f",
	"topic":      "freed_bytes risk.why risk.cure risk.only_warns wait.recovered unsafe yielded groups.once_more groups.skip_doubts.1.rewound limits.restore_in_flight",
	"offsets":    "groups.guarded-found.offsets.1.may_expire",
}

func checkRareFields(t *testing.T, state, stateTopic []byte) {
	found := names{}
	for _, e := range entries(t, state) {
		found.addKeys(e.Kind, e.Value)
	}
	for line := range strings.Lines(string(stateTopic)) {
		key, text, _ := strings.Cut(line, "\t")
		kind, _, _ := strings.Cut(key, "/")
		var value any
		if json.Unmarshal([]byte(text), &value) == nil { // A tombstone has no value.
			found.addKeys(kind, value)
		}
	}
	for kind, paths := range rareFields {
		for path := range strings.FieldsSeq(paths) {
			if !found[kind+"."+path] {
				t.Errorf("nothing saved of the kind %s has the field %s", kind, path)
			}
		}
	}
}

// rareRules continues the rules of the policy.
const rareRules = `
  - {topic: contested|doubted|flapping|found|waiting, group: guarded-.*, max_retention_ms: 14d, max_duration: 3d, release_after: 2m}
  - {topic: overdue|unrolled, group: guarded-.*, max_retention_ms: 14d, max_duration: 10m}
`

func (in *incident) addRareProtection() {
	for _, topic := range []string{"contested", "doubted", "flapping", "found", "overdue", "unrolled", "waiting"} {
		in.addTopic(topic, time.Hour)
	}

	// A person replaces a raise of protect.
	in.stall("guarded-contested", "contested", 10)
	in.at(65, func() { in.setRetention("contested", 6*time.Hour) })

	// Two extensions reach max_duration. The second has kept nothing, because its segment is still open.
	in.stall("guarded-overdue", "overdue", 10)
	in.setConfig("unrolled", "segment.ms", "86400000")
	in.stall("guarded-unrolled", "unrolled", 25)

	// A group skips its backlog after a loss, is rewound to the log start, and goes on at the log end.
	doubted := in.stall("guarded-doubted", "doubted", 10)
	in.stall("guarded-behind", "doubted", 10)
	in.at(80, func() { in.deleteRecords("doubted", 100) })
	in.at(82, func() { doubted.rate = fast })
	in.at(85, func() { doubted.offset, doubted.rate = 100, 0 })
	in.at(87, func() { doubted.rate = fast })

	// The first attempt to restore a topic times out.
	flapping := in.stall("guarded-flapping", "flapping", 10)
	in.at(60, func() { flapping.rate = 15 })
	in.at(80, func() { in.timeOutNextChange("flapping") })

	// A group recovers, and the restore waits for one outside the policy that has just stopped.
	recovered := in.stall("guarded-waiting", "waiting", 10)
	in.at(60, func() { recovered.rate = fast })
	in.member(50, 58, "bystander", "waiting")

	// No poll has seen this group run.
	in.member(0, 5, "guarded-found", "found")
}

func (in *incident) addRareRaises() {
	for _, topic := range []string{"cured", "ample", "lowered"} {
		in.addTopic(topic, time.Hour)
	}

	// One group catches up after a raise, and one stays stopped with ample time.
	cured := in.stall("cured", "cured", 10)
	in.stall("patient", "ample", 10)
	in.at(60, func() {
		in.setRetention("cured", 4*time.Hour)
		in.setRetention("ample", 1000*time.Hour)
		cured.rate = 25
	})

	in.stall("lowered", "lowered", 50)
	in.at(108, func() { in.setRetention("lowered", 50*time.Minute) })
}

func (in *incident) addRareCommits() {
	in.addTopic("tickets", time.Hour)
	in.addTopic("alarms", 20*time.Minute)

	// A group whose name is not UTF-8 leaves a history.
	const latin1 = "caf\xe9"
	in.at(84, func() { in.commit(latin1, "tickets", 160) })
	in.at(96, func() { in.deleteGroup(latin1) })

	// One group is deleted during its alert, and one loses its offsets on the topic.
	retired, unsubscribed := in.stall("retired", "tickets", 50), in.stall("unsubscribed", "tickets", 50)
	in.at(105, func() {
		retired.hasEnded, unsubscribed.hasEnded = true, true
		in.deleteGroup("retired")
		_, err := kadm.NewClient(in.client()).DeleteOffsets(in.t.Context(), "unsubscribed", kadm.TopicsSet{"tickets": {1: {}}})
		must(in.t, err)
	})

	// A group is deleted while it loses records.
	givenUp := in.stall("given-up", "alarms", 10)
	in.at(105, func() {
		givenUp.hasEnded = true
		in.deleteGroup("given-up")
	})

	// A group reads on after a loss.
	resumed := in.stall("resumed", "alarms", 10)
	in.at(45, func() { resumed.rate = fast })

	// The state is saved just after a first advance, a rewind, and a commit of a long deleted offset.
	waking, rewound, obsolete := in.stall("waking", "tickets", 60), in.stall("rewound", "tickets", 20), in.addReader("obsolete", "tickets")
	in.at(100, func() { rewound.rate = fast })
	in.at(lastMinute, func() {
		waking.rate = 5
		rewound.offset, rewound.rate = rewound.offset-100, 0
		obsolete.offset, obsolete.rate = 1, 0
	})

	// A group has no forecast on one topic, and just before the end on another.
	in.at(80, func() { in.commit("foreign", "tickets", fast) })
	in.at(104, func() { in.commit("foreign", "alarms", fast) })

	// The same holds for a group that seems abandoned.
	in.at(85, func() { in.commit("forsaken", "tickets", 0) })
	in.at(108, func() { in.commit("forsaken", "alarms", 0) })

	// The offset of a group expires while protect is down, and its next commit is at the log end.
	in.addTopic("journal", 24*time.Hour)
	unseen := in.addReader("unseen", "journal")
	in.at(10, func() { delete(in.rates, "journal") })
	in.at(12, func() { unseen.hasEnded = true })
	in.at(70, func() { in.rates["journal"] = 5 })
	in.at(76, func() { unseen.hasEnded = false })
}

func (in *incident) addRareMembers() {
	in.addTopic("parcels", time.Hour)
	in.addTopic("labels", 20*time.Minute)

	// Two consumers start at the log end, because a tool or a migration has put their offsets beyond it.
	in.member(10, 70, "overshot", "parcels")
	in.at(85, func() {
		in.commit("overshot", "parcels", fast)
		in.commit("imported", "parcels", fast)
	})
	in.member(95, lastMinute, "overshot", "parcels")
	in.member(95, lastMinute, "imported", "parcels")

	// Two new groups read older records, and have no commit on the other partition. One is remembered when its topic is deleted.
	in.addTopic("archives", time.Hour)
	in.at(20, func() { delete(in.rates, "archives") })
	fromStart := kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())
	in.member(25, 100, "rereader", "archives", fromStart)
	in.addTopic("shelved", time.Hour)
	in.at(20, func() { delete(in.rates, "shelved") })
	in.member(25, 100, "rereader-shelved", "shelved", fromStart)
	in.at(102, func() { must(in.t, in.cluster.DeleteTopic(in.t.Context(), "shelved")) })

	// A service has a new group ID after each start.
	in.member(60, 90, "app-3f2b8c1e-5d47-4a09-b6e3-91c07d2a4f58", "parcels")
	in.member(91, lastMinute, "app-a81d6e04-72c9-4f3b-8e15-c4b09f6d3a27", "parcels")

	// A group subscribes to a second topic, and never commits there.
	in.member(10, 62, "silent", "parcels")
	in.member(63, 80, "silent", "parcels", kgo.ConsumeTopics("parcels", "labels"), kgo.DisableAutoCommit())

	// One listener of a group leaves its topic, and returns once without a commit.
	in.member(80, lastMinute+1, "looping", "parcels")
	in.member(80, 95, "looping", "labels")
	in.member(100, 103, "looping", "labels", kgo.DisableAutoCommit())

	// A member removes an offset that is out of range, as KafkaJS does.
	in.member(10, 60, "clearer", "labels")
	in.at(105, func() {
		member := in.client(kgo.ConsumerGroup("clearer"), kgo.ConsumeTopics("labels"), kgo.DisableAutoCommit())
		in.at(107, func() {
			member.CommitOffsetsSync(in.t.Context(), map[string]map[int32]kgo.EpochOffset{"labels": {1: {Epoch: -1, Offset: -1}}}, nil)
		})
	})
}

// addDeletedTopics deletes topics under their groups, and creates some of them again.
func (in *incident) addDeletedTopics() {
	for _, topic := range []string{"scraps", "rebuilt"} {
		in.addTopic(topic, 20*time.Minute)
		skipper := in.stall("skipper-"+topic, topic, 10)
		in.at(45, func() { skipper.rate = fast })
		in.at(70, func() { skipper.rate = 0 })
		in.member(10, 60, "member-"+topic, topic)
		in.at(102, func() {
			skipper.hasEnded = true
			delete(in.rates, topic)
			must(in.t, in.cluster.DeleteTopic(in.t.Context(), topic))
		})
	}
	in.at(104, func() { in.addTopic("rebuilt", 20*time.Minute) })

	// One group seems abandoned, and one has never committed on the topic that remains to it.
	in.at(1, func() { in.commit("abandoned", "scraps", 0) })
	in.at(5, func() { in.deleteRecords("scraps", 10) })
	in.member(10, 20, "mute", "scraps")
	in.member(21, 40, "mute", "scraps", kgo.ConsumeTopics("scraps", "labels"), kgo.DisableAutoCommit())

	// No poll sees that this topic is gone before it is created again.
	in.addTopic("swapped", time.Hour)
	in.member(10, 95, "swapper", "swapped")
	in.member(60, 62, "bystander", "swapped")
	in.at(100, func() {
		must(in.t, in.cluster.DeleteTopic(in.t.Context(), "swapped"))
		in.addTopic("swapped", time.Hour)
	})
	in.member(105, lastMinute, "swapper", "swapped", kgo.DisableAutoCommit())
}

// addTransactions stops groups before transaction markers. Records follow the marker, or retention deletes it.
func (in *incident) addTransactions() {
	for topic, minutes := range map[string][]int{"transfers": {12, 14, 16, 90}, "payouts": {12, 14, 16, 55, 61}, "voided": {52, 54, 56, 95}} {
		in.addTopic(topic, 20*time.Minute)
		delete(in.rates, topic)
		for _, minute := range minutes {
			in.at(minute, func() { must(in.t, in.beginTransaction(topic).EndTransaction(in.t.Context(), kgo.TryCommit)) })
		}
		in.member(10, 60, "teller-"+topic, topic)
	}
	in.at(102, func() { must(in.t, in.cluster.DeleteTopic(in.t.Context(), "voided")) })
	in.member(10, 20, "waker", "payouts")
	in.member(60, 63, "waker", "payouts")

	// Retention deletes aborted records in front of two groups. One of them stops, and then loses real records.
	committedOnly := kgo.FetchIsolationLevel(kgo.ReadCommitted())
	for topic, stopsAt := range map[string]int{"aborted": lastMinute, "retried": 62} {
		in.addTopic(topic, 40*time.Minute)
		in.at(17, func() { delete(in.rates, topic) })
		in.at(18, func() { must(in.t, in.beginTransaction(topic).EndTransaction(in.t.Context(), kgo.TryAbort)) })
		in.member(10, stopsAt, "teller-"+topic, topic, committedOnly)
	}
	in.at(63, func() { in.rates["retried"] = 5 })

	// One transaction is still open at the end.
	in.addTopic("pending", time.Hour)
	in.member(90, lastMinute+1, "teller-pending", "pending", committedOnly)
	in.at(lastMinute-7, func() { in.beginTransaction("pending") })
}

// beginTransaction writes a few records, and returns their producer.
func (in *incident) beginTransaction(topic string) *kgo.Client {
	producer := in.client(kgo.TransactionalID(topic), kgo.TransactionTimeout(10*time.Minute), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(in.t, producer.BeginTransaction())
	for range 5 {
		must(in.t, producer.ProduceSync(in.t.Context(), &kgo.Record{Topic: topic, Partition: in.active[topic]}).FirstErr())
	}
	return producer
}

func (in *incident) addRareTopics() {
	in.addTopic("resegmented", time.Hour)
	in.addReader("watcher", "resegmented")
	in.at(90, func() { in.setConfig("resegmented", "segment.ms", "600000") })

	// After the restart of protect, the broker leaves out the sizes of some logs. Only the first was measured before.
	addUnsized := func(topic, limit string) {
		in.addTopic(topic, 24*time.Hour)
		in.setConfig(topic, "retention.bytes", limit)
	}
	addUnsized("unsized-measured", "1000000")
	in.addReader("watcher", "unsized-measured")
	in.at(70, func() {
		in.editLogDirs(func(dir *kmsg.DescribeLogDirsResponseDir) {
			isUnsized := func(t kmsg.DescribeLogDirsResponseDirTopic) bool { return strings.HasPrefix(t.Topic, "unsized-") }
			dir.Topics = slices.DeleteFunc(dir.Topics, isUnsized)
		})
		addUnsized("unsized-full", "2000")
		addUnsized("unsized-trimmed", "1000000")
		addUnsized("unsized-purged", "1000000")
		in.setConfig("unsized-purged", "segment.ms", "86400000")
		in.addReader("watcher", "unsized-full")
		in.stall("purger", "unsized-purged", 100)
	})

	// One of them seems full when it is found, and a tool deletes part of another's segment.
	in.at(76, func() {
		delete(in.rates, "unsized-trimmed")
		in.deleteRecords("unsized-trimmed", 10)
		in.commit("watcher", "unsized-trimmed", 25)
	})
	in.at(105, func() { in.deleteRecords("unsized-purged", 50) })
}

// fillDisk runs protect while the broker reports a nearly full disk. That ends extensions, so this run has its own state file.
func (in *incident) fillDisk() {
	in.editLogDirs(func(dir *kmsg.DescribeLogDirsResponseDir) {
		dir.TotalBytes, dir.UsableBytes = 1_000_000, 49_999 // This is just below half of min_free.
	})
	in.config.StateFile = filepath.Join(in.t.TempDir(), "state")
	stopProtect := in.startProtect()
	in.runUntil(in.minute + 2)
	stopProtect()
}

// editLogDirs changes what the broker says about its disk, from the next start of protect on.
func (in *incident) editLogDirs(edit func(*kmsg.DescribeLogDirsResponseDir)) {
	editResponse := func(_ kmsg.Request, response kmsg.Response) bool {
		if described, isLogDirs := response.(*kmsg.DescribeLogDirsResponse); isLogDirs {
			for i := range described.Dirs {
				edit(&described.Dirs[i])
			}
		}
		return true
	}
	in.config.Cluster.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		broker, err := in.cluster.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		client, relayed := net.Pipe()
		go wire.Relay(in.t.Context(), in.t, relayed, broker, editResponse)
		return client, nil
	}
}

// addExternalOffsets adds a job that falls behind, and then no longer writes the file of its offsets.
func (in *incident) addExternalOffsets() {
	file := tempFile(in.t, "")
	in.config.Cluster.Positions = []positions.Source{{Name: "external", File: file, MaxAge: positions.DefaultMaxAge}}
	for minute := range 100 {
		in.at(minute, func() {
			const format = `{"at": %q, "positions": [{"topic": "tickets", "partition": 1, "offset": %d}]}`
			text := fmt.Appendf(nil, format, time.Now().Format(time.RFC3339), min(in.ends["tickets"], 280))
			must(in.t, os.WriteFile(file, text, 0o600))
		})
	}
}

func (in *incident) at(minute int, event func()) {
	in.events[minute] = append(in.events[minute], event)
}

// addTopic creates a topic whose records go to its second partition, because the state omits the number of the first.
func (in *incident) addTopic(topic string, retention time.Duration) {
	must(in.t, in.cluster.CreateTopic(in.t.Context(), topic, 2, map[string]string{"segment.ms": "300000"}))
	in.setRetention(topic, retention)
	in.rates[topic], in.active[topic] = 5, 1
}

// stall adds a reader that keeps up until a minute, and then commits the same offset.
func (in *incident) stall(group, topic string, minute int) *reader {
	r := in.addReader(group, topic)
	in.at(minute, func() { r.rate = 0 })
	return r
}

// member runs a member of a group from one minute to another.
func (in *incident) member(from, to int, group, topic string, options ...kgo.Opt) {
	in.at(from, func() {
		stop := sync.OnceFunc(in.join(group, topic, options...))
		in.t.Cleanup(stop)
		in.at(to, stop)
	})
}

func (in *incident) commit(group, topic string, offset model.Offset) {
	must(in.t, in.cluster.Commit(in.t.Context(), group, topic, in.active[topic], offset))
}

func (in *incident) deleteRecords(topic string, before model.Offset) {
	must(in.t, in.cluster.DeleteRecords(in.t.Context(), topic, in.active[topic], before))
}

func (in *incident) deleteGroup(group string) {
	_, err := kadm.NewClient(in.client()).DeleteGroup(in.t.Context(), group)
	must(in.t, err)
}
