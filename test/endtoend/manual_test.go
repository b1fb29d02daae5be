package endtoend

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/helpers/tier"
)

const root = "../.."

// TestManual checks the README and docs against the binary, without a broker.
// integration.TestReadmeCommands runs the README's commands against one.
func TestManual(t *testing.T) {
	tier.Run(t)
	t.Setenv("PATH", filepath.Dir(Build(t))+":"+os.Getenv("PATH"))
	dir := exampleFiles(t)
	flagName := regexp.MustCompile(`--[a-z][a-z.-]*[a-z]`)
	flags := flagName.FindAllString(strings.ReplaceAll(shell(t, dir, "kafka-retention-exporter --help-long"), "--[no-]", "--"), -1)
	otherProgram := regexp.MustCompile(`kafka-[a-z-]+\.sh|--operation|test/full|examples/demo|promtool|amtool|helm |kubectl |aws s3 |rsync |git |jq |docker |sha256sum|systemctl|--allowNonRestoredState|--rules\.alert\.`)

	pages, err := filepath.Glob(root + "/docs/*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	for _, page := range append(pages, "README.md", "../README.md", "../CONTRIBUTING.md") {
		page = strings.TrimPrefix(page, root+"/docs/")
		text := ManualPage(t, page)
		for _, command := range Commands(text) {
			checkCommand(t, dir, command)
		}
		for _, name := range regexp.MustCompile(`:?\bkafka_retention_[a-z_]+[a-z]\b`).FindAllString(text, -1) {
			recorded := name[0] == ':'
			if !recorded && !slices.ContainsFunc(metrics.Families(), func(f metrics.Family) bool { return f.Name == name }) {
				t.Errorf("%s names the unknown metric %s", page, name)
			}
		}
		withoutContinuations := strings.ReplaceAll(text, "\\\n", "")
		for line := range strings.Lines(withoutContinuations) {
			for _, name := range flagName.FindAllString(line, -1) {
				if !slices.Contains(flags, name) && !otherProgram.MatchString(line) {
					t.Errorf("%s names the unknown flag %s", page, name)
				}
			}
		}
	}
}

// checkCommand runs a command of the exporter as far as it can without a broker.
func checkCommand(t *testing.T, dir, command string) {
	t.Helper()
	args, ours := strings.CutPrefix(command, "kafka-retention-exporter ")
	switch {
	case !ours:
	case strings.HasPrefix(args, "rules"):
		command = regexp.MustCompile(`[>|].*`).ReplaceAllString(command, "")
		if !strings.Contains(shell(t, dir, command), "alert: KafkaRetentionLossPredicted") {
			t.Errorf("%s printed no rules", command)
		}
	case strings.HasPrefix(args, "--"):
		shell(t, dir, strings.TrimSuffix(command, " --config.check")+" --config.check")
	default:
		shell(t, dir, command+" --help")
	}
}

// exampleFiles returns a directory with the files that the manual's commands read.
func exampleFiles(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"config.yml":        YAMLExample(t, ManualPage(t, "reference/configuration.md"), "kafka"),
		"overrides.yml":     YAMLExample(t, ManualPage(t, "reference/verdict.md"), "overrides"),
		"client.properties": "bootstrap.servers=kafka-1:9092\n",
		"password.txt":      "secret",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func shell(t *testing.T, dir, command string) (output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%s: %v\n%s", command, err, out)
	}
	return string(out)
}
