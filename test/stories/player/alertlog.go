package player

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/alertlog"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// logCheck compares the log of alerts with a model of the rules, which sees only the series of each poll.
type logCheck struct {
	log   *alertlog.Log
	lines bytes.Buffer
	// since has when each page's series appeared, and firedAt when its rule last had a result on any topic of the group.
	since, firedAt map[pageLabels]model.Instant
}

type groupAndOwner struct{ Group, Owner string }

type pageLabels struct {
	groupAndOwner
	topic string
	name  verdict.AlertName
}

// CheckAlertLog makes a story fail if a page has no line in its poll, or if a line has no page.
func (s *Story) CheckAlertLog() {
	c := logCheck{firedAt: map[pageLabels]model.Instant{}}
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		if r.Polls == 1 {
			c.log = alertlog.New(slog.New(slog.NewJSONHandler(&c.lines, nil)), "")
		}
		c.log.Update(r, shell.NoLogin)
		firing, unlogged := c.evaluateRules(r.Verdicts, s.Now)
		for text := range bytes.Lines(c.lines.Next(c.lines.Len())) {
			var line struct{ Group, Owner, Severity, Event string }
			s.Out.Fail(json.Unmarshal(text, &line))
			if subject := (groupAndOwner{line.Group, line.Owner}); line.Severity == "critical" && line.Event != "ended" {
				delete(unlogged, subject)
				if !firing[subject] {
					s.Out.Fail(fmt.Errorf("at %s, no page fires for the line %s", judges.Clock(s.Elapsed()), text))
				}
			}
		}
		if len(unlogged) > 0 {
			s.Out.Fail(fmt.Errorf("at %s, the log lacks the pages of %v", judges.Clock(s.Elapsed()), unlogged))
		}
	})
}

func (c *logCheck) evaluateRules(verdicts []verdict.Verdict, now model.Instant) (firing, begun map[groupAndOwner]bool) {
	firing, begun = map[groupAndOwner]bool{}, map[groupAndOwner]bool{}
	since, firedBefore := map[pageLabels]model.Instant{}, maps.Clone(c.firedAt)
	for _, v := range verdicts {
		for _, a := range v.Alerts {
			if a.Severity != alertconfig.Critical {
				continue
			}
			page := pageLabels{groupAndOwner{v.Group, v.Owner}, v.Topic, a.Name}
			since[page] = cmp.Or(c.since[page], now)
			ofGroup := pageLabels{groupAndOwner: page.groupAndOwner, name: a.Name}
			wasFiring := now.Sub(firedBefore[ofGroup]) <= 5*sim.Minute
			isUrgent := a.Name == verdict.RecordsLost || a.Deadline.Or(model.Forever) < now.Add(10*sim.Minute)
			if !wasFiring && !isUrgent && now.Sub(since[page]) < 2*sim.Minute {
				continue
			}
			c.firedAt[ofGroup], firing[page.groupAndOwner] = now, true
			// An open page about a loss stands for the losses that are predicted on the group's other topics.
			loss := pageLabels{groupAndOwner: page.groupAndOwner, name: verdict.RecordsLost}
			isBesideLoss := a.Name != verdict.RecordsLost && hasLossPage(verdicts, page.groupAndOwner) && now.Sub(firedBefore[loss]) <= 5*sim.Minute
			if !wasFiring && !isBesideLoss {
				begun[page.groupAndOwner] = true
			}
		}
	}
	c.since = since
	return firing, begun
}

func hasLossPage(verdicts []verdict.Verdict, of groupAndOwner) bool {
	return slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return of == groupAndOwner{v.Group, v.Owner} && v.Severity == alertconfig.Critical && v.Alerts[0].Name == verdict.RecordsLost
	})
}
