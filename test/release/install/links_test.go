package install

import (
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"

	"kafka-retention-exporter/test/helpers/tier"
)

func TestShippedPagesHaveNoDeadLink(t *testing.T) {
	tier.Full(t)
	r, system := buildRelease(t, host), t.TempDir()
	run(t, system, "dpkg-deb", "--extract", r.deb(runtime.GOARCH), ".")
	for name, dir := range map[string]string{
		"archive":        filepath.Dir(r.unpack(t, host)),
		"Debian package": filepath.Join(system, "usr/share/doc", program),
	} {
		t.Run(name, func(t *testing.T) { checkLinks(t, dir) })
	}
}

// checkLinks expects each page in dir to have exactly those links of its source whose target is
// shipped, and all pictures. test/docs checks the headings that links name.
func checkLinks(t *testing.T, dir string) {
	files, checked := os.DirFS(dir), 0
	must(t, fs.WalkDir(files, ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(page) != ".md" {
			return err
		}
		shipped := linkTargets(t, dir, page)
		for target := range linkTargets(t, root, page) {
			_, err := fs.Stat(files, target)
			if !shipped[target] && (err == nil || path.Ext(target) == ".png" || !strings.Contains(read(t, dir, page), target)) {
				t.Errorf("%s has lost its reference to %s", page, target)
			}
		}
		for target := range shipped {
			if _, err := fs.Stat(files, target); err != nil {
				t.Errorf("%s: %v", page, err)
			}
			checked++
		}
		return nil
	}))
	if checked == 0 {
		t.Error("found no links")
	}
	t.Logf("checked %d links", checked)
}

// linkTargets returns the files that a page links to or shows, relative to dir.
func linkTargets(t *testing.T, dir, page string) map[string]bool {
	t.Helper()
	targets := map[string]bool{}
	document := goldmark.DefaultParser().Parse(text.NewReader([]byte(read(t, dir, page))))
	must(t, ast.Walk(document, func(node ast.Node, _ bool) (ast.WalkStatus, error) {
		var destination []byte
		switch node := node.(type) {
		case *ast.Link:
			destination = node.Destination
		case *ast.Image:
			destination = node.Destination
		}
		u, err := url.Parse(string(destination))
		if err == nil && !u.IsAbs() && u.Path != "" {
			targets[path.Join(path.Dir(page), u.Path)] = true
		}
		return ast.WalkContinue, err
	}))
	return targets
}
