package stories

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/sim"
)

const acceptLossFlag = "--accept-loss="

// cutAcceptLoss separates the groups of --accept-loss=GROUP from the other arguments of whatif or rollback.
func cutAcceptLoss(args []string) (groups, others []string) {
	for _, arg := range args {
		if group, isAccepted := strings.CutPrefix(arg, acceptLossFlag); isAccepted {
			groups = append(groups, group)
		} else {
			others = append(others, arg)
		}
	}
	return groups, others
}

// whatIf does what whatif --from does. Each argument is a setting, or --accept-loss=GROUP.
func (s *story) whatIf(topic string, args ...string) answers.WhatIf {
	accepted, settings := cutAcceptLoss(args)
	changes, err := query.ParseChanges(settings)
	s.out.fail(err)
	e := s.exporter
	batches := 0
	lookup := func(ctx context.Context, now func() model.Instant, batch []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
		if batches++; batches > 100_000 {
			s.out.fail(errors.New("the lookups of whatif do not end"))
			return nil, nil
		}
		return e.collector.LookUp(ctx, now, batch)
	}
	logs := &query.LogReader{Engine: func() *engine.Engine { return e.engine }, Lookup: lookup, Timeout: time.Hour, SegmentsTimeout: time.Hour}
	question := advice.Question{Topic: topic, Changes: changes, Factor: query.DefaultFactor, AcceptLoss: accepted}
	outcome := query.WhatIf(context.Background(), e.engine.Last(), s.Now, logs, question)
	return answers.NewWhatIf([]advice.Outcome{outcome}, query.DefaultFactor)
}

// printWhatIf also requires that whatif accepts the smallest limits that it names.
func (s *story) printWhatIf(args []string) error {
	answer := s.whatIf(args[0], args[1:]...)
	outcome := answer.Topics[0]
	s.out.addf("whatif exits with %d", answer.Exit)
	for _, loss := range outcome.Losing {
		s.out.addf("whatif: %s loses by %s", loss.Group, loss.Cause)
	}
	for _, note := range append(outcome.Unsure, outcome.Notes...) {
		s.out.addf("whatif: %s", note)
	}
	named := fmt.Sprintf("retention.ms=%d,retention.bytes=%d", outcome.Smallest.RetentionMs.Or(-1), outcome.Smallest.RetentionBytes.Or(-1))
	if s.whatIf(args[0], append([]string{named}, args[2:]...)...).Exit != answers.ExitSafe {
		return fmt.Errorf("whatif names %s, and does not accept it", named)
	}
	return nil
}

func (s *story) planOutage(outage model.Millis) answers.OutagePlan {
	return query.PlanOutage(s.exporter.engine.Last(), s.Now, query.Filter{}, outage.Duration(), advice.PlanHorizon.Duration())
}

func (s *story) printOutage(args []string) error {
	outage, err := duration(args[0])
	if err != nil {
		return err
	}
	var text strings.Builder
	plan := s.planOutage(outage)
	err = plan.Summary(&text, s.Now)
	s.out.addf("plan exits with %d", plan.Exit)
	for _, line := range strings.FieldsFunc(text.String(), func(r rune) bool { return r == '\n' }) {
		s.out.addf("%s", line)
	}
	return err
}

// checkAnswersAgree compares what plan, whatif, the finding retention_short and the notice of a raise say about each topic.
func (s *story) checkAnswersAgree() (err error) {
	if s.exporter.engine == nil || s.exporter.engine.Last().Report == nil || s.exporter.gaps != (sim.Gaps{}) {
		return nil
	}
	for _, fit := range s.planOutage(longWeekend).Topics {
		if why := cmp.Or(s.contradictsPlan(fit), s.contradictsRollback(fit.Topic)); why != "" {
			err = errors.Join(err, fmt.Errorf("at %s, plan calls %s %s, and %s", clock(s.Elapsed()), fit.Topic, fit.Fit, why))
		}
	}
	return err
}

func (s *story) contradictsPlan(fit answers.TopicFit) string {
	suffices := func(fit answers.TopicFit) bool {
		return fit.Fit == advice.Enough.String() || fit.Fit == advice.CanShorten.String()
	}
	for _, loss := range s.whatIf(fit.Topic).Topics[0].Losing {
		if suffices(fit) {
			return fmt.Sprintf("whatif says that %s loses by %s under the present limits", loss.Group, loss.Cause)
		}
	}
	if survives := fit.SurvivesMs.Or(-1); fit.Fit == advice.TooShort.String() && (survives < 0 || survives >= int64(longWeekend)) {
		return "says that it survives the outage"
	}
	// The finding says that a lag takes over half of the retention, so an outage of the other half cannot be survived.
	isShort := func(f advice.Finding) bool { return f.Topic == fit.Topic && f.Kind == advice.RetentionShort }
	if slices.ContainsFunc(s.exporter.engine.Last().Findings, isShort) && fit.KeepsMs.Or(-1) > 0 {
		for _, other := range s.planOutage(model.Millis(fit.KeepsMs.Or(0) * 6 / 10)).Topics {
			if other.Topic == fit.Topic && suffices(other) {
				return "a finding calls it short for a lag that plan does not count"
			}
		}
	}
	return ""
}

// contradictsRollback asks whatif about the limits from before a raise. Only a lag that was seen once may make them differ.
func (s *story) contradictsRollback(topic string) string {
	for _, raise := range s.exporter.engine.Last().Raises {
		if raise.Topic != topic || !raise.Safe {
			continue
		}
		limits := regexp.MustCompile(`retention\.\w+=-?\d+`).FindAllString(raise.Command.String(), -1)
		if len(limits) == 0 {
			limits = []string{fmt.Sprint("retention.ms=", int64(defaults.Retention))}
		}
		outcome := s.whatIf(topic, limits...).Topics[0]
		isOtherDoubt := func(doubt string) bool { return !strings.Contains(doubt, "if that happens again") }
		if len(outcome.Losing) > 0 || slices.ContainsFunc(outcome.Unsure, isOtherDoubt) {
			return fmt.Sprintf("whatif refuses a rollback that is called safe: %+v %v", outcome.Losing, outcome.Unsure)
		}
	}
	return ""
}
