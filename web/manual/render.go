package manual

import (
	"fmt"
	"html/template"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// page is the data of page.html.
type page struct {
	Title string
	Body  template.HTML
	Root  string // the relative URL of the status page
}

// resolver maps a link in a Markdown file to its URL, if the target is served.
type resolver func(link string) (url string, served bool)

// render converts Markdown whose first line is its title. Raw HTML is omitted.
func render(source []byte, resolve resolver) (page, error) {
	// The content security policy forbids the style attribute, goldmark's default for alignment.
	tables := extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	markdown := goldmark.New(goldmark.WithExtensions(tables), goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	document := markdown.Parser().Parse(text.NewReader(source))
	rewriteLinks(document, resolve)
	var body strings.Builder
	if err := markdown.Renderer().Render(&body, source, document); err != nil {
		return page{}, fmt.Errorf("render Markdown: %w", err)
	}
	heading, _, _ := strings.Cut(string(source), "\n")
	return page{Title: strings.TrimPrefix(heading, "# "), Body: template.HTML(body.String())}, nil
}

// rewriteLinks resolves the links below parent. Images and links that are not served become text.
func rewriteLinks(parent ast.Node, resolve resolver) {
	for node := parent.FirstChild(); node != nil; {
		next := node.NextSibling()
		rewriteLinks(node, resolve)
		switch node := node.(type) {
		case *ast.Image:
			replaceWithChildren(node)
		case *ast.Link:
			if url, served := resolve(string(node.Destination)); served {
				node.Destination = []byte(url)
			} else {
				replaceWithChildren(node)
			}
		}
		node = next
	}
}

func replaceWithChildren(node ast.Node) {
	parent := node.Parent()
	for node.HasChildren() {
		parent.InsertBefore(parent, node, node.FirstChild())
	}
	parent.RemoveChild(parent, node)
}
