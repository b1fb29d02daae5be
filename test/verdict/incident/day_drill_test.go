package incident

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
)

var pagerTest = regexp.MustCompile("(?s)To test a team's pager, put `(.*?)`.*?```sh\n(.*?)```\n\nTo end the test page")

// pagerTestOfTheGuide returns the entry for the overrides and the commands with which the guide tests a pager.
func pagerTestOfTheGuide(t *testing.T) (entry, commands string) {
	quoted := pagerTest.FindStringSubmatch(endtoend.ManualPage(t, groupsPage))
	if quoted == nil {
		t.Fatalf("%s has no test of a team's pager", groupsPage)
	}
	return quoted[1], strings.ReplaceAll(quoted[2], "```\n\n```sh\n", "")
}

// The first day takes most of an hour, so this test shows sooner that it can no longer read the guide.
func TestThePagerTestOfTheGuideCanBePasted(t *testing.T) {
	entry, commands := pagerTestOfTheGuide(t)
	if !strings.Contains(entry, "required: true") || strings.Contains(commands, "```") {
		t.Errorf("the entry is %q, and the commands are:\n%s", entry, commands)
	}
}

// aTeamTestsItsPager pastes the entry and the commands of the guide, and ends the page as that says.
func aTeamTestsItsPager(t *testing.T, p programs) {
	entry, commands := pagerTestOfTheGuide(t)
	overrides := filepath.Join(t.TempDir(), "overrides.yml")
	write := func(entry string) { harness.Must(t, os.WriteFile(overrides, []byte("overrides:\n  "+entry), 0o600)) }
	write(entry)

	time.Sleep(7 * time.Minute) // The other scenes must fill their brokers in time.
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	d.monitor = d.followFirstDay([]string{overridesFlag + overrides})
	harness.Must(t, os.WriteFile(filepath.Join(d.workDir, "admin.properties"), nil, 0o600)) // This broker needs no login.
	pasted := time.Now()
	d.run(commands)
	d.expect(paymentsPager, pasted, 10*time.Minute, "page-test", "has deleted 40 offsets")

	write(strings.Replace(entry, "required: true", "required: false", 1))
	wait.Until(t, 9*time.Minute, "the page ends", func() bool { return slices.ContainsFunc(d.sent(paymentsPager), resolved) })
}
