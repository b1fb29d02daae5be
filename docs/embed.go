package docs

import "embed"

// Files holds the Markdown pages: the contents in README.md, and the others in a folder for each kind of reader. Those for
// contributors are left out.
//
//go:embed *.md guide/*.md reference/*.md design/*.md
var Files embed.FS
