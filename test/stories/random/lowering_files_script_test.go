package random

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// pullRequest changes a repository that defines orders and some other topics.
type pullRequest struct {
	format      *format
	definitions []*definition
	// asksAboutOutage is set if the gate has --outage.
	asksAboutOutage bool
}

// definition is one topic in the repository.
type definition struct {
	topic string
	// before and after are what the repository says. byHand has the overrides that someone has set only in the cluster.
	before, after, byHand configs
	fate                  fate
}

// fate is what a pull request does to a topic, apart from changing its configs.
type fate int

const (
	stays fate = iota
	isCreated
	isDeleted
	isReplaced
	// isUnmanaged means that the tool leaves the topic alone, whatever its definition says.
	isUnmanaged
)

func (d *definition) deletesTopic() bool { return d.fate == isDeleted || d.fate == isReplaced }

// firstOverrides returns those that the topic has in the cluster when the story begins.
func (d *definition) firstOverrides() configs {
	overrides := configs{}
	for _, layer := range []configs{d.before, d.byHand} {
		maps.Copy(overrides, layer)
	}
	maps.DeleteFunc(overrides, func(key, _ string) bool { return key == unrelatedConfig })
	return overrides
}

// unrelatedConfig has no effect on retention, and the simulated cluster does not know it.
const unrelatedConfig = "min.insync.replicas"

// stuckGroup belongs to another team, and loses records of refunds with or without the pull request.
const stuckGroup = "ledger"

// quietRate is the records a second on the topics other than orders.
const quietRate = 0.1

// edit is a kind of change to one topic. Before it is drawn, the definition has the lower limit on both sides.
type edit struct {
	name string
	draw func(s *loweringScript, d *definition, limit string)
}

// riskyEdits can make Kafka delete the suspect's records. Whether they do so depends on the format.
var riskyEdits = []edit{
	{"a lower limit", func(s *loweringScript, d *definition, limit string) {
		d.before[limit] = s.limitThatKeeps(keptByHigher)
	}},
	{"a limit in place of the default", func(_ *loweringScript, d *definition, limit string) {
		delete(d.before, limit)
	}},
	{"a removed limit", func(s *loweringScript, d *definition, limit string) {
		s.leaveToBrokers(d, limit)
		d.before[limit] = s.limitThatKeeps(keptByHigher)
	}},
	{"a removed limit, and no other config", func(s *loweringScript, d *definition, limit string) {
		for key := range maps.Clone(d.after) {
			s.leaveToBrokers(d, key)
		}
		d.before[limit] = s.oneOf("-1", s.limitThatKeeps(keptByHigher))
	}},
	{"a limit that only the cluster has", func(s *loweringScript, d *definition, limit string) {
		s.leaveToBrokers(d, limit)
		d.byHand[limit] = s.limitThatKeeps(keptByHigher)
	}},
	{"a limit that was raised by hand", func(s *loweringScript, d *definition, limit string) {
		d.byHand[limit] = s.limitThatKeeps(keptByHigher)
	}},
	{"a removed cleanup.policy", func(s *loweringScript, d *definition, limit string) {
		d.before[cleanupPolicy] = "compact"
		if s.oneIn(2) {
			s.leaveToBrokers(d, limit)
		}
	}},
	{"a cleanup.policy that gains delete", func(s *loweringScript, d *definition, _ string) {
		d.before[cleanupPolicy], d.after[cleanupPolicy] = "compact", s.oneOf("delete", "compact,delete")
	}},
	{"smaller segments", func(s *loweringScript, d *definition, _ string) {
		if s.oneIn(2) {
			s.leaveToBrokers(d, segmentMs)
		}
		d.before[segmentMs] = millisText(keptByHigher)
		delete(d.before, segmentBytes)
	}},
}

// deletions are for the formats that have them.
var deletions = []edit{
	{"a deleted topic", func(s *loweringScript, d *definition, limit string) {
		d.before[limit], d.fate = s.limitThatKeeps(keptByHigher), isDeleted
	}},
	{"a replaced topic", func(s *loweringScript, d *definition, limit string) {
		d.before[limit], d.fate = s.limitThatKeeps(keptByHigher), isReplaced
		d.after = maps.Clone(d.before)
	}},
}

// harmlessEdits delete nothing sooner, in any format.
var harmlessEdits = []edit{
	{"no change", func(*loweringScript, *definition, string) {}},
	{"a raise", func(s *loweringScript, d *definition, limit string) {
		d.after[limit] = s.oneOf("-1", times(d.before[limit], s.logBetween(1.05, 30)))
	}},
	{"a cap far above the log", func(s *loweringScript, d *definition, _ string) {
		bytesInDefault := judges.Seconds(judges.Defaults.Retention) * sim.RecordBytes
		d.after[retentionBytes] = fmt.Sprint(int64(bytesInDefault * s.logBetween(50, 5000)))
	}},
	{"larger segments", func(s *loweringScript, d *definition, _ string) {
		d.after[segmentMs] = times(d.before[segmentMs], s.logBetween(1.5, 10))
	}},
	{"a default that is written out", func(_ *loweringScript, d *definition, _ string) {
		d.after[cleanupPolicy] = "delete"
	}},
	{"a removed config that equals the default", func(_ *loweringScript, d *definition, _ string) {
		d.before[cleanupPolicy] = "delete"
	}},
}

// harmlessEditsOfOrders rely on the defaults of the brokers, which only an edit of orders changes.
var harmlessEditsOfOrders = []edit{
	{"a removed limit below the default", func(_ *loweringScript, d *definition, limit string) {
		delete(d.after, limit)
	}},
	{"a lower limit on a compacted topic", func(s *loweringScript, d *definition, limit string) {
		d.before[limit] = s.limitThatKeeps(keptByHigher)
		d.before[cleanupPolicy], d.after[cleanupPolicy] = "compact", "compact"
		d.after[deleteRetentionMs] = millisText(s.moment(sim.DefaultDeleteRetention, 7*sim.Day))
	}},
	{"a topic that the tool leaves alone", func(s *loweringScript, d *definition, limit string) {
		d.before[limit], d.fate = s.limitThatKeeps(keptByHigher), isUnmanaged
	}},
}

func times(number string, factor float64) string {
	n, _ := strconv.ParseFloat(number, 64)
	return fmt.Sprint(int64(n * factor))
}

// leaveToBrokers makes the value of a config the brokers' default, and takes it out of both sides of a definition.
func (s *loweringScript) leaveToBrokers(d *definition, key string) {
	s.describe("defaults %s=%s", key, d.after[key])
	delete(d.before, key)
	delete(d.after, key)
}

// drawPullRequest draws the format and the definitions. lower has the configs of orders with the lower limit. It returns the
// overrides with which orders is created.
func (s *loweringScript) drawPullRequest(lower configs) configs {
	p := &s.pullRequest
	p.format, p.asksAboutOutage = &formats[s.random.IntN(len(formats))], s.oneIn(3)
	edits := riskyEdits
	switch {
	case s.oneIn(4):
		edits = slices.Concat(harmlessEdits, harmlessEditsOfOrders)
	case p.format.deletesTopics && s.oneIn(4):
		edits = deletions
	}
	orders, name := s.define("orders", lower, s.limit, edits)
	s.kinds = append(s.kinds, "format: "+p.format.name, "orders: "+name)
	s.drawOtherTopics()
	s.random.Shuffle(len(p.definitions), func(i, j int) { p.definitions[i], p.definitions[j] = p.definitions[j], p.definitions[i] })
	return orders.firstOverrides()
}

// define adds a topic to the repository, and applies one of the edits to it.
func (s *loweringScript) define(topic string, lower configs, limit string, edits []edit) (_ *definition, editName string) {
	d := &definition{topic: topic, before: maps.Clone(lower), after: maps.Clone(lower), byHand: configs{}}
	chosen := edits[s.random.IntN(len(edits))]
	chosen.draw(s, d, limit)
	if s.oneIn(3) {
		d.before[unrelatedConfig], d.after[unrelatedConfig] = "1", s.oneOf("1", "2", "2")
	}
	s.pullRequest.definitions = append(s.pullRequest.definitions, d)
	return d, chosen.name
}

// drawOtherTopics adds a topic whose group loses records anyway, one without a reader, and a new one.
func (s *loweringScript) drawOtherTopics() {
	lower := configs{retentionMs: millisText(s.kept), segmentMs: millisText(s.kept / 4)}
	create := func(topic string, edits []edit) {
		d, _ := s.define(topic, lower, retentionMs, edits)
		s.add(0, "topic %s rate=%g %s", topic, quietRate, d.firstOverrides())
	}
	if s.oneIn(2) {
		create("refunds", harmlessEdits)
		s.add(0, "group %s refunds", stuckGroup)
		s.add(s.moment(sim.Minute, s.watchedFrom+s.kept/4), s.oneOf("stop %s", "read %s 0"), stuckGroup)
	}
	if s.oneIn(3) {
		create("scratch", harmlessEdits)
	} else if s.oneIn(5) {
		create("scratch", []edit{{draw: (*loweringScript).drawCutWithoutReader}})
	}
	if s.oneIn(4) {
		d, _ := s.define("returns", lower, retentionMs, harmlessEdits)
		d.fate = isCreated
	}
}

func (s *loweringScript) drawCutWithoutReader(d *definition, limit string) {
	d.before[limit] = millisText(keptByHigher)
	if s.pullRequest.format.deletesTopics && s.oneIn(2) {
		d.fate = isDeleted
	}
}
