package stories

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/alertlog"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// logCheck compares the log of alerts with a model of the rules, which sees only the series of each poll.
type logCheck struct {
	log   *alertlog.Log
	lines bytes.Buffer
	// since has when each page's series appeared, and firedAt when its rule last had a result.
	since, firedAt map[pageLabels]model.Instant
}

type groupAndTopic struct{ Group, Topic string }

type pageLabels struct {
	groupAndTopic
	name verdict.AlertName
}

// checkAlertLog makes a story fail if a page has no line in its poll, or if a line has no page.
func (s *story) checkAlertLog() {
	c := logCheck{firedAt: map[pageLabels]model.Instant{}}
	s.exporter.polled = append(s.exporter.polled, func(r *engine.Result) {
		if r.Polls == 1 {
			c.log = alertlog.New(slog.New(slog.NewJSONHandler(&c.lines, nil)), "")
		}
		c.log.Update(r.Verdicts, wording.NoLogin, s.Now)
		firing, unlogged := c.evaluateRules(r.Verdicts, s.Now)
		for text := range bytes.Lines(c.lines.Next(c.lines.Len())) {
			var line struct{ Group, Topic, Severity, Event string }
			s.out.fail(json.Unmarshal(text, &line))
			if subject := (groupAndTopic{line.Group, line.Topic}); line.Severity == "critical" && line.Event != "ended" {
				delete(unlogged, subject)
				if !firing[subject] {
					s.out.fail(fmt.Errorf("at %s, no page fires for the line %s", clock(s.Elapsed()), text))
				}
			}
		}
		if len(unlogged) > 0 {
			s.out.fail(fmt.Errorf("at %s, the log lacks the pages of %v", clock(s.Elapsed()), unlogged))
		}
	})
}

func (c *logCheck) evaluateRules(verdicts []verdict.Verdict, now model.Instant) (firing, begun map[groupAndTopic]bool) {
	firing, begun = map[groupAndTopic]bool{}, map[groupAndTopic]bool{}
	since := map[pageLabels]model.Instant{}
	for _, v := range verdicts {
		for _, a := range v.Alerts {
			if a.Severity != alertconfig.Critical {
				continue
			}
			page := pageLabels{groupAndTopic{v.Group, v.Topic}, a.Name}
			since[page] = cmp.Or(c.since[page], now)
			wasFiring := now.Sub(c.firedAt[page]) <= 5*sim.Minute
			isUrgent := a.Name == verdict.RecordsLost || a.Deadline.Or(model.Forever) < now.Add(10*sim.Minute)
			if !wasFiring && !isUrgent && now.Sub(since[page]) < 2*sim.Minute {
				continue
			}
			c.firedAt[page], firing[page.groupAndTopic] = now, true
			if !wasFiring {
				begun[page.groupAndTopic] = true
			}
		}
	}
	c.since = since
	return firing, begun
}
