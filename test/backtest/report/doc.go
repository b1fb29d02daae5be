// Package report renders a score.Result as Markdown.
package report
