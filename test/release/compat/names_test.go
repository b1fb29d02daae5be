package compat

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/cli"
	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestNames lists every name that this tree offers, and looks for those of the latest release in the list.
func TestNames(t *testing.T) {
	tier.Run(t)
	current := names{}
	current.addCommandLine(t)
	current.addRules(t)
	current.addMetrics()
	current.addJSON(t)
	current.addServed(t)
	record(t, "names.txt", []byte(strings.Join(slices.Sorted(maps.Keys(current)), "\n")+"\n"))
	if *recording != "" {
		return
	}

	var missing []string
	for line := range strings.Lines(string(read(t, latest+"/names.txt"))) {
		if name := strings.TrimSpace(line); !current[name] {
			missing = append(missing, name)
		}
	}
	for _, pattern := range explainedBreaks(t) {
		if !slices.ContainsFunc(missing, pattern.MatchString) {
			t.Errorf("breaks.txt has %s, but no such name is missing", pattern)
		}
		missing = slices.DeleteFunc(missing, pattern.MatchString)
	}
	for _, name := range missing {
		t.Errorf("released, but missing: %s", name)
	}
}

// explainedBreaks returns the patterns of breaks.txt, and checks that the changelog's top section has the text of each.
func explainedBreaks(t *testing.T) (patterns []*regexp.Regexp) {
	unreleased := strings.Split(string(read(t, root+"/CHANGELOG.md")), "\n## ")[1]
	for line := range strings.Lines(string(read(t, "testdata/breaks.txt"))) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		pattern, text, hasText := strings.Cut(strings.TrimSpace(line), "\t")
		if !hasText || !strings.Contains(unreleased, text) {
			t.Errorf("the changelog does not explain the break %s with the text %q", pattern, text)
		}
		patterns = append(patterns, regexp.MustCompile("^(?:"+pattern+")$"))
	}
	return patterns
}

// addCommandLine adds the commands, their flags and variables, and the keys of the configuration file.
func (n names) addCommandLine(t *testing.T) {
	const (
		commandName = `(?m)^  ([a-z]+(?: [a-z]+)?)(?: \(default\))?$`
		flagName    = `(?m)^ {2,6}(?:-\w, )?(--(?:\[no-\])?[\w.-]+)`
	)
	help, _ := runCommand(t, "--help")
	n.addMatches("flag", flagName, help)
	for _, command := range matches(commandName, help) {
		n["command "+command] = true
		if command != "help" {
			own, _ := runCommand(t, append(strings.Fields(command), "--help")...)
			n.addMatches("flag "+command, flagName, own+help) // every command takes the global flags
			n.addVariables(t, command)
		}
	}
	if isKey(t, "no.such.key") {
		t.Fatal("an unknown key is not reported as one")
	}
	for _, flag := range matches(flagName, help) {
		if key := strings.TrimPrefix(flag[2:], "[no-]"); isKey(t, key) {
			n["key "+key] = true
		}
	}
}

// addVariables adds the variables that a command looks up. It has no brokers, so it ends without connecting.
func (n names) addVariables(t *testing.T, command string) {
	lookup := func(name string) (string, bool) {
		if strings.HasPrefix(name, "KAFKA_") {
			n["variable "+command+" "+name] = true
		}
		return "", false
	}
	cli.Run(t.Context(), append(strings.Fields(command), "--config.check"), lookup, io.Discard, io.Discard)
}

func isKey(t *testing.T, key string) bool {
	file := filepath.Join(t.TempDir(), "config.yml")
	must(t, os.WriteFile(file, []byte(key+": x\n"), 0o644))
	_, stderr := runCommand(t, "--config.check", "--config.file="+file)
	return !strings.Contains(stderr, "unknown key")
}

// runCommand runs the program in this process, without environment variables.
func runCommand(t *testing.T, args ...string) (stdout, stderr string) {
	var out, errs strings.Builder
	cli.Run(t.Context(), args, func(string) (string, bool) { return "", false }, &out, &errs)
	return out.String(), errs.String()
}

func (n names) addRules(t *testing.T) {
	const ruleName = `- ((?:alert|record): \S+)`
	rules, _ := runCommand(t, "rules")
	n.addMatches("rule", ruleName, rules)
	portable, _ := runCommand(t, "rules", "--portable")
	n.addMatches("rule portable", ruleName, portable)
	compact, _ := runCommand(t, "rules", "--compact")
	n.addMatches("rule compact", ruleName, compact)
}

var details = map[string]metrics.Detail{"full": metrics.Full, "standard": metrics.Standard, "summary": metrics.Summary}

// addMetrics adds the metrics that are defined, including those that addServed does not provoke.
func (n names) addMetrics() {
	for _, f := range metrics.Families() {
		n[fmt.Sprint("metric ", f.Name, " ", f.Type, " ", f.Labels)] = true
		for word, detail := range details {
			if detail.Serves(f.Name) {
				n["detail "+word+" "+f.Name] = true
			}
		}
	}
}

func (n names) addJSON(t *testing.T) {
	n.addFields("json check", reflect.TypeFor[answers.Check]())
	n.addFields("json whatif", reflect.TypeFor[answers.WhatIf]())
	n.addFields("json plan", reflect.TypeFor[answers.Plan]())
	n.addFields("json doctor", reflect.TypeFor[doctor.Report]())
	n.addFields("json protect status", reflect.TypeFor[query.ProtectStatus]())
	// The types of this response are private. The exporter's tests keep the golden file current.
	var forecasts any
	must(t, json.Unmarshal(read(t, root+"/web/api/testdata/forecasts.golden.json"), &forecasts))
	n.addKeys("json forecasts", forecasts)
	// One state file cannot have every optional field.
	for f := range reflect.TypeFor[predictor.Saved]().Fields() {
		n.addFields("state "+f.Name, f.Type)
	}
}

// names is a set of lines of names.txt.
type names map[string]bool

func (n names) addMatches(kind, pattern, text string) {
	for _, name := range matches(pattern, text) {
		n[kind+" "+name] = true
	}
}

// matches returns the first group of every match.
func matches(pattern, text string) (groups []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		groups = append(groups, m[1])
	}
	return groups
}

// addFields adds the path of every JSON field of a type.
func (n names) addFields(path string, t reflect.Type) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		n.addFields(path, t.Elem())
	case reflect.Struct:
		for _, f := range reflect.VisibleFields(t) {
			if key, _, _ := strings.Cut(f.Tag.Get("json"), ","); key != "" && key != "-" {
				n[path+"."+key] = true
				n.addFields(path+"."+key, f.Type)
			}
		}
	}
}

// addKeys adds the path of every key of a decoded JSON value.
func (n names) addKeys(path string, value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			n.addKeys(path, item)
		}
	case map[string]any:
		for key, item := range v {
			n[path+"."+key] = true
			n.addKeys(path+"."+key, item)
		}
	}
}
