package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"gopkg.in/yaml.v3"
)

// Limits on YAML with its aliases expanded, which a few lines can make exponential or circular.
const (
	maxYAMLNodes = 1 << 20 // A longer text may have one node for each byte.
	maxYAMLText  = 16 * MiB
	maxYAMLDepth = 100
)

var (
	tabIndent = regexp.MustCompile(`(?m)^ *\t`)
	codeFence = regexp.MustCompile("(?m)^ *```")
	// A no-break space where YAML needs a plain one, as in text copied from a web page.
	noBreakSpace = regexp.MustCompile(`(?m)^[ -]*([\w.-]+:)?[\x{a0}\x{202f}]`)
	// A key that such a space has joined to its value. YAML takes both for one value.
	joinedKey = regexp.MustCompile(`^[\w.-]+:[\x{a0}\x{202f}]`)
)

// YAML returns the root of each non-empty document in data, which may be any [Text]. Aliases are
// replaced by their targets, so nodes may be shared and must not be modified.
func YAML(data []byte) (documents []*yaml.Node, err error) {
	text, err := Text(data)
	if err != nil {
		return nil, err
	}
	err = EachYAML(text, func(root *yaml.Node) error {
		documents = append(documents, root)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return documents, nil
}

// EachYAML is like [YAML] for the result of [Text], but holds only one document at a time. It stops at the first error of visit.
func EachYAML(text []byte, visit func(root *yaml.Node) error) error {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	expanded := expansion{maxNodes: max(maxYAMLNodes, len(text))}
	for {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return syntaxError(text, err)
		}
		if err := expanded.resolve(&document, 0); err != nil {
			return err
		}
		if root := document.Content[0]; !IsNull(root) {
			if err := visit(root); err != nil {
				return err
			}
		}
	}
}

func syntaxError(text []byte, err error) error {
	cause := strings.TrimPrefix(err.Error(), "yaml: ")
	fix := "check the indentation, and put values with special characters in single quotes"
	switch {
	case strings.Contains(cause, "unknown anchor"): // the parser's message quotes the value
		cause, fix = "an alias has no anchor", "put a value that starts with * in single quotes"
	case strings.Contains(cause, "alphabetic or numeric"):
		fix = `put a value that starts with * or & in single quotes; a pattern is a regular expression, such as '.*\.dlq'`
	case strings.Contains(cause, "escape"), strings.Contains(cause, "hexdecimal"):
		fix = "put a value with backslashes in single quotes"
	case codeFence.Match(text):
		fix = "remove the Markdown code fence (```)"
	case noBreakSpace.Match(text):
		line := 1 + bytes.Count(text[:noBreakSpace.FindIndex(text)[0]], []byte("\n"))
		fix = fmt.Sprintf("line %d has a no-break space; replace it with a plain one", line)
	case tabIndent.Match(text):
		fix = "indent with spaces, not tabs"
	}
	return fmt.Errorf("%s (invalid YAML); %s", cause, fix)
}

// expansion measures a file while its aliases are resolved.
type expansion struct {
	nodes, maxNodes int
	text            Limit
}

func (e *expansion) resolve(n *yaml.Node, depth int) error {
	e.nodes++
	e.text += Limit(len(n.Value))
	if e.nodes > e.maxNodes || e.text > maxYAMLText || depth > maxYAMLDepth {
		return fmt.Errorf("line %d: %w or too deeply nested once its aliases are expanded", n.Line, ErrTooLarge)
	}
	if isUnquoted := n.Style == 0; isUnquoted && joinedKey.MatchString(n.Value) {
		return fmt.Errorf("line %d has a no-break space; replace it with a plain one", n.Line)
	}
	for i, child := range n.Content {
		if child.Kind == yaml.AliasNode {
			n.Content[i] = child.Alias
		}
		if err := e.resolve(n.Content[i], depth+1); err != nil {
			return err
		}
	}
	return nil
}

// IsNull reports whether n is missing, blank, ~ or null.
func IsNull(n *yaml.Node) bool { return n.IsZero() || n.Kind == yaml.ScalarNode && n.Tag == "!!null" }

// Field is one entry of a YAML mapping.
type Field struct {
	Key   string
	Line  int
	Value *yaml.Node
}

// Fields returns the entries of a mapping, followed by those that it merges with "<<". Null has
// none. A repeated key is an error.
func Fields(n *yaml.Node) (fields []Field, err error) {
	if n.Kind != yaml.MappingNode && !IsNull(n) {
		return nil, fmt.Errorf(`line %d: want a mapping, with lines of the form "key: value"`, n.Line)
	}
	var merged []*yaml.Node
	lines := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		switch first, repeated := lines[key.Value]; {
		case key.Kind != yaml.ScalarNode:
			return nil, fmt.Errorf("line %d: want a plain key; is this a template that was not rendered?", key.Line)
		case key.Tag == "!!merge":
			merged = append(merged, Items(value)...)
		case repeated:
			return nil, fmt.Errorf("line %d: %s: already set on line %d", key.Line, Name(key.Value), first)
		default:
			lines[key.Value] = key.Line
			fields = append(fields, Field{key.Value, key.Line, value})
		}
	}
	for _, mapping := range merged {
		inherited, err := Fields(mapping)
		if err != nil {
			return nil, err
		}
		for _, f := range inherited {
			if _, overridden := lines[f.Key]; !overridden {
				lines[f.Key] = f.Line
				fields = append(fields, f)
			}
		}
	}
	return fields, nil
}

// Items returns the items of a list. Null has none, and any other node is a list of one.
func Items(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode || IsNull(n) {
		return n.Content
	}
	return []*yaml.Node{n}
}

// Scalar returns the text of a single value as it was written.
func Scalar(n *yaml.Node) (string, error) {
	switch {
	case IsNull(n):
		return "", errors.New("is blank; give a value or remove the line")
	case n.Kind != yaml.ScalarNode:
		return "", errors.New("want one value, not a list or mapping")
	case !strings.HasPrefix(n.Tag, "!!"):
		return "", errors.New("YAML reads a leading ! as a tag; put the value in single quotes")
	}
	return n.Value, nil
}

// OptionalScalar is [Scalar], but returns "" for a blank value.
func OptionalScalar(n *yaml.Node) (string, error) {
	if IsNull(n) {
		return "", nil
	}
	return Scalar(n)
}

// Wrap prefixes a non-nil error with the field's line and key.
func (f Field) Wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("line %d: %s: %w", f.Line, Name(f.Key), err)
}
