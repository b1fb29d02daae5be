package alerts

import (
	"fmt"
	"io"
	"regexp"
)

// Formats that Command can write.
const (
	FormatPrometheus = "prometheus" // a rule file
	FormatKubernetes = "kubernetes" // a PrometheusRule
)

// Command implements the rules subcommand.
type Command struct {
	Options
	Format   string
	Warnings io.Writer // optional; gets one line for each likely mistake
}

// Run writes the rules to out, or nothing if it fails.
func (c Command) Run(out io.Writer) error {
	render, ok := map[string]func(Options) ([]byte, error){FormatPrometheus: Render, FormatKubernetes: RenderKubernetes}[c.Format]
	if !ok {
		return fmt.Errorf("format: %q is not %s or %s", c.Format, FormatPrometheus, FormatKubernetes)
	}
	text, err := render(c.Options)
	if err != nil {
		return err
	}
	c.warnAboutCredentials()
	if _, err := out.Write(text); err != nil {
		return fmt.Errorf("write rules: %w", err)
	}
	return nil
}

// urlCredentials matches user information or a query, also in a URL that does not parse because of
// its password.
var urlCredentials = regexp.MustCompile(`^([^/]*//)?[^/]*@|^[^/]*//[^/]*:.*@|\?.`)

func (c Command) warnAboutCredentials() {
	if c.Warnings == nil {
		return
	}
	for _, link := range []struct{ flag, url string }{{"runbooks", c.Runbooks}, {"web.external-url", c.ExternalURL}} {
		if urlCredentials.MatchString(link.url) {
			fmt.Fprintf(c.Warnings, "warning: %s: the URL has a user, password or query, which is copied into the rules and every notification; remove any credentials\n", link.flag)
		}
	}
}
