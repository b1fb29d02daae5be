package alertconfig

import (
	"errors"
	"fmt"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/internal/input"
)

// File is a decoded overrides file.
type File struct {
	Overrides []Override
	// Warnings has a message for each blank value, and one if the file has no entries and does not say so with "[]".
	// Both are valid, but a templating tool may have caused them by mistake.
	Warnings []string
}

// Decode parses an overrides file, and joins the entries of all its YAML documents. It rejects unknown keys, because a
// misspelled threshold could suppress a page.
func Decode(text []byte) (File, error) {
	var file File
	if err := file.read(text); err != nil {
		return File{}, err
	}
	return file, nil
}

// read appends the entries of a YAML text to file.Overrides, and the warnings about them to file.Warnings.
func (file *File) read(text []byte) error {
	if err := input.MaxSettings.Check(int64(len(text))); err != nil {
		return err
	}
	documents, err := input.YAML(text)
	if err != nil {
		return err
	}
	emptyOnPurpose := false
	for _, document := range documents {
		list, err := overrideList(document)
		if err != nil {
			return err
		}
		if list.Kind == yaml.SequenceNode && len(list.Content) == 0 {
			emptyOnPurpose = true
		}
		for _, entry := range input.Items(list) {
			if input.IsNull(entry) {
				continue
			}
			v, err := file.readEntry(entry)
			if err != nil {
				return err
			}
			file.Overrides = append(file.Overrides, v)
		}
	}
	if len(file.Overrides) == 0 && !emptyOnPurpose {
		file.Warnings = append(file.Warnings, "overrides: the file has no entries")
	}
	return nil
}

// overrideList returns the value of "overrides", or the document itself if it is a list. A missing value is null.
func overrideList(document *yaml.Node) (*yaml.Node, error) {
	if document.Kind == yaml.SequenceNode {
		return document, nil
	}
	fields, err := input.Fields(document)
	if err != nil {
		return nil, err
	}
	list := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
	for _, f := range fields {
		if f.Key != "overrides" {
			return nil, f.Wrap(errors.New(`unknown key; list the entries under "overrides:"`))
		}
		list = f.Value
	}
	return list, nil
}

// readEntry decodes one entry of the list. It adds a warning to file.Warnings for each key with a blank value.
func (file *File) readEntry(entry *yaml.Node) (v Override, err error) {
	fields, err := input.Fields(entry)
	if err != nil {
		return v, err
	}
	for _, f := range fields {
		switch f.Key {
		case "group":
			v.Group, err = input.Patterns(f.Value)
		case "topic":
			v.Topic, err = input.Patterns(f.Value)
		case "used":
			v.Used, err = readOptional(f.Value, input.Share)
		case "warn":
			v.Warn, err = readOptional(f.Value, input.Duration)
		case "page":
			v.Page, err = readOptional(f.Value, input.Duration)
		case "severity":
			v.Severity, err = readSeverity(f.Value)
		case "owner":
			v.Owner, err = input.OptionalScalar(f.Value)
		case "required":
			v.Required, err = readOptional(f.Value, input.Switch)
		case "max_lag":
			v.MaxLag, err = readOptional(f.Value, input.PositiveDuration)
		case "auto_offset_reset":
			if v.AutoOffsetReset, err = input.OptionalScalar(f.Value); v.AutoOffsetReset != "" {
				v.AutoOffsetReset, err = parseReset(v.AutoOffsetReset)
			}
		default:
			err = errors.New("unknown key; use group, topic, used, warn, page, severity, owner, required, max_lag or auto_offset_reset")
		}
		if err != nil {
			return v, f.Wrap(err)
		}
		if effect, blank := blankEffect(f, v); blank {
			file.Warnings = append(file.Warnings, fmt.Sprintf("overrides: line %d: %s is blank, so %s", f.Line, f.Key, effect))
		}
	}
	return v, nil
}

// blankEffect reports whether the field f of the entry v is blank. effect tells the operator what a blank there means.
func blankEffect(f input.Field, v Override) (effect string, blank bool) {
	switch f.Key {
	case "group":
		return "the entry matches every group", v.Group == ""
	case "topic":
		return "the entry matches every topic", v.Topic == ""
	}
	return "the entry does not set it", input.IsNull(f.Value) || f.Value.Value == ""
}

// readOptional parses a YAML scalar. It returns nil if the scalar is blank.
func readOptional[T any](n *yaml.Node, parse func(string) (T, error)) (value *T, err error) {
	text, err := input.OptionalScalar(n)
	if err != nil || text == "" {
		return nil, err
	}
	parsed, err := parse(text)
	return &parsed, err
}

func readSeverity(n *yaml.Node) (Severity, error) {
	text, err := readChoice(n, string(Info), string(Warning), string(Critical))
	return Severity(text), err
}

// readChoice returns "" if the scalar is blank.
func readChoice(n *yaml.Node, choices ...string) (string, error) {
	text, err := input.OptionalScalar(n)
	if err != nil || text == "" {
		return "", err
	}
	return input.Choice(text, choices...)
}
