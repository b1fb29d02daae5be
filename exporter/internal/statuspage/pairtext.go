package statuspage

import (
	"net/url"
	"strconv"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// pairText is a pair formatted for the templates.
type pairText struct {
	Group, Topic     string
	Partition        int32
	URL              string // the pair's page
	GroupURL         string // the list filtered by this group
	TopicURL         string
	RowURL           string // the list of this group's partitions of this topic
	Risk             string // CSS class
	TimeLeft         string // a duration, or a word such as "lost"
	Caption          string // continues TimeLeft
	Forecast         bool   // false if Loss applies only if the group stops
	State            string
	Rule             string // the retention limit that causes the loss
	Why              string
	Lag, Used        string
	Loss             displayTime
	Earliest, Latest displayTime
	Floor            displayTime
	Command, Effect  string // a command that raises retention, and its effect
	Note             advice.StatusNote
	Bar              bar
}

func pairTextOf(f predictor.Forecast, v *view.View) pairText {
	now := v.Report.At
	a := f.Assess(now)
	t := pairText{
		Group: nameText(f.Key.Group), Topic: nameText(f.Key.Topic), Partition: f.Key.Partition,
		URL:      pairURL(f.Key),
		GroupURL: listURL(filter{Group: f.Key.Group}), TopicURL: listURL(filter{Topic: f.Key.Topic}),
		RowURL: listURL(filter{Group: f.Key.Group, Topic: f.Key.Topic}),
		Risk:   riskName(a.Urgency), Note: advice.NoteOn(f), Rule: ruleText(f), Why: explain(f, now),
		Lag: orUnknown(advice.Unread(f), human.Int), Used: orUnknown(f.Used, percentText),
		Earliest: formatMaybeTime(f.Earliest), Latest: formatMaybeTime(f.Latest), Floor: safeUntil(f.Floor, now),
	}
	at, ok := a.Deadline.Get()
	t.Forecast = !a.IfStopped
	t.TimeLeft, t.Caption = timeLeft(f, now)
	if t.Loss = (displayTime{Text: "unknown"}); ok {
		t.Loss = formatTime(at)
	}
	if state, ok := f.State.Get(); ok {
		t.State = spaced(state.String())
	}
	if !f.Status.Expected() {
		t.State = spaced(f.Status.String())
	}
	if v.InputsFresh(f) {
		t.Command, t.Effect = raiseRetention(f, v.Snapshot.Topics[f.Key.Topic])
		t.Bar = barOf(f)
	}
	return t
}

// raiseRetention returns a command that raises the topic's retention, and describes its effect.
func raiseRetention(f predictor.Forecast, topic model.Topic) (command, effect string) {
	keeps, _ := advice.KeepsOf(topic)
	room, ok := advice.MoreTime(f.Key.Topic, f.Inputs.RetentionMs, f.Inputs.RetentionBytes, f.Used, keeps)
	if !ok {
		return "", ""
	}
	var words []string
	if more, ok := room.Age.Get(); ok {
		words = append(words, "keeps records "+ageLimitText(more)+" instead of "+orUnknown(f.Inputs.RetentionMs, human.Duration))
	}
	if more, ok := room.Size.Get(); ok {
		words = append(words, "lets each partition grow "+sizeLimitText(more)+" instead of "+orUnknown(f.Inputs.RetentionBytes, human.Bytes))
	}
	return room.Command, strings.Join(words, ", and ")
}

// pairURL returns a relative URL, because a proxy may add a path prefix. It carries the raw group
// ID, which may contain any bytes.
func pairURL(key model.PairKey) string {
	return "./pair?" + url.Values{
		"group": {key.Group}, "topic": {key.Topic}, "partition": {strconv.Itoa(int(key.Partition))},
	}.Encode()
}

// timeLeft returns the headline of a forecast card and the caption that continues it.
func timeLeft(f predictor.Forecast, now model.Instant) (left, caption string) {
	a := f.Assess(now)
	at, ok := a.Deadline.Get()
	switch {
	case view.IsLost(f) && f.LostOffsets > 0:
		return "lost " + human.Count(f.LostOffsets, "offset"), "deleted before the group read them"
	case view.IsLost(f):
		return "lost", "unread records were deleted before the exporter first saw the group"
	case a.Deleted:
		return "deleted", "a few uncommitted offsets were deleted"
	case !ok:
		return "unknown", "no forecast is available"
	case at == model.Forever:
		return "no loss expected", ""
	case at <= now:
		return "due", "the next retention check may delete unread records"
	case isOverdue(f, now):
		return "at the next check", "retention deletes unread records " + nextCheckWithin(f)
	}
	left = human.Duration(at.Sub(now))
	if a.IfStopped {
		return left, "until unread records are deleted, if the group makes no progress"
	}
	return left, "until unread records are deleted"
}

// isOverdue reports whether the next unread record is past retention and only awaits the next
// retention check. The time of that check may be unknown, and then a countdown would never
// decrease.
func isOverdue(f predictor.Forecast, now model.Instant) bool {
	used, _ := f.Used.Get()
	floor, ok := f.Floor.Get()
	at, _ := f.Assess(now).Deadline.Get()
	check, _ := f.Inputs.CheckInterval.Get()
	return used >= 1 && ok && floor <= now && at.Sub(now) <= check
}

func nextCheckWithin(f predictor.Forecast) string {
	check, _ := f.Inputs.CheckInterval.Get()
	return "within " + human.Duration(check)
}

// safeUntil formats the floor. A floor in the past guarantees nothing.
func safeUntil(floor model.Maybe[model.Instant], now model.Instant) displayTime {
	if at, ok := floor.Get(); ok && at <= now {
		return displayTime{Text: "not safe now"}
	}
	return formatMaybeTime(floor)
}

func ageLimitText(limit model.Millis) string {
	if limit < 0 {
		return "forever"
	}
	return "for " + human.Duration(limit)
}

func sizeLimitText(limit model.Bytes) string {
	if limit < 0 {
		return "without a limit"
	}
	return "to " + human.Bytes(limit)
}

// riskName names an urgency in URLs and CSS classes.
func riskName(u predictor.Urgency) string {
	switch u {
	case predictor.UrgencyCritical:
		return "now"
	case predictor.UrgencyWarning:
		return "soon"
	}
	return u.String()
}
