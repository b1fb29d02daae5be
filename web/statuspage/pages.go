// Package statuspage renders the verdicts as HTML: the list, with a row per group, and a page for each group and pair.
//
// The pages are complete without JavaScript; static/status.js only updates them in place, filters
// while the user types and adds copy buttons. They are paginated, so their size does not grow with
// the cluster. All links are relative, so a proxy may add a path prefix.
package statuspage

import (
	"embed"
	"html/template"
	"io"
	"net/http"
	"net/url"
	"runtime"
	"sync"
	"time"
	"weak"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	queries "kafka-retention-exporter/query"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/web/httpcache"
	"kafka-retention-exporter/web/lag"
)

//go:embed templates
var templates embed.FS

//go:embed static
var static embed.FS

// Config connects the pages to a running exporter.
type Config struct {
	View func() *view.View
	Now  func() model.Instant
	// Logs returns the estimated segments of a topic's partitions.
	Logs func(topic string, now model.Instant) []forecast.Log
	// LogReader sends the requests of whatif.
	LogReader   *queries.LogReader
	Lags        func() *lag.History
	MetricsPath string
	// PollInterval is also how often an open page updates itself.
	PollInterval time.Duration
}

// Pages serves the list and the pages of groups and pairs.
type Pages struct {
	cfg Config

	// last has the rows of lastView until that is collected. A strong pointer would keep an old poll in memory.
	mu       sync.Mutex
	lastView weak.Pointer[view.View]
	last     rows
}

// rows is what every page derives from a view. Requests share it and must not modify it.
type rows struct {
	topics, groups []*row // sorted by group
	abandoned      map[string]bool
	owners         []string        // of all groups and topics, sorted
	isOwned        bool            // Some group has an owner.
	status         *protect.Status // nil without protect, and once it is stale
	extensions     map[string]*protect.TopicStatus
}

// scene is what a request shows.
type scene struct {
	*view.View
	rows
	// now is where the time left counts from: the last poll, unless that is stale.
	now     model.Instant
	poll    model.Millis
	lags    *lag.History
	query   query // On other pages than the list it has only the owners, which the links keep.
	isList  bool  // The page lists many groups.
	hasPlan bool  // The page has a group's plan, so nothing else on it has steps.
	// partitions needs a report. Its first call indexes all losses, so the rows of a page share the result.
	partitions func() *verdict.Partitions
}

// Pair returns a pair's forecast as the pages show it. Like a verdict, it assumes that a surge lasts.
func (s scene) Pair(i int) forecast.Pair {
	f := s.View.Pair(i)
	return f.IfSurgeLasts()
}

func (p *Pages) scene(params url.Values) scene {
	v := p.cfg.View()
	s := scene{View: v, rows: p.rowsOf(v), now: p.cfg.Now(), poll: model.MillisOf(p.cfg.PollInterval), lags: p.cfg.Lags()}
	s.query.Owners = selector.Parse(params).Owners
	s.partitions = sync.OnceValue(func() *verdict.Partitions { return verdict.PartitionsOf(v.Report) })
	if v.Current() {
		s.now = v.Report.At
	}
	return s
}

func (p *Pages) rowsOf(v *view.View) rows {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lastView.Value() != v {
		topics, abandoned := topicRows(v)
		groups := groupRows(topics)
		status, extensions := extensionsOf(v)
		p.lastView, p.last = weak.Make(v), rows{topics, groups, abandoned, v.Owners(), len(ownersOf(groups)) > 0, status, extensions}
		runtime.AddCleanup(v, p.forget, p.lastView)
	}
	return p.last
}

func (p *Pages) forget(collected weak.Pointer[view.View]) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lastView == collected {
		p.last = rows{}
	}
}

// New returns the pages.
func New(cfg Config) *Pages { return &Pages{cfg: cfg} }

// templatesFor parses each set at its first use, because an exporter needs only one of them.
var templatesFor = map[shell.Login]func() *template.Template{
	shell.NoLogin:    parsedOnce(shell.NoLogin),
	shell.NeedsLogin: parsedOnce(shell.NeedsLogin),
}

func parsedOnce(login shell.Login) func() *template.Template {
	return sync.OnceValue(func() *template.Template {
		return template.Must(template.New("").Funcs(templateFuncs(login)).ParseFS(templates, "templates/*.html"))
	})
}

// templateFuncs returns the functions of the templates. Commands pass through "withLogin", which adds the login option.
// Their names are quoted for a shell. Other text that may hold a name passes through "escape".
func templateFuncs(login shell.Login) template.FuncMap {
	return template.FuncMap{
		"across":      across,
		"count":       human.Count[int],
		"escape":      human.Escape,
		"linkTo":      linkTo,
		"linkedSteps": linkedSteps,
		"withLogin":   func(command shell.Line) string { return command.For(login) },
		"nameParts":   nameParts,
		"strimziNote": func() string { return topicconfig.StrimziNote },
	}
}

func (p *Pages) render(w http.ResponseWriter, req *http.Request, login shell.Login, code int, name string, data any) {
	httpcache.ServeUncached(w, req, code, "text/html; charset=utf-8", func(to io.Writer) error {
		return templatesFor[login]().ExecuteTemplate(to, name, data)
	})
}

// ServeAsset serves the style sheet, script or icon that the request path names.
func ServeAsset(w http.ResponseWriter, req *http.Request) {
	http.ServeFileFS(w, req, static, "static"+req.URL.Path)
}
