package player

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
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// AcceptLossFlag is followed by the name of a group.
const AcceptLossFlag = "--accept-loss="

// cutAcceptLoss separates the groups of --accept-loss=GROUP from the other arguments of whatif or rollback.
func cutAcceptLoss(args []string) (groups, others []string) {
	for _, arg := range args {
		if group, isAccepted := strings.CutPrefix(arg, AcceptLossFlag); isAccepted {
			groups = append(groups, group)
		} else {
			others = append(others, arg)
		}
	}
	return groups, others
}

// AcceptNoReaderFlag is followed by the name of a topic.
const AcceptNoReaderFlag = "--accept-no-reader="

// WhatIf does what whatif --from --set does. Each argument is a setting, --accept-loss=GROUP, --accept-no-reader=TOPIC or
// --outage=DURATION. With --file, the settings come from a short file, and with --delete a file deletes the topic.
func (s *Story) WhatIf(topic string, args ...string) answers.WhatIf {
	request := query.AskSet(topic)
	request.AcceptLoss, args = cutAcceptLoss(args)
	for _, arg := range args {
		var err error
		switch flag, value, _ := strings.Cut(arg, "="); flag {
		case "--accept-no-reader":
			request.AcceptNoReader = append(request.AcceptNoReader, value)
		case "--outage":
			request.Outage, err = ParseDuration(value)
		case "--file", "--delete":
			request.FromFile, request.Proposals[0].Deletes = true, flag == "--delete"
		default:
			var changes []advice.Change
			changes, err = query.ParseChanges([]string{arg})
			request.Proposals[0].Changes = append(request.Proposals[0].Changes, changes...)
		}
		s.Out.Fail(err)
	}
	return s.Ask(request)
}

// Ask does what whatif --from does.
func (s *Story) Ask(request query.WhatIfRequest) answers.WhatIf {
	return query.WhatIf(context.Background(), s.Exporter.Engine.Last(), s.Now, s.logReader(), request)
}

func (s *Story) logReader() *query.LogReader {
	e := s.Exporter
	batches := 0
	lookup := func(ctx context.Context, now func() model.Instant, batch []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
		if batches++; batches > 100_000 {
			s.Out.Fail(errors.New("the lookups of whatif do not end"))
			return nil, nil
		}
		return e.collector.LookUp(ctx, now, batch)
	}
	return &query.LogReader{
		Engine: func() *engine.Engine { return e.Engine }, Lookup: lookup, Timeout: time.Hour, SegmentsTimeout: time.Hour,
		Defaults: e.collector.Defaults,
		LacksTopic: func(_ context.Context, topic string) bool {
			return !slices.ContainsFunc(s.Topics, func(t *sim.Topic) bool { return t.Name == topic })
		},
	}
}

// printGate prints the whole answer of whatif.
func (s *Story) printGate(args []string) error {
	answer := s.WhatIf(args[0], args[1:]...)
	var text strings.Builder
	err := answer.Summary(&text, s.Now)
	s.Out.Addf("whatif %s exits with %d", strings.Join(args, " "), answer.Exit)
	for line := range strings.Lines(text.String()) {
		if line = strings.TrimSpace(line); line != "" {
			s.Out.Addf("| %s", line)
		}
	}
	return err
}

// printWhatIf also requires that whatif accepts the smallest limits that it names.
func (s *Story) printWhatIf(args []string) error {
	answer := s.WhatIf(args[0], args[1:]...)
	outcome := answer.Topics[0]
	s.Out.Addf("whatif exits with %d", answer.Exit)
	for _, loss := range outcome.Losing {
		s.Out.Addf("whatif: %s loses by %s", loss.Group, loss.Cause)
	}
	for _, note := range append(outcome.Unsure, outcome.Notes...) {
		s.Out.Addf("whatif: %s", note)
	}
	named := fmt.Sprintf("retention.ms=%d,retention.bytes=%d", outcome.Smallest.RetentionMs.Or(-1), outcome.Smallest.RetentionBytes.Or(-1))
	if s.WhatIf(args[0], append([]string{named}, args[2:]...)...).Exit != answers.ExitSafe {
		return fmt.Errorf("whatif names %s, and does not accept it", named)
	}
	return nil
}

// PlanTopic does what plan --topic does. Each setting is a value of --set.
func (s *Story) PlanTopic(topic string, settings ...string) answers.Plan {
	changes, err := query.ParseChanges(settings)
	s.Out.Fail(err)
	return query.Plan(s.Exporter.Engine.Last(), s.Now, query.Filter{Topics: model.Select(topic)}, 0, changes, 0)
}

// PlanOutage does what plan --outage does.
func (s *Story) PlanOutage(outage model.Millis) answers.OutagePlan {
	return query.PlanOutage(s.Exporter.Engine.Last(), s.Now, query.Filter{}, outage.Duration(), capacity.PlanHorizon.Duration())
}

func (s *Story) printOutage(args []string) error {
	outage, err := ParseDuration(args[0])
	if err != nil {
		return err
	}
	var text strings.Builder
	plan := s.PlanOutage(outage)
	err = plan.Summary(&text, s.Now)
	s.Out.Addf("plan exits with %d", plan.Exit)
	for _, line := range strings.FieldsFunc(text.String(), func(r rune) bool { return r == '\n' }) {
		s.Out.Addf("%s", line)
	}
	return err
}

// CheckAnswersAgree compares what plan, whatif, the finding retention_short and the notice of a raise say about each topic.
func (s *Story) CheckAnswersAgree() (err error) {
	if s.Exporter.Engine == nil || s.Exporter.Engine.Last().Report == nil || s.Exporter.Gaps != (sim.Gaps{}) {
		return nil
	}
	for _, fit := range s.PlanOutage(judges.LongWeekend).Topics {
		if why := cmp.Or(s.contradictsPlan(fit), s.contradictsRollback(fit.Topic)); why != "" {
			err = errors.Join(err, fmt.Errorf("at %s, plan calls %s %s, and %s", judges.Clock(s.Elapsed()), fit.Topic, fit.Fit, why))
		}
	}
	return err
}

func (s *Story) contradictsPlan(fit answers.TopicFit) string {
	suffices := func(fit answers.TopicFit) bool {
		return fit.Fit == capacity.Enough.String() || fit.Fit == capacity.CanShorten.String()
	}
	for _, loss := range s.WhatIf(fit.Topic).Topics[0].Losing {
		if suffices(fit) {
			return fmt.Sprintf("whatif says that %s loses by %s under the present limits", loss.Group, loss.Cause)
		}
	}
	if survives := fit.SurvivesMs.Or(0); fit.Fit == capacity.TooShort.String() && (survives < 0 || survives >= int64(judges.LongWeekend)) {
		return "says that it survives the outage"
	}
	// The finding says that a lag takes over half of the retention, so an outage of the other half cannot be survived.
	isShort := func(f findings.Finding) bool { return f.Topic == fit.Topic && f.Kind == findings.RetentionShort }
	if slices.ContainsFunc(s.Exporter.Engine.Last().Findings, isShort) && fit.KeepsMs.Or(-1) > 0 {
		for _, other := range s.PlanOutage(model.Millis(fit.KeepsMs.Or(0) * 6 / 10)).Topics {
			if other.Topic == fit.Topic && suffices(other) {
				return "a finding calls it short for a lag that plan does not count"
			}
		}
	}
	return ""
}

// contradictsRollback asks whatif about the limits from before a raise. Only a lag that was seen once may make them differ.
func (s *Story) contradictsRollback(topic string) string {
	for _, raise := range s.Exporter.Engine.Last().Raises {
		if raise.Topic != topic || !raise.Safe {
			continue
		}
		limits := regexp.MustCompile(`retention\.\w+=-?\d+`).FindAllString(raise.Command.String(), -1)
		if len(limits) == 0 {
			limits = []string{fmt.Sprint("retention.ms=", int64(judges.Defaults.Retention))}
		}
		outcome := s.WhatIf(topic, limits...).Topics[0]
		isOtherDoubt := func(doubt string) bool { return !strings.Contains(doubt, "if that happens again") }
		if len(outcome.Losing) > 0 || slices.ContainsFunc(outcome.Unsure, isOtherDoubt) {
			return fmt.Sprintf("whatif refuses a rollback that is called safe: %+v %v", outcome.Losing, outcome.Unsure)
		}
	}
	return ""
}
