package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/internal/input"
)

// clientPropertyLine recognizes a Kafka client's properties file.
var clientPropertyLine = regexp.MustCompile(`(?m)^\s*(bootstrap|security|sasl|ssl|client|metadata)\.[\w.]+\s*=`)

// configReader reads --config.file. A key's dotted path is the name of a global flag; only
// "positions" has no flag.
type configReader struct {
	path      string // empty if there is no file
	flags     catalog
	env       login.Lookup
	overrides map[string]origin // the flags that are already set
	warn      func(format string, args ...any)

	keys        flagList
	lines       map[string]int // of the keys read so far
	assignments []assignment
	positions   []positions.Source
}

func (r *configReader) read() error {
	if r.path == "" {
		return nil
	}
	text, err := input.ReadTextFile(r.path, input.MaxSettings)
	if err != nil {
		return fmt.Errorf("config.file: %w", input.HideSecretPath(err))
	}
	r.lines = map[string]int{}
	r.keys = slices.DeleteFunc(r.flags.of(), func(f *kingpin.FlagModel) bool { return isHelpFlag(f) || strings.HasPrefix(f.Name, "config.") })
	root, err := onlyDocument(text)
	if root != nil {
		r.warnUnbraced(root)
		err = r.readSection("", root)
	}
	switch {
	case err == nil:
		return nil
	case clientPropertyLine.Match(text):
		return fmt.Errorf("config.file: %s holds Kafka client properties, not YAML; pass it as --command-config", r.path)
	}
	return fmt.Errorf("%s: %w", r.path, err)
}

// warnUnbraced warns of values that look like variables. They are valid: a name may start with "$".
func (r *configReader) warnUnbraced(n *yaml.Node) {
	if unbraced.MatchString(n.Value) {
		r.warn("%s: line %d: $NAME and $(NAME) are taken literally; for a variable, write ${NAME}", r.path, n.Line)
	}
	for _, child := range n.Content {
		r.warnUnbraced(child)
	}
}

// onlyDocument returns the root of a YAML file, or nil if the file is empty.
func onlyDocument(text []byte) (*yaml.Node, error) {
	documents, err := input.YAML(text)
	switch len(documents) {
	case 0:
		return nil, err
	case 1:
		return documents[0], nil
	}
	return nil, fmt.Errorf("line %d: more than one YAML document; remove the --- above this line", documents[1].Line)
}

func (r *configReader) readSection(prefix string, section *yaml.Node) error {
	fields, err := input.Fields(section)
	if err != nil {
		return err
	}
	for _, f := range fields {
		f.Key = prefix + f.Key
		switch flag := r.keys.find(f.Key); {
		case f.Key == positionsKey:
			r.positions, err = readSources(f, r.env)
		case f.Value.Kind == yaml.MappingNode, input.IsNull(f.Value) && r.isSection(f.Key):
			err = r.readSection(f.Key+".", f.Value)
		case flag != nil:
			err = f.Wrap(r.readSetting(flag, f))
		case f.Key == "apiVersion":
			err = f.Wrap(errors.New("this is a Kubernetes manifest; pass only the settings that it holds"))
		default:
			err = fmt.Errorf("line %d: unknown key %s%s", f.Line, input.Name(f.Key), r.keys.suggest(f.Key, ""))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *configReader) isSection(key string) bool {
	return slices.ContainsFunc(r.keys, func(f *kingpin.FlagModel) bool { return strings.HasPrefix(f.Name, key+".") })
}

func (r *configReader) readSetting(flag *kingpin.FlagModel, f input.Field) error {
	if line, ok := r.lines[f.Key]; ok {
		return fmt.Errorf("already set on line %d", line)
	}
	r.lines[f.Key] = f.Line
	values, err := configValues(f.Value, isRepeatable(flag), r.env)
	if err != nil && r.overrides[f.Key] == fromDefault { // an overridden key may name an unset variable
		return err
	}
	r.assignments = append(r.assignments, assignment{flag, values, fromConfigFile, fmt.Sprintf("%s: line %d: %s", r.path, f.Line, f.Key)})
	return nil
}

// configValues returns a key's values with variables expanded: exactly one, unless list is true.
func configValues(n *yaml.Node, list bool, env login.Lookup) (values []string, err error) {
	items := input.Items(n)
	if !list && len(items) != 1 {
		_, err := input.Scalar(n)
		return nil, err
	}
	for _, item := range items {
		if item.Kind != yaml.ScalarNode {
			return nil, errors.New("want a list of plain values")
		}
		if list && input.IsNull(item) {
			continue
		}
		text, err := input.Scalar(item)
		if err != nil {
			return nil, err
		}
		if text, err = expandVariables(strings.TrimRight(text, "\n"), env); err != nil {
			return nil, err
		}
		values = append(values, text)
	}
	return values, nil
}
