package policy

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

func readRules(entries []*yaml.Node) (rules []Rule, err error) {
	lines := map[[2]string]int{} // by topic and group
	for _, entry := range entries {
		rule, err := readRule(entry)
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

func readRule(entry *yaml.Node) (Rule, error) {
	r := Rule{Page: true, ReleaseAfter: DefaultReleaseAfter}
	fields, err := input.Fields(entry)
	if err != nil {
		return r, err
	}
	for _, f := range fields {
		switch f.Key {
		case "topic":
			r.Topic, r.Topics, err = readNames(f.Value)
		case "group":
			r.Group, r.Groups, err = readNames(f.Value)
		case "max_retention_ms":
			r.Caps.Age, err = read(f.Value, ageCap)
		case "max_retention_bytes":
			r.Caps.Size, err = read(f.Value, sizeCap)
		case "max_duration":
			r.MaxDuration, err = read(f.Value, duration)
		case "page":
			r.Page, err = read(f.Value, input.Switch)
		case "lead":
			r.Lead, err = read(f.Value, duration)
		case "release_after":
			r.ReleaseAfter, err = read(f.Value, duration)
		case "restore_offsets":
			r.RestoreOffsets, err = read(f.Value, input.Switch)
		default:
			err = errors.New("unknown key; a rule has topic, group, max_retention_ms, max_retention_bytes, max_duration, page, lead, release_after and restore_offsets")
		}
		if err != nil {
			return r, f.Wrap(err)
		}
	}
	if missing := r.missing(); missing != "" {
		return r, fmt.Errorf("line %d: the rule has no %s", entry.Line, missing)
	}
	return r, nil
}

// missing names a required key that is not set, with the fix.
func (r *Rule) missing() string {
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

func readNames(n *yaml.Node) (pattern *regexp.Regexp, literals []string, err error) {
	text, err := input.Patterns(n)
	if err != nil {
		return nil, nil, err
	}
	if strings.TrimSpace(text) == "" {
		return nil, nil, errors.New("is blank; give a name, or '.*' for all")
	}
	if _, err := input.Pattern(text); err != nil { // a)|(b compiles between anchors, and escapes them
		return nil, nil, err
	}
	if hint := input.PatternHint(text); hint != "" {
		return nil, nil, errors.New(hint)
	}
	pattern, err = input.WholeName(text)
	return pattern, input.Literals(text), err
}

func ageCap(text string) (model.Millis, error) {
	n, err := input.Millis(text)
	if err == nil && (model.Settings{RetentionMs: model.Millis(n)}).Normalized().RetentionMs <= 0 {
		err = notACap(text, "3d")
	}
	return model.Millis(n), err
}

func sizeCap(text string) (model.Bytes, error) {
	n, err := input.Size(text)
	if err == nil && (model.Settings{RetentionBytes: model.Bytes(n)}).Normalized().RetentionBytes <= 0 {
		err = notACap(text, "50GB")
	}
	return model.Bytes(n), err
}

func notACap(text, example string) error {
	return fmt.Errorf("%s is zero or counts as unlimited; want a positive, finite cap such as %s", input.Quote(text), example)
}

func duration(text string) (model.Millis, error) {
	d, err := input.PositiveDuration(text)
	return model.MillisOf(d), err
}
