package alerts

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/input"
)

// Formats that Command can write.
const (
	FormatPrometheus = "prometheus" // a rule file
	FormatKubernetes = "kubernetes" // a PrometheusRule
)

// Command implements the rules subcommand.
type Command struct {
	Options
	OverridesFile string // optional; see ReadOverrides
	Format        string
	Warnings      io.Writer // optional; gets one line for each likely mistake
	Notes         io.Writer // optional; gets one line that recommends Compact, unless that is set
}

// Run writes the rules to out, or nothing if it fails.
func (c Command) Run(out io.Writer) error {
	var file alertconfig.File
	if c.OverridesFile != "" {
		if c.Compact {
			return NotCompactError("overrides")
		}
		var err error
		if file, err = alertconfig.ReadFile(c.OverridesFile); err != nil {
			return err
		}
		c.Overrides = overridesOf(file)
	}
	render, ok := map[string]func(Options) ([]byte, error){FormatPrometheus: Render, FormatKubernetes: RenderKubernetes}[c.Format]
	if !ok {
		return fmt.Errorf("format: %q is not %s or %s", c.Format, FormatPrometheus, FormatKubernetes)
	}
	text, err := render(c.Options)
	if err != nil {
		return err
	}
	c.warn(file.Warnings, len(text))
	if !c.Compact && c.Notes != nil {
		fmt.Fprintln(c.Notes, "note:", recommendCompact(file.Overrides))
	}
	if _, err := out.Write(text); err != nil {
		return fmt.Errorf("write rules: %w", err)
	}
	return nil
}

// maxApplied is Kubernetes' limit on annotations, where kubectl apply stores a copy of the object.
const maxApplied = 256 * input.KiB

// urlCredentials matches user information or a query, also in a URL that does not parse because of
// its password.
var urlCredentials = regexp.MustCompile(`^([^/]*//)?[^/]*@|^[^/]*//[^/]*:.*@|\?.`)

func (c Command) warn(warnings []string, size int) {
	if c.Warnings == nil {
		return
	}
	warnings = append(warnings, alertconfig.Warnings(configsOf(c.Overrides))...)
	for _, link := range [][2]string{{"runbooks", c.Runbooks}, {"web.external-url", c.ExternalURL}} {
		if urlCredentials.MatchString(link[1]) {
			warnings = append(warnings, link[0]+": the URL has a user, password or query, which is copied into the rules and every notification; remove any credentials")
		}
	}
	if c.Format == FormatKubernetes && size > int(maxApplied) {
		warnings = append(warnings, fmt.Sprintf("the PrometheusRule exceeds %s; use kubectl apply --server-side, or merge overrides", maxApplied))
	}
	for _, w := range warnings {
		fmt.Fprintln(c.Warnings, "warning:", w)
	}
}

// recommendCompact says what the full rule set lacks, and names the entries whose max_lag it ignores.
func recommendCompact(overrides []alertconfig.Override) string {
	var entries []string
	for i, v := range overrides {
		if v.MaxLag != nil {
			entries = append(entries, fmt.Sprintf("%v in entry %d", *v.MaxLag, i+1))
		}
	}
	text := "use --compact. Without it, the rules page later, page for a group that only looked at a topic, and ignore max_lag"
	if len(entries) > 0 {
		text += " (" + strings.Join(entries, ", ") + ")"
	}
	return text
}
