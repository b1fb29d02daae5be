package acl

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
)

func TestDenialWithoutATopicName(t *testing.T) {
	missing := Denied([]model.Problem{{Stage: model.StageGroups, Class: model.ProblemTopicDenied, Cause: "TOPIC_AUTHORIZATION_FAILED", Group: "billing"}})
	if got := missing[DescribeTopics]; got.Count != 1 || len(got.Names) != 0 {
		t.Errorf("got %+v", got)
	}
	missing.AddHidden(&model.Snapshot{TopicsHidden: []string{"orders"}})
	if got := missing[DescribeTopics]; got.Count != 1 || strings.Join(got.Names, ",") != "orders" {
		t.Errorf("with a hidden topic, got %+v", got)
	}
}

func TestACLsMatchTheDocs(t *testing.T) {
	doc, err := os.ReadFile("../../docs/reference/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range append(All(), AlterTopics, ReadState, WriteState, StateConfigs, WriteTransactions, CommitGroups, CommitTopics, RaiseTopics, RecoverGroup, RecoverTopics, ListAllGroups) {
		row := regexp.MustCompile(`(?m)^\| ` + regexp.QuoteMeta(a.Name) + ` \|[^|]+\| ` + a.MSKAction + ` \|`)
		if !row.MatchString(strings.ReplaceAll(string(doc), "`", "")) {
			t.Errorf("permissions.md has no row for %q with the action %s", a.Name, a.MSKAction)
		}
	}
}
