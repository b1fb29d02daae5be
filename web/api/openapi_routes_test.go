package api_test

// This file describes the routes and the commands' output for the OpenAPI file.

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/web/api"
)

const introduction = `The API of kafka-retention-exporter. It changes nothing in Kafka.

An unknown value is null, and an infinite one is "+Inf". A field that is not required is absent while it is false, 0, empty or unknown.
Sizes are in bytes, and the name of a duration ends in its unit. A pair is a consumer group and one partition that it reads.

A route refuses a parameter that is invalid, or that looks like a filter or like a misspelling of its own. It ignores other parameters, and empty ones.

This file describes the release that serves it. A later release may add fields and values.`

// route is a path below /api/v1.
type route struct {
	name, summary string
	parameters    []parameter
	bodies        []reflect.Type // The answer is one of these.
	hasMarkdown   bool
	// notFound describes the status 404, if the route has it. Such a route also answers with 503 before the first poll.
	notFound string
}

type parameter struct {
	Name        string  `json:"name"`
	In          string  `json:"in"`
	Description string  `json:"description"`
	Required    bool    `json:"required,omitempty"`
	Schema      *schema `json:"schema"`
}

func optional(name, description string, values ...string) parameter {
	return parameter{Name: name, In: "query", Description: description, Schema: text(values...)}
}

func required(name, description string) parameter {
	p := optional(name, description)
	p.Required = true
	return p
}

func repeatable(name, description string, values ...string) parameter {
	p := optional(name, description, values...)
	p.Schema = &schema{Type: "array", Items: p.Schema}
	return p
}

func (p parameter) withDefault(value string) parameter {
	p.Schema.Default = json.RawMessage(strconv.Quote(value))
	return p
}

func body[T any]() []reflect.Type { return []reflect.Type{reflect.TypeFor[T]()} }

func routes() []route {
	groups := repeatable("group", "Selects the groups with these exact names.")
	topics := repeatable("topic", "Selects the topics with these exact names.")
	owners := repeatable("owner", "Selects the groups to which the overrides give one of these owners, and the topics that they read or that have that owner.")
	search := repeatable("q", "Every word of a value must occur in the name of the group or the topic, in any case.")
	oneGroup := required("group", "The exact name of the group.")
	set := repeatable("set", "A topic config to assume, such as `retention.ms=7d`. One value may have several, separated by commas.")
	acceptLoss := repeatable("accept_loss", "The exact name of a group whose unread records may be deleted.")
	filters := []parameter{
		groups,
		repeatable("group.include", "Selects the groups that match a regular expression, beside those of `group`."),
		repeatable("group.exclude", "Leaves out the groups that match a regular expression."),
		repeatable("group.name", "Also selects the group with this exact name, even if the other group filters leave it out."),
		topics,
		repeatable("topic.include", "Selects the topics that match a regular expression, beside those of `topic`."),
		repeatable("topic.exclude", "Leaves out the topics that match a regular expression."),
		owners, search,
	}
	topicFilters := slices.DeleteFunc(slices.Clone(filters), func(p parameter) bool { return !slices.Contains(query.TopicFilterParams(), p.Name) })
	format := optional("format", "The format of the answer.", "json", "markdown").withDefault("json")
	return []route{
		{
			name: "forecasts", summary: "The verdict on each group and topic, and the forecast for each pair.", bodies: body[api.ForecastsBody](),
			parameters: slices.Concat(filters, []parameter{
				repeatable("severity", "Selects the verdicts of these severities, with all their pairs.", "critical", "warning", "info", "none"),
			}),
		},
		{
			name: "losses", summary: "The loss records, with the offsets to backfill.", bodies: body[api.LossesBody](),
			parameters: []parameter{groups, topics, owners, search},
		},
		{
			name: "history", summary: "What has happened to one group.", bodies: body[api.HistoryBody](), hasMarkdown: true,
			parameters: []parameter{oneGroup, format},
			notFound:   "The exporter has no history of the group, and does not watch it.",
		},
		{
			name: "report", summary: "A period of some groups and topics, as `report` prints it.", bodies: body[report.Report](), hasMarkdown: true,
			parameters: []parameter{groups, topics, owners, search, format, optional("since", "The length of the period, at most `30d`.").withDefault(report.DefaultPeriod)},
			notFound:   "No group or topic matches the filters.",
		},
		{
			name: "recovery", summary: "The plan that `recover` carries out for one group, computed from the last poll.", bodies: body[answers.Recovery](),
			parameters: []parameter{oneGroup},
			notFound:   "The exporter neither watches nor remembers the group.",
		},
		{
			name: "rollback", summary: "The raised topics, and whether `rollback` may restore each.", bodies: body[answers.Rollback](),
			parameters: []parameter{
				optional("group", "Selects the topics that this group reads."), topics,
				repeatable("unjudged", "Names further groups, which the answer lists where they have `required: false`."),
				acceptLoss,
			},
			notFound: "The exporter does not watch the group, or one of the topics.",
		},
		{
			name: "check", summary: "The groups at risk, as `check --output=json` prints them.", bodies: body[answers.Check](),
			parameters: slices.Concat(filters, []parameter{
				optional("within", "A loss within this time, such as `6h`, counts as a risk. Without it, a loss within 24 hours counts, and so does any critical verdict."),
				optional("login", "With `true`, each command has `--command-config admin.properties` if the exporter uses TLS or SASL.", "true", "false"),
			}),
		},
		{
			name: "whatif", summary: "What a change of a topic's config would delete, as `whatif --output=json` prints it.", bodies: body[answers.WhatIf](),
			parameters: []parameter{
				required("topic", "The exact name of the topic."), set, acceptLoss,
				repeatable("accept_no_reader", "A topic for which it is accepted that no reader is known."),
				optional("from_file", "With `true`, only the effect of the change counts, as with `--from-file`.", "true", "false"),
				optional("delete", "With `true`, the topic is deleted.", "true", "false"),
				optional("resource", "The address of a Terraform resource that updates or deletes the topic. The topic must then exist."),
				optional("outage", "The readers must survive an outage of this length after the change, such as `1d`."),
				optional("factor", "The smallest safe retention is this multiple of the largest lag.").withDefault(strconv.FormatFloat(query.DefaultFactor, 'f', -1, 64)),
			},
		},
		{name: "configs", summary: "The topic configs that `whatif` evaluates.", bodies: body[answers.Configs]()},
		{
			name: "plan", summary: "The disk space that topics will use or, with `outage`, the retention that they need, as `plan --output=json` prints it.",
			bodies: slices.Concat(body[answers.Plan](), body[answers.OutagePlan]()),
			parameters: slices.Concat(topicFilters, []parameter{
				set,
				optional("rate", "The write rate per partition, in bytes per second, such as `10MB`. Without it, the measured rate applies."),
				optional("within", "A volume that fills up within this time counts as a risk.").withDefault(human.Duration(capacity.PlanHorizon)),
				optional("outage", "For how long the readers stop, such as `3d`. It cannot be combined with `set` or `rate`."),
			}),
		},
		{name: "openapi.json", summary: "This file."},
	}
}

// commandOutputs describes the JSON of the commands that no route answers with.
var commandOutputs = map[reflect.Type]string{
	reflect.TypeFor[answers.RecoverJSON]():  "The output of `recover --output=json`.",
	reflect.TypeFor[answers.RollbackJSON](): "The output of `rollback --output=json`.",
	reflect.TypeFor[query.ProtectStatus]():  "The output of `protect status --output=json`.",
}
