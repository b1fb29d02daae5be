package api_test

// This file has what the Go types do not say about the values of their fields. A field is named as "Schema.field".

import (
	"math"
	"reflect"
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/unread"
)

// fixedLists returns the values of the plain strings that have a fixed list. The constants of a named string type need no entry.
func fixedLists(s source) map[string][]string {
	inAnswers, inVerdict := reflect.TypeFor[answers.Check](), reflect.TypeFor[verdict.Verdict]()
	orNone := func(values []string) []string {
		return slices.Concat(withoutEmpty(values), s.stringsNamed(inAnswers, "none"))
	}
	severities := s.stringsOf(reflect.TypeFor[alertconfig.Severity]())
	statuses := labelsFrom(s, forecast.StatusActive)
	isExpected := func(status string) bool {
		return forecast.Status(slices.Index(statuses, status)).Expected()
	}
	notExpected := slices.DeleteFunc(slices.Clone(statuses), isExpected)
	reasons := labelsFrom(s, forecast.NoCommit)
	limits := []string{logs.ByTime.String(), logs.BySize.String()}
	return map[string][]string{
		"Alert.alert":                 s.stringsOf(reflect.TypeFor[verdict.AlertName]()),
		"Alert.reason":                slices.Concat(reasons, s.stringsNamed(inVerdict, "UnknownPartition", "skippedReason", "expiredReason", "needsResetReason")),
		"Alert.severity":              severities,
		"Alert.status":                notExpected,
		"Finding.finding":             labelsFrom(s, findings.InertRetention),
		"Forecasts.forecasts_unknown": reasons,
		"LossRecord.evidence":         {"observed", "inferred"},
		"Pair.basis":                  logs.Basis(math.MaxUint8).Names(),
		"Pair.reason":                 reasons,
		"Pair.rule":                   limits,
		"Pair.state":                  labelsFrom(s, forecast.Lost),
		"Pair.status":                 statuses,
		"PartitionNeed.rule":          slices.Concat(limits, []string{"none", "unknown"}),
		"PollProblem.stage":           s.stringsOf(reflect.TypeFor[model.Stage]()),
		"ProtectProblem.severity":     {string(alertconfig.Warning), string(alertconfig.Critical)},
		"Recovery.type":               append(labelsFrom(s, model.KindClassic), model.GroupKind(0).String()),
		"RetentionCheck.rules":        labelsFrom(s, model.RuleStart),
		"Risk.rule":                   slices.Concat(limits, []string{""}),
		"Risk.state":                  s.stringsNamed(inAnswers, "stateLost", "stateAtRisk", "stateAtRiskIfStopped"),
		"Risk.status":                 statuses,
		"TopicFit.fit":                labelsFrom(s, capacity.TooShort),
		"TopicFit.rule":               limits,
		"UnknownGroup.reason":         reasons,
		"Unsure.reason":               slices.Concat(reasons, s.stringsNamed(inVerdict, "expiryUnknown", "possibleSkip")),
		"Verdict.cause":               orNone(s.stringsOf(reflect.TypeFor[verdict.Cause]())),
		"Verdict.records_lost":        s.stringsOf(reflect.TypeFor[verdict.Loss]()),
		"Verdict.required_by":         requirementSources(s),
		"Verdict.risk":                orNone(s.stringsOf(reflect.TypeFor[verdict.Risk]())),
		"Verdict.severity":            orNone(severities),
		"WhatIfLoss.cause":            labelsFrom(s, whatif.CauseNextCheck),
		"WhatIfLoss.status":           {"abandoned", "expired", "left", "never_committed", "remainder", "visitor"},
	}
}

func requirementSources(s source) (sources []string) {
	for i := range s.constantsOf(reflect.TypeFor[unread.Requirement]()) {
		sources = append(sources, unread.Requirement(i).Source())
	}
	return slices.Compact(slices.Sorted(slices.Values(sources)))
}

func withoutEmpty(values []string) []string {
	return slices.DeleteFunc(slices.Clone(values), func(value string) bool { return value == "" })
}

// knownTimes are the fields of the type answers.When that are never null.
var knownTimes = []string{
	"Extension.end", "Extension.start", "HistoryEntry.at", "LossRecord.at", "LossRecord.updated", "Recovery.now", "Recovery.poll_started",
	"Recovery.polled", "RetentionCheck.next_pass", "RetentionCheck.next_pass_latest", "Risk.deadline", "Rollback.now", "Rollback.poll_started",
}
