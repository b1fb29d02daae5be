// Package manual serves the embedded runbooks and documentation as HTML. All links are relative, so
// a proxy may add a path prefix.
package manual

import (
	"cmp"
	_ "embed" // for go:embed
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"path"
	"strings"

	"kafka-retention-exporter/alerts/runbooks"
	"kafka-retention-exporter/docs"
	"kafka-retention-exporter/web/httpcache"
)

// section is a directory of Markdown pages.
type section struct {
	route    string // the first element of the URL path
	dir      string // in the repository
	files    fs.FS
	isListed bool // Its README lacks a list of its pages.
}

var sections = []section{
	{route: "runbooks", dir: "alerts/runbooks", files: runbooks.Files, isListed: true},
	{route: "docs", dir: "docs", files: docs.Files},
}

//go:embed page.html
var pageHTML string

var pageTemplate = template.Must(template.New("page").Parse(pageHTML))

// Routes returns the handlers by [http.ServeMux] pattern.
func Routes() map[string]http.HandlerFunc {
	routes := map[string]http.HandlerFunc{}
	for _, s := range sections {
		routes["/"+s.route] = s.redirectToIndex
		routes["/"+s.route+"/"] = s.servePage
	}
	return routes
}

// redirectToIndex sends a relative location. ServeMux and [http.Redirect] send an absolute path, which would lose a
// proxy's prefix.
func (s section) redirectToIndex(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Location", s.route+"/")
	w.WriteHeader(http.StatusFound)
}

// servePage serves the index, or the page that the path names with or without ".md".
func (s section) servePage(w http.ResponseWriter, req *http.Request) {
	name := strings.TrimSuffix(strings.TrimPrefix(req.URL.Path, "/"+s.route+"/"), ".md")
	source, err := s.markdown(name)
	if err != nil {
		Error(w, req, http.StatusNotFound, NotFoundText)
		return
	}
	serve(w, req, http.StatusOK, source, func(link string) (string, bool) { return s.resolve(name, link) })
}

// These are the texts of the error pages, in Markdown.
const (
	NotFoundText = "# Page not found\n\nThis exporter has no page at this address."
	BusyText     = "# The exporter is busy\n\nIt is answering other requests, so reload this page in a moment."
)

// Error responds with an error page. Its links are relative to the status page.
func Error(w http.ResponseWriter, req *http.Request, code int, text string) {
	text += " Go to the [status page](), the [manual](docs/) or the [runbooks](runbooks/).\n"
	serve(w, req, code, []byte(text), func(link string) (string, bool) { return rootAbove(req) + link, true })
}

func serve(w http.ResponseWriter, req *http.Request, code int, source []byte, resolve resolver) {
	httpcache.ServeUncached(w, req, code, "text/html; charset=utf-8", func(to io.Writer) error {
		p, err := render(source, resolve)
		if err != nil {
			return err
		}
		p.Root = rootAbove(req)
		return pageTemplate.Execute(to, p)
	})
}

// rootAbove returns the relative URL that leads from a request's address to the status page.
func rootAbove(req *http.Request) string {
	folders := strings.Count(strings.TrimPrefix(req.URL.EscapedPath(), "/"), "/")
	return cmp.Or(strings.Repeat("../", folders), "./")
}

// rootOf returns the relative URL that leads from the named page of a section to the status page.
func rootOf(name string) string {
	return strings.Repeat("../", 1+strings.Count(name, "/"))
}

// markdown returns the named page. If name is empty, it returns the README with a list of the other pages below its title.
func (s section) markdown(name string) ([]byte, error) {
	source, err := fs.ReadFile(s.files, cmp.Or(name, "README")+".md")
	if name != "" || !s.isListed || err != nil {
		return source, err
	}
	title, rest, _ := strings.Cut(string(source), "\n")
	files, err := fs.Glob(s.files, "*.md")
	var list strings.Builder
	for _, file := range files {
		if file != "README.md" {
			list.WriteString("- [" + strings.TrimSuffix(file, ".md") + "](" + file + ")\n")
		}
	}
	return []byte(title + "\n\n" + list.String() + rest), err
}

// resolve converts a link on the named page to a URL. It returns the path and false for a file of the repository that is not
// served.
func (s section) resolve(name, link string) (url string, served bool) {
	if strings.HasPrefix(link, "#") || strings.Contains(link, "://") {
		return link, true
	}
	target := path.Join(s.dir, path.Dir(name), link)
	for _, to := range sections {
		file, inside := strings.CutPrefix(target, to.dir+"/")
		withoutFragment, _, _ := strings.Cut(file, "#")
		if _, err := fs.Stat(to.files, withoutFragment); inside && err == nil && strings.HasSuffix(withoutFragment, ".md") {
			return rootOf(name) + to.route + "/" + file, true
		}
	}
	return target, false
}
