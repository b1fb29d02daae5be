package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// exporterHealth builds the dashboard about the exporter itself.
func exporterHealth() (classic, error) {
	variables := append(sourceVariables(),
		multiSelect("instance", "Instance", "Exporter instances.", string("kafka_retention_up{"+clusters+"}"), "instance"))
	return page{
		uid: healthUID, title: "Kafka retention / Exporter health",
		text:      "Poll failures, missing forecasts and resource usage of the exporter.",
		variables: variables,
		sections: []section{
			{"Now", panels(scraped(), reached(), lastPoll(), watched(), failingBrokers(), builds())},
			{"Polls", panels(pollDuration(), pollFailures(), unknownReasons(), brokerResponses())},
			{"Forecast accuracy", audit()},
			{"Cost", panels(requests(), cpu(), memory(), goroutines())},
		},
	}.build()
}

// Selector and legend for series that are not merged across replicas.
const (
	instances      = clusters + `,instance=~"$instance"`
	instanceLegend = "{{instance}} {{kafka_cluster}}"
)

// ofExporters keeps the series of the targets that have served the exporter's metrics within the window. Other programs
// serve the same standard metrics, even in the same job.
func ofExporters(expr, window string) string {
	return fmt.Sprintf("(%s) and on (job, instance) present_over_time(%s[%s])", expr, instances.of("up"), window)
}

// standard selects a metric of Prometheus or its Go client.
func standard(metric string) string { return fmt.Sprintf("%s{%s}", metric, instances) }

// upAndDown counts the series that are 1, and in red those that are 0.
func upAndDown(a panelInfo, series, up, down string) panel {
	return statPanel(a, query{fmt.Sprintf("sum(%s)", series), up}, query{fmt.Sprintf("sum(1 - (%s))", series), down}).
		OverrideByName(down, []dashboard.DynamicConfigValue{property("thresholds", steps(from(1, bad)).T)})
}

func scraped() panel {
	return upAndDown(panelInfo{"Scraped", "Number of exporters that Prometheus can and cannot scrape. A target counts if it has served the exporter's metrics in the last day.", units.NoUnit, 4, 4},
		ofExporters(standard("up"), "1d"), "up", "down")
}

func reached() panel {
	return upAndDown(panelInfo{"Connected to Kafka", "Exporters whose last poll could read Kafka, and those that could not reach it or read any offsets.", units.NoUnit, 4, 4},
		instances.of("up"), "connected", "not connected")
}

// latePoll is the age in seconds from which the last poll is no longer green.
const latePoll = 120

func lastPoll() panel {
	age := "time() - min(" + instances.of("last_poll_timestamp_seconds") + ")"
	return statPanel(panelInfo{"Last poll", "Time since the last successful poll, for the exporter furthest behind. Unknown while a cluster has no exporter that reaches it. Series are withdrawn after three poll intervals.", units.Seconds, 4, 4},
		query{fmt.Sprintf("%s >= %d or %s", age, latePoll, unlessAny(age, unwatched(instances))), "age"}).
		Thresholds(steps(from(0, good), from(latePoll, warning), from(300, bad)))
}

func watched() panel {
	return statPanel(panelInfo{"Groups", "Groups that the clusters list (seen) and that match the filters (watched). Of several exporters of one cluster, the one with the most counts.", units.NoUnit, 4, 4},
		query{sumBy("kind", maxBy(byCluster+", kind", instances.of("groups"))), "{{kind}}"})
}

func failingBrokers() panel {
	silent := fmt.Sprintf("count(%s == 0)", minBy(byCluster+", broker", instances.of("broker_up")))
	return statPanel(panelInfo{"Failing brokers", "Brokers that failed at least one request in the last poll.", units.NoUnit, 4, 4},
		query{orZero(silent, instances, unwatched(instances)), "failing"}).Thresholds(zeroIsGood(bad))
}

func builds() panel {
	return statPanel(panelInfo{"Version", "Running exporter versions. More than one means that a rollout is in progress or stuck.", units.NoUnit, 4, 4},
		query{orUnknown(fmt.Sprintf("count by (version) (%s)", instances.of("build_info")), "version"), "{{version}}"}).
		TextMode(common.BigValueTextModeName)
}

func pollDuration() panel {
	durations := histogram{instances, "poll_duration_seconds", rate}
	return chart(panelInfo{"Poll duration", "Time taken by each poll. The exporter skips polls while one overruns the interval.", units.Seconds, 12, 8},
		query{durations.quantile("0.5"), "median"}, query{durations.quantile("0.99"), "p99"},
		query{durations.mean(), "mean " + instanceLegend}).
		Min(0)
}

func pollFailures() panel {
	return chart(panelInfo{"Polls and incomplete stages", "Polls per second, and incomplete polls by stage. Data that could not be refreshed is kept until stale, then withdrawn.", units.OpsPerSecond, 12, 8},
		query{rate(instances.of("polls_total")), "polls " + instanceLegend},
		query{sumBy("stage", rate(instances.of("poll_failures_total"))), "incomplete: {{stage}}"}).
		Min(0)
}

func unknownReasons() panel {
	return chart(panelInfo{"Missing forecasts, by reason", "Partitions on which a group has an unknown loss time. A group with unknown partitions counts once. /api/v1/forecasts lists them.", units.NoUnit, 12, 8},
		query{sumBy("reason", maxBy(byCluster+", reason", instances.of("forecasts_unknown"))), "{{reason}}"}).
		Min(0).FillOpacity(40).Stacking(common.NewStackingConfigBuilder().Mode(common.StackingModeNormal))
}

func brokerResponses() panel {
	return chart(panelInfo{"Time since last broker response", "Time since each broker last responded to any of the selected exporters.", units.Seconds, 12, 8},
		query{fmt.Sprintf("time() - %s", maxBy(byCluster+", broker", instances.of("broker_last_answer_timestamp_seconds"))), "broker {{broker}} {{kafka_cluster}}"}).
		Min(0)
}

func requests() panel {
	return chart(panelInfo{"Requests to brokers", "Requests per second by Kafka API, summed over all exporters.", units.RequestsPerSecond, 12, 8},
		query{sumBy("api", rate(instances.of("kafka_requests_total"))), "{{api}}"}).
		Min(0).FillOpacity(40).Stacking(common.NewStackingConfigBuilder().Mode(common.StackingModeNormal))
}

func cpu() panel {
	return chart(panelInfo{"CPU", "CPU usage of the exporter, as a share of one core.", units.PercentUnit, 12, 8},
		query{ofExporters(rate(standard("process_cpu_seconds_total")), "$__rate_interval"), instanceLegend}).Min(0)
}

func memory() panel {
	return chart(panelInfo{"Memory", "Resident memory of the exporter. It depends on the number of committed offsets and should level off.", units.BytesIEC, 12, 8},
		query{ofExporters(standard("process_resident_memory_bytes"), "$__rate_interval"), instanceLegend}).Min(0)
}

func goroutines() panel {
	return chart(panelInfo{"Goroutines", "Goroutines in the exporter. Steady growth indicates a leak; please report it.", units.NoUnit, 12, 8},
		query{ofExporters(standard("go_goroutines"), "$__rate_interval"), instanceLegend}).Min(0)
}

// audit returns the panels on the accuracy of the last day's forecasts.
func audit() []panel {
	const window = "1d"
	counted := func(metric, by string) string { return sumBy(by, increase(clusters.of(metric), window)) }
	const unscored = "no scores"
	errors := histogram{clusters, "audit_deadline_error_seconds", func(counter string) string { return increase(counter, window) }}
	quantile := func(q string) string { return errors.quantile(q, byCluster) + " >= 0" }
	// With every cause, the names would be too small to read.
	early := fmt.Sprintf(`round(%s) > 0 or round(%s)`, counted("audit_floor_violations_total", "cause"),
		sumBy("cause", increase(clusters.where(`cause="unexplained"`).of("audit_floor_violations_total"), window)))
	return panels(
		statPanel(panelInfo{"Forecasts scored", "Forecast deletion times that were compared with the actual deletion in the last day, summed over the exporters.", units.Short, 4, 4},
			query{"round(" + counted("audit_deadlines_total", byCluster) + ")", "scored {{kafka_cluster}}"}).NoValue(unscored),
		statPanel(panelInfo{"Interval coverage", "Share of scored forecasts whose deletion fell within the 90% prediction interval.", units.PercentUnit, 4, 4},
			query{counted("audit_band_hits_total", byCluster) + " / (" + counted("audit_deadlines_total", byCluster) + " > 0)", "inside {{kafka_cluster}}"}).NoValue(unscored),
		statPanel(panelInfo{"Early deletions", "Deletions before the earliest time that was forecast, in the last day, by cause. Every cause except unexplained is a documented exception, and is shown only if it occurred.", units.Short, 11, 4},
			query{early, "{{cause}}"}).NoValue(unscored),
		statPanel(panelInfo{"Error", "Median and 90th percentile of the absolute error of scored forecasts.", units.Seconds, 5, 4},
			query{quantile("0.5"), "median {{kafka_cluster}}"}, query{quantile("0.9"), "p90 {{kafka_cluster}}"}).NoValue(unscored),
	)
}
