package player

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict"
)

// printBackfill prints the account of each loss, the oldest first.
func (e *exporter) printBackfill() error {
	if e.Engine == nil || e.Engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	for _, loss := range slices.Backward(e.Engine.Last().Report.Losses) {
		a := loss.Account()
		var parts []string
		add := func(name string, r losses.OffsetRange) {
			if r.Len() > 0 {
				parts = append(parts, fmt.Sprintf("%s %d to %d", name, r.From, r.To-1))
			}
		}
		add("gone", a.Gone)
		if a.Certain != a.Gone {
			add("certain", a.Certain)
		}
		if a.Merged {
			parts = append(parts, fmt.Sprintf("merged with %d records", a.GoneRecords))
		}
		add("readable", a.Readable)
		add("read again", a.ReadAgain)
		add(string(a.Doubt()), a.InDoubt)
		if a.Growing {
			parts = append(parts, "growing")
		}
		if loss.Unfollowed {
			parts = append(parts, "no longer followed")
		}
		e.out.Addf("backfill of %s on %s/%d: %s", loss.Group, loss.Topic, loss.Partition, strings.Join(parts, ", "))
	}
	return nil
}

// HistoryOf returns the history that the status page shows for a group.
func (s *Story) HistoryOf(group string) historytext.Report {
	return historytext.ReportOf(s.View(), group)
}

// StoryTime returns an instant as the time since the story began.
func (s *Story) StoryTime(t model.Instant) string { return judges.Clock(s.Elapsed() + t.Sub(s.Now)) }

func (s *Story) printHistory(args []string) error {
	if s.Exporter.Engine == nil || s.Exporter.Engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	report := s.HistoryOf(args[0])
	s.Out.Addf("history of %s:", args[0])
	for i := range report.Entries {
		s.Out.Lines = append(s.Out.Lines, fmt.Sprintf(">   %s %s", s.StoryTime(report.Entries[i].At), report.Text(i)))
	}
	s.Out.Lines = append(s.Out.Lines, ">   "+strings.Join(report.Summary(), " "))
	return nil
}

// View returns what the status page and the API answer from.
func (s *Story) View() *view.View {
	state := view.NewState(0).With(s.Exporter.Engine.Last())
	return new(view.Cache).At(state, view.Freshness{Now: s.Now, MaxAge: engine.MaxAge(s.Poll)})
}

// Report does what report --from does, for the last week.
func (s *Story) Report(filters url.Values) (*report.Report, error) {
	return report.New(s.View(), selector.Parse(filters), (7 * sim.Day).Duration())
}

// printReport takes parameters such as owner=payments.
func (s *Story) printReport(args []string) error {
	params, err := url.ParseQuery(strings.Join(args, "&"))
	if err != nil {
		return err
	}
	r, err := s.Report(params)
	if err != nil {
		s.Out.Addf("report: %v", err)
		return nil
	}
	s.Out.Addf("report:")
	for _, line := range strings.FieldsFunc(r.Markdown(), func(r rune) bool { return r == '\n' }) {
		s.Out.Lines = append(s.Out.Lines, ">   "+line)
	}
	return nil
}

// VerdictOf returns a group's verdict on its only topic, or an empty one.
func VerdictOf(result *engine.Result, group string) verdict.Verdict {
	if i := slices.IndexFunc(result.Verdicts, func(v verdict.Verdict) bool { return v.Group == group }); i >= 0 {
		return result.Verdicts[i]
	}
	return verdict.Verdict{}
}

// check does what check --from does. An argument is the value of --within.
func (e *exporter) check(args []string) (err error) {
	within := query.NoHorizon
	if len(args) > 0 {
		if within, err = time.ParseDuration(args[0]); err != nil {
			return err
		}
	}
	if e.Engine == nil || e.Engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	result := *e.Engine.Last()
	result.Report = result.Report.Map(func(f *forecast.Pair) *forecast.Pair {
		return new(verdict.Judged(*f, result.Protection.Extensions()))
	})
	result.Findings = nil
	check := query.Check(&result, e.Now(), within, query.Filter{}, true).Collect()
	var text strings.Builder
	err = check.Summary(&text, e.Now())
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	e.out.Addf("check exits with %d: %s", check.Exit, lines[len(lines)-1])
	return err
}

// status prints whether protect covers each group that its policy names.
func (e *exporter) status() error {
	if e.Engine == nil || e.Engine.Last().Protection == nil {
		return errors.New("protect has not polled")
	}
	for _, line := range e.Engine.Last().Protection.Coverage {
		if line.Group != "" {
			e.out.Addf("status: %s: %s", line.Subject(), line.Detail)
		}
	}
	return nil
}

// plan does what plan --from does. Each argument is a value of --set.
func (e *exporter) plan(settings []string) error {
	if e.Engine == nil || e.Engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	changes, err := query.ParseChanges(settings)
	if err != nil {
		return err
	}
	var text strings.Builder
	err = query.Plan(e.Engine.Last(), e.Now(), query.Filter{}, 0, changes, 0).Summary(&text, e.Now())
	sections := strings.Split(strings.TrimSpace(text.String()), "\n\n")
	for line := range strings.Lines(strings.Join(sections[2:], "\n")) {
		e.out.Addf("plan: %s", strings.TrimSpace(line))
	}
	return err
}
