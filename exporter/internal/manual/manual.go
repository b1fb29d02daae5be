// Package manual serves the embedded runbooks and documentation as HTML. All links are relative, so
// a proxy may add a path prefix.
package manual

import (
	_ "embed" // for go:embed
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"path"
	"strings"

	"kafka-retention-exporter/alerts/runbooks"
	"kafka-retention-exporter/docs"
	"kafka-retention-exporter/exporter/internal/httpcache"
)

// section is a directory of Markdown pages.
type section struct {
	title string
	route string // the first element of the URL path
	dir   string // in the repository; links between pages are relative to it
	files fs.FS
	moved map[string]string // by former page name, a link relative to the section
}

var sections = []section{
	{"Runbooks", "runbooks", "alerts/runbooks", runbooks.Files, nil},
	{"Manual", "docs", "docs", docs.Files, movedDocs},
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

func (s section) redirectToIndex(w http.ResponseWriter, _ *http.Request) {
	redirect(w, s.route+"/")
}

// redirect sends a relative location. ServeMux and [http.Redirect] send an absolute path, which would lose a
// proxy's prefix.
func redirect(w http.ResponseWriter, location string) {
	w.Header().Set("Location", location)
	w.WriteHeader(http.StatusFound)
}

// servePage serves the index, or the page that the path names with or without ".md".
func (s section) servePage(w http.ResponseWriter, req *http.Request) {
	name := strings.TrimSuffix(strings.TrimPrefix(req.URL.Path, "/"+s.route+"/"), ".md")
	if location, moved := s.moved[name]; moved {
		redirect(w, location)
		return
	}
	source, err := s.markdown(name)
	if err != nil {
		http.NotFound(w, req)
		return
	}
	httpcache.ServeUncached(w, req, http.StatusOK, "text/html; charset=utf-8", func(to io.Writer) error {
		p, err := render(source, s.resolve)
		if err != nil {
			return err
		}
		return pageTemplate.Execute(to, p)
	})
}

// markdown returns the named page, or a list of all pages if name is empty.
func (s section) markdown(name string) ([]byte, error) {
	if name != "" {
		return fs.ReadFile(s.files, name+".md")
	}
	files, err := fs.Glob(s.files, "*.md")
	index := []byte("# " + s.title + "\n\n")
	for _, file := range files {
		index = append(index, "- ["+strings.TrimSuffix(file, ".md")+"]("+file+")\n"...)
	}
	return index, err
}

// resolve converts a link of one of the section's pages to a URL. It returns false for a file of the
// repository that is not served.
func (s section) resolve(link string) (url string, served bool) {
	if strings.HasPrefix(link, "#") || strings.Contains(link, "://") {
		return link, true
	}
	target := path.Join(s.dir, link)
	for _, to := range sections {
		if target == to.dir {
			return "../" + to.route + "/", true
		}
		if dir, file := path.Split(target); dir == to.dir+"/" && strings.Contains(file, ".md") {
			return "../" + to.route + "/" + file, true
		}
	}
	return "", false
}
