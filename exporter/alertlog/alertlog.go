// Package alertlog logs the warnings and pages about groups when the rules would send them, and the other entries of the
// groups' histories. It is for teams that alert on logs. Package history decides what has happened, and this one how often
// it is logged.
package alertlog

import (
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

const (
	// maxLines is the most lines about alerts in one poll. Those that are left out follow in the next polls. It is also the
	// most lines for other entries.
	maxLines = 100
	// repeatEvery is how often an open page is logged, because log monitors count the lines in a window.
	repeatEvery = 5 * time.Minute
)

// Log is not safe for concurrent use.
type Log struct {
	logger     *slog.Logger
	statusPage string
	open       map[subject]*line
}

type subject struct{ group, owner string }

// New returns a log whose links lead to the exporter at a URL.
func New(logger *slog.Logger, exporterURL string) *Log {
	return &Log{logger, strings.TrimSuffix(exporterURL, "/"), map[subject]*line{}}
}

// Update logs what a poll has changed.
func (l *Log) Update(r *engine.Result, login shell.Login) {
	now := r.History.At
	l.writeEntries(r.History.New)
	for _, firing := range r.History.Firing {
		if firing.Decision == nil {
			continue
		}
		key := subject{firing.Group, firing.Owner}
		if l.open[key] == nil {
			l.open[key] = &line{}
		}
		l.open[key].Firing = asServed(firing, r.Incidents)
	}
	for _, due := range l.due(now) {
		l.write(due, login, now)
	}
}

// asServed gives an alert the message, the topic and the deadline that Prometheus gets, if that is about the whole group.
func asServed(f history.Firing, incidents verdict.Incidents) history.Firing {
	if a := incidents.AboutGroup(f.Group, f.Owner, f.Severity, f.Alert, f.Reason); a != nil {
		f.Topic, f.Deadline, f.Decision = a.Decision.Several.Urgent, a.Deadline.Or(model.Forever), a.Decision
	}
	return f
}

// writeEntries leaves out the entries about alerts, which have their own lines, and the last loss, which keeps changing. It
// also leaves out those about the exporter, which many groups share.
func (l *Log) writeEntries(entries []history.NewEntry) {
	count := 0
	for i := range entries {
		e := &entries[i]
		switch e.Kind {
		case history.Warned, history.Paged, history.PageEnded, history.AlertsEnded, history.LastLoss, history.Began, history.Gap:
			continue
		}
		count++
		if count <= maxLines {
			l.logger.Info("New entry in a group's history", "event", e.Kind, "group", e.Group, "topics", e.Topics.Count,
				"at", e.At.String(), "link", l.link(e.Group), "message", historytext.Of(&e.Entry).String())
		}
	}
	if count > maxLines {
		l.logger.Info("Further entries are only in the groups' histories", "count", count-maxLines)
	}
}

// due returns the alerts that get a line now. New pages go first. Repeats share the rest with the other changes, so
// that neither waits for ever.
func (l *Log) due(now model.Instant) []*line {
	var pages, repeats, others []*line
	for _, open := range l.open {
		switch event := open.event(now); {
		case event == none:
		case event == repeated:
			repeats = append(repeats, open)
		case event != ended && open.IsPage():
			pages = append(pages, open)
		default:
			others = append(others, open)
		}
	}
	for _, list := range [][]*line{pages, repeats, others} {
		slices.SortFunc(list, compare)
	}
	half := min(len(repeats), maxLines/2)
	all := slices.Concat(pages, repeats[:half], others, repeats[half:])
	return all[:min(len(all), maxLines)]
}

func (l *Log) write(a *line, login shell.Login, now model.Instant) {
	event := a.event(now)
	attributes := []any{
		"event", event, "severity", a.Severity, "alert", a.Alert, "group", a.Group, "topic", a.Topic, "owner", a.Owner,
		"cause", a.Decision.Cause, "link", l.link(a.Group),
	}
	if event == ended {
		l.logger.Info("Alert has ended", attributes...)
		delete(l.open, subject{a.Group, a.Owner})
		return
	}
	if a.Deadline != model.Forever {
		attributes = append(attributes, "deadline", a.Deadline.String())
	}
	l.logger.Warn("Alert is firing", append(attributes, "topics", a.Topics, "message", wording.Message(a.Decision, login))...)
	a.logged, a.loggedAt = a.kind(), now
}

func (l *Log) link(group string) string {
	return l.statusPage + "/group?name=" + url.QueryEscape(group)
}
