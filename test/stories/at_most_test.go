package stories

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/web/lag"
	"kafka-retention-exporter/web/statuspage"
)

func TestATimeLeftThatIgnoresRetentionBytesSaysAtMost(t *testing.T) {
	s := played(t, "topic orders retention.ms=1d retention.bytes=1GiB segment.ms=1h\ngroup billing orders\npoll 5m\nunreadable sizes\n1h stop billing\n15h end\n")
	result := s.Exporter.Engine.Last()
	var check strings.Builder
	if err := query.Check(result, s.Now, query.NoHorizon, query.Filter{}, true).Collect().Summary(&check, s.Now); err != nil {
		t.Fatal(err)
	}
	current := new(view.Cache).At(view.NewState(0).With(result), view.Freshness{Now: s.Now, MaxAge: engine.MaxAge(s.Poll)})
	pages := statuspage.New(statuspage.Config{
		View: func() *view.View { return current }, Now: func() model.Instant { return s.Now }, PollInterval: s.Poll.Duration(),
		Logs: func(string, model.Instant) []forecast.Log { return nil }, Lags: func() *lag.History { return new(lag.History) },
	})
	get := func(serve http.HandlerFunc, target string) string {
		response := httptest.NewRecorder()
		serve(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, target, nil))
		return response.Body.String()
	}
	timeLeft := regexp.MustCompile(`(at most )?\b10h \d+m\b`)
	for output, text := range map[string]string{
		"check":                check.String(),
		"the list":             get(pages.ServeList, "/"),
		"the group's page":     get(pages.ServeGroup, "/group?name=billing"),
		"the partition's page": get(pages.ServePair, "/pair?group=billing&topic=orders&partition=0"),
	} {
		found := timeLeft.FindAllStringSubmatchIndex(text, -1)
		if len(found) == 0 {
			t.Errorf("%s has no time left:\n%s", output, text)
		}
		for _, at := range found {
			if at[2] < 0 {
				t.Errorf("%s gives a time left without \"at most\": %s", output, text[max(0, at[0]-120):at[1]])
			}
		}
	}
}
