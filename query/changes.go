package query

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/input"
)

// nextSetting matches a separator and the name that follows it. A comma without such a name belongs
// to a list value.
var nextSetting = regexp.MustCompile(`[,;\s]+[A-Za-z][\w.-]*\s*=`)

// ParseChanges parses topic configs written as name=value. As in kafka-configs.sh --add-config, an
// element may hold several: retention.ms=1d,cleanup.policy=[compact,delete].
func ParseChanges(settings []string) (changes []advice.Change, err error) {
	for _, text := range settings {
		for _, setting := range splitSettings(text) {
			name, value, found := strings.Cut(setting, "=")
			if !found {
				return nil, fmt.Errorf("set: %s has no value; want name=value, such as retention.ms=7d", input.Quote(setting))
			}
			c, err := NewChange(strings.TrimSpace(name), value)
			if err != nil {
				return nil, fmt.Errorf("set: %w", err)
			}
			changes = append(changes, c)
		}
	}
	return changes, nil
}

// ParseValues is ParseChanges for a calculation that needs each value, and does not ask the brokers for their defaults.
func ParseValues(settings []string) ([]advice.Change, error) {
	changes, err := ParseChanges(settings)
	if i := slices.IndexFunc(changes, advice.Change.Removes); i >= 0 {
		return nil, fmt.Errorf("%s: want a value, because only the command whatif looks up the brokers' default", changes[i].Name)
	}
	return changes, err
}

func splitSettings(text string) (settings []string) {
	const padding = ",;'\" \t\r\n"
	text = strings.TrimLeft(text, padding)
	start := 0
	for _, match := range nextSetting.FindAllStringIndex(text, -1) {
		settings = append(settings, strings.Trim(text[start:match[0]], padding))
		start = match[0]
	}
	return append(settings, strings.Trim(text[start:], padding))
}

// NewChange parses one topic config, whose value may have a unit. The result has the value in the
// form that brokers accept.
func NewChange(name, value string) (advice.Change, error) {
	if supported := advice.ChangeNames(); !slices.Contains(supported, name) {
		hint := ""
		if meant := intendedConfig(name); meant != "" {
			hint = " (did you mean " + meant + "?)"
		}
		return advice.Change{}, fmt.Errorf("unsupported config %s%s; want one of %s", input.Name(name), hint, strings.Join(supported, ", "))
	}
	value, err := brokerValue(name, strings.Trim(strings.TrimSpace(value), `'"`))
	if err != nil {
		return advice.Change{}, fmt.Errorf("%s: %w", name, err)
	}
	return advice.ParseChange(name + "=" + value)
}

// intendedConfig returns the supported config that a misspelled or broker-level name stands for, or "".
func intendedConfig(name string) string {
	name = strings.NewReplacer("log.roll", "segment", "log.segment.delete", "file.delete", "log.", "", "hours", "ms", "minutes", "ms", "days", "ms").Replace(name)
	return input.Closest(name, advice.ChangeNames())
}

func brokerValue(name, value string) (string, error) {
	parse := input.Size
	switch lower := strings.ToLower(value); {
	case lower == advice.Default, lower == advice.PerhapsDefault:
		return lower, nil
	case name == "cleanup.policy":
		return policyValue(value), nil
	case name == "message.timestamp.type":
		return input.Choice(value, "CreateTime", "LogAppendTime")
	case strings.HasPrefix(name, "retention.") && slices.Contains([]string{"unlimited", "infinite", "forever"}, lower):
		return "-1", nil
	case strings.HasSuffix(name, ".ms"):
		parse = input.Millis
	}
	n, err := parse(value)
	if _, notPlain := input.Int(value); n < 0 && notPlain != nil { // brokers would take -5GB as no limit
		return "", fmt.Errorf("%s is negative; want a positive value, or -1 for unlimited retention", input.Quote(value))
	}
	return strconv.FormatInt(n, 10), err
}

// policyValue normalizes a list of policies. As in kafka-configs.sh, an empty one turns cleanup off.
func policyValue(value string) string {
	joined := strings.Trim(strings.Join(input.List(strings.ToLower(value)), ","), "[]")
	if strings.HasPrefix(value, "[") {
		return "[" + joined + "]"
	}
	return joined
}
