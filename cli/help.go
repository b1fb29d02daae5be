package cli

import (
	"path"
	"text/template"

	"github.com/alecthomas/kingpin/v2"
)

// examples holds the arguments of each command's examples.
var examples = map[string][]string{
	serveCommand:     {"--kafka.brokers=localhost:9092"},
	superviseCommand: {"supervise --kafka.brokers=localhost:9092 --log.dirs=/var/lib/kafka/data"},
	checkCommand:     {"check --kafka.brokers=localhost:9092", "check --from=http://localhost:10059 --within=3d --detail"},
	whatIfCommand:    {"whatif --kafka.brokers=localhost:9092 --topic=orders --set=retention.ms=1d"},
	planCommand:      {"plan --from=http://localhost:10059 --topic=orders --set=retention.ms=14d"},
	reportCommand:    {"report --from=http://localhost:10059 --owner=payments"},
	recoverCommand:   {"recover billing --from=http://localhost:10059 --kafka.brokers=localhost:9092 --execute", "recover billing --from=http://localhost:10059"},
	rollbackCommand:  {"rollback billing --from=http://localhost:10059 --kafka.brokers=localhost:9092 --execute", "rollback --from=http://localhost:10059"},
	rulesCommand:     {"rules", "rules --format=kubernetes"},
	protectCommand:   {"protect --kafka.brokers=localhost:9092 --policy=protect.yml"},
	statusCommand:    {"protect status --kafka.brokers=localhost:9092 --policy=protect.yml"},
	releaseCommand:   {"protect release --kafka.brokers=localhost:9092 --policy=protect.yml --topic=orders"},
	doctorCommand:    {"doctor --kafka.brokers=localhost:9092"},
}

// helpTemplate shows a command's own flags. The global flags are those of serve and supervise, which have no others.
const helpTemplate = `{{define "examples"}}{{with Examples .}}Example:
{{range .}}  ` + program + ` {{.}}
{{end}}{{end}}{{end -}}

{{define "global"}}The following global flags can be given with any command.
{{range FlagSections .App.Flags}}
{{.Heading}}:
{{.Flags | FlagsToTwoColumns | FormatTwoColumns}}{{end}}{{end -}}

{{with .Context.SelectedCommand -}}
usage: {{$.App.Name}} {{.Name}}{{if eq .Name "` + recoverCommand + `"}} GROUP{{else if eq .Name "` + rollbackCommand + `"}} [GROUP]{{end}} [<flags>]

{{.Help | Wrap 0}}
{{template "examples" .Name}}
{{with .Flags}}Flags:
{{. | FlagsToTwoColumns | FormatTwoColumns}}
For the global flags, run {{$.App.Name}} --help.
{{else}}{{template "global" $}}{{end -}}
{{else -}}
usage: {{.App.Name}} [<command>] [<flags>]

{{.App.Help | Wrap 0}}
{{template "examples" "` + serveCommand + `"}}
Commands:
{{range .App.Commands}}  {{.Name}}{{if .Default}} (default){{end}}
{{.Help | Wrap 8}}{{end}}
{{template "global" .}}{{end}}`

func configureHelp(app *kingpin.Application) {
	app.HelpFlag.Short('h')
	app.UsageTemplate(helpTemplate).UsageFuncs(template.FuncMap{
		"Examples":     func(command string) []string { return examples[command] },
		"FlagSections": flagSections,
	})
}

// flagHeadings lists the headings of the global flags, in the order of the help. A flag stands under the first
// heading that has a matching pattern, and the order of the patterns is the order of the flags. The patterns have
// the syntax of [path.Match]. The last pattern matches every flag, so that a new flag is never missing from the help.
var flagHeadings = []struct {
	heading  string
	patterns []string
}{
	{"Usual flags", []string{
		"kafka.brokers", "command-config", "web.listen-address", "state.file", "config.*",
	}},
	{"Alerts", []string{"alerts.*"}},
	{"What to watch", []string{"topic.*", "group.*", "cluster.group", "log.dirs*"}},
	{"Polls and forecasts", []string{"poll.*", "offsets.*", "clock.*", "assume.*"}},
	{"Metrics and web server", []string{"metrics.*", "web.*", "cluster.name"}},
	{"TLS and SASL for Kafka", []string{"kafka.*"}},
	{"Other flags", []string{"log.*", "*"}},
}

// flagSection is a heading of the help with the flags under it.
type flagSection struct {
	Heading string
	Flags   []*kingpin.FlagModel
}

// flagSections puts each flag under exactly one of the flagHeadings.
func flagSections(flags []*kingpin.FlagModel) []flagSection {
	var sections []flagSection
	placed := map[string]bool{}
	for _, h := range flagHeadings {
		section := flagSection{Heading: h.heading}
		for _, pattern := range h.patterns {
			for _, flag := range flags {
				matches, _ := path.Match(pattern, flag.Name) // Only a malformed pattern is an error.
				if matches && !placed[flag.Name] {
					placed[flag.Name] = true
					section.Flags = append(section.Flags, flag)
				}
			}
		}
		sections = append(sections, section)
	}
	return sections
}
