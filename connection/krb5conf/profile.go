package krb5conf

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// node is a section, a subsection or a tag. Repeated ones are merged, until one is marked final.
type node struct {
	values   []value
	children map[string]*node
	final    bool
}

// value is the right side of a relation.
type value struct {
	text  string
	where string // file and line
}

// at returns the node at path, or an empty one.
func (n *node) at(path ...string) *node {
	for _, name := range path {
		if n = n.children[name]; n == nil {
			return &node{}
		}
	}
	return n
}

// open returns the child to add to. For a final child, that is a node which nobody reads.
func (n *node) open(name string, final bool) *node {
	child := n.at(name)
	if child.final {
		return &node{}
	}
	if n.children == nil {
		n.children = map[string]*node{}
	}
	n.children[name], child.final = child, final
	return child
}

// profile is the content of a krb5.conf and the files it includes.
type profile struct {
	node
	missing []string // include directives whose target does not exist
	skipped []string // the places of malformed lines in sections that no login depends on
	files   int
}

// maxFiles ends a cycle of includes.
const maxFiles = 256

var (
	directive      = regexp.MustCompile(`^(include|includedir|module)\s+([^=\s].*)$`)
	sectionHeader  = regexp.MustCompile(`^\[([^\]]*)\](\*?)\s*([#;].*)?$`)
	relation       = regexp.MustCompile(`^([^\s=*]+)(\*?)\s*=\s*(.*)$`)
	inlineRelation = regexp.MustCompile(`([^\s=]+)\s*=\s*(\S+)`)
	includedName   = regexp.MustCompile(`^([\w-]+|[^.].*\.conf)$`)
	quoted         = regexp.MustCompile(`^"((?:[^"\\]|\\.)*)`)
	escape         = regexp.MustCompile(`\\.`)
)

// readProfile reads a file, a directory, or those in a colon-separated list that exist.
func readProfile(path string) (*profile, error) {
	p := &profile{}
	paths := []string{path}
	if _, err := os.Stat(path); err != nil && strings.Contains(path, ":") {
		paths = filepath.SplitList(path)
	}
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case err == nil && info.IsDir():
			err = p.readDirectory(path)
		case len(paths) == 1 || !errors.Is(err, fs.ErrNotExist):
			err = p.readFile(path)
		default:
			continue
		}
		if err != nil {
			return nil, err
		}
	}
	if p.files == 0 {
		return nil, fmt.Errorf("%s: no such file", path)
	}
	return p, nil
}

func (p *profile) readDirectory(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if !includedName.MatchString(entry.Name()) || entry.IsDir() {
			continue
		}
		if err := p.include("include", filepath.Join(dir, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

// include follows a directive. Unlike MIT Kerberos it accepts a missing target, because a container
// often gets only the host's main file.
func (p *profile) include(kind, path string) error {
	_, err := os.Stat(path)
	switch {
	case kind == "module":
		return errors.New("module: a configuration from a loadable module is not supported; write the settings into the file")
	case errors.Is(err, fs.ErrNotExist):
		p.missing = append(p.missing, path)
		return nil
	case kind == "includedir":
		return p.readDirectory(path)
	}
	return p.readFile(path)
}

var errTooManyFiles = fmt.Errorf("include: more than %d files; check that no file includes itself", maxFiles)

func (p *profile) readFile(path string) error {
	if p.files++; p.files > maxFiles {
		return errTooManyFiles
	}
	text, err := input.ReadLooseTextFile(path, input.MaxSettings)
	if err != nil {
		return err
	}
	file := parser{profile: p, dir: filepath.Dir(path)}
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n") {
		file.where = fmt.Sprintf("%s:%d", path, i+1)
		err := file.parseLine(strings.TrimSpace(line))
		if errors.Is(err, errTooManyFiles) {
			return err
		} else if err != nil {
			return fmt.Errorf("%s: %w", file.where, err)
		}
	}
	return nil
}

// parser reads one file. An included file does not continue the section of its parent.
type parser struct {
	*profile
	dir, where string
	section    string
	stack      []*node // the open section and its open subsections
	pending    *node   // a tag without a value, whose brace may follow on the next line
}

func (p *parser) parseLine(line string) error {
	if line == "" || line[0] == '#' || line[0] == ';' {
		return nil
	}
	if parts := directive.FindStringSubmatch(line); parts != nil {
		if !filepath.IsAbs(parts[2]) {
			parts[2] = filepath.Join(p.dir, parts[2])
		}
		return p.include(parts[1], parts[2])
	}
	isRead := p.section == "libdefaults" || p.section == "realms" || p.section == "domain_realm"
	if !isRead && sectionHeader.MatchString(line) {
		p.stack = nil // its braces need not match
	}
	err := p.parseEntry(line)
	if err != nil && !isRead && line[0] != '[' {
		p.skipped = append(p.skipped, p.where)
		return nil
	}
	return err
}

// parseEntry takes a section header, a relation or a brace.
func (p *parser) parseEntry(line string) error {
	pending := p.pending
	p.pending = nil
	switch header := sectionHeader.FindStringSubmatch(line); {
	case header != nil && len(p.stack) > 1:
		return errors.New("a section starts inside braces; add the missing }")
	case header != nil:
		p.section, p.stack = header[1], []*node{p.open(header[1], header[2] != "")}
	case line[0] == '[':
		return errors.New("want a section header such as [libdefaults] on a line of its own")
	case len(p.stack) == 0: // text before the first section is a comment
	case line[0] == '{' && pending != nil:
		p.stack = append(p.stack, pending)
	case line[0] == '}' && len(p.stack) == 1:
		return errors.New("} closes nothing; remove it")
	case line[0] == '}':
		closed := p.stack[len(p.stack)-1]
		closed.final = closed.final || strings.HasPrefix(line, "}*")
		p.stack = p.stack[:len(p.stack)-1]
	default:
		return p.parseRelation(line)
	}
	return nil
}

func (p *parser) parseRelation(line string) error {
	parts := relation.FindStringSubmatch(line)
	if parts == nil {
		return errors.New("want name = value, or a comment that starts with #")
	}
	parent, name, final := p.stack[len(p.stack)-1], parts[1], parts[2] != ""
	switch text, isQuoted := parseValue(parts[3]); {
	case isQuoted || text != "" && text[0] != '{':
		tag := parent.open(strings.ToLower(name), final) // case matters only in realms, which name subsections
		tag.values = append(tag.values, value{text, p.where})
	case text == "":
		p.pending = parent.open(name, final)
	case text == "{":
		p.stack = append(p.stack, parent.open(name, final))
	case !strings.HasSuffix(text, "}"):
		return fmt.Errorf("%s: write each relation and the closing brace on a line of its own", input.Name(name))
	default: // a subsection on one line, which MIT Kerberos refuses
		section := parent.open(name, final)
		for _, inner := range inlineRelation.FindAllStringSubmatch(text[1:len(text)-1], -1) {
			tag := section.open(strings.ToLower(inner[1]), false)
			tag.values = append(tag.values, value{inner[2], p.where})
		}
	}
	return nil
}

// parseValue removes quotes or a trailing comment.
func parseValue(text string) (parsed string, isQuoted bool) {
	if parts := quoted.FindStringSubmatch(text); parts != nil {
		return escape.ReplaceAllStringFunc(parts[1], strings.NewReplacer(`\n`, "\n", `\t`, "\t", `\b`, "\b", `\\`, `\`, `\`, "").Replace), true
	}
	if comment := strings.IndexAny(text, "#;"); comment >= 0 {
		text = text[:comment]
	}
	return strings.TrimSpace(text), false
}
