package docs

import "embed"

// Files holds the Markdown pages: the contents in README.md, and the others in a folder for each kind of reader.
//
//go:embed *.md */*.md
var Files embed.FS
