package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/query/sentence"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// maxNames is how many values of a filter the title has, and how many topics the remarks on a group.
const maxNames = 5

// Section is a heading with a table. Remark follows the table, and is about the page of the manual at Path, if that is set.
type Section struct {
	ID, Title    string
	Columns      []string
	Lines        []Line
	Remark, Path string
}

// Line is about a topic, or else about a group, whose ID may be empty.
type Line struct {
	Group, Topic string
	// Cells follow the name. Each continues a sentence that begins with it, or is empty.
	Cells []sentence.Text

	isHealthy bool
}

// Name returns the name of the line's topic or group.
func (l Line) Name() sentence.Text { return sentence.Name(cmp.Or(l.Topic, human.Name(l.Group))) }

// Title says whom the report is for.
func (r *Report) Title() sentence.Text {
	title := sentence.Format("Kafka retention on %s", sentence.Name(r.Cluster))
	for i, values := range []model.Selection{r.selector.Owners, r.selector.Groups, r.selector.Topics, r.selector.Searches} {
		if len(values) > 0 {
			label := [...]string{"owner", "group", "topic", "search"}[i]
			title = sentence.Format("%s, "+label+" %s", title, sentence.Name(human.List(values, maxNames)))
		}
	}
	return title
}

// Summary gives the period and the totals.
func (r *Report) Summary() string {
	count := func(n int, noun string) string {
		if n == 0 {
			return "no " + noun
		}
		return human.Count(n, noun)
	}
	return fmt.Sprintf("From %s to %s UTC: %s, %s with an open alert, and %s.", minute(r.From), minute(r.At),
		count(len(r.Groups), "group"), count(len(r.Alerts), "group"), count(len(r.Incidents), "incident"))
}

// Sections leaves out the empty ones.
func (r *Report) Sections() []Section {
	groups := section("groups", "Groups", r.Groups, Group.line, "Group", "Now", "Outage", "Remarks")
	if slices.ContainsFunc(r.Groups, func(g Group) bool { return g.IdleSince.IsKnown() }) {
		groups.Remark, groups.Path = "That a group is dead is a guess, so ask before you retire it.", "docs/guide/on-call.md#retire-a-group"
	}
	topics := section("topics", "Topics", r.Topics, Topic.line, "Topic", "Finding", "Disk space")
	if slices.ContainsFunc(r.Topics, func(t Topic) bool { return t.Fit.Fit == capacity.CanShorten.String() }) {
		topics.Remark = answers.ShorteningWarning
	}
	return slices.DeleteFunc([]Section{
		section("alerts", "Open alerts", r.Alerts, r.alertLine, "Group", "Alert", "Cause", "Records"),
		section("incidents", "Incidents", r.Incidents, r.incidentLine, "Group", "Incident", "Cause", "Records"),
		groups, topics,
	}, func(s Section) bool { return len(s.Lines) == 0 })
}

func section[T any](id, title string, items []T, lineOf func(T) Line, columns ...string) Section {
	s := Section{ID: id, Title: title, Columns: columns}
	for _, item := range items {
		s.Lines = append(s.Lines, lineOf(item))
	}
	return s
}

func cells(texts ...string) (all []sentence.Text) {
	for _, text := range texts {
		all = append(all, sentence.Words(text))
	}
	return all
}

func minute(at answers.When) string {
	return time.UnixMilli(int64(at.Or(0))).UTC().Format("2006-01-02 15:04")
}

// duration leaves out the seconds from ten minutes on.
func duration[T ~int64](length T) string {
	const minute = 60_000
	if length >= 10*minute {
		length -= length % minute
	}
	return human.Duration(model.Millis(length))
}

func clauses(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(clause string) bool { return clause == "" }), ", ")
}

func (r *Report) alertLine(a Alert) Line {
	where := sentence.Name(cmp.Or(a.Topic, "its topics"))
	if a.Topics > 1 {
		where = sentence.Format("%s and "+human.Count(a.Topics-1, "other topic"), where)
	}
	line := Line{Group: a.Group, Cells: cells("", wording.CauseState(a.verdict.Cause), r.atStake(a))}
	line.Cells[0] = sentence.Format(verbs[a.Severity]+" on %s", where)
	return line
}

// atStake says what a group with an alert has lost, and how much time it has.
func (r *Report) atStake(a Alert) string {
	left := wording.TimeLeft(a.verdict, a.loss, r.At.Or(0))
	deadline := a.Deadline.Or(model.Forever)
	switch {
	case a.loss == verdict.CertainLoss:
		return clauses("has lost records", left)
	case a.loss == verdict.PossibleLoss:
		return clauses("may have lost records", left)
	case deadline == model.Forever:
		return "has no known deadline"
	case deadline.Sub(r.At.Or(0)) < 1000:
		return "may lose records at any time"
	}
	return "has " + left + " left if nothing changes"
}

// These put a severity into words.
var (
	verbs = map[alertconfig.Severity]string{alertconfig.Warning: "warns", alertconfig.Critical: "pages"}
	nouns = map[alertconfig.Severity]string{alertconfig.Warning: "a warning", alertconfig.Critical: "a page"}
)

// pastTense is for the results of [wording.CauseState].
var pastTense = strings.NewReplacer("has ", "had ", "is ", "was ", "lags", "lagged", "reads", "read", "seems", "seemed", "lacks", "lacked")

func (r *Report) incidentLine(in Incident) Line {
	missed := "missed no record"
	if in.totals.Topics > 0 {
		missed = historytext.MissedText(in.totals)
	} else if in.hadOpenLoss {
		missed = "may have missed records, which count for an earlier incident"
	}
	line := Line{Group: in.Group, Cells: cells("had a loss without an alert, first at "+minute(in.Began), pastTense.Replace(wording.CauseState(in.Cause)), missed)}
	if in.Severity == "" {
		return line
	}
	lasted := duration(in.Ended.Or(r.At.Or(0)).Sub(in.Began.Or(0)))
	if !in.Ended.IsKnown() {
		lasted += " so far"
	}
	if in.IsInexact {
		lasted += ", with entries dropped"
	}
	what := sentence.Join(" on ", sentence.Words("had an incident with "+nouns[in.Severity]), historytext.TopicsText(in.topics))
	line.Cells[0] = sentence.Format("%s from "+minute(in.Began)+" for "+lasted, what)
	return line
}

func (g Group) line() Line {
	lag := duration(g.LagMs.Or(0))
	if g.LagIsLowerBound {
		lag = "at least " + lag
	}
	if g.LagMarginMs > 0 {
		lag += " ± " + duration(g.LagMarginMs)
	}
	if g.LagIsUpperBound {
		lag = "up to " + lag
	}
	now := "is " + lag + " behind"
	if g.FallsBehind {
		now += " and falling further behind"
	}
	switch {
	case g.keepsUp:
		now = "keeps up"
	case !g.LagMs.IsKnown():
		now = "has an unknown lag"
	case g.BehindSince.IsKnown():
		now += ", and has lagged since " + minute(g.BehindSince)
	case g.LagIsUpperBound:
		now += ", with " + human.Count(g.Unread, "unread record")
	}
	return Line{Group: g.Group, Cells: []sentence.Text{sentence.Words(now), g.outage(), g.remarks()}, isHealthy: g.keepsUp && !g.IdleSince.IsKnown()}
}

// remarks returns what follows a group's figures.
func (g Group) remarks() sentence.Text {
	var all []sentence.Text
	if g.isPartial {
		_, reason, _ := strings.CutLast(": "+g.Unknown, ": ") // The group's ID comes first, and is not escaped.
		all = append(all, sentence.Words("may survive less than its limits allow, because "+reason))
	}
	if g.RecordAgeMs > 0 {
		all = append(all, sentence.Words("reads records that are "+duration(g.RecordAgeMs)+" old by their timestamps"))
	}
	if wasLarger := g.LargestLagMs > g.LagMs.Or(0) && duration(g.LargestLagMs) != duration(g.LagMs.Or(0)); wasLarger {
		all = append(all, sentence.Words("had its largest lag, "+duration(g.LargestLagMs)+", at "+minute(g.LargestLagAt)))
	}
	for _, may := range g.MayRead[:min(len(g.MayRead), maxNames)] {
		all = append(all, sentence.Format("only may read %s, because "+may.Reason, sentence.Name(may.Topic)))
	}
	if g.IdleSince.IsKnown() {
		all = append(all, sentence.Words("seems dead, because it has shown no member and no progress since "+minute(g.IdleSince)))
	}
	return sentence.Join(". It ", all...)
}

// outage says which outage the group survives, and what ends it.
func (g Group) outage() sentence.Text {
	survives := "survives an outage of " + outageLength(g.survives)
	switch {
	case g.LimitedBy == "" && g.isPartial:
		return sentence.Words("survives an outage of unknown length")
	case g.LimitedBy == "":
		return sentence.Words("has no known limit to an outage")
	case g.survives < 1000:
		survives = "survives no outage"
	case g.isPartial:
		survives = "survives an outage of at most " + outageLength(g.survives)
	}
	if g.QuietOn != "" {
		return sentence.Format(survives+", limited by the expiry of its offset on %s, because "+capacity.QuietRemedy, sentence.Name(g.QuietOn))
	}
	if g.LimitedBy == capacity.ByOffsetsExpiry {
		return sentence.Words(survives + ", limited by the expiry of its offsets")
	}
	return sentence.Format(survives+", limited by "+g.LimitedBy+" on %s", sentence.Name(g.LimitedOn))
}

// outageLength writes a time in words. It rounds down, to hours from a day on and to minutes from a minute on.
func outageLength(length model.Millis) string {
	const minute, hour, day = 60_000, 3_600_000, 86_400_000
	large, small := model.Millis(hour), model.Millis(minute)
	if length >= day {
		large, small = day, hour
	}
	whole, rest := length/large*large, length%large/small*small
	switch {
	case whole > 0 && rest > 0:
		return human.Words(whole) + " " + human.Words(rest)
	case whole+rest > 0:
		return human.Words(whole + rest)
	}
	return human.Duration(length)
}

func (t Topic) line() Line {
	figures := t.Fit.Cells()
	var fit, unread, idle string
	switch t.Fit.Fit {
	case capacity.TooShort.String():
		fit = "is too short for an outage of " + human.Words(model.MillisOf(query.DefaultOutage)) + " (" + clauses(figures.Needs, figures.DiskChange, t.Fit.Reason) + ")"
	case capacity.CanShorten.String():
		fit = "could be shorter (" + figures.Needs + ", " + figures.DiskChange + ")"
	}
	if t.HasNoReader {
		unread = "has no known reader"
	}
	if t.IdleMs > 0 {
		idle = "has got no record for " + duration(t.IdleMs)
	}
	disk := "takes " + figures.Disk
	if !t.Fit.Disk.IsKnown() {
		disk = "has an unknown size"
	}
	return Line{Topic: t.Fit.Topic, Cells: cells(clauses(fit, unread, idle), disk)}
}
