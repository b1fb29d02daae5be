package extremes

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/ruletest"
	"kafka-retention-exporter/test/helpers/tier"
)

var (
	addConfig      = regexp.MustCompile(`--add-config '?([^ ']*)`)
	deleteConfig   = regexp.MustCompile(`--delete-config (\S*)`)
	setting        = regexp.MustCompile(`([a-z.]+)=(\[[^]]*\]|[^,]*)`)
	emptyPartition = regexp.MustCompile(`--topic \S+:( |$)`)
	namesRecords   = regexp.MustCompile(`deletes (the records (older than|beyond|below)|everything up to) `)
)

// altered returns a topic's own config after a kafka-configs.sh command.
func altered(own config, command string) config {
	command, _, _ = strings.Cut(command, " # ")
	out := own.with()
	if found := addConfig.FindStringSubmatch(command); found != nil {
		for _, s := range setting.FindAllStringSubmatch(found[1], -1) {
			out[s[1]] = strings.Trim(s[2], "[]")
		}
	}
	if found := deleteConfig.FindStringSubmatch(command); found != nil {
		for name := range strings.SplitSeq(found[1], ",") {
			delete(out, name)
		}
	}
	return out
}

// harm returns what is wrong with a command on a topic whose own config is own, or "". text is what the
// operator reads with it.
func harm(t *topic, own config, command, text string) string {
	text = strings.Join(strings.Fields(text), " ")
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(command, w) })
	}
	switch {
	case emptyPartition.MatchString(command):
		return "it needs a partition"
	case has("--alter"):
		before, after := t.configs(own), t.configs(altered(own, command))
		if has("--add-config") && !setting.MatchString(command) {
			return "it sets nothing"
		}
		for i := range after {
			if why := after[i].rejection(); why != "" {
				return "brokers reject it: " + why
			}
			if after[i].deletesMoreThan(before[i]) && !namesRecords.MatchString(text) {
				return "it deletes records and does not name them"
			}
		}
	case has("kafka-delete-records.sh") && !namesRecords.MatchString(text):
		return "it deletes records and does not name them"
	case has("--delete ", "--delete-offsets") && !strings.Contains(text, "if it is retired"):
		return `it deletes offsets and does not say "if it is retired"`
	case has("--reset-offsets") && !has("--dry-run"):
		return "it is no dry run"
	case has("--reset-offsets") && !has("--to-earliest", "--shift-by 0 ", "--to-current", "--from-file"):
		return "it may move offsets forward"
	}
	return ""
}

// checkCommand checks command, if it is one.
func (s served) checkCommand(command, text string) {
	if !strings.Contains(command, ".sh ") {
		return
	}
	t := s.topics[topicName.FindString(command)]
	if t == nil {
		s.fail("no topic in %s", command)
	} else if why := harm(t, t.own, command, text); why != "" {
		s.fail("%s: %s", command, why)
	}
}

func TestHarmfulCommandsAreRecognized(t *testing.T) {
	const alter = "kafka-configs.sh --alter --add-config "
	tiered := config{"remote.storage.enable": "true", "local.retention.ms": "1000"}
	for command, own := range map[string]config{
		alter + "'retention.ms=1000'":                                     {},
		alter + "retention.bytes=1000000000000":                           {},
		alter + "retention.ms=9223372036854775808":                        {},
		alter + "retention.ms=999 # deletes the records older than that":  tiered,
		alter + "'cleanup.policy=[compact,delete]'":                       {"cleanup.policy": "compact"},
		alter + "segment.ms=1000":                                         {},
		"kafka-configs.sh --alter --delete-config retention.ms":           {"retention.ms": "-1"},
		"kafka-consumer-groups.sh --reset-offsets --to-latest --dry-run":  {},
		"kafka-consumer-groups.sh --reset-offsets --shift-by 5 --dry-run": {},
		"kafka-consumer-groups.sh --delete --group g":                     {},
		"kafka-consumer-groups.sh --topic app.logs: --describe":           {},
		"kafka-delete-records.sh --offset-json-file offsets.json":         {},
	} {
		if harm(&topic{}, own, command, command) == "" {
			t.Errorf("%s passes on %v", command, own)
		}
	}
}

// checkRaise requires that a verdict's command, if it changes a config, makes the topic keep more. It reports whether it is one.
func (s served) checkRaise(t *topic, command string) (isRaise bool) {
	if !strings.Contains(command, "--alter") {
		return false
	}
	s.checkCommand(command, command)
	if before, after := t.configs(t.own)[0], t.configs(altered(t.own, command))[0]; !before.deletesMoreThan(after) {
		s.fail("%s buys no time", command)
	}
	return true
}

// checkAlertCommands holds a scrape constant until the pages fire, and checks that their descriptions lead to recover.
// promtool prints descriptions only when a test fails, so this test expects no alert.
func (s served) checkAlertCommands(page string) {
	tier.Run(s.t)
	if _, err := exec.LookPath("promtool"); err != nil && os.Getenv("KRE_BROKER") != "1" {
		s.t.Skip("needs promtool, Debian package prometheus")
	}
	rules, err := filepath.Abs("../../../alerts/rules.yml")
	must(s.t, err)
	var file strings.Builder
	fmt.Fprintf(&file, "rule_files: [%q]\nevaluation_interval: 1m\ntests:\n- interval: 1m\n  input_series:\n", rules)
	for line := range strings.Lines(page) {
		if !strings.HasPrefix(line, "kafka_retention_verdict_alert{") || !strings.Contains(line, `topic="fast-`) {
			continue
		}
		end := strings.LastIndexByte(line, ' ') // A message has spaces.
		series := line[:end]
		value, err := strconv.ParseFloat(strings.TrimSpace(line[end:]), 64)
		must(s.t, err)
		value -= float64(s.now / 1000) // The value is a deadline, and promtool's clock starts at 0.
		fmt.Fprintf(&file, "  - {series: %q, values: %q}\n", series, strings.Repeat(strconv.FormatFloat(value, 'f', -1, 64)+" ", 4))
	}
	file.WriteString("  alert_rule_test:\n")
	for _, name := range []string{"LossPredicted", "RecordsLost"} {
		fmt.Fprintf(&file, "  - {eval_time: 3m, alertname: KafkaRetention%s}\n", name)
	}
	path := filepath.Join(s.t.TempDir(), "test.yml")
	must(s.t, os.WriteFile(path, []byte(file.String()), 0o600))
	out, _ := ruletest.Output(s.t, path)
	commands := 0
	for _, found := range regexp.MustCompile(`description=("(?:[^"\\]|\\.)*")`).FindAllSubmatch(out, -1) {
		description, err := strconv.Unquote(string(found[1]))
		must(s.t, err)
		s.checkText("an alert", description)
		if strings.Contains(description, ".sh ") {
			s.fail("an alert has a command of Kafka's tools: %s", description)
		}
		commands += strings.Count(description, " recover 'stopped-")
	}
	if commands < 20 {
		s.t.Errorf("only %d commands in:\n%s", commands, out)
	}
}

// recorder defines shell functions in place of Kafka's tools. Each writes its command line to file
// descriptor 3. kafka-configs.sh --describe also prints $DESCRIBED.
const recorder = `exec 3>&1 >/dev/null
kafka-configs.sh() { echo kafka-configs.sh "$@" >&3; [[ $* != *--describe* ]] || echo "$DESCRIBED"; }
kafka-consumer-groups.sh() { echo kafka-consumer-groups.sh "$@" >&3; }
kafka-delete-records.sh() { echo kafka-delete-records.sh "$@" >&3; }
`

// described returns the output of kafka-configs.sh --describe --all.
func described(own config) (text string) {
	all := own.over(brokerDefaults)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		synonyms := "STATIC_BROKER_CONFIG:log." + name + "=" + brokerDefaults[name]
		if value, set := own[name]; set {
			synonyms = "DYNAMIC_TOPIC_CONFIG:" + name + "=" + value + ", " + synonyms
		}
		text += fmt.Sprintf("  %s=%s sensitive=false synonyms={%s}\n", name, all[name], synonyms)
	}
	return text
}

// step is a shell block of a runbook, with the text since the block before it.
type step struct{ text, block string }

// steps returns the blocks of a runbook that change something or note old values.
func steps(t *testing.T, path string) (out []step) {
	page, err := os.ReadFile(path)
	must(t, err)
	for _, found := range regexp.MustCompile("(?s)(.*?)```sh[^\n]*\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		if regexp.MustCompile(`OLD=|--alter|--delete|--reset-offsets|delete-records`).MatchString(found[2]) {
			out = append(out, step{found[1], found[2]})
		}
	}
	return out
}

// follow runs steps on a topic, checks their commands, and returns the topic's own config afterwards.
// Only the variables that an alert has at every detail are set.
func follow(t *testing.T, steps []step, own config) config {
	script := recorder
	for i, s := range steps {
		script += fmt.Sprintf("echo step %d >&3\n%s", i, s.block)
	}
	shell := exec.CommandContext(t.Context(), "bash", "-uc", script)
	shell.Dir, shell.Env = t.TempDir(), []string{"PATH=" + os.Getenv("PATH"), "BOOTSTRAP=b", "TOPIC=app.logs", "GROUP=g", "DESCRIBED=" + described(own)}
	var stderr strings.Builder
	shell.Stderr = &stderr
	out, err := shell.Output()
	if (err != nil || stderr.Len() > 0) && !strings.Contains(stderr.String(), "no limit is set") {
		t.Errorf("on %v: %v: %s", own, err, &stderr)
	}
	current := 0
	for line := range strings.Lines(string(out)) {
		if _, err := fmt.Sscanf(line, "step %d", &current); err == nil {
			continue
		}
		if why := harm(&topic{}, own, strings.TrimSpace(line), steps[current].text); why != "" {
			t.Errorf("on %v, %s: %s", own, line, why)
		}
		own = altered(own, strings.TrimSpace(line))
	}
	return own
}

func TestRunbookCommands(t *testing.T) {
	const dir = "../../../alerts/runbooks/KafkaRetention"
	pages, err := filepath.Glob(dir + "*.md")
	must(t, err)
	raise := steps(t, dir+"LossPredicted.md")
	restore := raise[len(raise)-1]
	for _, own := range []config{
		{}, {"retention.ms": "0", "retention.bytes": "1"}, {"retention.ms": "-1"}, {"retention.bytes": "1000000000", "segment.ms": "86400000"},
		{"cleanup.policy": "compact"}, config{}.with("retention.bytes", largest), config{}.with("retention.ms", largest/2, "retention.bytes", noSize-1),
		{"remote.storage.enable": "true", "local.retention.ms": "1000"},
	} {
		for _, page := range pages {
			all := steps(t, page)
			if len(all) == 0 {
				continue
			}
			if strings.HasSuffix(page, "DiskFilling.md") { // it links to that step
				all = append(all, restore)
			}
			if after := follow(t, all, own); !maps.Equal(after, own) {
				t.Errorf("%s leaves %v of %v", filepath.Base(page), after, own)
			}
		}
	}
}
