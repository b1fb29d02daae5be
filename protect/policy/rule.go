package policy

import (
	"errors"
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/namematch"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// readRules reads the entries under "rules:". It rejects a rule with the same topic and group patterns as an earlier
// rule, because only the first matching rule applies.
func readRules(entries []*yaml.Node) (rules []Rule, err error) {
	lines := map[[2]string]int{} // lines maps a topic pattern and a group pattern to the line of their rule.
	var compiler namematch.Compiler
	for _, entry := range entries {
		rule, err := readRule(entry, &compiler)
		if err != nil {
			return nil, err
		}
		key := [2]string{rule.Topic.String(), rule.Group.String()}
		if first, repeated := lines[key]; repeated {
			return nil, fmt.Errorf("line %d: the rule never applies, because that on line %d has the same topic and group; merge them", entry.Line, first)
		}
		lines[key] = entry.Line
		rules = append(rules, rule)
	}
	return rules, nil
}

// readRule reads one rule and applies its defaults. An unknown key or a missing required key is an error.
func readRule(entry *yaml.Node, compiler *namematch.Compiler) (Rule, error) {
	r := Rule{Page: true, ReleaseAfter: DefaultReleaseAfter}
	fields, err := input.Fields(entry)
	if err != nil {
		return r, err
	}
	for _, f := range fields {
		switch f.Key {
		case "topic":
			r.Topic, r.Topics, err = readPattern(f.Value, compiler)
		case "group":
			r.Group, r.Groups, err = readPattern(f.Value, compiler)
		case "max_retention_ms":
			r.Caps.Age, err = readScalar(f.Value, parseAgeCap)
		case "max_retention_bytes":
			r.Caps.Size, err = readScalar(f.Value, parseSizeCap)
		case "max_duration":
			r.MaxDuration, err = readScalar(f.Value, parseDuration)
		case "page":
			r.Page, err = readScalar(f.Value, input.Switch)
		case "lead":
			r.Lead, err = readScalar(f.Value, parseDuration)
		case "release_after":
			r.ReleaseAfter, err = readScalar(f.Value, parseDuration)
		case "restore_offsets":
			var restore bool
			restore, err = readScalar(f.Value, input.Switch)
			r.RestoreOffsets = model.Known(restore)
		default:
			err = errors.New("unknown key; a rule has topic, group, max_retention_ms, max_retention_bytes, max_duration, page, lead, release_after and restore_offsets")
		}
		if err != nil {
			return r, f.Wrap(err)
		}
	}
	if missing := r.missingKey(); missing != "" {
		return r, fmt.Errorf("line %d: the rule has no %s", entry.Line, missing)
	}
	return r, nil
}

// missingKey returns the first required key that the rule lacks, followed by advice on how to add it. It returns "" if
// the rule is complete.
func (r *Rule) missingKey() string {
	switch {
	case r.Topic == nil:
		return "topic; add one, or topic: '.*' for all"
	case r.Group == nil:
		return "group; add one, or group: '.*' for all"
	case r.Caps.Age == 0 && r.Caps.Size == 0:
		return "cap; add max_retention_ms, max_retention_bytes or both"
	case r.MaxDuration == 0:
		return "max_duration; add how long an extension may last, such as max_duration: 3d"
	}
	return ""
}

// readPattern reads the "topic" or "group" of a rule, which is a regular expression or a list of them. pattern matches
// whole names. literals are the alternatives in it that are plain names.
func readPattern(n *yaml.Node, compiler *namematch.Compiler) (pattern *namematch.Pattern, literals []string, err error) {
	text, err := input.Patterns(n)
	if err != nil {
		return nil, nil, err
	}
	if strings.TrimSpace(text) == "" {
		return nil, nil, errors.New("is blank; give a name, or '.*' for all")
	}
	pattern, err = compiler.Compile(text)
	if err != nil {
		return nil, nil, err
	}
	if hint := input.PatternHint(text); hint != "" { // The text looks like a glob or a comma-separated list.
		return nil, nil, errors.New(hint)
	}
	return pattern, input.Literals(text), nil
}

// parseAgeCap parses max_retention_ms. It rejects 0 and any value that counts as unlimited.
func parseAgeCap(text string) (model.Millis, error) {
	n, err := input.Millis(text)
	if err == nil && topicconfig.RetentionMs.Normalize(n) <= 0 {
		err = notACap(text, "3d")
	}
	return model.Millis(n), err
}

// parseSizeCap parses max_retention_bytes. It rejects 0 and any value that counts as unlimited.
func parseSizeCap(text string) (model.Bytes, error) {
	n, err := input.Size(text)
	if err == nil && topicconfig.RetentionBytes.Normalize(n) <= 0 {
		err = notACap(text, "50GB")
	}
	return model.Bytes(n), err
}

func notACap(text, example string) error {
	return fmt.Errorf("%s is zero or counts as unlimited; want a positive, finite cap such as %s", input.Quote(text), example)
}

func parseDuration(text string) (model.Millis, error) {
	d, err := input.PositiveDuration(text)
	return model.MillisOf(d), err
}
