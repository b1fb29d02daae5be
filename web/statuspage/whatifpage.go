package statuspage

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	queries "kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/topicconfig"
)

// trialForm is the data of the template "trial". Age and Size are retention.ms and retention.bytes as they were typed.
type trialForm struct {
	Topic, Age, Size string
	Topics           []string
	Owners           []string // These are passed on, so that the links of the answer lead back to the team.
}

// whatIfPage is the data of whatif.html.
type whatIfPage struct {
	frame
	Trial  trialForm
	Facts  []input
	Error  string
	Answer *trialAnswer // It is nil until the form has a topic and a limit.
}

type trialAnswer struct {
	Level, Verdict string
	Blocks         []answers.Block
	// Before and After are the disk space without and with the change.
	Before, After answers.DiskSpace
	SizeAge       string
	// Command and Change are empty unless the change is safe.
	Command topicconfig.Command
	Change  configChange
}

var levelByExit = map[int]string{answers.ExitSafe: "level-safe", answers.ExitRisk: "level-critical", answers.ExitUnsure: "level-warning"}

// ServeWhatIf shows what other limits would do to a topic. It sends requests to Kafka, so the page never refreshes itself.
func (p *Pages) ServeWhatIf(w http.ResponseWriter, req *http.Request) {
	params := req.URL.Query()
	s := p.scene(params)
	team := s.team()
	form := trialForm{strings.TrimSpace(params.Get("topic")), params.Get("retention.ms"), params.Get("retention.bytes"), s.topicNames(team), team.Owners}
	page := whatIfPage{frame: p.frame(s.View, "Try a retention", team), Trial: form, Facts: s.topicSummary(form.Topic)}
	page.Refresh = 0
	changes, err := limitChanges(params)
	code := http.StatusOK
	switch {
	case err != nil:
		page.Error, code = err.Error(), http.StatusBadRequest
	case form.Topic == "" && len(changes) > 0:
		page.Error, code = "the topic is missing", http.StatusBadRequest
	case len(changes) > 0:
		page.Answer = p.try(req.Context(), s, form.Topic, changes)
		question := url.Values{"topic": {form.Topic}}
		for _, change := range changes {
			question.Add("set", change.String())
		}
		page.JSONURL = "api/v1/whatif?" + question.Encode()
	}
	p.render(w, req, s.Login(), code, "whatif.html", page)
}

// limitChanges returns a change for each field of the form that is not empty.
func limitChanges(params url.Values) ([]advice.Change, error) {
	var settings []string
	for _, key := range topicconfig.Keys() {
		if value := strings.TrimSpace(params.Get(string(key))); value != "" {
			change, err := queries.NewChange(string(key), value)
			if err != nil {
				return nil, err
			}
			settings = append(settings, change.String())
		}
	}
	return queries.ParseValues(settings)
}

func (p *Pages) try(ctx context.Context, s scene, topic string, changes []advice.Change) *trialAnswer {
	result, now := s.Fresh(), p.cfg.Now()
	whatIf := queries.WhatIf(ctx, result, now, p.cfg.LogReader, queries.AskSet(topic, changes...))
	answer := &trialAnswer{Level: levelByExit[whatIf.Exit], Verdict: whatIf.Verdict(), Blocks: whatIf.Blocks(now)}
	only := queries.Filter{Topics: model.Select(topic)}
	disk := queries.Plan(result, now, only, 0, changes, capacity.PlanHorizon.Duration())
	answer.Before, answer.After = queries.Plan(result, now, only, 0, nil, 0).DiskSpace(), disk.DiskSpace()
	if readAt, isRead := answer.Before.ReadAt.Get(); isRead {
		answer.SizeAge = human.Duration(now.Sub(readAt) / second * second)
	}
	if fillsAVolume := disk.Exit == answers.ExitRisk; fillsAVolume && whatIf.Exit == answers.ExitSafe {
		answer.Level = levelByExit[answers.ExitUnsure]
	}
	if whatIf.Exit == answers.ExitSafe {
		var entries []topicconfig.Entry
		for _, change := range changes {
			entries = append(entries, topicconfig.Entry{Name: change.Name, Value: change.Value})
		}
		answer.Command = topicconfig.SetLimits(topic, s.Snapshot.Topics[topic], entries...)
		answer.Change = s.changeOf("whatif", topic, answer.Command)
	}
	return answer
}
