package api_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/verdict/plan"
)

func TestRecoveryHasThePlanAndItsPoll(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		body := getJSON[answers.Recovery](r, "/api/v1/recovery?group=skipped")
		if body.ClusterID == "" || body.Answer().Interval != 30*time.Second || body.Stale || body.Polled != body.Now {
			t.Errorf("the poll is described wrongly: %+v", body)
		}
		groupPlan := body.Plan()
		commits, _ := groupPlan.Commits(plan.Choice{Rewind: true})
		if len(commits) != 2 || commits[0].To != 10 || len(groupPlan.Raises) != 1 {
			t.Fatalf("%+v", groupPlan)
		}
		advised := getJSON[answers.Check](r, "/api/v1/check?group=skipped").Verdicts[0].Steps[0].Command
		if planned := groupPlan.Raises[0].Change.Shell().String(); planned != advised {
			t.Errorf("the plan has %s, and the message %s", planned, advised)
		}
	})
}

func TestRecoveryAfterAFailedPollIsStale(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		for _, wait := range []time.Duration{31 * time.Second, time.Hour} {
			time.Sleep(wait)
			synctest.Wait()
			body := getJSON[answers.Recovery](r, "/api/v1/recovery?group=retention")
			if !body.Stale || body.Start.Safe || len(body.Partial) == 0 {
				t.Errorf("after %v: %+v", wait, body)
			}
		}
	})
}

func TestRecoveryNeedsAGroupThatIsWatched(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		for query, want := range map[string]struct {
			status int
			text   string
		}{
			"":                {http.StatusBadRequest, "group is missing"},
			"group=a%0Ab":     {http.StatusNotFound, "sees no group of that name"},
			"group=a&topic=b": {http.StatusBadRequest, "unknown parameter topic"},
		} {
			w := r.Get("/api/v1/recovery?" + query)
			if w.Code != want.status || !strings.Contains(w.Body.String(), want.text) || strings.Count(w.Body.String(), "\n") != 1 {
				t.Errorf("%q: %d %s", query, w.Code, w.Body)
			}
		}
	})
}
