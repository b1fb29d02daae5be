package policy

import (
	"errors"
	"fmt"
	"regexp"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/internal/input"
)

const (
	// DefaultStateTopic is the state topic of a policy that names none.
	DefaultStateTopic = "_retention_protect"
	defaultMinFree    = 0.2
)

var (
	errNoRules = errors.New(`the policy has no rules; list at least one under "rules:", with topic, group, a cap and max_duration`)
	topicName  = regexp.MustCompile(`^[\w.-]{1,249}$`)
)

// ReadFile reads and decodes a policy file. Its errors include the path.
func ReadFile(path string) (*Policy, error) {
	text, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return nil, fmt.Errorf("read the policy: %w", err)
	}
	p, err := Decode(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// Decode parses the YAML text of a policy. A policy permits writes to Kafka, so every mistake in it, such as an unknown
// key, is an error and not just a warning.
func Decode(text []byte) (*Policy, error) {
	if err := input.MaxSettings.Check(int64(len(text))); err != nil {
		return nil, err
	}
	documents, err := input.YAML(text)
	switch {
	case err != nil:
		return nil, err
	case len(documents) == 0:
		return nil, errNoRules
	case len(documents) > 1:
		return nil, fmt.Errorf(`line %d: a second YAML document begins; list all rules under one "rules:"`, documents[1].Line)
	case documents[0].Kind == yaml.SequenceNode:
		return nil, fmt.Errorf(`line %d: want the list under "rules:"`, documents[0].Line)
	}
	return readPolicy(documents[0])
}

// readPolicy reads the top-level keys of a policy document, and applies the defaults. A policy needs at least one rule.
func readPolicy(document *yaml.Node) (*Policy, error) {
	fields, err := input.Fields(document)
	if err != nil {
		return nil, err
	}
	p := &Policy{StateTopic: DefaultStateTopic, DryRun: true, MinFree: defaultMinFree}
	rules := input.Field{Line: document.Line}
	for _, f := range fields {
		switch f.Key {
		case "state_topic":
			p.StateTopic, err = readScalar(f.Value, parseStateTopic)
		case "dry_run":
			p.DryRun, err = readScalar(f.Value, input.Switch) // input.Switch parses a boolean.
		case "min_free":
			p.MinFree, err = readScalar(f.Value, parseMinFree)
		case "rules":
			rules = f
		default:
			err = errors.New("unknown key; use state_topic, dry_run, min_free or rules")
		}
		if err != nil {
			return nil, f.Wrap(err)
		}
	}
	if rules.Value == nil || len(input.Items(rules.Value)) == 0 {
		return nil, fmt.Errorf("line %d: %w", rules.Line, errNoRules)
	}
	list, err := readRules(input.Items(rules.Value))
	if err != nil {
		return nil, err
	}
	p.SetRules(list)
	return p, nil
}

// readScalar converts the text of a YAML scalar with parse. It fails if the node is blank or not a scalar.
func readScalar[T any](n *yaml.Node, parse func(string) (T, error)) (value T, err error) {
	text, err := input.Scalar(n)
	if err != nil {
		return value, err
	}
	return parse(text)
}

// parseStateTopic returns text if Kafka accepts it as a topic name.
func parseStateTopic(text string) (string, error) {
	if !topicName.MatchString(text) || text == "." || text == ".." {
		return "", fmt.Errorf("%s is not a topic name; want up to 249 letters, digits, dots, underscores and hyphens", input.Quote(text))
	}
	return text, nil
}

// parseMinFree parses a percentage or a fraction, which must be above 0 and below 1.
func parseMinFree(text string) (float64, error) {
	share, err := input.Share(text)
	if err != nil || share == 0 || share == 1 {
		return 0, fmt.Errorf("%s is not a share above 0 and below 1; want a percentage such as 20%% or a fraction such as 0.2", input.Quote(text))
	}
	return share, nil
}
