package player

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// questions are the commands after which the outputs are compared.
var questions = []string{"report", "outage", "plan", "whatif", "whatif-text", "whatif-file"}

// outputs has what report, plan --outage and the page Topics say at one moment.
type outputs struct {
	story     *Story
	report    *report.Report
	plan      answers.OutagePlan
	topicRows map[string]map[string]string
	errs      []error
}

// CheckFiguresAgree compares report, plan, whatif, the page Topics and the page of each group. They must name the same readers,
// lags, outages and disk space.
func (s *Story) CheckFiguresAgree() error {
	if s.Exporter.Engine == nil || s.Exporter.Engine.Last().Report == nil || !s.View().Current() {
		return nil
	}
	whole, err := s.Report(nil)
	if err != nil {
		return err
	}
	o := outputs{story: s, report: whole, plan: s.PlanOutage(judges.LongWeekend), topicRows: rowsIn(Get(s.Pages().ServeTopics, "/topics"), "fits")}
	for _, t := range o.plan.Topics {
		o.compareReportedTopic(t)
		o.compareReaders(t)
		o.compareFilteredReport(t)
		o.compareWhatIf(t)
		o.compareDisk(t)
		o.compareTopicsPage(t)
	}
	for _, g := range whole.Groups {
		o.compareOutage(g)
		o.compareGroupPage(g)
	}
	if err := errors.Join(o.errs...); err != nil {
		return fmt.Errorf("at %s, the outputs disagree:\n%w", judges.Clock(s.Elapsed()), err)
	}
	return nil
}

func (o *outputs) require(holds bool, format string, args ...any) {
	if !holds {
		o.errs = append(o.errs, fmt.Errorf(format, args...))
	}
}

// outageOf converts a figure in which -1 is unlimited.
func outageOf(n answers.Number) (_ model.Millis, isKnown bool) {
	ms, isKnown := n.Get()
	if ms < 0 {
		return model.UnlimitedAge, isKnown
	}
	return model.Millis(ms), isKnown
}

func mayReaders(t answers.TopicFit) (groups []string) {
	for _, may := range t.MayRead {
		groups = append(groups, may.Group)
	}
	return groups
}

func allReaders(t answers.TopicFit) []string { return slices.Concat(t.Readers, mayReaders(t)) }

// groupIn returns the row of a group, or an empty one.
func groupIn(r *report.Report, name string) report.Group {
	if i := slices.IndexFunc(r.Groups, func(g report.Group) bool { return g.Group == name }); i >= 0 {
		return r.Groups[i]
	}
	return report.Group{}
}

func (o *outputs) compareReportedTopic(t answers.TopicFit) {
	i := slices.IndexFunc(o.report.Topics, func(listed report.Topic) bool { return listed.Fit.Topic == t.Topic })
	if i < 0 {
		o.require(len(t.Needs) == 0, "plan says that %s needs %v, and the report does not list it", t.Topic, t.Needs)
		return
	}
	listed := o.report.Topics[i]
	o.require(reflect.DeepEqual(listed.Fit, t), "the report has %+v, and plan has %+v", listed.Fit, t)
	o.require(!listed.HasNoReader || len(allReaders(t)) == 0, "the report knows no reader of %s, and plan has %v", t.Topic, allReaders(t))
}

// compareReaders requires a row for each reader of a topic. None of them may be further behind there than the topic's largest lag.
func (o *outputs) compareReaders(t answers.TopicFit) {
	for _, name := range allReaders(t) {
		g := groupIn(o.report, name)
		o.require(g.Group == name, "plan says that %s reads %s, and the report has no such group", name, t.Topic)
		onlyMay := slices.ContainsFunc(g.MayRead, func(may answers.MayRead) bool { return may.Topic == t.Topic })
		o.require(onlyMay != slices.Contains(t.Readers, name), "the report and plan differ in whether %s must read %s", name, t.Topic)
		if name == t.LargestLagBy {
			o.require(t.LargestLagMs <= g.LargestLagMs, "the largest lag of %s is %d in plan, and %d in the report", name, t.LargestLagMs, g.LargestLagMs)
		}
	}
	for _, may := range t.MayRead {
		o.require(slices.Contains(groupIn(o.report, may.Group).MayRead, may), "plan has %+v, and the report does not", may)
	}
	survives, isKnown := outageOf(t.SurvivesMs)
	survivesNoMore := func(name string) bool {
		own, _ := outageOf(groupIn(o.report, name).SurvivesMs)
		return own <= survives
	}
	o.require(!isKnown || slices.ContainsFunc(t.Readers, survivesNoMore), "%s survives %v ms, and each of its readers survives more", t.Topic, t.SurvivesMs)
}

// compareFilteredReport requires that a filter changes no figure of a group.
func (o *outputs) compareFilteredReport(t answers.TopicFit) {
	filtered, err := o.story.Report(url.Values{"topic": {t.Topic}})
	if err != nil {
		o.errs = append(o.errs, err)
		return
	}
	for _, name := range allReaders(t) {
		part, whole := groupIn(filtered, name), groupIn(o.report, name)
		o.require(reflect.DeepEqual(part, whole), "the report on %s has %+v, and the whole one has %+v", t.Topic, part, whole)
	}
}

// isExtended reports whether protect has raised a topic. whatif then goes by the present limits, and plan by the original ones.
func (o *outputs) isExtended(topic string) bool {
	_, isExtended := o.story.Exporter.Engine.Last().Protection.Extensions()[topic]
	return isExtended
}

func (o *outputs) compareWhatIf(t answers.TopicFit) {
	logs := o.story.logReader()
	logs.SegmentsTimeout = 0 // The exporter would learn from those lookups, and know more than in the story.
	outcome := query.WhatIf(context.Background(), o.story.Exporter.Engine.Last(), o.story.Now, logs, query.AskSet(t.Topic)).Topics[0]
	var survives answers.Survival
	if outcome.Survives != nil {
		survives = *outcome.Survives
	}
	isSame := survives.BeforeMs == t.SurvivesMs && survives.AfterMs == t.SurvivesMs
	o.require(isSame || o.isExtended(t.Topic), "%s survives %v ms in plan, and whatif has %+v", t.Topic, t.SurvivesMs, survives)
	for _, loss := range outcome.Losing {
		readers := allReaders(t)
		if mustRead := loss.Status == ""; mustRead {
			readers = t.Readers
		}
		o.require(slices.Contains(readers, loss.Group), "whatif has the loss %+v on %s, and plan has the readers %v", loss, t.Topic, readers)
	}
}

// compareDisk asks plan --set about the raise that plan --outage names.
func (o *outputs) compareDisk(t answers.TopicFit) {
	if t.Fit != "too_short" || !t.DiskChange.IsKnown() {
		return
	}
	planned := o.story.PlanTopic(t.Topic, t.Needs...).Topics[0]
	growth := max(0, planned.OnDisk-planned.Now.Or(0))
	isSame := planned.Now == t.Disk && growth == t.DiskChange.Or(0)
	o.require(isSame, "%v adds %v bytes to %v of %s, and in plan --set %d to %v", t.Needs, t.DiskChange, t.Disk, t.Topic, growth, planned.Now)
}

func (o *outputs) compareTopicsPage(t answers.TopicFit) {
	row := o.topicRows[t.Topic]
	shows := func(label, figure string) {
		pattern := regexp.MustCompile(`(^|[ +])` + regexp.QuoteMeta(figure) + `($|[ ,])`)
		o.require(pattern.MatchString(row[label]), "plan has %s for %s, and on Topics, %s is %q", figure, t.Topic, label, row[label])
	}
	switch survives, isKnown := outageOf(t.SurvivesMs); {
	case len(t.Readers) == 0:
	case !isKnown:
		shows("Survives", "unknown")
	case survives == model.UnlimitedAge:
		shows("Survives", "unlimited")
	default:
		shows("Survives", human.Duration(survives))
	}
	if readers := allReaders(t); len(readers) > 0 {
		shows("Readers", readers[0])
	}
	if t.LargestLagMs > 0 {
		shows("Largest lag", human.Duration(model.Millis(t.LargestLagMs)))
	}
	if size, isKnown := t.Disk.Get(); isKnown {
		shows("Disk", human.Bytes(size))
	}
	if growth := t.DiskChange.Or(0); growth > 0 {
		shows("Disk", human.Bytes(growth))
	}
}

// compareOutage requires that a group survives the least of what plan says about it. A topic's figure may be that of another reader.
func (o *outputs) compareOutage(g report.Group) {
	survives, isKnown := outageOf(g.SurvivesMs)
	for _, t := range o.plan.Topics {
		if !slices.Contains(allReaders(t), g.Group) {
			continue
		}
		figure, isOwn := t.SurvivesMs, slices.Equal(t.Readers, []string{g.Group})
		if i := slices.Index(mayReaders(t), g.Group); i >= 0 {
			figure, isOwn = t.MayRead[i].SurvivesMs, true
		}
		onTopic, isKnownOnTopic := outageOf(figure)
		survivesTooMuch := isOwn && survives > onTopic
		survivesTooLittle := t.Topic == g.LimitedOn && isKnownOnTopic && survives < onTopic
		o.require(!isKnown || !survivesTooMuch && !survivesTooLittle, "%s survives %v ms in the report, and plan has %v on %s", g.Group, g.SurvivesMs, figure, t.Topic)
	}
}

// topicsOf returns those that a group must or may read.
func (o *outputs) topicsOf(group string) (topics []string) {
	for _, t := range o.plan.Topics {
		if slices.Contains(allReaders(t), group) {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// shownLag matches the beginning of the cell "Behind by".
var shownLag = regexp.MustCompile(`^(under |≥ )?(\d+[a-z]+(?: \d+[a-z]+)?)`)

// compareGroupPage requires that the report has the largest lag that the group's page shows on a topic that it reads.
func (o *outputs) compareGroupPage(g report.Group) {
	rows := rowsIn(Get(o.story.Pages().ServeGroup, "/group?"+url.Values{"name": {g.Group}}.Encode()), "topics")
	var largest model.Maybe[model.Millis]
	var cell string
	isWhole := true
	topics := o.topicsOf(g.Group)
	if needsNone := len(topics) == 0; needsNone { // It is listed because it seems dead.
		topics = slices.Sorted(maps.Keys(rows))
	}
	for _, topic := range topics {
		shown := shownLag.FindStringSubmatch(rows[topic]["c-behind"])
		isWhole = isWhole && shown != nil && shown[1] != "≥ "
		if shown == nil {
			continue
		}
		lag, err := input.NonNegativeDuration(strings.ReplaceAll(shown[2], " ", ""))
		o.errs = append(o.errs, err)
		if model.MillisOf(lag) > largest.Or(-1) {
			largest, cell = model.Known(model.MillisOf(lag)), shown[0]
		}
	}
	reported, isKnown := g.LagMs.Get()
	onPage := largest.Or(0)
	// The page has two units, and rounds an upper bound up to one.
	rounding := max(sim.Minute, onPage/24)
	if strings.HasPrefix(cell, "under ") {
		rounding = max(rounding, onPage/2)
	}
	isNear := onPage-rounding <= model.Millis(reported) && model.Millis(reported) <= onPage+rounding
	isUnknownOnBoth := !isKnown && (!isWhole || !largest.IsKnown())
	isOnPage := largest.IsKnown() || g.IdleSince.IsKnown() || len(rows) == 0
	o.require(isUnknownOnBoth || isKnown && isNear && isOnPage, "%s is %v ms behind in the report, and %q on its page", g.Group, g.LagMs, cell)
}
