package stories

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// transcript is the text of a story. It gets a line for each change in what the exporter says and in what is true.
type transcript struct {
	cluster *sim.Cluster
	lines   []string
	err     error // the first
	// omitsMessages is set if it has no lines for what the exporter says, which is much for a group on many topics.
	omitsMessages bool
	// showsServed is set if it has the alerts that Prometheus gets, in place of those of each topic.
	showsServed bool
	// alertedTopics has, by group, the topics that have had an alert. checked has the messages about a whole group so far.
	alertedTopics map[string]map[string]bool
	checked       map[string]bool

	said   map[string]statement // by subject
	truth  map[*sim.Consumer]truth
	floors map[model.PairKey]floor
	check  *truthCheck
}

// statement is what the exporter says about one subject. The time left is not part of it, because it always changes.
type statement struct{ headline, message string }

// truth is what has happened to a consumer.
type truth struct {
	expired []int // partitions
	// Of the unread records that Kafka has deleted, deleted counts those ahead of its offsets, and passedDeleted those
	// behind them. gone also counts those that it had skipped.
	deleted, passedDeleted, gone model.Offset
	missed, repeated             model.Offset
}

// floor promises that an offset is not deleted before an instant, under one config.
type floor struct {
	offset model.Offset
	at     model.Instant
	config *sim.Version
}

func newTranscript(c *sim.Cluster) *transcript {
	t := &transcript{cluster: c, truth: map[*sim.Consumer]truth{}, floors: map[model.PairKey]floor{}}
	t.alertedTopics, t.checked = map[string]map[string]bool{}, map[string]bool{}
	t.check = newTruthCheck(c, t.fail)
	return t
}

func (t *transcript) fail(err error) { t.err = cmp.Or(t.err, err) }

// addf adds an expected line with the present time.
func (t *transcript) addf(format string, args ...any) {
	seconds := int(t.cluster.Elapsed() / sim.Second)
	at := fmt.Sprintf("%dd%02dh%02dm%02ds", seconds/86_400, seconds/3600%24, seconds/60%60, seconds%60)
	t.lines = append(t.lines, "> "+at+" "+fmt.Sprintf(format, args...))
}

// shorten drops from a message the parts of its commands that never change, and indents its numbered steps.
var shorten = strings.NewReplacer(topicconfig.AlterTopic.String(), "kafka-configs.sh ... ", `--bootstrap-server "$BOOTSTRAP"`, "...",
	`--kafka.brokers="$BOOTSTRAP"`, "...", "\n", nextLine)

// nextLine continues a message in a story file.
const nextLine = "\n>     "

// addResult adds what has changed since the last result.
func (t *transcript) addResult(r *engine.Result) {
	t.noteFloors(r)
	t.checkGroupAlerts(r)
	if t.omitsMessages {
		return
	}
	said := map[string]statement{}
	say := func(subject string, s statement, timeLeft func() string) {
		last := t.said[subject]
		said[subject] = s
		if s == last {
			return
		}
		t.addf("%s: %s%s", subject, s.headline, timeLeft())
		for _, line := range messageChange(shorten.Replace(last.message), shorten.Replace(s.message)) {
			t.lines = append(t.lines, ">   "+line)
		}
	}
	untimed := func() string { return "" }
	var incidents verdict.Incidents
	if t.showsServed {
		incidents = r.Incidents
	}
	for _, a := range servedAlerts(r.Verdicts, incidents) {
		subject := strings.Join(strings.Fields(fmt.Sprint(a.group, " on ", a.topic, ", ", a.Name, " ", a.Status, " ", a.Reason)), " ")
		s := statement{string(a.Severity), wording.Message(a.Decision, shell.NoLogin)}
		if s != t.said[subject] {
			t.fail(checkFitsWithLongNames(a.Alert))
			t.fail(checkReadsInOrder(s.message))
		}
		say(subject, s, func() string { return timeLeft(*a.Alert, t.cluster.Now) })
	}
	for _, raise := range r.Raises {
		say(raise.Topic+", Raised", statement{"info", strings.TrimSpace(raise.Message + " " + raise.Command.String())}, untimed)
	}
	if r.Protection != nil {
		for _, p := range r.Protection.Problems {
			severity, _ := p.Routing(r.Settings)
			say(fmt.Sprint(p.Group, " on ", p.Topic, ", ProtectFailing ", p.Reason), statement{string(severity), p.Message}, untimed)
		}
	}
	for _, subject := range slices.Sorted(maps.Keys(t.said)) {
		if _, still := said[subject]; !still {
			t.addf("%s: ends", subject)
		}
	}
	t.said = said
}

func timeLeft(a verdict.Alert, now model.Instant) string {
	at := a.Deadline.Or(model.Forever)
	if at == model.Forever {
		return ""
	}
	return ", " + human.Duration(max(0, at.Sub(now))) + " left"
}

// addTruth adds what has happened to the consumers since the last call, and checks the floors against it.
func (t *transcript) addTruth() {
	for _, c := range t.cluster.Consumers {
		_, deleted := c.Unread()
		last, now := t.truth[c], truth{c.ExpiredPartitions(), deleted, c.PassedDeleted, recordsGone(c), c.Missed, c.Repeated}
		var expired []int32
		for _, partition := range now.expired {
			if !slices.Contains(last.expired, partition) {
				expired = append(expired, int32(partition))
			}
		}
		if len(expired) > 0 {
			t.addf("Kafka: the offsets of %s on %s%s expire", c.Group, c.Topic.Name, t.somePartitions(c.Topic.Name, expired))
		}
		if now.repeated > last.repeated {
			t.addf("Kafka: %s must read %s of %s again", c.Group, human.Count(now.repeated-last.repeated, "record"), c.Topic.Name)
		}
		if now.deleted > 0 && last.deleted == 0 {
			t.addf("Kafka: retention deletes %s of %s that %s has not read", human.Count(deleted, "record"), c.Topic.Name, c.Group)
		}
		if now.missed > last.missed {
			t.addf("Kafka: %s misses %s of %s", c.Group, human.Count(now.missed-last.missed, "record"), c.Topic.Name)
		}
		expiredUnread := slices.ContainsFunc(expired, func(i int32) bool { return c.Offsets[i] < c.Topic.Partitions[i].Log.End() })
		switch {
		case now.deleted+now.passedDeleted > last.deleted+last.passedDeleted:
			t.check.noteEvent(c, unreadLost)
		case expiredUnread:
			t.check.noteEvent(c, unreadExpiry)
		case now.gone > last.gone:
			t.check.noteEvent(c, skippedLost)
		case len(expired) > 0:
			t.check.noteEvent(c, harmlessExpiry)
		}
		t.truth[c] = now
	}
	for key, f := range t.floors {
		topic := t.cluster.Topic(key.Topic)
		if topic.Partitions[key.Partition].Log.Start() > f.offset && t.cluster.Now < f.at && topic.Config() == f.config {
			t.fail(fmt.Errorf("the floor of %v was %v, but offset %d was deleted by %v", key, f.at, f.offset, t.cluster.Now))
		}
	}
}

// recordsGone counts the records that Kafka has deleted before a consumer read them, including those that it had skipped.
func recordsGone(c *sim.Consumer) model.Offset {
	_, records := c.Unread()
	records += c.LostWithTopic
	for i, p := range c.Topic.Partitions {
		for _, gap := range c.Gaps(i) {
			records += max(0, min(gap.To, p.Log.Start())-gap.From)
		}
	}
	return records
}

// somePartitions continues the name of a topic with a list of partitions, unless those are all of them.
func (t *transcript) somePartitions(topic string, partitions []int32) string {
	if len(partitions) == len(t.cluster.Topic(topic).Partitions) {
		return ""
	}
	return fmt.Sprint(" ", partitions)
}

func (t *transcript) noteFloors(r *engine.Result) {
	clear(t.floors)
	if r.Report == nil { // it has not reached the cluster since its start
		return
	}
	for _, f := range r.Report.All() {
		topic := t.cluster.Topic(f.Key.Topic)
		offset, committed := cmp.Or(f.Position.Committed(), f.Position.FirstUnread).Get()
		log := topic.Partitions[f.Key.Partition].Log
		// The collector reads a changed config up to a minute later.
		current := f.Log.RetentionMs.Or(topicconfig.Unlimited) == log.Settings().RetentionMs && f.Log.RetentionBytes.Or(topicconfig.Unlimited) == log.Settings().RetentionBytes
		if at, known := f.IfStopped.Floor.Get(); known && committed && current && offset >= log.Start() {
			t.floors[f.Key] = floor{offset, at, topic.Config()}
		}
	}
}
