package cli

import (
	"text/template"

	"github.com/alecthomas/kingpin/v2"
)

// examples holds the arguments of each command's examples.
var examples = map[string][]string{
	serveCommand:     {"--kafka.brokers=localhost:9092 --state.file=kre.state --metrics.detail=summary"},
	superviseCommand: {"supervise --kafka.brokers=localhost:9092 --log.dirs=/var/lib/kafka/data"},
	checkCommand:     {"check --kafka.brokers=localhost:9092", "check --from=http://localhost:10059 --within=3d --detail"},
	whatIfCommand:    {"whatif --kafka.brokers=localhost:9092 --topic=orders --set=retention.ms=1d"},
	planCommand:      {"plan --from=http://localhost:10059 --topic=orders --set=retention.ms=14d"},
	rulesCommand:     {"rules --compact", "rules --compact --format=kubernetes"},
	protectCommand:   {"protect --kafka.brokers=localhost:9092 --policy=protect.yml"},
	statusCommand:    {"protect status --kafka.brokers=localhost:9092 --policy=protect.yml"},
	releaseCommand:   {"protect release --kafka.brokers=localhost:9092 --policy=protect.yml --topic=orders"},
	doctorCommand:    {"doctor --kafka.brokers=localhost:9092"},
}

// helpTemplate shows a command's own flags. The global flags are those of serve and supervise, which have no others.
const helpTemplate = `{{define "examples"}}{{with Examples .}}Example:
{{range .}}  ` + program + ` {{.}}
{{end}}{{end}}{{end -}}

{{define "global"}}Global flags:
{{.App.Flags | FlagsToTwoColumns | FormatTwoColumns}}{{end -}}

{{with .Context.SelectedCommand -}}
usage: {{$.App.Name}} {{.Name}} [<flags>]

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
	app.UsageTemplate(helpTemplate).UsageFuncs(template.FuncMap{"Examples": func(command string) []string { return examples[command] }})
}
