package alerts

import (
	"cmp"
	_ "embed"
	"regexp"
	"strconv"
	"strings"
	"text/template"
	"time"

	"kafka-retention-exporter/model/threshold"
)

//go:embed rules.tmpl
var rulesSource string

// groups returns the rules as YAML.
func (o Options) groups() (string, error) {
	if err := o.validate(); err != nil {
		return "", err
	}
	scale := timeScale(o.Scale)
	// duration makes a template function that takes a duration as text.
	duration := func(resize func(time.Duration) time.Duration, format func(time.Duration) string) any {
		return func(text string) (string, error) {
			d, err := time.ParseDuration(text)
			return format(resize(d)), err
		}
	}
	rules := template.New("rules").Delims("[[", "]]")
	// include returns the output of a template, so that it can be indented.
	include := func(name string, data any) (string, error) {
		var out strings.Builder
		err := rules.ExecuteTemplate(&out, name, data)
		return out.String(), err
	}
	_, err := rules.Funcs(template.FuncMap{
		"scaled":          duration(scale.scaled, promDuration),
		"scaledSeconds":   duration(scale.scaled, promSeconds),
		"window":          duration(scale.window, promDuration),
		"windowSeconds":   duration(scale.window, promSeconds),
		"over":            duration(scale.window, promRange),
		"keep":            duration(scale.scaled, o.keepFiringFor),
		"holdOf":          func(r relay) string { return promDuration(r.hold(scale)) },
		"holdRange":       func(r relay) string { return promRange(r.hold(scale)) },
		"endedRange":      func() string { return promRange(endedWindow(scale)) },
		"pageWait":        threshold.PageWait.String,
		"pageWaitOffsets": func() []string { return pageWaitOffsets(scale) },
		"urgentWithin":    threshold.UrgentWithin.String,
		"warningWait":     threshold.WarningWait.String,
		"halfUsedWait":    threshold.HalfUsedWait.String,
		"missingWait":     threshold.MissingWait.String,
		"portable":        func() bool { return o.Portable },
		"compact":         func() bool { return o.Compact },
		"message":         o.messageLabel,
		"relay":           newRelay,
		"include":         include,
		"indent":          indent,
		"address":         o.address,
		"looksUpAddress":  o.looksUpAddress,
		"looksUpRunbooks": func() bool { return o.looksUpAddress() && o.Runbooks == "" },
		"fixedRunbook":    o.runbookValue,
	}).Parse(rulesSource)
	if err != nil {
		return "", err
	}
	return include(rules.Name(), nil)
}

// pageWaitOffsets returns how long ago a verdict must have been critical to have lasted the wait of a page.
func pageWaitOffsets(scale timeScale) (offsets []string) {
	const step = 30 * time.Second // This is the default poll interval, so no poll falls between two offsets.
	for ago := step; ago <= threshold.PageWait; ago += step {
		offset := max(time.Millisecond, scale.scaled(ago)) // Prometheus 2 refuses an offset of 0.
		offsets = append(offsets, promDuration(offset))
	}
	return offsets
}

// keepFiringFor returns that line of a rule, or nothing in portable rules.
func (o Options) keepFiringFor(d time.Duration) string {
	if o.Portable {
		return ""
	}
	return "\n        keep_firing_for: " + promDuration(d)
}

// messageLabel names the label from which an annotation takes the message. Many releases of vmalert do not drop a
// label that a rule empties.
func (o Options) messageLabel() string {
	if o.Portable {
		return "__name__"
	}
	return "message"
}

// looksUpAddress reports whether the annotations take the exporter's address from its metrics.
func (o Options) looksUpAddress() bool { return o.ExternalURL == "" && !o.Portable }

// address returns the exporter's address for links that do not look it up, or that find none.
func (o Options) address() string {
	return strings.TrimSuffix(cmp.Or(o.ExternalURL, localExporter), "/")
}

var plainURL = regexp.MustCompile(`^\w[\w:/.-]*$`)

// runbookValue returns the URL of a runbook as a YAML value. It takes the name of an alert without its prefix.
func (o Options) runbookValue(name string) string {
	url := strings.TrimSuffix(cmp.Or(o.Runbooks, o.address()+"/runbooks"), "/") + "/KafkaRetention" + name + ".md"
	if plainURL.MatchString(url) {
		return url
	}
	return strconv.Quote(url)
}

// indent indents every line of text but the first, which the template indents.
func indent(spaces int, text string) string {
	return strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", spaces))
}
