package manual

// movedDocs maps the name of each page that a release had under docs to the page and section that hold its
// subject now. Installed runbooks, bookmarks and metric descriptions still use the old names.
var movedDocs = map[string]string{
	"accuracy":         "design/accuracy.md",
	"alerts":           "reference/alerts.md",
	"api":              "reference/api.md",
	"architecture":     "development/architecture.md",
	"commands":         "reference/commands.md",
	"configuration":    "reference/configuration.md",
	"connecting":       "reference/connecting.md",
	"contributing":     "README.md#development",
	"demo":             "reference/alerts.md#demo",
	"deployment":       "reference/deployment.md",
	"doctor":           "reference/troubleshooting.md#doctor",
	"external-offsets": "reference/external-offsets.md",
	"faults":           "reference/troubleshooting.md#faults",
	"first-day":        "guide/first-day.md",
	"forecast":         "design/forecast.md",
	"forecast-basis":   "design/forecast.md#forecast-basis",
	"forecast-cases":   "design/forecast.md#unusual-cases",
	"groups":           "reference/platforms.md#group-types",
	"inputs":           "reference/configuration.md#values-and-files",
	"losses":           "design/losses.md",
	"metrics":          "reference/metrics.md",
	"migrating":        "reference/metrics.md#migrating-from-another-exporter",
	"pairs":            "reference/verdict.md#status",
	"performance":      "design/performance.md",
	"permissions":      "reference/permissions.md",
	"platforms":        "reference/platforms.md",
	"protect":          "reference/protect.md",
	"rights":           "reference/permissions.md",
	"sidecar":          "reference/deployment.md#sidecar",
	"state-file":       "reference/deployment.md#state-file",
	"testing":          "development/testing.md",
	"tiered-storage":   "reference/platforms.md#tiered-storage",
	"troubleshooting":  "reference/troubleshooting.md",
	"verdict":          "reference/verdict.md",
	"versions":         "reference/platforms.md#apache-kafka",
}

// movedDocHeadings lists the released headings that are not on the page to which their old page redirects. It maps
// that page and the heading's ID to the present place. A browser keeps the fragment of an address through a redirect,
// but does not send it, so the page itself has to point the way.
var movedDocHeadings = map[string]map[string]string{
	"design/accuracy": {
		"on-a-real-broker":             "design/accuracy.md#alerts-on-a-real-broker",
		"what-each-heuristic-is-worth": "design/accuracy.md#the-simulation",
	},
	"design/forecast": {
		"related-risks": "reference/verdict.md#risks",
	},
	"design/losses": {
		"accuracy":             "design/accuracy.md#losses-of-real-clients",
		"backfill":             "guide/on-call.md#backfill-a-loss",
		"deleterecords":        "design/losses.md#how-a-reset-is-detected",
		"the-record-of-a-loss": "reference/api.md#the-record-of-a-loss",
	},
	"design/performance": {
		"growth":  "design/performance.md#sizing",
		"method":  "design/performance.md#measurements",
		"targets": "design/performance.md#measurements",
	},
	"development/architecture": {
		"where-a-change-belongs": "development/architecture.md#where-another-change-belongs",
	},
	"development/testing": {
		"parts-of-testfull": "development/testing.md#which-part-a-change-needs",
	},
	"guide/first-day": {
		"4-start-the-exporter":   "guide/first-day.md#5-start-the-exporter",
		"5-load-the-alert-rules": "guide/first-day.md#8-load-the-alert-rules",
		"7-load-the-alert-rules": "guide/first-day.md#8-load-the-alert-rules",
		"7-say-who-must-read":    "guide/first-day.md#4-say-who-must-read-and-who-is-on-call",
	},
	"reference/alerts": {
		"after-a-page":                       "design/alerts.md#after-a-page",
		"dashboards":                         "reference/dashboards.md",
		"overrides":                          "reference/verdict.md#overrides",
		"recall-and-precision":               "design/accuracy.md#alerts-on-a-real-broker",
		"the-full-rule-set":                  "reference/full-rule-set.md",
		"thresholds":                         "reference/verdict.md#thresholds",
		"what-alertmanager-cannot-leave-out": "design/alerts.md#what-alertmanager-cannot-leave-out",
		"when-a-group-recovers":              "design/alerts.md#when-a-group-recovers",
		"when-an-owner-changes":              "design/alerts.md#when-an-owner-changes",
		"when-the-exporter-is-down":          "design/alerts.md#when-the-exporter-is-down",
		"when-the-pod-is-replaced":           "design/alerts.md#when-the-pod-is-replaced",
		"which-exporter-covers-for-which":    "design/alerts.md#which-exporter-covers-for-which",
		"with-protect":                       "reference/protect.md#what-pages",
	},
	"reference/commands": {
		"doctor":        "reference/troubleshooting.md#doctor",
		"output":        "reference/commands.md",
		"unknown-sizes": "reference/commands.md#plan",
	},
	"reference/configuration": {
		"tls-and-sasl": "reference/connecting.md",
	},
	"reference/connecting": {
		"placeholders":   "reference/connecting.md#properties",
		"what-is-tested": "design/tested.md#logins",
	},
	"reference/deployment": {
		"upgrading": "guide/running.md#upgrading",
	},
	"reference/external-offsets": {
		"spark-structured-streaming":    "reference/external-offsets.md#spark",
		"unknown-topics-and-partitions": "reference/external-offsets.md#unknown-partitions-and-transaction-markers",
	},
	"reference/metrics": {
		"the-dashboards-with-the-summary": "reference/dashboards.md#with-the-summary",
	},
	"reference/permissions": {
		"more-than-one": "reference/permissions.md#several-missing-acls",
	},
	"reference/platforms": {
		"how-they-were-tested": "design/tested.md#other-brokers",
	},
	"reference/protect": {
		"a-possible-skip":            "design/protect.md#a-possible-skip",
		"deleting-a-protected-group": "design/protect.md#deleting-a-protected-group",
		"expired-offsets":            "design/protect.md#expired-offsets",
		"guarantees":                 "design/protect.md#guarantees",
		"raise-and-restore":          "design/protect.md#raise-and-restore",
		"setup":                      "guide/protect.md#protect-a-topic",
		"switching-it-off":           "guide/protect.md#switching-it-off",
		"the-disk-budget":            "design/protect.md#the-disk-budget",
		"when-not-to-use-it":         "guide/protect.md#when-not-to-use-it",
	},
	"reference/verdict": {
		"a-group-that-was-found-stopped":   "design/verdict.md#a-group-that-was-found-stopped",
		"during-an-extension":              "design/verdict.md#during-an-extension",
		"offset-expiry":                    "design/verdict.md#offset-expiry",
		"remainder":                        "design/verdict.md#remainder",
		"replaced":                         "design/verdict.md#replaced",
		"risks-and-deadlines":              "reference/verdict.md#risks",
		"siblings":                         "design/verdict.md#siblings",
		"stalled-groups":                   "design/verdict.md#stalled-groups",
		"the-position-of-a-required-group": "design/verdict.md#the-position-of-a-required-group",
		"the-steps-in-a-message":           "design/verdict.md#the-steps-in-a-message",
		"tombstones":                       "design/verdict.md#tombstones",
		"under-retentionbytes":             "design/verdict.md#under-retentionbytes",
		"when-a-verdict-changes":           "design/verdict.md#when-a-verdict-changes",
		"who-must-read":                    "design/verdict.md#who-must-read",
	},
}
