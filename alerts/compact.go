package alerts

import (
	"cmp"
	_ "embed" // for go:embed
	"regexp"
	"strconv"
	"strings"
	"text/template"
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
)

//go:embed compact.tmpl
var compactSource string

// compactHold is how long an alert about a group outlasts its series, beyond scrapeGap. It covers the
// restart of an exporter, and the wait of the page that replaces a warning.
const compactHold = 8 * time.Minute

// compact is the data of compact.tmpl.
type compact struct {
	Options
	timing
}

// timing gives compact the methods of promql.Scale, whose name Options has too.
type timing = promql.Scale

// StatusPage is the base of the links to groups.
func (c compact) StatusPage() string {
	return strings.TrimSuffix(cmp.Or(c.ExternalURL, localExporter), "/")
}

// groupWarning is an alert about a group that never pages.
type groupWarning struct{ Name, Wait, Summary string }

// Warnings lists the rules that differ only in these values.
func (c compact) Warnings() []groupWarning {
	wait := func(d time.Duration) string { return promql.Duration(c.Scaled(d)) }
	return []groupWarning{
		{"HalfUsed", wait(5 * time.Minute), "Lag has used much of the retention."},
		{"NotConsumed", wait(10 * time.Minute), "A group is not reading its records."},
		{"FailoverExposed", wait(10 * time.Minute), "A leader change would lose unread records."},
		{"ForecastMissing", promql.Duration(c.Window(15 * time.Minute)), "A group has no forecast."},
	}
}

// Gap is the range that bridges a failed scrape.
func (c compact) Gap() string { return promql.Range(c.Window(promql.ScrapeGap)) }

// WarningGap is Gap, or in portable rules a range that also covers a restart.
func (c compact) WarningGap() string {
	if c.Portable {
		return promql.Range(c.Window(5 * time.Minute))
	}
	return c.Gap()
}

// Hold is the range that replaces keep_firing_for in portable rules.
func (c compact) Hold() string { return promql.Range(c.hold()) }

// KeepPage and KeepWarning end the alerts of a group together, so that no inhibited warning outlasts its page.
func (c compact) KeepPage() string    { return c.keepFiringFor(c.hold()) }
func (c compact) KeepWarning() string { return c.keepFiringFor(c.Window(compactHold)) }

// Keep returns the keep_firing_for line for an unscaled duration.
func (c compact) Keep(text string) (string, error) {
	d, err := time.ParseDuration(text)
	return c.keepFiringFor(c.Scaled(d)), err
}

var plainURL = regexp.MustCompile(`^\w[\w:/.-]*$`)

// Runbook returns the runbook's URL as a value of a YAML flow mapping. It takes the name of an alert without its prefix.
func (c compact) Runbook(name string) string {
	url := c.runbook("KafkaRetention" + name)
	if plainURL.MatchString(url) {
		return url
	}
	return strconv.Quote(url)
}

func (c compact) hold() time.Duration { return c.Window(promql.ScrapeGap) + c.Window(compactHold) }

func (c compact) keepFiringFor(d time.Duration) string {
	if c.Portable {
		return ""
	}
	return "\n   keep_firing_for: " + promql.Duration(d)
}

// compactGroups returns the compact rules as YAML.
func (o Options) compactGroups() (string, error) {
	scale := promql.Scale(o.Scale)
	duration := func(resize func(time.Duration) time.Duration, format func(time.Duration) string) any {
		return func(text string) (string, error) {
			d, err := time.ParseDuration(text)
			return format(resize(d)), err
		}
	}
	rules, err := template.New("compact").Delims("[[", "]]").Funcs(template.FuncMap{
		"scaled":        duration(scale.Scaled, promql.Duration),
		"window":        duration(scale.Window, promql.Duration),
		"windowSeconds": duration(scale.Window, promql.Seconds),
		"over":          duration(scale.Window, promql.Range),
		"replica":       func() string { return promql.Replica },
		"verdict":       func(alert string) string { return `kafka_retention_verdict_alert{alert="` + alert + `"}` },
		"firing": func(alert, matchers string) string {
			return `ALERTS{alert="` + alert + `", alertstate="firing"` + matchers + "}"
		},
	}).Parse(compactSource)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	err = rules.Execute(&out, compact{o, scale})
	return tighten(out.String()), err
}

var (
	// An expression, on the line of its key or in a block below it.
	exprEntry = regexp.MustCompile(`(?m)^   expr: (?:\|\n)?(.*(?:\n     .*)*)`)
	// PromQL needs no space beside punctuation. The strings in the compact rules contain none.
	optionalSpace = regexp.MustCompile(`\s*([(){},=<>+*-])\s*`)
)

// tighten puts each expression on one line, without optional spaces.
func tighten(rules string) string {
	return exprEntry.ReplaceAllStringFunc(rules, func(entry string) string {
		expr := strings.Join(strings.Fields(exprEntry.FindStringSubmatch(entry)[1]), " ")
		return "   expr: " + optionalSpace.ReplaceAllString(expr, "$1")
	})
}
