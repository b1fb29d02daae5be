package cli

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/internal/app"
	"kafka-retention-exporter/internal/input"
)

const rulesCommand = "rules"

// rulesFlags defines the command that prints alert rules. It needs no cluster.
func (c *commandLine) rulesFlags() {
	r, defaults := &c.rules, alerts.Default()
	r.Options = defaults
	rules := c.app.Command(rulesCommand, "Print the Prometheus alert rules. Use --compact, which is recommended. Without it, this prints the older full set, "+
		"which is kept for compatibility and alone takes --warn, --page, --used and --overrides.")
	rules.Flag("compact", "Print the rules that relay the exporter's verdicts. Thresholds and overrides are then the exporter's --alerts.* flags.").BoolVar(&r.Compact)
	rules.Flag("warn", "Warn about a loss forecast within this time, or within half the retention if that is shorter.").Default("24h").SetValue(parseInto(&r.Warn, input.PositiveDuration))
	rules.Flag("page", "Page (severity critical) for a loss forecast within this time, or within a sixth of the retention if that is shorter.").Default("4h").SetValue(parseInto(&r.Page, input.PositiveDuration))
	rules.Flag("used", "Warn when lag uses more than this fraction of the retention.").Default("0.5").SetValue(parseInto(&r.Used, input.Share))
	rules.Flag("scale", "Multiply every duration in the rules by this factor. Use it for retentions of minutes.").Default("1").SetValue(parseInto(&r.Scale, input.Factor))
	rules.Flag("runbooks", "Base URL of the runbooks.").Default(defaults.Runbooks).StringVar(&r.Runbooks)
	rules.Flag("overrides", "YAML file that sets thresholds, severity and owner per group or topic.").StringVar(&r.OverridesFile)
	rules.Flag("portable", "Omit template queries and keep_firing_for, which some managed rulers lack.").BoolVar(&r.Portable)
	rules.Flag("format", "Output format: prometheus (a rule file) or kubernetes (a PrometheusRule).").Default(alerts.FormatPrometheus).SetValue(oneOf(textInto(&r.Format), alerts.FormatPrometheus, alerts.FormatKubernetes))
}

// printRules runs the rules command. Without --runbooks, the alerts link to --web.external-url if it names a host.
func (s *settings) printRules(out io.Writer) error {
	rules := s.rules
	for _, flag := range []string{"warn", "page", "used", "overrides"} {
		if rules.Compact && s.origin[flag] != fromDefault {
			return alerts.NotCompactError(flag)
		}
	}
	if external := s.mount.ExternalURL; external.Host != "" {
		rules.ExternalURL = cmp.Or(s.urlTemplate, external.String())
		if s.origin["runbooks"] == fromDefault {
			rules.Runbooks = rules.ExternalURL + "/runbooks"
		}
	}
	return rules.Run(out)
}

var labelReference = regexp.MustCompile(`\{\{ *\$(labels|externalLabels)\.\w+ *\}\}`)

// setExternalURL takes a URL that may refer to an alert's labels, so that one rule file links to many exporters.
func (s *settings) setExternalURL(text string) (err error) {
	s.urlTemplate = ""
	if labelReference.MatchString(text) {
		s.urlTemplate = strings.TrimRight(strings.TrimSpace(text), "/")
	}
	s.mount.ExternalURL, err = app.ParseExternalURL(labelReference.ReplaceAllString(text, "0"))
	return err
}
