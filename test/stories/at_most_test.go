package stories

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/query"
	"kafka-retention-exporter/test/stories/player"
)

func TestATimeLeftThatIgnoresRetentionBytesSaysAtMost(t *testing.T) {
	s := played(t, "topic orders retention.ms=1d retention.bytes=1GiB segment.ms=1h\ngroup billing orders\npoll 5m\nunreadable sizes\n1h stop billing\n15h end\n")
	result := s.Exporter.Engine.Last()
	var check strings.Builder
	if err := query.Check(result, s.Now, query.NoHorizon, query.Filter{}, true).Collect().Summary(&check, s.Now); err != nil {
		t.Fatal(err)
	}
	pages := s.Pages()
	timeLeft := regexp.MustCompile(`(at most )?\b10h \d+m\b`)
	for output, text := range map[string]string{
		"check":                check.String(),
		"the list":             player.Get(pages.ServeList, "/"),
		"the group's page":     player.Get(pages.ServeGroup, "/group?name=billing"),
		"the partition's page": player.Get(pages.ServePair, "/pair?group=billing&topic=orders&partition=0"),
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
