package compat

import (
	"context"
	"encoding/json"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/openapitest"
	"kafka-retention-exporter/test/helpers/tier"
)

// The incident has most kinds of alert, loss, plan and raise, so its answers have most of the optional fields.
func TestAnswersDuringTheIncidentMatchTheOpenAPIFile(t *testing.T) {
	tier.Run(t)
	file, err := openapitest.Parse(string(read(t, root+"/web/api/openapi.json")))
	must(t, err)
	c := &answerChecker{t: t, file: file}
	synctest.Test(t, func(t *testing.T) {
		in := newIncident(t, filepath.Join(t.TempDir(), "state"))
		in.afterMinute = func() {
			const period = 14 // minutes; the last is at the end of the incident
			if (in.minute+1)%period == 0 && in.routes != nil {
				c.checkAll(in.routes)
			}
		}
		in.play()
	})
	for _, field := range []string{
		"alert", "steps", "original_inherited", "backfill", "rewind_command", "doubt", "group_rewinds", "target", "rewind", "by_protect",
		"old_inherited", "refusal", "records_at_most", "bytes_least", "fit", "reread_records",
	} {
		if !strings.Contains(c.checked.String(), `"`+field+`":`) {
			t.Errorf("no answer has the field %s", field)
		}
	}
}

// answerChecker validates answers, and keeps their text.
type answerChecker struct {
	t       *testing.T
	file    *openapitest.File
	routes  http.Handler
	checked strings.Builder
}

// checkAll asks each route about each group and topic that has a verdict.
func (c *answerChecker) checkAll(routes http.Handler) {
	c.routes = routes
	for _, path := range []string{"losses", "check", "plan", "plan?outage=3d"} {
		c.get(path, new(any))
	}
	var forecasts struct{ Verdicts []answers.Verdict }
	c.get("forecasts", &forecasts)
	groups, topics := map[string]bool{}, map[string]bool{}
	for _, v := range forecasts.Verdicts {
		groups[v.Group], topics[v.Topic] = true, true
	}
	delete(topics, "")
	for topic := range topics {
		c.get("whatif?set=retention.ms=600000&topic="+topic, new(any))
	}
	for group := range groups {
		c.get("history?group="+group, new(any))
		c.checkRecover(group)
	}
	c.checkRollback()
}

// fixedPlan is a recovery.Plans that has one answer.
type fixedPlan recovery.Answer

func (p fixedPlan) Latest(context.Context) (recovery.Answer, error) { return recovery.Answer(p), nil }

// checkRecover validates the plan for a group, and the output of a dry run of recover.
func (c *answerChecker) checkRecover(group string) {
	var plan answers.Recovery
	c.get("recovery?group="+group, &plan)
	result := recovery.Preview(c.t.Context(), fixedPlan(plan.Answer()), recovery.Options{Group: group, Rewind: true})
	c.checkOutput("RecoverOutput", answers.RecoverReport{Result: result, Group: group, LastPlan: plan}.JSON())
}

// checkRollback validates the raised topics, and the output of a dry run of rollback.
func (c *answerChecker) checkRollback() {
	var raised answers.Rollback
	c.get("rollback", &raised)
	source := func(context.Context, rollback.Scope) (rollback.Raises, error) { return raised.Raises(), nil }
	result := rollback.Preview(c.t.Context(), source, rollback.Scope{})
	c.checkOutput("RollbackOutput", answers.RollbackReport{Result: result}.JSON())
}

// get validates the answer of a route, and decodes it.
func (c *answerChecker) get(path string, into any) {
	url := openapitest.Prefix + "/" + path
	response := get(c.routes, url)
	if err := c.file.CheckResponse(url, response); err != nil {
		c.t.Error(err)
	}
	if err := json.Unmarshal(response.Body.Bytes(), into); err != nil {
		c.t.Errorf("%s: status %d: %s", url, response.Code, response.Body)
	}
	c.checked.Write(response.Body.Bytes())
}

func (c *answerChecker) checkOutput(schema string, output any) {
	text, err := json.Marshal(output)
	if err == nil {
		err = c.file.CheckJSON(schema, text)
	}
	if err != nil {
		c.t.Errorf("%s: %v", schema, err)
	}
	c.checked.Write(text)
}
