package query_test

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/query"
)

var typedChanges = map[string]string{
	"retention.ms=1d":                                      "[retention.ms=86400000]",
	" retention.ms = 7 days ":                              "[retention.ms=604800000]",
	"retention.ms=9223372036854775807":                     "[retention.ms=9223372036854775807]",
	"retention.ms=unlimited":                               "[retention.ms=-1]",
	"retention.bytes=10GiB":                                "[retention.bytes=10737418240]",
	"retention.bytes=-2":                                   "[retention.bytes=-2]",
	"segment.bytes=2147483647":                             "[segment.bytes=2147483647]",
	"'retention.ms=1,retention.bytes=2'":                   "[retention.ms=1 retention.bytes=2]",
	`retention.ms="1h", segment.ms=1m,`:                    "[retention.ms=3600000 segment.ms=60000]",
	"cleanup.policy=[compact,delete],segment.ms=1":         "[cleanup.policy=[compact,delete] segment.ms=1]",
	"cleanup.policy=Compact, Delete segment.ms=1":          "[cleanup.policy=compact,delete segment.ms=1]",
	"cleanup.policy=":                                      "[cleanup.policy=]",
	"cleanup.policy=[]":                                    "[cleanup.policy=[]]",
	"retention.ms=-1,message.timestamp.type=LogAppendTime": "[retention.ms=-1 message.timestamp.type=LogAppendTime]",
}

func TestParseChanges(t *testing.T) {
	for text, want := range typedChanges {
		if got, err := query.ParseChanges([]string{text}); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%q: have %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestParseChangesNamesTheCause(t *testing.T) {
	for text, want := range map[string]string{
		"":                                      "want name=value",
		"retention.ms":                          "want name=value",
		"retention.ms=":                         "retention.ms: the value is empty",
		"retention.ms=1,000":                    "not a duration",
		"retention.ms=1GB":                      "unknown unit",
		"retention.ms=-2":                       "the minimum is -1",
		"retention.bytes=-5GB":                  "is negative",
		"segment.bytes=10737418240":             "the maximum is 2147483647",
		"segment.bytes=2GiB":                    "the maximum is 2147483647",
		"cleanup.policy=keep":                   "want delete, compact",
		"log.retention.hours=24":                "(did you mean retention.ms?); want one of retention.ms, retention.bytes",
		"segment.ms=1,ssl.key.password=hunter2": "unsupported config ssl.key.password",
	} {
		if _, err := query.ParseChanges([]string{text}); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: have %v, want %q", text, err, want)
		}
	}
}

// With --from, the exporter parses the printed form of each change again.
func FuzzChangesRoundTrip(f *testing.F) {
	for text := range typedChanges {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		changes, _ := query.ParseChanges([]string{text})
		for _, c := range changes {
			if again, err := query.ParseChanges([]string{c.String()}); err != nil || len(again) != 1 || again[0].String() != c.String() {
				t.Errorf("%v became %v, %v", c, again, err)
			}
		}
	})
}
