package stories

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// guideOnGroups returns a section of the guide's page on groups.
func guideOnGroups(t *testing.T, heading string) string {
	page, err := os.ReadFile("../../docs/guide/groups.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(page), "\n## "+heading)
	if !found {
		t.Fatalf("the guide has no heading %q", heading)
	}
	section, _, _ := strings.Cut(rest, "\n## ")
	return section
}

// lastVerdict plays a story, and returns its last verdict on a group.
func lastVerdict(t *testing.T, s *player.Story, text, group string) verdict.Verdict {
	if _, err := s.Play(text); err != nil {
		t.Fatal(err)
	}
	return player.VerdictOf(s.Exporter.Engine.Last(), group)
}

func TestTheReportFindsEachKindOfDeadGroup(t *testing.T) {
	for _, kind := range []string{"", "kip848", "assign"} {
		story := "poll 5m\ntopic orders\ngroup dead orders " + kind + "\n1h stop dead\n4d exporter start\n4d1h10m report\n4d1h10m end\n"
		if text, err := player.New().Play(story); err != nil || !strings.Contains(text, "seems dead") {
			t.Errorf("the kind %q: %v\n%s", kind, err, text)
		}
	}
}

func TestTheGuideLetsOnlyListedGroupsPage(t *testing.T) {
	examples := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(guideOnGroups(t, "Say who must read"), -1)
	file, err := alertconfig.Decode([]byte(examples[len(examples)-1][1]))
	if err != nil {
		t.Fatal(err)
	}
	settings, err := alertconfig.NewSettings(alertconfig.Default(), file.Overrides)
	if warnings := settings.Warnings(); err != nil || len(warnings) > 0 {
		t.Fatal(err, warnings)
	}
	for group, want := range map[string]verdict.Severity{"billing": alertconfig.Critical, "reports": alertconfig.Warning} {
		s := player.New()
		s.Exporter.Settings = settings
		story := "topic orders retention.ms=6h segment.ms=10m\ngroup " + group + " orders\n10m stop " + group + "\n6h end\n"
		if got := lastVerdict(t, s, story, group).Severity; got != want {
			t.Errorf("%s is %q, want %q", group, got, want)
		}
	}
}

func TestTheGuidesTestGroupPagesOnlyIfRequired(t *testing.T) {
	retention := regexp.MustCompile(`retention.ms=\d+`).FindString(guideOnGroups(t, "Test a team's pager"))
	story := "topic test rate=0 " + retention + "ms\n10m produce test 0 100\n" +
		"10m group my-test test\n10m read my-test 1\n10m10s stop my-test\n12m purge test\n14m end\n"
	for overrides, want := range map[string]verdict.Severity{
		"overrides []": alertconfig.Warning, "overrides [{group: my-test, required: true}]": alertconfig.Critical,
	} {
		if got := lastVerdict(t, player.New(), overrides+"\n"+story, "my-test"); got.Severity != want || !got.FreshLoss {
			t.Errorf("with %s, the test group is %q with the risk %q, want %q after its loss", overrides, got.Severity, got.Risk, want)
		}
	}
}
