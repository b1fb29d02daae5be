package manual

import (
	"fmt"
	"html/template"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extensionast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// page is the data of page.html.
type page struct {
	Title string
	Body  template.HTML
	Root  string // the relative URL of the status page
}

// resolver maps a link in a Markdown file to its URL, if the target is served, and otherwise to its path in the repository.
type resolver func(link string) (url string, served bool)

// render converts Markdown whose first line is its title. Raw HTML is omitted.
func render(source []byte, resolve resolver) (page, error) {
	// The content security policy forbids the style attribute, goldmark's default for alignment.
	tables := extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	markdown := goldmark.New(goldmark.WithExtensions(tables), goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	document := markdown.Parser().Parse(text.NewReader(source))
	rewrite(document, source, resolve)
	var body strings.Builder
	if err := markdown.Renderer().Render(&body, source, document); err != nil {
		return page{}, fmt.Errorf("render Markdown: %w", err)
	}
	heading, _, _ := strings.Cut(string(source), "\n")
	return page{Title: strings.TrimPrefix(heading, "# "), Body: template.HTML(body.String())}, nil
}

// rewrite fits the nodes below parent to the served manual. It drops the images, and turns a link that is not served into its
// text and the file's path. Each cell of a table gets the heading of its column, for a narrow screen.
func rewrite(parent ast.Node, source []byte, resolve resolver) {
	for node := parent.FirstChild(); node != nil; {
		next := node.NextSibling()
		rewrite(node, source, resolve)
		switch node := node.(type) {
		case *ast.Image:
			parent.RemoveChild(parent, node)
		case *ast.Link:
			rewriteLink(node, source, resolve)
		case *extensionast.TableRow:
			heading := parent.FirstChild().FirstChild()
			for cell := node.FirstChild(); cell != nil; cell, heading = cell.NextSibling(), heading.NextSibling() {
				if label := textOf(heading, source); label != "" {
					cell.SetAttributeString("data-label", label)
				}
			}
		}
		node = next
	}
}

func rewriteLink(link *ast.Link, source []byte, resolve resolver) {
	target, served := resolve(string(link.Destination))
	if served {
		link.Destination = []byte(target)
		return
	}
	if path, _, _ := strings.Cut(target, "#"); strings.TrimSuffix(textOf(link, source), "/") != path {
		link.AppendChild(link, ast.NewString([]byte(" ("+path+" in the source)")))
	}
	replaceWithChildren(link)
}

// textOf returns the text below a node, without markup.
func textOf(node ast.Node, source []byte) (text string) {
	if leaf, isText := node.(*ast.Text); isText {
		return string(leaf.Value(source))
	}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		text += textOf(child, source)
	}
	return text
}

func replaceWithChildren(node ast.Node) {
	parent := node.Parent()
	for node.HasChildren() {
		parent.InsertBefore(parent, node, node.FirstChild())
	}
	parent.RemoveChild(parent, node)
}
