package alerts

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"text/template"
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
)

//go:embed rules.tmpl
var compactSource string

// relay is a rule for an alert that the exporter raises.
type relay struct {
	Name, Wait, Summary string
	// Series selects the alerts of the rule. Those that Unless selects replace them; it may be empty.
	Series, Unless string
	Severity       string // empty if it is that of the series
	// Replacing selects the verdicts that end an alert with another reason at once; it may be empty.
	Replacing string
	// WaitsUnlessUrgent is set if the expression holds the wait of a page, which it skips when little time is left.
	WaitsUnlessUrgent bool
	// lateBy is by how many evaluations the rule's series may outlast that of a page which ends at the same time.
	lateBy int
}

func newRelay(name, wait, summary string) relay {
	return relay{Name: name, Wait: wait, Summary: summary, Series: mergedAlerts(name, "")}
}

// Pages returns the rule for the critical alerts only.
func (r relay) Pages() relay {
	r.Series, r.Severity = mergedAlerts(r.Name, `, severity="critical"`), "critical"
	r.WaitsUnlessUrgent = true
	return r
}

// Warnings returns the rule for the alerts that Pages leaves out.
func (r relay) Warnings() relay {
	r.Series, r.Unless = mergedAlerts(r.Name, `, severity!="critical"`), r.Pages().Series
	return r.NeverPages()
}

// NeverPages returns the rule for an alert that is at most a warning. Its series lasts one evaluation longer than its verdict.
func (r relay) NeverPages() relay {
	r.lateBy++
	return r
}

// EndsWithItsReason returns the rule for an alert whose reasons contradict each other.
func (r relay) EndsWithItsReason() relay {
	r.Replacing = mergedAlerts(r.Name, `, message!=""`)
	return r
}

// InOtherGroup returns the rule for a group that does not record its series, and may see it one evaluation later.
func (r relay) InOtherGroup() relay {
	r.lateBy++
	return r
}

// hold returns how long the rule's alerts outlast their series. That is a fifth less for each evaluation by which the series
// is late, or a warning would outlast the page that inhibits it.
func (r relay) hold(scale promql.Scale) time.Duration {
	hold := scale.Window(threshold.Hold)
	return hold - time.Duration(r.lateBy)*hold/5
}

func mergedAlerts(name, matchers string) string {
	return fmt.Sprintf("kafka_retention:alert:min{alert=%q%s}", name, matchers)
}

// compactGroups returns the compact rules as YAML.
func (o Options) compactGroups() (string, error) {
	scale := promql.Scale(o.Scale)
	// duration makes a template function that takes a duration as text.
	duration := func(resize func(time.Duration) time.Duration, format func(time.Duration) string) any {
		return func(text string) (string, error) {
			d, err := time.ParseDuration(text)
			return format(resize(d)), err
		}
	}
	rules := template.New("compact").Delims("[[", "]]")
	// include returns the output of a template, so that it can be indented.
	include := func(name string, data any) (string, error) {
		var out strings.Builder
		err := rules.ExecuteTemplate(&out, name, data)
		return out.String(), err
	}
	_, err := rules.Funcs(template.FuncMap{
		"scaled":            duration(scale.Scaled, promql.Duration),
		"scaledSeconds":     duration(scale.Scaled, promql.Seconds),
		"window":            duration(scale.Window, promql.Duration),
		"windowSeconds":     duration(scale.Window, promql.Seconds),
		"over":              duration(scale.Window, promql.Range),
		"keep":              duration(scale.Scaled, o.keepFiringFor),
		"gap":               promql.ScrapeGap.String,
		"holdOf":            func(r relay) string { return promql.Duration(r.hold(scale)) },
		"holdRange":         func(r relay) string { return promql.Range(r.hold(scale)) },
		"pageWait":          threshold.PageWait.String,
		"pageWaitOffsets":   func() []string { return pageWaitOffsets(scale) },
		"urgentWithin":      threshold.UrgentWithin.String,
		"warningWait":       threshold.WarningWait.String,
		"halfUsedWait":      threshold.HalfUsedWait.String,
		"missingWait":       threshold.MissingWait.String,
		"portable":          func() bool { return o.Portable },
		"message":           o.messageLabel,
		"relay":             newRelay,
		"replaced":          func() string { return promql.Replaced },
		"replacedExpr":      scale.ReplacedExpr,
		"replacedByProtect": func() string { return promql.ReplacedByProtect },
		"mixedClusters":     func() string { return promql.MixedClusters },
		"include":           include,
		"indent":            indent,
		"replicaLines":      replicaLines,
		"runbook":           o.runbookValue,
		"statusPage":        func() string { return strings.TrimSuffix(cmp.Or(o.ExternalURL, localExporter), "/") },
	}).Parse(compactSource)
	if err != nil {
		return "", err
	}
	return include(rules.Name(), nil)
}

// pageWaitOffsets returns how long ago a verdict must have been critical to have lasted the wait of a page.
func pageWaitOffsets(scale promql.Scale) (offsets []string) {
	const step = 30 * time.Second // This is the default poll interval, so no poll falls between two offsets.
	for ago := step; ago <= threshold.PageWait; ago += step {
		offset := max(time.Millisecond, scale.Scaled(ago)) // Prometheus 2 refuses an offset of 0.
		offsets = append(offsets, promql.Duration(offset))
	}
	return offsets
}

// keepFiringFor returns that line of a rule, or nothing in portable rules.
func (o Options) keepFiringFor(d time.Duration) string {
	if o.Portable {
		return ""
	}
	return "\n        keep_firing_for: " + promql.Duration(d)
}

// messageLabel names the label from which an annotation takes the message. Many releases of vmalert do not drop a
// label that a rule empties.
func (o Options) messageLabel() string {
	if o.Portable {
		return "__name__"
	}
	return "message"
}

var plainURL = regexp.MustCompile(`^\w[\w:/.-]*$`)

// runbookValue returns the URL of a runbook as a YAML value. It takes the name of an alert without its prefix.
func (o Options) runbookValue(name string) string {
	url := o.runbook("KafkaRetention" + name)
	if plainURL.MatchString(url) {
		return url
	}
	return strconv.Quote(url)
}

// indent indents every line of text but the first, which the template indents.
func indent(spaces int, text string) string {
	return strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", spaces))
}

// replicaLine matches as many labels of a list as fit a line of a rule.
var replicaLine = regexp.MustCompile(`\w.{0,100}(,|$)`)

// replicaLines returns the list of replica labels in lines that fit a rule.
func replicaLines() []string { return replicaLine.FindAllString(promql.Replica, -1) }
