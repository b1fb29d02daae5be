package incident

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
)

const (
	firstDayPage  = "guide/first-day.md"
	groupsPage    = "guide/groups.md"
	serveCommand  = "kafka-retention-exporter --command-config=client.properties "
	overridesFlag = "--alerts.overrides="
)

// firstDayFlags writes the overrides file of the manual's first day, and returns the flags with which that page starts
// the exporter. Each call has its own directory for the overrides and the state file, which a restart with these flags finds again.
func firstDayFlags(t *testing.T) (flags []string) {
	t.Helper()
	page, dir := endtoend.ManualPage(t, firstDayPage), t.TempDir()
	commands := endtoend.Commands(page)
	i := slices.IndexFunc(commands, func(command string) bool { return strings.HasPrefix(command, serveCommand) })
	if i < 0 {
		t.Fatalf("%s does not start the exporter", firstDayPage)
	}
	for flag := range strings.FieldsSeq(strings.TrimPrefix(commands[i], serveCommand)) {
		if file, found := strings.CutPrefix(flag, overridesFlag); found {
			path := filepath.Join(dir, file)
			harness.Must(t, os.WriteFile(path, []byte(endtoend.YAMLExample(t, page, "overrides")), 0o600))
			flag = overridesFlag + path
		}
		flags = append(flags, flag)
	}
	return append(flags, "--state.file="+filepath.Join(dir, "state"))
}

// followFirstDay starts the exporter, and then a Prometheus with the rules. All timings are the defaults.
// When the scene ends, it checks that the notifications were about open alerts.
func (in *incident) followFirstDay(flags []string) *monitor {
	m := startMonitor(in.t, in.programs.exporter, in.kafka.Addresses(), defaultTiming, flags...)
	in.t.Cleanup(m.wantOnlyOpenAlerts)
	return m
}

// An owner is a label, so one that is added after the rules are loaded resolves the group's alerts.
func TestOwnersAreSetBeforeTheRulesAreLoaded(t *testing.T) {
	page := endtoend.ManualPage(t, firstDayPage)
	rest := page
	for _, step := range []string{"\n$ " + serveCommand, "\n    owner: ", "\n$ kafka-retention-exporter rules >"} {
		var found bool
		if _, rest, found = strings.Cut(rest, step); !found || strings.Count(page, step) != 1 {
			t.Fatalf("%s must have %q once, after the step before it", firstDayPage, step)
		}
	}
	if strings.Contains(rest, "owner:") || strings.Contains(rest, "overrides") {
		t.Errorf("%s sets owners or overrides after it has loaded the rules", firstDayPage)
	}
	flags := firstDayFlags(t)
	if !slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, overridesFlag) }) {
		t.Errorf("the exporter starts without the overrides: %v", flags)
	}
}
