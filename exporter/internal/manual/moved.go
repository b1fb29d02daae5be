package manual

// movedDocs maps the name of each page that a release had under docs to the page and section that hold its
// subject now. Installed runbooks, bookmarks and metric descriptions still use the old names.
var movedDocs = map[string]string{
	"demo":           "alerts.md#demo",
	"doctor":         "troubleshooting.md#doctor",
	"faults":         "troubleshooting.md#faults",
	"forecast-basis": "forecast.md#forecast-basis",
	"forecast-cases": "forecast.md#unusual-cases",
	"groups":         "platforms.md#group-types",
	"inputs":         "configuration.md#values-and-files",
	"migrating":      "metrics.md#migrating-from-another-exporter",
	"pairs":          "verdict.md#status",
	"rights":         "permissions.md",
	"sidecar":        "deployment.md#sidecar",
	"state-file":     "deployment.md#state-file",
	"tiered-storage": "platforms.md#tiered-storage",
	"versions":       "platforms.md#apache-kafka",
}
