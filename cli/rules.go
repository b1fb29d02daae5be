package cli

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/input"
)

const rulesCommand = "rules"

// rulesFlags defines the command that prints alert rules. It needs no cluster.
func (c *commandLine) rulesFlags() {
	r := &c.rules
	r.Options = alerts.Default()
	rules := c.app.Command(rulesCommand, "Print the Prometheus alert rules. Their thresholds and overrides are the exporter's --alerts.* flags.")
	rules.Flag("compact", "Leave out the info alert KafkaRetentionTopicFinding.").BoolVar(&r.Compact)
	rules.Flag("scale", "Multiply the waits of the rules by this factor. Use it for retentions of minutes.").Default("1").SetValue(parseInto(&r.Scale, input.Factor))
	rules.Flag("runbooks", "Base URL of the runbooks. Defaults to those that the exporter serves.").StringVar(&r.Runbooks)
	rules.Flag("portable", "Omit template queries and keep_firing_for, which some managed rulers lack. The links then need --web.external-url.").BoolVar(&r.Portable)
	rules.Flag("format", "Output format: prometheus (a rule file) or kubernetes (a PrometheusRule).").Default(alerts.FormatPrometheus).SetValue(oneOf(textInto(&r.Format), alerts.FormatPrometheus, alerts.FormatKubernetes))
}

// printRules runs the rules command. The alerts link to --web.external-url if it names a host.
func (s *settings) printRules(out io.Writer) error {
	rules := s.rules
	if external := s.mount.ExternalURL; external.Host != "" {
		rules.ExternalURL = cmp.Or(s.urlTemplate, external.String())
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
