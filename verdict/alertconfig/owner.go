package alertconfig

import (
	"errors"
	"fmt"
	"strings"
	"text/template"
	"text/template/parse"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/memo"
)

const (
	maxOwnerTemplate = 16 * input.KiB
	maxOwnerText     = 4 * input.KiB // maxOwnerText limits an expanded owner, and each text that a function builds.
	ownerCacheBytes  = 8 << 20
)

// ownerTemplates compiles and expands the templates of one overrides file. They can use $labels and some text functions
// of Prometheus. They have no loops or calls, so their work is bounded by their length.
type ownerTemplates struct {
	functions template.FuncMap
	byText    map[string]*template.Template
	patterns  map[string]bool // patterns has the regular expressions that budget has counted.
	budget    input.PatternBudget
	owners    *memo.Cache[ownerKey, string]
}

type ownerKey struct {
	template     *template.Template
	group, topic string
}

func newOwnerTemplates() *ownerTemplates {
	expand := func(key ownerKey) string {
		// A template that fails leaves the owner empty, so the alert takes Alertmanager's default route.
		owner, _ := expandOwner(key.template, key.group, key.topic)
		return owner
	}
	size := func(key ownerKey, owner string) int { return len(key.group) + len(key.topic) + len(owner) }
	return &ownerTemplates{
		functions: ownerFunctions(), byText: map[string]*template.Template{}, patterns: map[string]bool{},
		owners: memo.New(ownerCacheBytes, expand, size),
	}
}

// compile parses a template, and tries it on a sample group and topic. It returns nil for plain text.
func (o *ownerTemplates) compile(text string) (*template.Template, error) {
	if known := o.byText[text]; known != nil || !strings.Contains(text, "{{") {
		return known, nil
	}
	if err := maxOwnerTemplate.Check(int64(len(text))); err != nil {
		return nil, fmt.Errorf("the template is %w", err)
	}
	owner, err := template.New("").Option("missingkey=error").Funcs(o.functions).Parse("{{ $labels := . }}" + text)
	if err != nil {
		return nil, err
	}
	if err := o.check(owner.Root); err != nil {
		return nil, err
	}
	if _, err := expandOwner(owner, "group", "topic"); err != nil {
		return nil, err
	}
	o.byText[text] = owner
	return owner, nil
}

// check looks for loops, calls and oversized arguments, also in the branches that the sample does not take.
func (o *ownerTemplates) check(node parse.Node) error {
	switch n := node.(type) {
	case *parse.RangeNode, *parse.TemplateNode:
		return errors.New("a template cannot use range, template or block")
	case *parse.CommandNode:
		if err := o.checkFirstArgument(n); err != nil {
			return err
		}
	}
	for _, child := range childrenOf(node) {
		if err := o.check(child); err != nil {
			return err
		}
	}
	return nil
}

// checkFirstArgument checks the format or the regular expression of a command, if it is a constant.
func (o *ownerTemplates) checkFirstArgument(command *parse.CommandNode) error {
	if len(command.Args) < 2 {
		return nil
	}
	function, isFunction := command.Args[0].(*parse.IdentifierNode)
	argument, isConstant := command.Args[1].(*parse.StringNode)
	if !isFunction || !isConstant {
		return nil
	}
	switch function.Ident {
	case "printf":
		return checkFormat(argument.Text)
	case "match", "reReplaceAll":
		if !o.patterns[argument.Text] {
			o.patterns[argument.Text] = true
			return o.budget.Add(argument.Text)
		}
	}
	return nil
}

func childrenOf(node parse.Node) (children []parse.Node) {
	switch n := node.(type) {
	case *parse.ListNode:
		if n != nil { // The list of a missing "else" is nil.
			return n.Nodes
		}
	case *parse.IfNode:
		return []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.WithNode:
		return []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.ActionNode:
		return []parse.Node{n.Pipe}
	case *parse.ChainNode:
		return []parse.Node{n.Node}
	case *parse.CommandNode:
		return n.Args
	case *parse.PipeNode:
		for _, command := range n.Cmds {
			children = append(children, command)
		}
	}
	return children
}

// expand returns the owner of a group on a topic, or "" if the template fails for them.
func (o *ownerTemplates) expand(owner *template.Template, group, topic string) string {
	return o.owners.Get(ownerKey{owner, group, topic})
}

func expandOwner(owner *template.Template, group, topic string) (string, error) {
	var out ownerWriter
	if err := owner.Execute(&out, map[string]string{"consumergroup": group, "topic": topic}); err != nil {
		return "", err
	}
	return out.text.String(), nil
}

// ownerWriter collects an owner, and fails if it gets too long.
type ownerWriter struct{ text strings.Builder }

func (w *ownerWriter) Write(more []byte) (int, error) {
	if w.text.Len()+len(more) > int(maxOwnerText) {
		return 0, errLongText
	}
	return w.text.Write(more)
}
