// Package alertlog logs the warnings and pages about groups when the rules would send them. It is for teams that
// alert on logs.
package alertlog

import (
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

const (
	// maxLines is the most lines of one poll. Those that are left out follow in the next polls.
	maxLines = 100
	// repeatEvery is how often an open page is logged, because log monitors count the lines in a window.
	repeatEvery = 5 * time.Minute
)

// Log is not safe for concurrent use.
type Log struct {
	logger     *slog.Logger
	statusPage string
	open       map[model.ReaderKey]*incident
}

// New returns a log whose links lead to the exporter at a URL.
func New(logger *slog.Logger, exporterURL string) *Log {
	return &Log{logger, strings.TrimSuffix(exporterURL, "/"), map[model.ReaderKey]*incident{}}
}

// Update logs what the verdicts of a poll have changed.
func (l *Log) Update(verdicts []verdict.Verdict, login wording.Login, now model.Instant) {
	for i := range verdicts {
		l.observe(&verdicts[i], now)
	}
	for _, in := range l.due(now) {
		l.write(in, login, now)
	}
}

func (l *Log) observe(v *verdict.Verdict, now model.Instant) {
	key := v.Key()
	for i := range v.Alerts {
		a, in := &v.Alerts[i], l.open[key]
		isFiring := in != nil && in.isHeld(now) && in.alert.severity == a.Severity && in.alert.name == a.Name
		if a.Severity == alertconfig.Info || !isFiring && !verdict.HasWaited(a, now) {
			continue
		}
		if in == nil {
			in = &incident{ReaderKey: key}
			l.open[key] = in
		}
		in.update(a, v.Owner, now)
		return // The most urgent alert that fires stands for the others.
	}
}

// due returns the incidents that get a line now. New pages go first. Repeats share the rest with the other changes, so
// that neither waits for ever.
func (l *Log) due(now model.Instant) []*incident {
	var pages, repeats, others []*incident
	for _, in := range l.open {
		switch event := in.event(now); {
		case event == none:
		case event == repeated:
			repeats = append(repeats, in)
		case event != ended && in.isPage():
			pages = append(pages, in)
		default:
			others = append(others, in)
		}
	}
	for _, list := range [][]*incident{pages, repeats, others} {
		slices.SortFunc(list, compare)
	}
	half := min(len(repeats), maxLines/2)
	all := slices.Concat(pages, repeats[:half], others, repeats[half:])
	return all[:min(len(all), maxLines)]
}

func (l *Log) write(in *incident, login wording.Login, now model.Instant) {
	a, event := &in.alert, in.event(now)
	attributes := []any{
		"event", event, "severity", a.severity, "alert", a.name, "group", in.Group, "topic", in.Topic, "owner", in.owner,
		"cause", a.decision.Cause, "link", l.statusPage + "/group?name=" + url.QueryEscape(in.Group),
	}
	if event == ended {
		l.logger.Info("Alert has ended", attributes...)
		delete(l.open, in.ReaderKey)
		return
	}
	if a.deadline != model.Forever {
		attributes = append(attributes, "deadline", a.deadline.String())
	}
	l.logger.Warn("Alert is firing", append(attributes, "message", wording.Message(a.decision, login))...)
	in.logged, in.loggedAt = a.asLogged(), now
}
