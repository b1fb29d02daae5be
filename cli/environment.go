package cli

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/input"
)

const variablePrefix = "KAFKA_RETENTION_EXPORTER_"

// serviceLink matches the variables that Kubernetes injects for a Service. They have our prefix if
// the Service is named after the program.
var serviceLink = regexp.MustCompile(`_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_\w+)?)$`)

// commandLineOnly has, by command, the flags that write or force. No variable sets them, because the environment is inherited.
var commandLineOnly = map[string][]string{
	recoverCommand:  {"execute", "rewind", "ignore-disk"},
	rollbackCommand: {"execute", "topic", "all", "accept-loss"},
	whatIfCommand:   {"accept-loss", "accept-no-reader"},
	releaseCommand:  {"topic", "all", "force"},
}

func variableName(flag string) string {
	return variablePrefix + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(flag))
}

// readEnvironment returns the command's flags that variables set. An empty variable counts as unset,
// because Compose and Helm render a missing value that way.
func readEnvironment(flags catalog, command string, env login.Lookup) (assignments []assignment) {
	for _, flag := range slices.DeleteFunc(flags.of(command), isHelpFlag) {
		if slices.Contains(commandLineOnly[command], flag.Name) {
			continue
		}
		name := variableName(flag.Name)
		text, ok := env(name)
		if text = input.Unquote(text); !ok || text == "" {
			continue
		}
		values := []string{text}
		if isRepeatable(flag) {
			values = strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
		}
		assignments = append(assignments, assignment{flag, values, fromEnvironment, name})
	}
	return assignments
}

// checkVariables reports prefixed variables that name no flag, or one that only the command line sets. Wrapper
// scripts may use the prefix too, so most are warnings; a TLS or SASL setting is an error.
func checkVariables(flags catalog, command string, env login.Lookup) (warnings []string, err error) {
	var known []string
	for _, flag := range flags.of(flags.commands()...) {
		known = append(known, variableName(flag.Name))
	}
	for _, variable := range os.Environ() { // env cannot list its names
		name, _, _ := strings.Cut(variable, "=")
		if value, ok := env(name); !ok || value == "" || !strings.HasPrefix(name, variablePrefix) || serviceLink.MatchString(name) {
			continue
		}
		if slices.ContainsFunc(commandLineOnly[command], func(flag string) bool { return variableName(flag) == name }) {
			warnings = append(warnings, "the variable "+name+" is ignored; "+command+" takes that flag only from the command line")
		}
		if slices.Contains(known, name) {
			continue
		}
		message := "the variable " + input.Name(name) + " names no flag"
		if strings.HasSuffix(name, "_SASL_PASSWORD") {
			message += "; use " + login.PasswordVariable
		} else if closest := input.Closest(name, known); closest != "" {
			message += "; did you mean " + closest + "?"
		} else {
			message += "; names have the form " + variableName("kafka.tls.ca-file")
		}
		if strings.Contains(name, "_TLS") || strings.Contains(name, "_SASL") {
			return nil, errors.New(message)
		}
		warnings = append(warnings, message)
	}
	return warnings, nil
}

var (
	placeholder = regexp.MustCompile(`\$?\$\{[^}]*\}?`)
	reference   = regexp.MustCompile(`^\$\{(?:env:)?([A-Za-z_]\w*)(:-[^{}]*)?\}$`)
	// Only upper case: $ConnectionString is the user name for Event Hubs.
	unbraced = regexp.MustCompile(`^\$\(?[A-Z][A-Z\d_]+(\)|$|[/:])`)
)

// expandVariables replaces ${NAME}, ${env:NAME} and ${NAME:-default}. $${ is a literal ${.
func expandVariables(text string, env login.Lookup) (expanded string, err error) {
	expanded = placeholder.ReplaceAllStringFunc(text, func(match string) string {
		if strings.HasPrefix(match, "$$") {
			return match[1:]
		}
		parts := reference.FindStringSubmatch(match)
		if parts == nil {
			err = errors.New("unsupported placeholder; write ${NAME}, ${NAME:-default}, or $${ for a literal ${")
			return ""
		}
		value, set := env(parts[1])
		if fallback, ok := strings.CutPrefix(parts[2], ":-"); ok && (!set || value == "") {
			return fallback
		}
		if !set {
			err = fmt.Errorf("the variable %s is not set; set it, or write ${%[1]s:-default}", parts[1])
		}
		return strings.TrimRight(value, "\r\n")
	})
	return expanded, err
}
