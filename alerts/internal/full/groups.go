package full

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Group is a rule group in Prometheus' file format.
type Group struct {
	Name  string      `yaml:"name"`
	Rules []ruleEntry `yaml:"rules"`
}

// ruleEntry is a recording or alerting rule in Prometheus' file format.
type ruleEntry struct {
	Record        string            `yaml:"record,omitempty"`
	Alert         string            `yaml:"alert,omitempty"`
	Expr          string            `yaml:"expr"`
	For           string            `yaml:"for,omitempty"`
	KeepFiringFor string            `yaml:"keep_firing_for,omitempty"`
	Labels        map[string]string `yaml:"labels,omitempty"`
	Annotations   map[string]string `yaml:"annotations,omitempty"`

	comment string
}

// MarshalYAML writes the entry below its comment.
func (e ruleEntry) MarshalYAML() (any, error) {
	type plain ruleEntry
	var node yaml.Node
	err := node.Encode(plain(e))
	node.HeadComment = e.comment
	return &node, err
}

// Groups returns the rule groups. A group is evaluated in order, so each alert shares one with its
// input. Mimir allows 20 rules in a group by default, which leaves no room for a verdictInput or relay.
func (o Options) Groups() []Group {
	global := o.with(alertconfig.Override{})
	groups := []Group{
		global.group("exporter", []ruleEntry{o.replacedRecord()}, exporterRules()),
		o.group("protect", o.protectRecords(), protectRules()),
		o.group("loss", o.lossRecords(), lossRules()),
		o.group("status", o.statusRecords(), statusRules()),
		global.group("cluster", append(o.volumeRecords(), o.raisedRecord()), append(clusterRules(), raised())),
	}
	if !o.Portable {
		groups = append(groups, o.group("descriptions", factRecords(), nil))
	}
	if len(o.Overrides) > 0 {
		groups = append(groups, o.group("overrides", o.overrideRecords(slices.Concat(lossRules(), statusRules(), protectRules())), nil))
	}
	return groups
}

func (o Options) group(name string, records []ruleEntry, rules []rule) Group {
	g := Group{Name: "kafka-retention-" + name, Rules: records}
	for _, r := range rules {
		g.Rules = append(g.Rules, o.entry(r))
	}
	return g
}

// unpadded removes a fifth of a template's tokens. Prometheus parses a description again for every
// alert at every evaluation, which is its largest cost in an incident.
var unpadded = strings.NewReplacer("{{ ", "{{", " }}", "}}")

func (o Options) entry(r rule) ruleEntry {
	t := exprContext{o, r}
	description := r.description
	if !o.Portable {
		description = cmp.Or(r.detailed, description)
	}
	e := ruleEntry{
		Alert: r.alert, Labels: t.labels(), Expr: t.expression(),
		Annotations: map[string]string{
			"summary": r.summary, "description": unpadded.Replace(description),
			"runbook_url": o.Runbook(r.alert),
		},
	}
	if wait := o.Scaled(r.wait); r.wait > 0 {
		if r.waitSpansScrapes {
			wait = o.Window(r.wait)
		}
		e.For = promql.Duration(wait)
	}
	if !o.Portable {
		e.KeepFiringFor = promql.Duration(o.Scaled(r.keepFiring))
	}
	return e
}
