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

// A section has at most this many lines, so that the report on a team of ten groups fits on one screen.
const (
	maxGroups = 10
	maxOthers = 5
)

// Section is a heading with a list. Remark follows the list, and is about the page of the manual at Path, if that is set.
type Section struct {
	ID, Title    string
	Lines        []Line
	Remark, Path string
}

// Line is about a topic, or else about a group, whose ID may be empty.
type Line struct {
	Group, Topic string
	Text         sentence.Text // Text follows the name.
}

// Title says whom the report is for.
func (r *Report) Title() sentence.Text {
	title := sentence.Format("Kafka retention on %s", sentence.Name(r.Cluster))
	for i, values := range []model.Selection{r.selector.Owners, r.selector.Groups, r.selector.Topics, r.selector.Searches} {
		if len(values) > 0 {
			label := [...]string{"owner", "group", "topic", "search"}[i]
			title = sentence.Format("%s, "+label+" %s", title, sentence.Name(human.List(values, maxOthers)))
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
	groups := section("groups", "Groups", r.Groups, maxGroups, Group.line)
	if slices.ContainsFunc(r.Groups, func(g Group) bool { return g.IdleSince.IsKnown() }) {
		groups.Remark = strings.TrimSpace(groups.Remark + " That a group is dead is a guess, so ask before you retire it.")
		groups.Path = "docs/guide/on-call.md#retire-a-group"
	}
	topics := section("topics", "Topics", r.Topics, maxOthers, Topic.line)
	if slices.ContainsFunc(r.Topics, func(t Topic) bool { return t.Fit.Fit == capacity.CanShorten.String() }) {
		topics.Remark = strings.TrimSpace(topics.Remark + " " + answers.ShorteningWarning)
	}
	return slices.DeleteFunc([]Section{
		section("alerts", "Open alerts", r.Alerts, maxOthers, r.alertLine),
		section("incidents", "Incidents", r.Incidents, maxOthers, r.incidentLine),
		groups, topics,
	}, func(s Section) bool { return len(s.Lines) == 0 })
}

func section[T any](id, title string, items []T, limit int, lineOf func(T) Line) Section {
	s := Section{ID: id, Title: title}
	for _, item := range items[:min(len(items), limit)] {
		s.Lines = append(s.Lines, lineOf(item))
	}
	if len(items) > limit {
		s.Remark = "These are the first " + human.Int(limit) + " of " + human.Int(len(items)) + ". The JSON has all."
	}
	return s
}

// Markdown returns the report for a chat. Its URLs stand bare, because some chats have no syntax for links.
func (r *Report) Markdown() string {
	var out strings.Builder
	fmt.Fprintf(&out, "## %s\n\n%s\n", r.Title().Markdown(), r.Summary())
	for _, s := range r.Sections() {
		fmt.Fprintf(&out, "\n### %s\n\n", s.Title)
		for _, line := range s.Lines {
			fmt.Fprintf(&out, "- %s %s\n", sentence.Name(cmp.Or(line.Topic, human.Name(line.Group))).Markdown(), line.Text.Markdown())
		}
		if s.Path != "" && r.address != "" {
			s.Remark += " See " + r.address + "/" + s.Path
		}
		if s.Remark != "" {
			fmt.Fprintf(&out, "\n%s\n", s.Remark)
		}
	}
	fmt.Fprintf(&out, "\n%s\n", strings.Join(r.Notes, " "))
	return out.String()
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

func causeClause(cause verdict.Cause) string {
	if cause == "" {
		return ""
	}
	return `with the cause "` + wording.Cause(cause) + `"`
}

func (r *Report) alertLine(a Alert) Line {
	where := sentence.Name(cmp.Or(a.Topic, "its topics"))
	if a.Topics > 1 {
		where = sentence.Format("%s and "+human.Count(a.Topics-1, "other topic"), where)
	}
	left := wording.TimeLeft(a.verdict, a.loss, r.At.Or(0))
	if a.loss == "" && a.Deadline.Or(0) != model.Forever {
		left = "time left if nothing changes: " + left
	}
	facts := clauses(wording.Loss(a.loss), left, causeClause(a.verdict.Cause))
	return Line{Group: a.Group, Text: sentence.Format("%s on %s with %s: %s.", sentence.Words(verbs[a.Severity]), where, sentence.Words(string(a.verdict.Alerts[0].Name)), sentence.Words(facts))}
}

// These put a severity into words.
var (
	verbs = map[alertconfig.Severity]string{alertconfig.Warning: "warns", alertconfig.Critical: "pages"}
	nouns = map[alertconfig.Severity]string{alertconfig.Warning: "a warning", alertconfig.Critical: "a page"}
)

func (r *Report) incidentLine(in Incident) Line {
	missed := "It missed no record."
	if in.totals.Topics > 0 {
		missed = "It " + historytext.MissedText(in.totals) + "."
	} else if in.hadOpenLoss {
		missed = "The records that it may have missed count for an earlier incident."
	}
	if in.Severity == "" {
		return Line{Group: in.Group, Text: sentence.Words("had a loss without an alert, first at " + minute(in.Began) + ". " + missed)}
	}
	lasted := duration(in.Ended.Or(r.At.Or(0)).Sub(in.Began.Or(0)))
	if !in.Ended.IsKnown() {
		lasted += " so far"
	}
	if in.IsInexact {
		lasted += ", with entries dropped"
	}
	what := sentence.Join(" on ", sentence.Words("had an incident with "+nouns[in.Severity]), historytext.TopicsText(in.topics))
	facts := clauses("from "+minute(in.Began)+" for "+lasted, causeClause(in.Cause))
	return Line{Group: in.Group, Text: sentence.Join(" ", what, sentence.Words(facts+". "+missed))}
}

func (g Group) line() Line {
	lag := duration(g.LagMs.Or(0))
	if g.LagIsLowerBound {
		lag = "at least " + lag
	}
	if g.LagIsUpperBound {
		lag = "up to " + lag
	}
	if g.LagMarginMs > 0 {
		lag += " ± " + duration(g.LagMarginMs)
	}
	now := "is " + lag + " behind."
	switch {
	case g.keepsUp:
		now = "keeps up."
	case !g.LagMs.IsKnown():
		now = "has an unknown lag."
	case g.BehindSince.IsKnown():
		now = "is " + lag + " behind, and has lagged since " + minute(g.BehindSince) + "."
	case g.LagIsUpperBound:
		now = "is " + lag + " behind, with " + human.Count(g.Unread, "unread record") + "."
	}
	if g.RecordAgeMs > 0 {
		now += " By their timestamps, its records are " + duration(g.RecordAgeMs) + " old."
	}
	if wasLarger := g.LargestLagMs > g.LagMs.Or(0) && duration(g.LargestLagMs) != duration(g.LagMs.Or(0)); wasLarger {
		now += " Its largest lag was " + duration(g.LargestLagMs) + ", at " + minute(g.LargestLagAt) + "."
	}
	survives := duration(g.survives)
	if g.isPartial {
		survives = "at most " + survives
	}
	outage := sentence.Format("It may be down for %s, by %s on %s.", sentence.Words(survives), sentence.Words(g.LimitedBy), sentence.Name(g.LimitedOn))
	switch {
	case g.LimitedBy == capacity.ByOffsetsExpiry:
		outage = sentence.Words("It may be down for " + survives + ", until its offsets expire.")
	case g.LimitedBy == "" && g.isPartial:
		outage = sentence.Words("How long it may be down is unknown.")
	case g.LimitedBy == "":
		outage = sentence.Words("No limit is known to end an outage.")
	}
	return Line{Group: g.Group, Text: sentence.Join(" ", append([]sentence.Text{sentence.Words(now), outage}, g.remarks()...)...)}
}

// remarks returns the sentences that follow a group's figures.
func (g Group) remarks() (all []sentence.Text) {
	if g.QuietOn != "" {
		all = append(all, sentence.Format("That is on %s, because "+capacity.QuietRemedy+".", sentence.Name(g.QuietOn)))
	}
	for _, may := range g.MayRead[:min(len(g.MayRead), maxOthers)] {
		all = append(all, sentence.Format("It only may read %s, because "+may.Reason+".", sentence.Name(may.Topic)))
	}
	if g.IdleSince.IsKnown() {
		all = append(all, sentence.Words("It seems dead, because it has shown no member and no progress since "+minute(g.IdleSince)+"."))
	}
	return all
}

func (t Topic) line() Line {
	cells := t.Fit.Cells()
	var fit, unread, idle string
	switch t.Fit.Fit {
	case capacity.TooShort.String():
		fit = "is too short for an outage of " + duration(model.MillisOf(query.DefaultOutage)) + " (" + clauses(cells.Needs, cells.DiskChange, t.Fit.Reason) + ")"
	case capacity.CanShorten.String():
		fit = "could be shorter (" + cells.Needs + ", " + cells.DiskChange + ")"
	}
	if t.HasNoReader {
		unread = "has no known reader"
	}
	if t.IdleMs > 0 {
		idle = "has got no record for " + duration(t.IdleMs)
	}
	return Line{Topic: t.Fit.Topic, Text: sentence.Words(clauses(fit, unread, idle) + ". Disk space: " + cells.Disk + ".")}
}
