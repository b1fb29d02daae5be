package command_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// olderExporter watches billing (at risk on orders), audit (unknown on events) and search (safe on clicks).
func olderExporter(t *testing.T, rejectsFilters bool, problems []string) command.Running {
	mux := http.NewServeMux()
	mux.HandleFunc("/api/v1/check", func(w http.ResponseWriter, req *http.Request) {
		if rejectsFilters && len(req.URL.Query()) > 1 {
			http.Error(w, "unknown parameter; this route takes within", http.StatusBadRequest)
			return
		}
		listed, _ := json.Marshal(problems)
		fmt.Fprintf(w, `{"exit": 1, "at": {"unix": 1}, "risks": [{"consumergroup": "billing", "topic": "orders"}],
			"unsure": [{"consumergroup": "audit", "topic": "events"}], "findings": [{"topic": "orders"}], "problems": %s}`, listed)
	})
	mux.HandleFunc("/api/v1/forecasts", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"findings": [{"topic": "unread"}], "pairs": [{"consumergroup": "billing", "topic": "orders"},
			{"consumergroup": "audit", "topic": "events"}, {"consumergroup": "search", "topic": "clicks"}]}`)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	running, err := command.Ask(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	return running
}

func TestFiltersApplyToAnOlderExporter(t *testing.T) {
	include := func(text string) query.Patterns { return query.Patterns{Include: regexp.MustCompile(text)} }
	safe := command.Filter{Topics: include("clicks")}
	for name, c := range map[string]struct {
		filter                command.Filter
		problems              []string
		exit, risks, findings int
	}{
		"none":                     {exit: answers.ExitRisk, risks: 1, findings: 1},
		"the group at risk":        {filter: command.Filter{Groups: include("bill")}, exit: answers.ExitRisk, risks: 1, findings: 1},
		"a named group":            {filter: command.Filter{Groups: include("search"), GroupNames: []string{"billing"}}, exit: answers.ExitRisk, risks: 1, findings: 1},
		"without the risk":         {filter: command.Filter{Topics: query.Patterns{Exclude: regexp.MustCompile("orders")}}, exit: answers.ExitUnsure},
		"a safe topic":             {filter: safe},
		"a topic without a group":  {filter: command.Filter{Topics: include("unread")}},
		"a misspelt topic":         {filter: command.Filter{Topics: include("clikcs")}, exit: answers.ExitUnsure},
		"a misspelt group":         {filter: command.Filter{Groups: include("saerch")}, exit: answers.ExitUnsure, findings: 1},
		"another topic is hidden":  {filter: safe, problems: []string{"ends: deadline", "topic secret is hidden: Describe on it is missing"}},
		"some groups are unlisted": {filter: safe, problems: []string{"some groups may be missing, since they could not be listed: deadline"}, exit: answers.ExitUnsure},
	} {
		for _, rejects := range []bool{false, true} {
			got, err := olderExporter(t, rejects, c.problems).Only(c.filter).Check(t.Context(), time.Hour)
			if err != nil || !slices.Equal([]int{got.Exit, len(got.Risks), len(got.Findings)}, []int{c.exit, c.risks, c.findings}) {
				t.Errorf("%s, rejected %t: %+v, %v", name, rejects, got, err)
			}
		}
	}
}
