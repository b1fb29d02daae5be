package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/internal/input"
)

const positionsKey = "positions"

// readSources reads the list of external offset sources.
func readSources(list input.Field, env login.Lookup) (sources []positions.Source, err error) {
	if list.Value.Kind != yaml.SequenceNode && !input.IsNull(list.Value) {
		return nil, list.Wrap(errors.New(`want a list; start each source with "- name:"`))
	}
	for _, item := range list.Value.Content {
		source, err := parseSource(item, env)
		if err != nil {
			return nil, fmt.Errorf("line %d: %s: %w", item.Line, positionsKey, err)
		}
		sources = append(sources, source)
	}
	return sources, nil
}

func parseSource(n *yaml.Node, env login.Lookup) (positions.Source, error) {
	s, connect := positions.Source{MaxAge: positions.DefaultMaxAge}, positions.MirrorMaker()
	if n.Kind != yaml.MappingNode {
		return s, errors.New("want a mapping with name, and file, url or connect-topic")
	}
	fields, err := input.Fields(n)
	if err != nil {
		return s, err
	}
	keys, ofConnect := sourceKeys(&s), connectKeys(connect)
	maps.Copy(keys, ofConnect)
	for _, f := range fields {
		if keys[f.Key] == nil {
			return s, fmt.Errorf("unknown key %s; want one of %s", input.Name(f.Key), strings.Join(slices.Sorted(maps.Keys(keys)), ", "))
		}
		if ofConnect[f.Key] != nil {
			s.Connect = connect
		}
		values, err := configValues(f.Value, f.Key == "brokers", env)
		if err == nil {
			err = keys[f.Key](expandHome(strings.Join(values, ","), env))
		}
		if err != nil {
			return s, fmt.Errorf("%s: %w", f.Key, err)
		}
	}
	return s, s.Validate()
}

func sourceKeys(s *positions.Source) map[string]setter {
	return map[string]setter{
		"name":    textInto(&s.Name),
		"file":    textInto(&s.File),
		"url":     parseInto(&s.URL, parseOptionalURL),
		"max-age": parseInto(&s.MaxAge, input.Duration),
	}
}

// connectKeys returns the keys of a source that reads a Kafka Connect offsets topic.
func connectKeys(c *positions.Connect) map[string]setter {
	return map[string]setter{
		"connect-topic":   textInto(&c.Topic),
		"connector":       textInto(&c.Connector),
		"brokers":         parseInto(&c.Brokers, input.Addresses),
		"cluster":         textInto(&c.Cluster),
		"topic-field":     textInto(&c.TopicField),
		"partition-field": textInto(&c.PartitionField),
		"offset-field":    textInto(&c.OffsetField),
		"offset-is":       oneOf(func(word string) error { c.Next = word == "next"; return nil }, "last", "next"),
	}
}
