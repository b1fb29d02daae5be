package selector_test

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/selector"
)

// A command that leaves out a topic of a selected group would miss a loss there.
func TestASelectedGroupNeedsEachTopicThatItMayRead(t *testing.T) {
	committed := model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{{Topic: "orders"}: {}})
	poll := &model.Snapshot{
		Topics: map[string]model.Topic{"mails": {}, "orders": {}, "refunds": {}, "unread": {}},
		Groups: map[string]model.Group{
			"billing": {Offsets: committed, Assigned: model.PartitionSet{"refunds": {0}}, Subscribed: map[string]bool{"mails": true}},
			"mirror":  {Pattern: regexp.MustCompile(".*")},
		},
	}
	for query, want := range map[string]string{
		"group=billing":             "mails orders refunds",
		"group=billing&topic=mails": "mails",
		"group=mirror":              "mails orders refunds unread",
		"group=absent":              "",
		"topic=unread":              "unread",
	} {
		params, _ := url.ParseQuery(query)
		needed := selector.Parse(params).MayNeedTopics(poll)
		maps.DeleteFunc(needed, func(_ string, isNeeded bool) bool { return !isNeeded })
		if got := strings.Join(slices.Sorted(maps.Keys(needed)), " "); got != want {
			t.Errorf("%s needs %q, want %q", query, got, want)
		}
	}
}
