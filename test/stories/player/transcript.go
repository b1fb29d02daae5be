package player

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
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// transcript is the text of a story. It gets a line for each change in what the exporter says and in what is true.
type transcript struct {
	cluster *sim.Cluster
	Lines   []string
	Err     error // the first
	// OmitsMessages is set if it has no lines for what the exporter says, which is much for a group on many topics.
	OmitsMessages bool
	// showsServed is set if it has the alerts that Prometheus gets, in place of those of each topic.
	showsServed bool
	// alertedTopics has, by group, the topics that have had an alert. checked has the messages about a whole group so far.
	alertedTopics map[string]map[string]bool
	checked       map[string]bool

	said   map[string]statement // by subject
	truth  map[*sim.Consumer]truth
	floors map[model.PairKey]floor
	Judge  *judges.TruthCheck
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
	t.Judge = judges.NewTruthCheck(c, t.Fail)
	return t
}

func (t *transcript) Fail(err error) { t.Err = cmp.Or(t.Err, err) }

// text returns its lines so far, followed by some comments.
func (t *transcript) text(comments []string) string {
	return strings.Join(slices.Concat(t.Lines, comments), "\n") + "\n"
}

// Addf adds an expected line with the present time.
func (t *transcript) Addf(format string, args ...any) {
	seconds := int(t.cluster.Elapsed() / sim.Second)
	at := fmt.Sprintf("%dd%02dh%02dm%02ds", seconds/86_400, seconds/3600%24, seconds/60%60, seconds%60)
	t.Lines = append(t.Lines, "> "+at+" "+fmt.Sprintf(format, args...))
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
		last, now := t.truth[c], truth{c.ExpiredPartitions(), deleted, c.PassedDeleted, judges.RecordsGone(c), c.Missed, c.Repeated}
		var expired []int32
		for _, partition := range now.expired {
			if !slices.Contains(last.expired, partition) {
				expired = append(expired, int32(partition))
			}
		}
		if len(expired) > 0 {
			t.Addf("Kafka: the offsets of %s on %s%s expire", c.Group, c.Topic.Name, t.somePartitions(c.Topic.Name, expired))
		}
		if now.repeated > last.repeated {
			t.Addf("Kafka: %s must read %s of %s again", c.Group, human.Count(now.repeated-last.repeated, "record"), c.Topic.Name)
		}
		if now.deleted > 0 && last.deleted == 0 {
			t.Addf("Kafka: retention deletes %s of %s that %s has not read", human.Count(deleted, "record"), c.Topic.Name, c.Group)
		}
		if now.missed > last.missed {
			t.Addf("Kafka: %s misses %s of %s", c.Group, human.Count(now.missed-last.missed, "record"), c.Topic.Name)
		}
		expiredUnread := slices.ContainsFunc(expired, func(i int32) bool { return c.Offsets[i] < c.Topic.Partitions[i].Log.End() })
		switch {
		case now.deleted+now.passedDeleted > last.deleted+last.passedDeleted:
			t.Judge.NoteEvent(c, judges.UnreadLost)
		case expiredUnread:
			t.Judge.NoteEvent(c, judges.UnreadExpiry)
		case now.gone > last.gone:
			t.Judge.NoteEvent(c, judges.SkippedLost)
		case len(expired) > 0:
			t.Judge.NoteEvent(c, judges.HarmlessExpiry)
		}
		t.truth[c] = now
	}
	for key, f := range t.floors {
		topic := t.cluster.Topic(key.Topic)
		if topic.Partitions[key.Partition].Log.Start() > f.offset && t.cluster.Now < f.at && topic.Config() == f.config {
			t.Fail(fmt.Errorf("the floor of %v was %v, but offset %d was deleted by %v", key, f.at, f.offset, t.cluster.Now))
		}
	}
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

// addResult adds what has changed since the last result.
func (t *transcript) addResult(r *engine.Result) {
	t.noteFloors(r)
	t.CheckGroupAlerts(r)
	if t.OmitsMessages {
		return
	}
	said := map[string]statement{}
	say := func(subject string, s statement, timeLeft func() string) {
		last := t.said[subject]
		said[subject] = s
		if s == last {
			return
		}
		t.Addf("%s: %s%s", subject, s.headline, timeLeft())
		for _, line := range messageChange(judges.Shorten.Replace(last.message), judges.Shorten.Replace(s.message)) {
			t.Lines = append(t.Lines, ">   "+line)
		}
	}
	untimed := func() string { return "" }
	var incidents verdict.Incidents
	if t.showsServed {
		incidents = r.Incidents
	}
	for _, a := range judges.ServedAlerts(r.Verdicts, incidents) {
		subject := strings.Join(strings.Fields(fmt.Sprint(a.Group, " on ", a.Topic, ", ", a.Name, " ", a.Status, " ", a.Reason)), " ")
		s := statement{string(a.Severity), wording.Message(a.Decision, shell.NoLogin)}
		if s != t.said[subject] {
			t.Fail(judges.CheckFitsWithLongNames(a.Alert))
			t.Fail(judges.CheckNotification(a.Alert, s.message))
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
			t.Addf("%s: ends", subject)
		}
	}
	t.said = said
}

// CheckGroupAlerts checks each alert about a whole group, and that a group on one topic has none.
func (t *transcript) CheckGroupAlerts(r *engine.Result) {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; len(v.Alerts) > 0 {
			if t.alertedTopics[v.Group] == nil {
				t.alertedTopics[v.Group] = map[string]bool{}
			}
			t.alertedTopics[v.Group][v.Topic] = true
		}
	}
	for _, in := range r.Incidents {
		if in.IsSeveral && len(t.alertedTopics[in.Group]) < 2 {
			t.Fail(fmt.Errorf("%s has alerts about several topics, and has alerted on only one", in.Group))
		}
		for i := range in.Alerts {
			if message := wording.Message(in.Alerts[i].Decision, shell.NoLogin); !t.checked[message] {
				t.checked[message] = true
				t.Fail(judges.CheckGroupMessage(&in.Alerts[i], message))
			}
		}
	}
}
